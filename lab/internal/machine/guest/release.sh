#!/bin/sh
# Comes before RKE2's own install script on a lab machine with published releases. The install script finds the release in a
# directory, as on a machine without a network (https://docs.rke2.io/install/airgap).
set -e

INSTALL_RKE2_ARTIFACT_PATH="${INSTALL_RKE2_ARTIFACT_PATH:-/run/lab/rke2/${INSTALL_RKE2_VERSION}}"
# shellcheck disable=SC2034 # for RKE2's script, which follows
INSTALL_RKE2_TAR_PREFIX=/usr/local
if [ "${INSTALL_RKE2_ARTIFACT_PATH}" = /run/lab/rke2/ ] || [ ! -d "${INSTALL_RKE2_ARTIFACT_PATH}" ]; then
    # shellcheck disable=SC2046 # all on one line
    echo "[ERROR] the lab was started without RKE2 '${INSTALL_RKE2_VERSION}', only with:" $(ls -d /run/lab/rke2/v*) >&2
    exit 1
fi

# What a cloud provider and a network plugin do on other machines.
mkdir -p /etc/rancher/rke2/config.yaml.d /etc/cni/net.d
cat > /etc/rancher/rke2/config.yaml.d/99-lab.yaml <<CONFIG
kubelet-arg+:
- fail-cgroupv1=false
CONFIG
provider_id="$(jq -r .providerID /run/lab/instance.json)"
if [ -n "${provider_id}" ] && ! grep -rqs provider-id= /etc/rancher/rke2/config.yaml /etc/rancher/rke2/config.yaml.d; then
    echo "- provider-id=${provider_id}" >> /etc/rancher/rke2/config.yaml.d/99-lab.yaml
fi
# With this file, Nodes are ready. Only pods with hostNetwork can run, until a network plugin brings a file of its own.
echo '{"cniVersion": "1.0.0", "name": "lab", "plugins": [{"type": "none"}]}' > /etc/cni/net.d/99-lab.conflist

# In some containers even root may not lower the OOM score of a process.
agent=/var/lib/rancher/rke2/agent
mkdir -p "${agent}/etc/containerd/config-v3.toml.d" "${agent}/images"
cat > "${agent}/etc/containerd/config-v3.toml.d/99-lab.toml" <<CONFIG
version = 3
[plugins.'io.containerd.cri.v1.runtime']
restrict_oom_score_adj = true
CONFIG

# The image lab/shell, which scenarios use, contains the shell of this computer.
image="$(mktemp -d)"
# shellcheck disable=SC2046 # one word for each library
tar -chf "${image}/layer.tar" /bin/sh /bin/sleep $(ldd /bin/sh /bin/sleep | grep -o '/[^ :]*\.so[^ :]*' | sort -u) 2>/dev/null
layer="$(sha256sum "${image}/layer.tar" | cut -d ' ' -f 1)"
echo "{\"os\": \"linux\", \"architecture\": \"$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/')\", \"rootfs\": {\"type\": \"layers\", \"diff_ids\": [\"sha256:${layer}\"]}}" > "${image}/config.json"
echo '[{"Config": "config.json", "RepoTags": ["docker.io/lab/shell:latest"], "Layers": ["layer.tar"]}]' > "${image}/manifest.json"
tar -C "${image}" -cf "${agent}/images/lab-shell.tar" .
rm -r "${image}"

