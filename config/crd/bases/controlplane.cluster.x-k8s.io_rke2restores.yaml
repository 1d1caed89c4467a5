---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  labels:
    cluster.x-k8s.io/provider: control-plane-rke2
    cluster.x-k8s.io/v1beta2: v1beta2
  name: rke2restores.controlplane.cluster.x-k8s.io
spec:
  group: controlplane.cluster.x-k8s.io
  names:
    categories:
    - cluster-api
    kind: RKE2Restore
    listKind: RKE2RestoreList
    plural: rke2restores
    singular: rke2restore
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - description: Cluster
      jsonPath: .spec.clusterName
      name: Cluster
      type: string
    - description: Whether the snapshot can be restored
      jsonPath: .status.conditions[?(@.type=="SnapshotVerified")].status
      name: Verified
      type: string
    - description: Whether the data are restored
      jsonPath: .status.conditions[?(@.type=="Completed")].status
      name: Completed
      type: string
    - description: Time since the snapshot
      jsonPath: .status.snapshot.takenAt
      name: Snapshot taken
      type: date
    - description: What the restore does or waits for
      jsonPath: .status.conditions[?(@.type=="Completed")].message
      name: Message
      type: string
    - description: Time since creation
      jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1beta2
    schema:
      openAPIV3Schema:
        description: |-
          RKE2Restore restores an etcd backup of a cluster into new machines: Drover verifies the data, deletes all servers, and
          creates new servers with the data. Workers keep running. As long as a restore is not completed, Drover makes no other
          changes to the servers. A single server without a bucket is not deleted: its host restores a snapshot from its own disk.

          A restore happens once for each name. To restore again, create an RKE2Restore with another name.
        properties:
          apiVersion:
            description: |-
              APIVersion defines the versioned schema of this representation of an object.
              Servers should convert recognized schemas to the latest internal value, and
              may reject unrecognized values.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources
            type: string
          kind:
            description: |-
              Kind is a string value representing the REST resource this object represents.
              Servers may infer this from the endpoint the client submits requests to.
              Cannot be updated.
              In CamelCase.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
            type: string
          metadata:
            type: object
          spec:
            description: spec names the data and the Cluster.
            properties:
              acceptLossSince:
                description: |-
                  acceptLossSince confirms that all changes since this time may be lost. The time must be the time of the snapshot,
                  which status.snapshot.takenAt shows. acceptLossSince is required if a server or a snapshot may have newer data.
                format: date-time
                type: string
              acceptOtherCluster:
                description: |-
                  acceptOtherCluster confirms that the data of another cluster may be restored. The Cluster then gets the CAs and
                  the tokens of the other cluster. The value must be that of status.snapshot.otherCluster.
                maxLength: 64
                type: string
              clusterName:
                description: |-
                  clusterName is the name of a Cluster in the namespace of the RKE2Restore. Create the RKE2Restore before the
                  Cluster to start a new Cluster with the data.
                minLength: 1
                type: string
                x-kubernetes-validations:
                - message: 'clusterName can''t change: create another RKE2Restore'
                  rule: self == oldSelf
              clusterUID:
                description: |-
                  clusterUID limits acceptLossSince to the Cluster with this metadata.uid. A Cluster that was created again does not know
                  which restores have ended, so an RKE2Restore from Git may be an old one. clusterUID is therefore required if the
                  RKE2Restore is created with acceptLossSince, and source.file is older than the Cluster object.
                maxLength: 64
                type: string
              restoreVersion:
                description: |-
                  restoreVersion sets spec.version of the control plane to the version of the data when the restore starts. Use
                  restoreVersion to roll back an upgrade. If not set, the new servers get the current spec.version.
                type: boolean
              source:
                description: source is the data to restore.
                maxProperties: 1
                minProperties: 1
                properties:
                  file:
                    description: |-
                      file is the name of an etcd snapshot in the bucket and folder of the control plane
                      (spec.serverConfig.etcd.backupConfig.s3). Without a bucket, file is a snapshot on the host of the only server, and
                      is restored on that host.
                    minLength: 1
                    type: string
                  newestMember:
                    description: |-
                      newestMember restores the data of the etcd member with the newest data. Use newestMember if etcd has lost quorum
                      and at least one server still runs.
                    type: object
                type: object
                x-kubernetes-validations:
                - message: 'source can''t change: create another RKE2Restore'
                  rule: self == oldSelf
              verifyOnly:
                description: |-
                  verifyOnly makes the RKE2Restore a dry run: Drover runs all checks of a restore, and changes nothing. A dry run
                  needs no confirmation, and does not stop rollouts or repairs.
                type: boolean
            required:
            - clusterName
            - source
            type: object
            x-kubernetes-validations:
            - message: 'verifyOnly can''t change: create another RKE2Restore'
              rule: (has(self.verifyOnly) && self.verifyOnly) == (has(oldSelf.verifyOnly)
                && oldSelf.verifyOnly)
          status:
            default:
              conditions:
              - lastTransitionTime: "1970-01-01T00:00:00Z"
                message: Drover has not observed the restore yet
                reason: WaitingForController
                status: "True"
                type: Reconciling
            description: status is the observed state of the restore.
            properties:
              conditions:
                description: |-
                  conditions are SnapshotVerified and Completed. While Completed is not true, conditions also contains Reconciling or
                  Stalled.
                items:
                  description: Condition contains details for one aspect of the current
                    state of this API Resource.
                  properties:
                    lastTransitionTime:
                      description: |-
                        lastTransitionTime is the last time the condition transitioned from one status to another.
                        This should be when the underlying condition changed.  If that is not known, then using the time when the API field changed is acceptable.
                      format: date-time
                      type: string
                    message:
                      description: |-
                        message is a human readable message indicating details about the transition.
                        This may be an empty string.
                      maxLength: 32768
                      type: string
                    observedGeneration:
                      description: |-
                        observedGeneration represents the .metadata.generation that the condition was set based upon.
                        For instance, if .metadata.generation is currently 12, but the .status.conditions[x].observedGeneration is 9, the condition is out of date
                        with respect to the current state of the instance.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: |-
                        reason contains a programmatic identifier indicating the reason for the condition's last transition.
                        Producers of specific condition types may define expected values and meanings for this field,
                        and whether the values are considered a guaranteed API.
                        The value should be a CamelCase string.
                        This field may not be empty.
                      maxLength: 1024
                      minLength: 1
                      pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                      type: string
                    status:
                      description: status of the condition, one of True, False, Unknown.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: type of condition in CamelCase or in foo.example.com/CamelCase.
                      maxLength: 316
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                      type: string
                  required:
                  - lastTransitionTime
                  - message
                  - reason
                  - status
                  - type
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              snapshot:
                description: snapshot describes the verified snapshot.
                properties:
                  copy:
                    description: |-
                      copy is set only for the source newestMember. The value is the file in the bucket with the data of the member. Drover
                      never deletes the file, and another restore can use it as source.file.
                    type: string
                  newerSnapshot:
                    description: |-
                      newerSnapshot is the newest snapshot of the same cluster in the bucket. The field is set only if that snapshot is newer
                      than the source.
                    type: string
                  onHost:
                    description: onHost is true if the snapshot is on the host of
                      the only server, and is restored there.
                    type: boolean
                  otherCluster:
                    description: |-
                      otherCluster is set only if the data belong to another cluster. The value is the UID of the namespace kube-system of
                      that cluster.
                    type: string
                  revision:
                    description: revision is the revision of etcd's newest key.
                    format: int64
                    type: integer
                  sizeBytes:
                    description: sizeBytes is the size of the file.
                    format: int64
                    type: integer
                  takenAt:
                    description: takenAt is the time of the snapshot. The restore
                      loses all later changes.
                    format: date-time
                    type: string
                  version:
                    description: version is the newest RKE2 release of the servers
                      in the snapshot.
                    type: string
                type: object
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
