# Publishes the release of a tag. Each job can run again. See docs/release.md.
name: Release
on:
  push:
    tags: ['v*']
permissions: {}
concurrency:
  group: release-${{ github.ref }}
env:
  VERSION: ${{ github.ref_name }}
  GH_REPO: ${{ github.repository }}
jobs:
  # A job of its own, so that no package of npm runs with the right to publish or to sign.
  build-manual:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
      pages: read
    outputs:
      artifact: ${{ steps.site.outputs.artifact }}
    steps:
    - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
      with:
        persist-credentials: false
    - run: scripts/version.sh check
    - name: Find the address of the site (fails until GitHub Pages is enabled)
      id: site
      env:
        GH_TOKEN: ${{ github.token }}
      # deploy-pages refuses a run that has two artifacts with the same name.
      run: |
        url=$(gh api "repos/$GH_REPO/pages" --jq .html_url)
        printf '%s\n' "url=$url" "artifact=manual-$GITHUB_RUN_ATTEMPT" >>"$GITHUB_OUTPUT"
    - uses: actions/setup-node@249970729cb0ef3589644e2896645e5dc5ba9c38 # v6.5.0
      with:
        node-version: 26
        package-manager-cache: false
    - run: make docs
      env:
        SITE_URL: ${{ steps.site.outputs.url }}
        SITE_TAG: ${{ github.ref_name }}
    - uses: actions/upload-pages-artifact@fc324d3547104276b827a68afc52ff2a11cc49c9 # v5.0.0
      with:
        name: ${{ steps.site.outputs.artifact }}
        path: dist/docs
        retention-days: 30 # as long as a job can run again

  release:
    needs: build-manual
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    permissions:
      attestations: write
      contents: write
      id-token: write
      packages: write
    steps:
    - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
      with:
        persist-credentials: false
    - name: Find the Go that has compiled the tested product
      id: tested
      run: echo "go=$(jq --raw-output .product.go docs/tested.json)" >>"$GITHUB_OUTPUT"
    - uses: actions/setup-go@924ae3a1cded613372ab5595356fb5720e22ba16 # v6.5.0
      with:
        go-version: ${{ steps.tested.outputs.go }}
        cache: false
    - run: make qualify QUALIFY=--verify
    - run: make vulncheck
    - name: Name the image
      run: echo "IMAGE=ghcr.io/${GITHUB_REPOSITORY,,}" >>"$GITHUB_ENV"
    - name: Build
      run: make release
    - name: Push the image and the chart
      id: pushed
      env:
        TOKEN: ${{ github.token }}
      # Each target adds a line NAME:TAG@DIGEST to dist/pushed.txt.
      run: |
        docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
        for target in push push-chart; do
          make "$target"
          pushed=$(tail -n 1 dist/pushed.txt)
          printf '%s\n' "$target-name=${pushed%%:*}" "$target-digest=${pushed#*@}" >>"$GITHUB_OUTPUT"
        done
    - name: Attest the image
      uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6 # v4.2.2
      with:
        subject-name: ${{ steps.pushed.outputs.push-name }}
        subject-digest: ${{ steps.pushed.outputs.push-digest }}
        push-to-registry: true
        create-storage-record: false
    - name: Attest the chart
      uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6 # v4.2.2
      with:
        subject-name: ${{ steps.pushed.outputs.push-chart-name }}
        subject-digest: ${{ steps.pushed.outputs.push-chart-digest }}
    - name: Attest the files
      uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6 # v4.2.2
      with:
        subject-path: dist/release/*
    - name: Tag the API module, and publish the files
      env:
        GH_TOKEN: ${{ github.token }}
      run: scripts/publish.sh files

  publish-manual:
    needs: [build-manual, release]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
      id-token: write
      pages: write
    # One tag at a time, so that the answer of is-newest holds until the site is replaced.
    concurrency:
      group: manual
    environment:
      name: github-pages
      url: ${{ steps.deployed.outputs.page_url }}
    steps:
    - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
      with:
        persist-credentials: false
    - name: Compare with the published releases
      id: compared
      env:
        GH_TOKEN: ${{ github.token }}
      run: |
        newest=$(scripts/publish.sh is-newest)
        echo "newest=$newest" >>"$GITHUB_OUTPUT"
    - uses: actions/deploy-pages@cd2ce8fcbc39b97be8ca5fce6e763baed58fa128 # v5.0.0
      id: deployed
      if: steps.compared.outputs.newest == 'true'
      with:
        artifact_name: ${{ needs.build-manual.outputs.artifact }}
