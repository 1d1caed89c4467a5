---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  labels:
    cluster.x-k8s.io/provider: infrastructure-lab
    cluster.x-k8s.io/v1beta2: v1beta2
  name: labmachines.infrastructure.cluster.x-k8s.io
spec:
  group: infrastructure.cluster.x-k8s.io
  names:
    categories:
    - cluster-api
    kind: LabMachine
    listKind: LabMachineList
    plural: labmachines
    singular: labmachine
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .metadata.labels['cluster\.x-k8s\.io/cluster-name']
      name: Cluster
      type: string
    - jsonPath: .status.instanceState
      name: State
      type: string
    - jsonPath: .status.addresses[0].address
      name: Address
      type: string
    - jsonPath: .status.failureDomain
      name: Failure domain
      type: string
    - jsonPath: .status.conditions[?(@.type=='UserDataSucceeded')].reason
      name: User data
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1beta2
    schema:
      openAPIV3Schema:
        description: LabMachine is one machine of the lab.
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
            description: spec is the desired state.
            properties:
              bootDelay:
                description: bootDelay is additional time that the machine needs to
                  boot (for example 30s).
                type: string
              failureDomain:
                description: failureDomain is the zone of the machine, unless the
                  Machine requests another one.
                maxLength: 256
                minLength: 1
                type: string
              hostnames:
                description: |-
                  hostnames are the names of available hosts, as on bare metal. The machine gets the first name that no other
                  machine uses, and waits while all names are in use. Defaults to the name of the LabMachine.
                items:
                  maxLength: 63
                  minLength: 1
                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                  type: string
                maxItems: 32
                minItems: 1
                type: array
                x-kubernetes-list-type: set
              ipFamily:
                description: ipFamily is the IP family of the machine's default route.
                  Every machine has an IPv4 address. Defaults to IPv4.
                enum:
                - IPv4
                - IPv6
                - DualStack
                type: string
              pool:
                description: |-
                  pool makes the hosts of hostnames outlive their LabMachines. Each host keeps its disk, address and provider ID, and
                  boots again with the bootstrap data of its next LabMachine.
                properties:
                  cleanup:
                    description: cleanup is what happens to the host when the LabMachine
                      is deleted.
                    enum:
                    - None
                    - Uninstall
                    - Wipe
                    type: string
                  kubeletWithoutProviderID:
                    description: |-
                      kubeletWithoutProviderID lets the kubelet register without a provider ID. The lab then sets the provider ID of the
                      Node with the host's address, unless the Node has one by then. A host keeps the choice of its first LabMachine.
                    type: boolean
                  reportAfterBootstrap:
                    description: reportAfterBootstrap reports provider ID, addresses
                      and provisioning only after a successful bootstrap.
                    type: boolean
                required:
                - cleanup
                type: object
              providerID:
                description: 'providerID is set by the lab once the machine runs:
                  lab://CLUSTER/NAME, or lab:///pool/HOSTNAME in a pool.'
                maxLength: 512
                minLength: 1
                type: string
              release:
                description: |-
                  release is the RKE2 release in the machine's image (for example v1.34.2+rke2r1), with artifacts and an install
                  script. The machine then accepts any release, and runs the Kubernetes version of the lab.
                maxLength: 64
                minLength: 1
                type: string
              reportDelay:
                description: |-
                  reportDelay is the time between the start of the machine and the report of its provider ID, addresses and
                  provisioning (for example 60s).
                type: string
            type: object
            x-kubernetes-validations:
            - message: pool needs hostnames
              rule: '!has(self.pool) || has(self.hostnames)'
          status:
            description: status is the observed state.
            minProperties: 1
            properties:
              addresses:
                description: addresses of the machine.
                items:
                  description: MachineAddress contains information for the node's
                    address.
                  properties:
                    address:
                      description: address is the machine address.
                      maxLength: 256
                      minLength: 1
                      type: string
                    type:
                      description: type is the machine address type, one of Hostname,
                        ExternalIP, InternalIP, ExternalDNS or InternalDNS.
                      enum:
                      - Hostname
                      - ExternalIP
                      - InternalIP
                      - ExternalDNS
                      - InternalDNS
                      type: string
                  required:
                  - address
                  - type
                  type: object
                maxItems: 8
                type: array
                x-kubernetes-list-type: atomic
              conditions:
                description: conditions of the machine.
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
                maxItems: 32
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              failureDomain:
                description: failureDomain is the zone of the machine.
                maxLength: 256
                minLength: 1
                type: string
              initialization:
                description: initialization reports whether the machine was provisioned
                  once.
                minProperties: 1
                properties:
                  provisioned:
                    description: provisioned is true once the machine has started.
                    type: boolean
                type: object
              instanceState:
                description: instanceState is the state of the machine.
                enum:
                - Pending
                - Running
                - Frozen
                - CutOff
                - Terminated
                - Failed
                type: string
            type: object
        type: object
    served: true
    storage: true
    subresources:
      status: {}
