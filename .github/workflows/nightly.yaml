# The checks that are too long for CI. See CONTRIBUTING.md.
name: Nightly
on:
  schedule:
  - cron: 23 1 * * *
  workflow_dispatch:
permissions:
  contents: read
concurrency:
  group: nightly-${{ github.ref }}
jobs:
  check:
    name: ${{ matrix.name }}
    runs-on: ubuntu-24.04
    timeout-minutes: 330
    strategy:
      fail-fast: false
      matrix:
        include:
        - {name: verify, target: verify}
        - {name: host, target: host-test}
        - {name: scenarios, target: scenarios}
        # The log shows the seed and the steps of each soak test.
        - {name: soak, target: soak, soak: --steps 20}
        - {name: soak-single, target: soak, soak: --servers 1 --steps 20}
        - {name: soak-restores, target: soak, soak: --servers 1 --restores}
        - {name: soak-in-place, target: soak, soak: --in-place}
        - {name: soak-rotations, target: soak, soak: --rotations}
        - {name: soak-git, target: soak, soak: --git}
        - {name: soak-git-single, target: soak, soak: --servers 1 --git}
        - {name: explore, target: explore}
        - {name: conformance, target: conformance}
        - {name: helm-3, target: chart-test, helm: v3.19.0}
        - {name: helm-4, target: chart-test, helm: v4.2.0}
        - {name: recipes, target: recipes-test}
        - {name: e2e, target: e2e}
    env:
      RKE2: /var/tmp/rke2
    steps:
    - uses: actions/checkout@v6
      with:
        persist-credentials: false
        fetch-depth: 0 # the scenario manager-upgraded builds an earlier commit
    - uses: actions/setup-go@v6
      with:
        go-version-file: go.mod
        cache-dependency-path: '**/go.sum'
    - uses: azure/setup-helm@v4
      if: matrix.helm
      with:
        version: ${{ matrix.helm }}
    - name: Make room for the labs
      run: |
        sudo rm -rf /usr/local/lib/android /usr/share/dotnet
        sudo sysctl fs.inotify.max_user_instances=512
    - name: Install what boots a host
      if: matrix.target == 'host-test'
      run: sudo apt-get update && sudo apt-get install --yes debian-archive-keyring debootstrap systemd-container
    - name: Install HAProxy
      if: matrix.target == 'scenarios'
      run: sudo apt-get update && sudo apt-get install --yes haproxy
    - name: Download two releases of RKE2
      if: matrix.target == 'e2e'
      env:
        RELEASES: v1.36.2+rke2r1 v1.36.3+rke2r1
      run: |
        download() { curl --fail --silent --show-error --location --retry 3 --max-time 900 --create-dirs --output "$@"; }
        download "$RKE2/install.sh" https://get.rke2.io
        for version in $RELEASES; do
          for file in rke2.linux-amd64.tar.gz rke2-images.linux-amd64.tar.zst sha256sum-amd64.txt; do
            download "$RKE2/$version/$file" "https://github.com/rancher/rke2/releases/download/${version/+/%2B}/$file"
          done
          (cd "$RKE2/$version" && sha256sum --check --ignore-missing sha256sum-amd64.txt)
        done
    # Ubuntu 24.04 does not let unprivileged users create the namespaces of the lab.
    - name: make ${{ matrix.target }}
      timeout-minutes: 300 # leaves time for the logs
      env:
        TARGET: ${{ matrix.target }}
        SOAK: ${{ matrix.soak }}
      run: sudo --preserve-env env "PATH=$PATH" make "$TARGET"
    - name: Collect the logs
      if: failure()
      run: |
        sudo find /tmp -path '/tmp/lab-*' -type f \( -name '*.log' -o -name '*.ndjson' \) -print0 |
          sudo tar --create --gzip --null --files-from=- --file="$RUNNER_TEMP/logs.tar.gz"
    - uses: actions/upload-artifact@v6
      if: failure()
      with:
        name: logs-${{ matrix.name }}
        path: ${{ runner.temp }}/logs.tar.gz
        retention-days: 14
