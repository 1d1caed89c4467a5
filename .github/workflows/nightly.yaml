# The checks that are too long for CI. See docs/qualify.md.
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
  vulnerabilities:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
    - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
      with:
        persist-credentials: false
    - uses: actions/setup-go@924ae3a1cded613372ab5595356fb5720e22ba16 # v6.5.0
      with:
        go-version: '1.27'
        check-latest: true
    - run: make vulncheck
  qualify:
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix:
        # A job ends after six hours.
        part:
        - --shard 1/8
        - --shard 2/8
        - --shard 3/8
        - --shard 4/8
        - --shard 5/8
        - --shard 6/8
        - --shard 7/8
        - --shard 8/8
        - --search ${{ github.run_number }}00-${{ github.run_number }}09
    env:
      BROUGHT: /var/tmp/brought
    steps:
    - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
      with:
        persist-credentials: false
        fetch-depth: 0 # checks build earlier commits
    - uses: actions/setup-go@924ae3a1cded613372ab5595356fb5720e22ba16 # v6.5.0
      with:
        go-version: '1.27'
        check-latest: true
        cache-dependency-path: '**/go.sum'
    - name: Make room for the labs
      run: |
        sudo rm -rf /usr/local/lib/android /usr/share/dotnet
        sudo sysctl fs.inotify.max_user_instances=512
    - name: Install packages
      run: |
        sudo apt-get update
        sudo apt-get install --yes debian-archive-keyring debootstrap haproxy openssh-server prometheus systemd-container xfsprogs
    - name: Download the published binaries of other projects
      env:
        RKE2_VERSIONS: v1.35.7+rke2r1 v1.36.2+rke2r1 v1.36.3+rke2r1
        HELM_VERSIONS: 3.19.0 4.2.0
        K0SMOTRON_VERSION: v2.1.0
      run: |
        download() { curl --fail --silent --show-error --location --retry 3 --max-time 900 --create-dirs --output "$@"; }
        from_image() { mkdir -p "$3" && docker cp "$(docker create "$1"):$2" "$3/" && echo "the image $1" >"$3/ORIGIN"; }

        from_image "$(grep -om1 'ghcr.io/kube-vip/kube-vip:v[0-9.]*' templates/cluster-template-metal3.yaml)" /kube-vip "$BROUGHT/kube-vip"
        cd "$BROUGHT"
        from_image "quay.io/k0sproject/k0smotron:$K0SMOTRON_VERSION" /manager k0smotron
        for file in infrastructure-components.yaml metadata.yaml; do
          download "k0smotron/$file" "https://github.com/k0sproject/k0smotron/releases/download/$K0SMOTRON_VERSION/$file"
        done
        for version in $HELM_VERSIONS; do
          helm=helm-${version%%.*}
          download "$helm/helm.tar.gz" "https://get.helm.sh/helm-v$version-linux-amd64.tar.gz"
          tar --extract --file "$helm/helm.tar.gz" --directory "$helm" --strip-components 1
          echo "v$version, as published" >"$helm/ORIGIN"
        done
        download rke2/install.sh https://get.rke2.io
        echo "$RKE2_VERSIONS, as published" >rke2/ORIGIN
        for version in $RKE2_VERSIONS; do
          for file in rke2.linux-amd64.tar.gz rke2-images{,-flannel}.linux-amd64.tar.zst sha256sum-amd64.txt; do
            download "rke2/$version/$file" "https://github.com/rancher/rke2/releases/download/${version/+/%2B}/$file"
          done
          (cd "rke2/$version" && sha256sum --check --ignore-missing sha256sum-amd64.txt)
        done
    # Ubuntu 24.04 does not let unprivileged users create the namespaces of the lab.
    - name: make qualify
      timeout-minutes: 320 # leaves time for the logs
      env:
        QUALIFY: --again ${{ matrix.part }}
      run: sudo --preserve-env env "PATH=$PATH" make qualify
    # A flaky check fails no job, but leaves its logs too.
    - name: Collect the result and the logs
      if: always()
      run: |
        {
          sudo find /tmp -path '/tmp/lab-*' -type f \( -name '*.log' -o -name '*.ndjson' -o -name '*.jsonl' \) -print0
          git ls-files -z --others --exclude-standard # inputs that have failed a fuzz test
        } | sudo tar --create --gzip --file="$RUNNER_TEMP/logs.tar.gz" docs/tested.json bin/qualification --null --files-from=-
    - uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
      if: always()
      with:
        name: qualification-${{ strategy.job-index }}
        path: ${{ runner.temp }}/logs.tar.gz
        retention-days: 14
