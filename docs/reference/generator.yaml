# Configuration of crd-ref-docs, which makes the pages of this directory from the Go types (`make generate`).
processor:
  # v1beta1 is what v1beta2 converts to; the migration page says where they differ.
  ignoreGroupVersions:
  - bootstrap.cluster.x-k8s.io/v1beta1
  - controlplane.cluster.x-k8s.io/v1beta1
  ignoreTypes:
  - List$
  ignoreFields:
  - TypeMeta$
render:
  kubernetesVersion: "1.36"
  knownTypes:
  - name: ContractVersionedObjectReference
    package: sigs.k8s.io/cluster-api/api/core/v1beta2
    link: https://pkg.go.dev/sigs.k8s.io/cluster-api/api/core/v1beta2#ContractVersionedObjectReference
  - name: ObjectMeta
    package: sigs.k8s.io/cluster-api/api/core/v1beta2
    link: https://pkg.go.dev/sigs.k8s.io/cluster-api/api/core/v1beta2#ObjectMeta
  - name: StatusVersion
    package: sigs.k8s.io/cluster-api/api/core/v1beta2
    link: https://pkg.go.dev/sigs.k8s.io/cluster-api/api/core/v1beta2#StatusVersion
