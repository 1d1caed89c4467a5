# All of Cluster API's managers trust the writers of the Secret CLUSTER-kubeconfig (docs/multi-tenancy.md). The Secret is
# found by its name, and can be created before its Cluster, so the policy applies to every name with that end.
# The components do not contain these objects.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rke2-control-plane-kubeconfig
  labels:
    app.kubernetes.io/part-of: drover
    cluster.x-k8s.io/provider: control-plane-rke2
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - apiGroups: [""]
      apiVersions: [v1]
      operations: [CREATE, UPDATE]
      resources: [secrets]
  matchConditions:
  - name: the-name-is-that-of-a-kubeconfig
    expression: object.metadata.name.endsWith('-kubeconfig')
  validations:
  # Both checks are for all namespaces, so no RoleBinding satisfies them. Cluster API, control-plane providers, the
  # garbage collector and administrators may delete Machines. The right to write all Secrets is not enough: managers
  # with that right, such as Drover's bootstrap manager, write Secrets with a name and data that a user has chosen.
  - expression: >-
      authorizer.group('cluster.x-k8s.io').resource('machines').check('delete').allowed() ||
      authorizer.group('cluster.x-k8s.io').resource('clusters').check('write-kubeconfig').allowed()
    reason: Forbidden
    message: >-
      Only Cluster API's managers and administrators may write a Secret whose name ends with -kubeconfig. Choose another
      name, or ask for a ClusterRoleBinding with the verb write-kubeconfig for clusters.cluster.x-k8s.io.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rke2-control-plane-kubeconfig
  labels:
    app.kubernetes.io/part-of: drover
    cluster.x-k8s.io/provider: control-plane-rke2
spec:
  policyName: rke2-control-plane-kubeconfig
  validationActions: [Deny]
