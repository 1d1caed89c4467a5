---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  labels:
    cluster.x-k8s.io/provider: control-plane-rke2
    cluster.x-k8s.io/v1beta2: v1beta2
  name: rke2rotations.controlplane.cluster.x-k8s.io
spec:
  group: controlplane.cluster.x-k8s.io
  names:
    categories:
    - cluster-api
    kind: RKE2Rotation
    listKind: RKE2RotationList
    plural: rke2rotations
    singular: rke2rotation
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - description: Cluster
      jsonPath: .spec.clusterName
      name: Cluster
      type: string
    - description: What is rotated
      jsonPath: .spec.what
      name: What
      type: string
    - description: How far the rotation is
      jsonPath: .status.conditions[?(@.type=="Completed")].reason
      name: State
      type: string
    - description: What the rotation does or waits for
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
          RKE2Rotation rotates the certificates, the encryption keys or the token of a running cluster. RKE2 restarts on one
          node at a time, and no Machine is replaced.

          A rotation happens once for each name. To rotate again, create an RKE2Rotation with another name.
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
            description: spec names the Cluster and what to rotate.
            properties:
              acceptOutage:
                description: |-
                  acceptOutage confirms a short downtime of the API of a control plane with several servers. Drover needs the
                  confirmation for keys of the provider secretbox, and for a restart that the other servers can't cover. The
                  condition Completed describes the downtime before it happens.
                type: boolean
              clusterName:
                description: clusterName is the name of a Cluster in the namespace
                  of the RKE2Rotation.
                maxLength: 63
                minLength: 1
                type: string
                x-kubernetes-validations:
                - message: 'clusterName can''t change: create another RKE2Rotation'
                  rule: self == oldSelf
              followWindows:
                description: |-
                  followWindows lets the rotation start and restart nodes only during spec.rollout.windows of the control plane. The
                  restarts of servers after a new token or a new key of the provider secretbox are finished after the end of a window.
                type: boolean
              skipSnapshot:
                description: skipSnapshot starts the rotation without a snapshot.
                  If not set, a snapshot comes first if the control plane has a bucket.
                type: boolean
              what:
                description: what is Certificates, EncryptionKeys or Token.
                enum:
                - Certificates
                - EncryptionKeys
                - Token
                type: string
                x-kubernetes-validations:
                - message: 'what can''t change: create another RKE2Rotation'
                  rule: self == oldSelf
            required:
            - clusterName
            - what
            type: object
          status:
            default:
              conditions:
              - lastTransitionTime: "1970-01-01T00:00:00Z"
                message: Drover has not observed the rotation yet
                reason: WaitingForController
                status: "True"
                type: Reconciling
            description: status is the observed state of the rotation.
            properties:
              conditions:
                description: conditions contains Completed. While Completed is not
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
              round:
                description: round is the number of the current round, from 1. In
                  each round, all servers restart once.
                format: int32
                type: integer
              rounds:
                description: rounds is the number of rounds.
                format: int32
                type: integer
              snapshot:
                description: snapshot is the name of the RKE2Snapshot from before
                  the rotation.
                type: string
              step:
                description: step is Pending, Prepare, Call, Restart or Workers. The
                  step is empty after the end.
                type: string
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
