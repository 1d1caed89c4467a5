# Publishes the release of a tag. See docs/release.md.
name: Release
on:
  push:
    tags: ['v*']
permissions: {}
concurrency:
  group: release-${{ github.ref }}
jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    permissions:
      contents: write
      packages: write
    env:
      VERSION: ${{ github.ref_name }}
    steps:
    - uses: actions/checkout@v6
      with:
        persist-credentials: false
    - name: Find the Go that has compiled the tested product
      id: tested
      run: echo "go=$(jq --raw-output .product.go docs/tested.json)" >>"$GITHUB_OUTPUT"
    - uses: actions/setup-go@v6
      with:
        go-version: ${{ steps.tested.outputs.go }}
        cache: false
    - run: make qualify QUALIFY=--verify
    - run: make vulncheck
    - name: Name the image
      run: echo "IMAGE=ghcr.io/${GITHUB_REPOSITORY,,}" >>"$GITHUB_ENV"
    - name: Build
      run: make release
    - name: Push the image
      env:
        TOKEN: ${{ github.token }}
      run: |
        docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
        make push
    # Go finds the versions of the module in the directory api by tags with this prefix.
    - name: Tag the API module
      env:
        GH_TOKEN: ${{ github.token }}
      run: |
        commit=$(git rev-parse HEAD)
        tagged=$(gh api "repos/$GITHUB_REPOSITORY/git/ref/tags/api/$VERSION" --jq .object.sha) || tagged=
        if [ "$tagged" != "$commit" ]; then
          gh api "repos/$GITHUB_REPOSITORY/git/refs" -f "ref=refs/tags/api/$VERSION" -f "sha=$commit"
        fi
    - name: Publish the files
      env:
        GH_TOKEN: ${{ github.token }}
        PRERELEASE: ${{ contains(github.ref_name, '-') }}
      run: |
        gh release create "$VERSION" dist/release/* --repo "$GITHUB_REPOSITORY" --verify-tag --prerelease="$PRERELEASE" \
          --notes "Image: \`$(cat dist/pushed.txt)\`. See the [changes]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$VERSION/CHANGELOG.md)."
