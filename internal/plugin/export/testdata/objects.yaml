# The Cluster shop/prod with a topology. Objects with "other" in the name are not part of its export.
apiVersion: cluster.x-k8s.io/v1beta2
kind: Cluster
metadata: {name: prod, finalizers: [cluster.cluster.x-k8s.io], annotations: {runtime.cluster.x-k8s.io/pending-hooks: AfterClusterUpgrade}}
spec:
  controlPlaneEndpoint: {host: 192.0.2.1, port: 6443}
  controlPlaneRef: {apiGroup: controlplane.cluster.x-k8s.io, kind: RKE2ControlPlane, name: prod-cp}
  infrastructureRef: {apiGroup: infrastructure.cluster.x-k8s.io, kind: MetalCluster, name: prod}
  topology:
    classRef: {name: class, namespace: classes}
    version: v1.36.3+rke2r1
    variables: [{name: v, value: {secret: {name: other-variable}}}]
---
apiVersion: cluster.x-k8s.io/v1beta2
kind: ClusterClass
metadata: {name: class, namespace: classes}
spec:
  infrastructure: {templateRef: {apiVersion: infrastructure.cluster.x-k8s.io/v1beta2, kind: MetalClusterTemplate, name: class}}
  controlPlane: {templateRef: {apiVersion: controlplane.cluster.x-k8s.io/v1beta2, kind: RKE2ControlPlaneTemplate, name: class}}
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: MetalClusterTemplate
metadata: {name: class, namespace: classes}
---
apiVersion: controlplane.cluster.x-k8s.io/v1beta2
kind: RKE2ControlPlaneTemplate
metadata: {name: class, namespace: classes}
spec: {template: {spec: {serverConfig: {auditPolicySecret: {name: replaced-by-a-patch}}}}}
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: MetalCluster
metadata: {name: prod}
spec:
  identityRef: {name: cloud}
  dns: {secretRef: {name: other-tenant, namespace: classes}}
  network: {pools: [{kind: IPPool, name: addresses}]}
  proxy: {secretName: gone}
  id: 9007199254740993
status: {ready: true}
---
apiVersion: controlplane.cluster.x-k8s.io/v1beta2
kind: RKE2ControlPlane
metadata:
  name: prod-cp
  labels: {topology.cluster.x-k8s.io/owned: ""}
  ownerReferences: [{apiVersion: cluster.x-k8s.io/v1beta2, kind: Cluster, name: prod, uid: "1"}]
  annotations:
    example.com/team: shop
    kubectl.kubernetes.io/last-applied-configuration: "{}"
    controlplane.cluster.x-k8s.io/remediation-in-progress: "{}"
    rke2.controlplane.cluster.x-k8s.io/ended-operations: "[]"
    rke2.controlplane.cluster.x-k8s.io/first-server-by: drover
    rke2.controlplane.cluster.x-k8s.io/former-tokens: cccccccccccc
    rke2.controlplane.cluster.x-k8s.io/hold-rollout: freeze
    rke2.controlplane.cluster.x-k8s.io/restore: earlier
    rke2.controlplane.cluster.x-k8s.io/rollout-place: "true"
    rke2.controlplane.cluster.x-k8s.io/snapshot-prefix: earlier
spec:
  version: v1.36.3+rke2r1
  machineTemplate: {spec: {infrastructureRef: {apiGroup: infrastructure.cluster.x-k8s.io, kind: MetalMachineTemplate, name: hosts}}}
  manifestsConfigMapReference: {name: manifests}
  rollout: {hold: true, order: unlimited}
  serverConfig:
    etcd: {backupConfig: {s3: {endpoint: s3.example.com, bucket: backups, s3CredentialSecret: {name: s3}, endpointCAsecret: {name: s3}}}}
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: MetalMachineTemplate
metadata: {name: hosts}
---
apiVersion: cluster.x-k8s.io/v1beta2
kind: MachineDeployment
metadata: {name: workers, annotations: {machinedeployment.clusters.x-k8s.io/revision: "7"}}
spec:
  clusterName: prod
  selector: {matchLabels: {a: b}}
  template:
    spec:
      clusterName: prod
      bootstrap: {configRef: {apiGroup: bootstrap.cluster.x-k8s.io, kind: RKE2ConfigTemplate, name: workers}}
      infrastructureRef: {apiGroup: infrastructure.cluster.x-k8s.io, kind: MetalMachineTemplate, name: hosts}
