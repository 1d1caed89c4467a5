---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  labels:
    cluster.x-k8s.io/provider: control-plane-rke2
    cluster.x-k8s.io/v1beta2: v1beta2
    clusterctl.cluster.x-k8s.io/move-hierarchy: ""
  name: rke2snapshots.controlplane.cluster.x-k8s.io
spec:
  group: controlplane.cluster.x-k8s.io
  names:
    categories:
    - cluster-api
    kind: RKE2Snapshot
    listKind: RKE2SnapshotList
    plural: rke2snapshots
    singular: rke2snapshot
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - description: Cluster
      jsonPath: .spec.clusterName
      name: Cluster
      type: string
    - description: Whether the file is complete in the bucket
      jsonPath: .status.conditions[?(@.type=="Available")].status
      name: Available
      type: string
    - description: Time since the snapshot
      jsonPath: .status.takenAt
      name: Taken
      type: date
    - description: Size in bytes
      jsonPath: .status.sizeBytes
      name: Size
      type: integer
    - description: Name of the file in the bucket
      jsonPath: .status.file
      name: File
      type: string
    - description: Whether the file is only on the disk of the server
      jsonPath: .status.onHost
      name: On host
      type: boolean
    name: v1beta2
    schema:
      openAPIV3Schema:
        description: |-
          RKE2Snapshot is an etcd backup of a cluster. Create an RKE2Snapshot to take a snapshot. Drover creates an
          RKE2Snapshot for each snapshot that RKE2 takes on schedule. An RKE2Snapshot outlives its Cluster.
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
            description: spec names the Cluster.
            properties:
              clusterName:
                description: clusterName is the name of a Cluster in the namespace
                  of the RKE2Snapshot.
                minLength: 1
                type: string
                x-kubernetes-validations:
                - message: 'clusterName can''t change: create another RKE2Snapshot'
                  rule: self == oldSelf
              deletionPolicy:
                description: deletionPolicy decides what happens to the file if the
                  RKE2Snapshot is deleted. Defaults to Retain.
                enum:
                - Retain
                - Delete
                type: string
              file:
                description: |-
                  file is the name of an existing snapshot in the bucket of the control plane, or on the host of a single server
                  without a bucket. If not set, Drover takes a new snapshot and sets file.
                type: string
                x-kubernetes-validations:
                - message: 'file can''t change: create another RKE2Snapshot'
                  rule: self == oldSelf
            required:
            - clusterName
            type: object
          status:
            default:
              conditions:
              - lastTransitionTime: "1970-01-01T00:00:00Z"
                message: Drover has not observed the snapshot yet
                reason: WaitingForController
                status: "True"
                type: Reconciling
            description: status is the observed state of the snapshot.
            properties:
              conditions:
                description: conditions contains Available. While Available is not
                  true, conditions also contains Reconciling or Stalled.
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
              file:
                description: file is the name of the file in the bucket.
                type: string
              nodeName:
                description: nodeName is the Node of the server whose data the file
                  contains.
                type: string
              onHost:
                description: |-
                  onHost is true if the file is not in a bucket, but on the disk of the only server. The file is lost with that disk,
                  and with a replacement of the server.
                type: boolean
              sizeBytes:
                description: sizeBytes is the size of the file.
                format: int64
                type: integer
              takenAt:
                description: takenAt is the time of the snapshot.
                format: date-time
                type: string
              tokenHash:
                description: |-
                  tokenHash identifies the token that opens the snapshot. Drover keeps the token in the Secret
                  rke2-token-HASH.
                type: string
            type: object
        required:
        - spec
        type: object
    selectableFields:
    - jsonPath: .spec.clusterName
    served: true
    storage: true
    subresources:
      status: {}
