---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  labels:
    cluster.x-k8s.io/provider: infrastructure-lab
    cluster.x-k8s.io/v1beta2: v1beta2
  name: labmachinetemplates.infrastructure.cluster.x-k8s.io
spec:
  group: infrastructure.cluster.x-k8s.io
  names:
    categories:
    - cluster-api
    kind: LabMachineTemplate
    listKind: LabMachineTemplateList
    plural: labmachinetemplates
    singular: labmachinetemplate
  scope: Namespaced
  versions:
  - name: v1beta2
    schema:
      openAPIV3Schema:
        description: LabMachineTemplate is a template for LabMachines.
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
              template:
                description: template is the template of each LabMachine.
                properties:
                  metadata:
                    description: metadata holds labels and annotations of the LabMachine.
                    minProperties: 1
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        description: |-
                          annotations is an unstructured key value map stored with a resource that may be
                          set by external tools to store and retrieve arbitrary metadata. They are not
                          queryable and should be preserved when modifying objects.
                          More info: http://kubernetes.io/docs/user-guide/annotations
                        type: object
                      labels:
                        additionalProperties:
                          type: string
                        description: |-
                          labels is a map of string keys and values that can be used to organize and categorize
                          (scope and select) objects. May match selectors of replication controllers
                          and services.
                          More info: http://kubernetes.io/docs/user-guide/labels
                        type: object
                    type: object
                  spec:
                    description: spec is the spec of the LabMachine. The spec may
                      be empty.
                    properties:
                      bootDelay:
                        description: bootDelay is additional time that the machine
                          needs to boot (for example 30s).
                        type: string
                      failureDomain:
                        description: failureDomain is the zone of the machine, unless
                          the Machine requests another one.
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
                        description: ipFamily is the IP family of the machine's default
                          route. Every machine has an IPv4 address. Defaults to IPv4.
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
                            description: cleanup is what happens to the host when
                              the LabMachine is deleted.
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
                            description: reportAfterBootstrap reports provider ID,
                              addresses and provisioning only after a successful bootstrap.
                            type: boolean
                        required:
                        - cleanup
                        type: object
                      providerID:
                        description: 'providerID is set by the lab once the machine
                          runs: lab://CLUSTER/NAME, or lab:///pool/HOSTNAME in a pool.'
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
                type: object
            required:
            - template
            type: object
        type: object
    served: true
    storage: true