---
apiVersion: bootstrap.cluster.x-k8s.io/v1beta2
kind: RKE2ConfigTemplate
metadata: {name: workers}
spec: {template: {spec: {privateRegistriesConfig: {configs: {r.example.com: {authSecret: {name: registry}}}}}}}
---
apiVersion: cluster.x-k8s.io/v1beta2
kind: MachineDeployment
metadata: {name: own-data}
spec:
  clusterName: prod
  selector: {matchLabels: {a: c}}
  template:
    spec:
      clusterName: prod
      bootstrap: {dataSecretName: own-data}
      infrastructureRef: {apiGroup: infrastructure.cluster.x-k8s.io, kind: MetalMachineTemplate, name: hosts}
---
apiVersion: cluster.x-k8s.io/v1beta2
kind: MachinePool
metadata: {name: pool}
spec:
  clusterName: prod
  providerIDList: [metal://lost-host]
  template:
    spec:
      clusterName: prod
      bootstrap: {dataSecretName: other-generated, configRef: {apiGroup: bootstrap.cluster.x-k8s.io, kind: RKE2Config, name: pool}}
      infrastructureRef: {apiGroup: infrastructure.cluster.x-k8s.io, kind: MetalMachinePool, name: pool}
---
apiVersion: bootstrap.cluster.x-k8s.io/v1beta2
kind: RKE2Config
metadata: {name: pool}
spec: {files: [{path: /etc/motd, contentFrom: {configMap: {name: motd, key: text}}}]}
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: MetalMachinePool
metadata: {name: pool}
spec: {providerIDList: [metal://lost-host]}
---
apiVersion: cluster.x-k8s.io/v1beta2
kind: MachineHealthCheck
metadata: {name: workers}
spec:
  clusterName: prod
  selector: {matchLabels: {a: b}}
  remediation: {templateRef: {apiVersion: infrastructure.cluster.x-k8s.io/v1beta2, kind: MetalRemediationTemplate, name: reboot}}
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: MetalRemediationTemplate
metadata: {name: reboot}
---
apiVersion: cluster.x-k8s.io/v1beta2
kind: MachineHealthCheck
metadata: {name: other-cluster}
spec: {clusterName: test, selector: {matchLabels: {a: b}}}
---
apiVersion: v1
kind: List
items:
- {apiVersion: v1, kind: ConfigMap, metadata: {name: manifests}, data: {a.yaml: "a: 1\n---\nb: 2\n"}}
- {apiVersion: v1, kind: ConfigMap, metadata: {name: motd}, binaryData: {text: /wA=}}
- {apiVersion: v1, kind: Secret, metadata: {name: s3}, immutable: true, stringData: {aws_secret_access_key: key}}
- {apiVersion: v1, kind: Secret, metadata: {name: cloud}}
- {apiVersion: v1, kind: Secret, metadata: {name: registry}}
- {apiVersion: v1, kind: Secret, metadata: {name: own-data}}
- {apiVersion: v1, kind: Secret, metadata: {name: other-generated, labels: {cluster.x-k8s.io/cluster-name: prod}}}
- {apiVersion: v1, kind: Secret, metadata: {name: other-variable}}
- {apiVersion: v1, kind: Secret, metadata: {name: other-tenant, namespace: classes}}
- {apiVersion: v1, kind: Secret, metadata: {name: rke2-token-aaaaaaaaaaaa, labels: {cluster.x-k8s.io/cluster-name: prod}}}
- {apiVersion: v1, kind: Secret, metadata: {name: rke2-token-bbbbbbbbbbbb}}
- {apiVersion: v1, kind: Secret, metadata: {name: rke2-token-cccccccccccc, labels: {cluster.x-k8s.io/cluster-name: test}}}
- {apiVersion: v1, kind: Secret, metadata: {name: rke2-token-other, labels: {cluster.x-k8s.io/cluster-name: test}}}
- apiVersion: v1
  kind: Secret
  metadata: {name: prod-token-agent, annotations: {rke2.controlplane.cluster.x-k8s.io/token-format: text}}
  stringData: {value: agent}
- {apiVersion: v1, kind: Secret, metadata: {name: prod-token}, type: cluster.x-k8s.io/secret, stringData: {value: token}}
- {apiVersion: v1, kind: Secret, metadata: {name: prod-ca}}
- {apiVersion: v1, kind: Secret, metadata: {name: prod-cca}}
- {apiVersion: v1, kind: Secret, metadata: {name: prod-etcd}}
- {apiVersion: v1, kind: Secret, metadata: {name: prod-peer-etcd}}
