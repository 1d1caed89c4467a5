# All servers of a cluster need the same networks and the same domain, which the
# Cluster contains, and they belong to the control plane that it names. The API
# server validates this itself, so that changes of Clusters do not depend on the
# manager.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: cluster-network
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    resourceRules:
    - apiGroups: [cluster.x-k8s.io]
      apiVersions: [v1beta2]
      operations: [UPDATE]
      resources: [clusters]
  matchConditions:
  - name: the-control-plane-is-of-rke2
    expression: >-
      oldObject.?spec.?controlPlaneRef.?kind.orValue('') == 'RKE2ControlPlane' &&
      oldObject.?spec.?controlPlaneRef.?apiGroup.orValue('') == 'controlplane.cluster.x-k8s.io'
  - name: the-first-server-has-come-up
    expression: oldObject.?status.?initialization.?controlPlaneInitialized.orValue(false) == true
  - name: the-cluster-is-not-being-deleted
    expression: '!has(object.metadata.deletionTimestamp)'
  variables:
  - name: before
    expression: oldObject.?spec.?clusterNetwork.orValue({})
  - name: now
    expression: object.?spec.?clusterNetwork.orValue({})
  validations:
  - expression: variables.now.?pods.?cidrBlocks.orValue([]) == variables.before.?pods.?cidrBlocks.orValue([])
    reason: Invalid
    messageExpression: >-
      'spec.clusterNetwork.pods.cidrBlocks: cluster-cidr must be equal on all servers of a cluster, so the value cannot be changed after the first server has started: restore [' +
      variables.before.?pods.?cidrBlocks.orValue([]).join(', ') + '], or create a new cluster'
  - expression: variables.now.?services.?cidrBlocks.orValue([]) == variables.before.?services.?cidrBlocks.orValue([])
    reason: Invalid
    messageExpression: >-
      'spec.clusterNetwork.services.cidrBlocks: service-cidr must be equal on all servers of a cluster, so the value cannot be changed after the first server has started: restore [' +
      variables.before.?services.?cidrBlocks.orValue([]).join(', ') + '], or create a new cluster'
  - expression: variables.now.?serviceDomain.orValue('') == variables.before.?serviceDomain.orValue('')
    reason: Invalid
    messageExpression: >-
      'spec.clusterNetwork.serviceDomain: cluster-domain must be equal on all servers of a cluster, so the value cannot be changed after the first server has started: restore "' +
      string(variables.before.?serviceDomain.orValue('')) + '", or create a new cluster'
  # Another control plane does not get the servers. During a pause, a user can hand the Machines over.
  - expression: >-
      object.?spec.?controlPlaneRef.?name.orValue('') == oldObject.spec.controlPlaneRef.name ||
      oldObject.spec.?paused.orValue(false) == true
    reason: Invalid
    messageExpression: >-
      'spec.controlPlaneRef.name: the servers belong to RKE2ControlPlane ' + string(oldObject.spec.controlPlaneRef.name) +
      ', and deleting that object deletes the servers: keep its name in the Cluster and in the manifest of the control plane'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: cluster-network
spec:
  policyName: cluster-network
  validationActions: [Deny]
