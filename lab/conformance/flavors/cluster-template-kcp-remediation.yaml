# Servers that start RKE2 only after a signal of the spec KCPRemediation. The spec sets SERVER and TOKEN, and dictates the
# names mhc-test and e2e.remediation.condition.
apiVersion: cluster.x-k8s.io/v1beta2
kind: Cluster
metadata:
  name: ${CLUSTER_NAME}
spec:
  controlPlaneRef: {apiGroup: controlplane.cluster.x-k8s.io, kind: RKE2ControlPlane, name: "${CLUSTER_NAME}"}
  infrastructureRef: {apiGroup: infrastructure.cluster.x-k8s.io, kind: LabCluster, name: "${CLUSTER_NAME}"}
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: LabCluster
metadata:
  name: ${CLUSTER_NAME}
spec: {}
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: LabMachineTemplate
metadata: {name: servers}
spec: {template: {spec: {}}}
---
apiVersion: controlplane.cluster.x-k8s.io/v1beta2
kind: RKE2ControlPlane
metadata:
  name: ${CLUSTER_NAME}
spec:
  replicas: ${CONTROL_PLANE_MACHINE_COUNT}
  version: ${KUBERNETES_VERSION}
  # The spec blocks a replacement until the unhealthy Machine is gone. With a surge, Drover keeps a working etcd member
  # until the replacement votes.
  rolloutStrategy:
    type: RollingUpdate
    rollingUpdate: {maxSurge: 0}
  machineTemplate:
    spec:
      infrastructureRef: {apiGroup: infrastructure.cluster.x-k8s.io, kind: LabMachineTemplate, name: servers}
  serverConfig:
    cni: none
    disableComponents: {kubernetesComponents: [cloudController]}
  preRKE2Commands: [sh /etc/conformance/await-signal.sh]
  files:
  - path: /etc/conformance/ca.crt
    encoding: base64
    content: ${MANAGEMENT_CA}
  - path: /etc/conformance/await-signal.sh
    permissions: "0600"
    content: |
      # The patch acknowledges the signal, and fails as long as there is no signal.
      until curl -fsS --max-time 60 --cacert /etc/conformance/ca.crt -X PATCH \
        -H 'Authorization: Bearer ${TOKEN}' -H 'Content-Type: application/json-patch+json' \
        -d '[{"op":"test","path":"/data/signal","value":"pass"},{"op":"replace","path":"/data/signal","value":"ack-pass"}]' \
        '${SERVER}/api/v1/namespaces/${NAMESPACE}/configmaps/mhc-test'
      do sleep 2; done
---
apiVersion: cluster.x-k8s.io/v1beta2
kind: MachineHealthCheck
metadata: {name: servers}
spec:
  clusterName: ${CLUSTER_NAME}
  selector:
    matchLabels: {mhc-test: fail}
  checks:
    nodeStartupTimeoutSeconds: 30
    unhealthyNodeConditions:
    - {type: e2e.remediation.condition, status: "False", timeoutSeconds: 10}
