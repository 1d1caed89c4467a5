---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  labels:
    cluster.x-k8s.io/provider: infrastructure-lab
    cluster.x-k8s.io/v1beta2: v1beta2
  name: labclustertemplates.infrastructure.cluster.x-k8s.io
spec:
  group: infrastructure.cluster.x-k8s.io
  names:
    categories:
    - cluster-api
    kind: LabClusterTemplate
    listKind: LabClusterTemplateList
    plural: labclustertemplates
    singular: labclustertemplate
  scope: Namespaced
  versions:
  - name: v1beta2
    schema:
      openAPIV3Schema:
        description: LabClusterTemplate is a template for LabClusters, for use in
          a ClusterClass.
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
                description: template is the template of each LabCluster.
                properties:
                  metadata:
                    description: metadata holds labels and annotations of the LabCluster.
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
                    description: spec is the spec of the LabCluster.
                    properties:
                      controlPlaneEndpoint:
                        description: controlPlaneEndpoint is the address of the load
                          balancer. The lab chooses and sets it.
                        minProperties: 1
                        properties:
                          host:
                            description: host is the hostname on which the API server
                              is serving.
                            maxLength: 512
                            minLength: 1
                            type: string
                          port:
                            description: port is the port on which the API server
                              is serving.
                            format: int32
                            maximum: 65535
                            minimum: 1
                            type: integer
                        type: object
                      failureDomains:
                        description: failureDomains are the names of the zones over
                          which machines can be spread.
                        items:
                          description: |-
                            FailureDomain is the Schema for Cluster API failure domains.
                            It allows controllers to understand how many failure domains a cluster can optionally span across.
                          properties:
                            attributes:
                              additionalProperties:
                                type: string
                              description: attributes is a free form map of attributes
                                an infrastructure provider might use or require.
                              type: object
                            controlPlane:
                              description: controlPlane determines if this failure
                                domain is suitable for use by control plane machines.
                              type: boolean
                            name:
                              description: name is the name of the failure domain.
                              maxLength: 256
                              minLength: 1
                              type: string
                          required:
                          - name
                          type: object
                        maxItems: 100
                        type: array
                        x-kubernetes-list-map-keys:
                        - name
                        x-kubernetes-list-type: map
                      loadBalancer:
                        description: loadBalancer describes the load balancer in front
                          of the servers.
                        properties:
                          checkOnlyPort:
                            description: |-
                              checkOnlyPort makes the health check a TCP connection without a request. The load balancer then also ignores the
                              label node.kubernetes.io/exclude-from-external-load-balancers.
                            type: boolean
                          dropDeletedMachines:
                            description: |-
                              dropDeletedMachines removes a server as soon as its Machine has a deletion timestamp, also the last server. Open
                              connections end at once.
                            type: boolean
                          healthCheckPort:
                            description: |-
                              healthCheckPort is the port of the servers whose health check applies to all ports. By default each port has its
                              own check. RKE2 serves port 9345 before a server has joined. With a check of port 6443, the load balancer never
                              sends a server's request to join back to the same server.
                            format: int32
                            maximum: 65535
                            minimum: 1
                            type: integer
                          ports:
                            description: |-
                              ports are the ports that the load balancer forwards to the same ports of the servers. The first port is the port
                              of the control-plane endpoint. Defaults to 6443 and 9345.
                            items:
                              format: int32
                              maximum: 65535
                              minimum: 1
                              type: integer
                            maxItems: 8
                            minItems: 1
                            type: array
                            x-kubernetes-list-type: set
                          virtualAddress:
                            description: |-
                              virtualAddress replaces the load balancer by a reserved address that no interface has. A program on the machines,
                              such as kube-vip, must take the address. Of the other fields, only the first port has an effect.
                            type: boolean
                        type: object
                    type: object
                type: object
            required:
            - template
            type: object
        type: object
    served: true
    storage: true
