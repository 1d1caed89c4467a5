# shellcheck shell=sh
# bootstrap_data_dir: prints the data directory that the configuration on the host names, if any.
bootstrap_data_dir() {
    cat /etc/rancher/rke2/config.yaml /etc/rancher/rke2/config.yaml.d/*.y*ml 2>/dev/null |
        sed -n "s|^data-dir:[ '\"]*\(/[^ '\"]*\)['\"]* *\$|\1|p" | tail -n 1
}
