---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  labels:
    cluster.x-k8s.io/provider: control-plane-rke2
    cluster.x-k8s.io/v1beta1: v1beta1
    cluster.x-k8s.io/v1beta2: v1beta2
  name: rke2controlplanes.controlplane.cluster.x-k8s.io
spec:
  group: controlplane.cluster.x-k8s.io
  names:
    categories:
    - cluster-api
    kind: RKE2ControlPlane
    listKind: RKE2ControlPlaneList
    plural: rke2controlplanes
    singular: rke2controlplane
  scope: Namespaced
  versions:
  - name: v1beta1
    schema:
      openAPIV3Schema:
        description: RKE2ControlPlane manages the RKE2 servers of a cluster.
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
            description: spec is the desired state of the control plane.
            properties:
              agentConfig:
                description: agentConfig holds the settings of every node, server
                  or agent.
                properties:
                  additionalUserData:
                    description: additionalUserData is merged into the bootstrap data.
                    properties:
                      config:
                        description: |-
                          config is a complete document: cloud-config, or Butane if format is ignition. The keys write_files, runcmd and
                          ntp of a cloud-config are ignored, because the provider generates them. Use files and commands instead.
                        type: string
                      data:
                        additionalProperties:
                          type: string
                        description: data are top-level keys of the cloud-config with
                          their YAML values. Not supported for Ignition.
                        type: object
                      strict:
                        description: strict rejects config if the Butane compiler
                          reports a warning. Only for Ignition.
                        type: boolean
                    type: object
                    x-kubernetes-validations:
                    - message: Only config or data could be populated at once
                      rule: '!has(self.data) || !has(self.config)'
                  airGapped:
                    description: |-
                      airGapped installs RKE2 from artifacts on the machine (/opt/rke2-artifacts, /opt/install.sh) instead of from the
                      internet. The directory /opt/rke2-artifacts/VERSION takes precedence over the mirror in install.artifactURL. Without
                      both, a change in place takes the release from the node's registry.
                    type: boolean
                  airGappedChecksum:
                    description: airGappedChecksum is the expected SHA-256 checksum
                      of the artifacts' checksum file. Only used with airGapped.
                    type: string
                  cisProfile:
                    description: |-
                      cisProfile is the hardening profile that RKE2 validates the node against (profile). The bootstrap data prepare
                      the machine for the profile.
                    enum:
                    - cis
                    - cis-1.23
                    - cis-1.5
                    - cis-1.6
                    - etcd
                    type: string
                  containerRuntimeEndpoint:
                    description: containerRuntimeEndpoint is the CRI socket that replaces
                      the embedded containerd (container-runtime-endpoint).
                    type: string
                  dataDir:
                    description: dataDir is the directory in which RKE2 stores its
                      state (data-dir). Defaults to /var/lib/rancher/rke2.
                    type: string
                  enableContainerdSElinux:
                    description: enableContainerdSElinux enables SELinux in containerd
                      (selinux).
                    type: boolean
                  extraConfig:
                    additionalProperties:
                      x-kubernetes-preserve-unknown-fields: true
                    description: |-
                      extraConfig are keys of config.yaml that have no field of their own, such as node-ip. A value is a string, a
                      boolean, a number or a list, with at most 16 KiB. A key with a plus at the end, such as kubelet-arg+, appends to a
                      list. Keys that have a field, and keys that Drover manages, are refused. An unknown key gets a warning.
                    maxProperties: 128
                    type: object
                  format:
                    description: format is the format of the bootstrap data. Defaults
                      to cloud-config.
                    enum:
                    - cloud-config
                    - ignition
                    type: string
                  imageCredentialProviderConfigMap:
                    description: |-
                      imageCredentialProviderConfigMap references a ConfigMap with two keys: credential-config.yaml is the kubelet's
                      credential provider configuration, credential-provider-binaries is the directory of the provider binaries.
                    properties:
                      apiVersion:
                        description: API version of the referent.
                        type: string
                      fieldPath:
                        description: |-
                          If referring to a piece of an object instead of an entire object, this string
                          should contain a valid JSON/Go field access statement, such as desiredState.manifest.containers[2].
                          For example, if the object reference is to a container within a pod, this would take on a value like:
                          "spec.containers{name}" (where "name" refers to the name of the container that triggered
                          the event) or if no container name is specified "spec.containers[2]" (container with
                          index 2 in this pod). This syntax is chosen only to have some well-defined way of
                          referencing a part of an object.
                        type: string
                      kind:
                        description: |-
                          Kind of the referent.
                          More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
                        type: string
                      name:
                        description: |-
                          Name of the referent.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                        type: string
                      namespace:
                        description: |-
                          Namespace of the referent.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/namespaces/
                        type: string
                      resourceVersion:
                        description: |-
                          Specific resourceVersion to which this reference is made, if any.
                          More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#concurrency-control-and-consistency
                        type: string
                      uid:
                        description: |-
                          UID of the referent.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#uids
                        type: string
                    type: object
                    x-kubernetes-map-type: atomic
                  install:
                    description: |-
                      install configures the sources of the RKE2 installation. With airGapped, only artifactURL has an effect. The field
                      has no effect if the machine image already contains the release.
                    properties:
                      artifactURL:
                        description: |-
                          artifactURL is a mirror of https://github.com/rancher/rke2/releases/download (INSTALL_RKE2_ARTIFACT_URL).
                          With airGapped, a host fetches the release and its image archives from the mirror, unless the host has the
                          directory /opt/rke2-artifacts/VERSION.
                        pattern: ^https?://
                        type: string
                      channelURL:
                        description: channelURL is a mirror of https://update.rke2.io/v1-release/channels
                          (INSTALL_RKE2_CHANNEL_URL).
                        pattern: ^https?://
                        type: string
                      method:
                        description: method is the installation method (INSTALL_RKE2_METHOD).
                          If not set, the install script chooses by distribution.
                        enum:
                        - tar
                        - rpm
                        type: string
                      scriptChecksum:
                        description: |-
                          scriptChecksum is the expected SHA-256 checksum of the install script, in hexadecimal. The install script
                          verifies its own downloads against the checksums of the release.
                        pattern: ^[0-9a-fA-F]{64}$
                        type: string
                      scriptURL:
                        description: scriptURL is the URL of the install script. Defaults
                          to https://get.rke2.io.
                        pattern: ^https?://
                        type: string
                    type: object
                  kubeProxy:
                    description: kubeProxy configures arguments, environment variables,
                      mounts and image of kube-proxy.
                    properties:
                      extraArgs:
                        description: extraArgs are command line arguments of the component,
                          each as name=value without leading dashes.
                        items:
                          type: string
                        type: array
                      extraEnv:
                        additionalProperties:
                          type: string
                        description: extraEnv are environment variables of the component.
                        type: object
                      extraMounts:
                        additionalProperties:
                          type: string
                        description: extraMounts map paths on the machine to paths
                          in the container of the component.
                        type: object
                      overrideImage:
                        description: overrideImage is the image that replaces the
                          component's image of the RKE2 release.
                        type: string
                    type: object
                  kubelet:
                    description: |-
                      kubelet configures arguments and environment variables of the kubelet. The kubelet is a host process: extraMounts
                      and overrideImage have no effect.
                    properties:
                      extraArgs:
                        description: extraArgs are command line arguments of the component,
                          each as name=value without leading dashes.
                        items:
                          type: string
                        type: array
                      extraEnv:
                        additionalProperties:
                          type: string
                        description: extraEnv are environment variables of the component.
                        type: object
                      extraMounts:
                        additionalProperties:
                          type: string
                        description: extraMounts map paths on the machine to paths
                          in the container of the component.
                        type: object
                      overrideImage:
                        description: overrideImage is the image that replaces the
                          component's image of the RKE2 release.
                        type: string
                    type: object
                  kubeletPath:
                    description: kubeletPath is the path of a kubelet binary on the
                      machine that replaces RKE2's own kubelet (kubelet-path).
                    type: string
                  loadBalancerPort:
                    description: loadBalancerPort is the local port of RKE2's client
                      load balancer for the supervisor (lb-server-port).
                    type: integer
                  nodeAnnotations:
                    additionalProperties:
                      type: string
                    description: |-
                      nodeAnnotations are the annotations of the Node object. On servers, Drover keeps the annotations in sync with
                      this field. On workers, the annotations are set once, at the first boot.
                    type: object
                  nodeLabels:
                    description: nodeLabels are the labels that RKE2 registers the
                      node with, each as key=value (node-label).
                    items:
                      type: string
                    type: array
                  nodeName:
                    description: |-
                      nodeName is the name of the Node (node-name). Every machine needs a different name. If several machines share
                      this config, use a cloud-init variable such as "{{ ds.meta_data.name }}".
                    type: string
                  nodeTaints:
                    description: nodeTaints are the taints that RKE2 registers the
                      node with, each as key=value:effect (node-taint).
                    items:
                      type: string
                    type: array
                  ntp:
                    description: ntp configures time synchronization on the machine.
                    properties:
                      enabled:
                        description: enabled turns on time synchronization. Defaults
                          to true if servers are set.
                        type: boolean
                      servers:
                        description: servers are the host names or addresses of the
                          NTP servers.
                        items:
                          type: string
                        type: array
                    type: object
                  podSecurityAdmissionConfigFile:
                    description: |-
                      podSecurityAdmissionConfigFile is the path of the Pod Security Admission configuration on the machine
                      (pod-security-admission-config-file).
                    type: string
                  protectKernelDefaults:
                    description: |-
                      protectKernelDefaults makes the kubelet fail if kernel settings differ from the kubelet's defaults
                      (protect-kernel-defaults).
                    type: boolean
                  proxy:
                    description: proxy configures the HTTP proxy of RKE2, containerd
                      and the bootstrap commands.
                    properties:
                      httpProxy:
                        description: |-
                          httpProxy is the URL of the proxy for http (HTTP_PROXY). A password in the URL is visible to all readers of this
                          object.
                        type: string
                      httpsProxy:
                        description: httpsProxy is the URL of the proxy for https
                          (HTTPS_PROXY).
                        type: string
                      noProxy:
                        description: |-
                          noProxy are hosts, domains and address ranges that are reached without the proxy (NO_PROXY). Drover adds the
                          machine itself, the cluster's pods, services and domain, the control-plane endpoint and the server that the
                          machine joins through. Add the network of the machines.
                        items:
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                    type: object
                  resolvConf:
                    description: |-
                      resolvConf references a ConfigMap. The value of the key resolv.conf becomes the kubelet's resolv.conf
                      (resolv-conf).
                    properties:
                      apiVersion:
                        description: API version of the referent.
                        type: string
                      fieldPath:
                        description: |-
                          If referring to a piece of an object instead of an entire object, this string
                          should contain a valid JSON/Go field access statement, such as desiredState.manifest.containers[2].
                          For example, if the object reference is to a container within a pod, this would take on a value like:
                          "spec.containers{name}" (where "name" refers to the name of the container that triggered
                          the event) or if no container name is specified "spec.containers[2]" (container with
                          index 2 in this pod). This syntax is chosen only to have some well-defined way of
                          referencing a part of an object.
                        type: string
                      kind:
                        description: |-
                          Kind of the referent.
                          More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
                        type: string
                      name:
                        description: |-
                          Name of the referent.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                        type: string
                      namespace:
                        description: |-
                          Namespace of the referent.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/namespaces/
                        type: string
                      resourceVersion:
                        description: |-
                          Specific resourceVersion to which this reference is made, if any.
                          More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#concurrency-control-and-consistency
                        type: string
                      uid:
                        description: |-
                          UID of the referent.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#uids
                        type: string
                    type: object
                    x-kubernetes-map-type: atomic
                  resolvConfPath:
                    description: |-
                      resolvConfPath is the absolute path of a file on the machine that becomes the kubelet's resolv.conf (resolv-conf),
                      for example /run/systemd/resolve/resolv.conf. Drover does not write the file. Set this field or resolvConf, not both.
                    pattern: ^$|^/.*
                    type: string
                  runtimeImage:
                    description: runtimeImage is the image that contains RKE2's binaries
                      (runtime-image).
                    type: string
                  snapshotter:
                    description: snapshotter is the snapshotter of containerd (snapshotter).
                    type: string
                  systemDefaultRegistry:
                    description: systemDefaultRegistry is the registry for all system
                      images (system-default-registry).
                    type: string
                type: object
                x-kubernetes-validations:
                - message: only one of resolvConf or resolvConfPath may be set
                  rule: '!has(self.resolvConf) || !has(self.resolvConfPath)'
              files:
                description: files are files that are written to the machine before
                  RKE2 is installed, after the files of the provider.
                items:
                  description: File is a file that is written to the machine before
                    RKE2 is installed.
                  properties:
                    content:
                      description: content is the literal content of the file.
                      type: string
                    contentFrom:
                      description: |-
                        contentFrom references a Secret or ConfigMap with the content of the file. contentFrom takes precedence over
                        content.
                      properties:
                        configMap:
                          description: configMap references a key of a ConfigMap.
                          properties:
                            key:
                              description: key is the key in the Secret or ConfigMap.
                                An empty value is an error.
                              type: string
                            name:
                              description: name is the name of the Secret or ConfigMap.
                              type: string
                            namespace:
                              description: |-
                                namespace is the namespace of the Secret or ConfigMap. Defaults to the
                                namespace of the RKE2Config.
                              type: string
                          required:
                          - key
                          - name
                          type: object
                        secret:
                          description: secret references a key of a Secret.
                          properties:
                            key:
                              description: key is the key in the Secret or ConfigMap.
                                An empty value is an error.
                              type: string
                            name:
                              description: name is the name of the Secret or ConfigMap.
                              type: string
                            namespace:
                              description: |-
                                namespace is the namespace of the Secret or ConfigMap. Defaults to the
                                namespace of the RKE2Config.
                              type: string
                          required:
                          - key
                          - name
                          type: object
                      type: object
                      x-kubernetes-validations:
                      - message: Only configMap or secret can be populated at once
                        rule: '!(has(self.secret) && has(self.configMap))'
                    encoding:
                      description: encoding is the encoding of content. If not set,
                        content is plain text.
                      enum:
                      - base64
                      - gzip
                      - gzip+base64
                      type: string
                    owner:
                      description: owner is the owner of the file, as user or user:group,
                        for example "root:root".
                      type: string
                    path:
                      description: path is the absolute path of the file on the machine.
                      type: string
                    permissions:
                      description: permissions are the octal permission bits of the
                        file, for example "0640".
                      type: string
                  required:
                  - path
                  type: object
                type: array
              gzipUserData:
                description: |-
                  gzipUserData compresses the bootstrap data with gzip. Use gzipUserData if the infrastructure limits the size of
                  user data and the machine decompresses user data. Defaults to false.
                type: boolean
              infrastructureRef:
                description: |-
                  infrastructureRef references the infrastructure machine template if machineTemplate.infrastructureRef is not set.

                  Deprecated: use machineTemplate.infrastructureRef, which takes precedence.
                properties:
                  apiVersion:
                    description: API version of the referent.
                    type: string
                  fieldPath:
                    description: |-
                      If referring to a piece of an object instead of an entire object, this string
                      should contain a valid JSON/Go field access statement, such as desiredState.manifest.containers[2].
                      For example, if the object reference is to a container within a pod, this would take on a value like:
                      "spec.containers{name}" (where "name" refers to the name of the container that triggered
                      the event) or if no container name is specified "spec.containers[2]" (container with
                      index 2 in this pod). This syntax is chosen only to have some well-defined way of
                      referencing a part of an object.
                    type: string
                  kind:
                    description: |-
                      Kind of the referent.
                      More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
                    type: string
                  name:
                    description: |-
                      Name of the referent.
                      More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                    type: string
                  namespace:
                    description: |-
                      Namespace of the referent.
                      More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/namespaces/
                    type: string
                  resourceVersion:
                    description: |-
                      Specific resourceVersion to which this reference is made, if any.
                      More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#concurrency-control-and-consistency
                    type: string
                  uid:
                    description: |-
                      UID of the referent.
                      More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#uids
                    type: string
                type: object
                x-kubernetes-map-type: atomic
              machineTemplate:
                description: machineTemplate is the template of the servers' Machines.
                properties:
                  infrastructureRef:
                    description: |-
                      infrastructureRef references the infrastructure machine template of the servers by apiVersion, kind and name. The
                      corresponding field of v1beta2 is machineTemplate.spec.infrastructureRef.
                    properties:
                      apiVersion:
                        description: API version of the referent.
                        type: string
                      fieldPath:
                        description: |-
                          If referring to a piece of an object instead of an entire object, this string
                          should contain a valid JSON/Go field access statement, such as desiredState.manifest.containers[2].
                          For example, if the object reference is to a container within a pod, this would take on a value like:
                          "spec.containers{name}" (where "name" refers to the name of the container that triggered
                          the event) or if no container name is specified "spec.containers[2]" (container with
                          index 2 in this pod). This syntax is chosen only to have some well-defined way of
                          referencing a part of an object.
                        type: string
                      kind:
                        description: |-
                          Kind of the referent.
                          More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
                        type: string
                      name:
                        description: |-
                          Name of the referent.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                        type: string
                      namespace:
                        description: |-
                          Namespace of the referent.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/namespaces/
                        type: string
                      resourceVersion:
                        description: |-
                          Specific resourceVersion to which this reference is made, if any.
                          More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#concurrency-control-and-consistency
                        type: string
                      uid:
                        description: |-
                          UID of the referent.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#uids
                        type: string
                    type: object
                    x-kubernetes-map-type: atomic
                  metadata:
                    description: |-
                      metadata holds labels and annotations for the Machines, their infrastructure machines and their RKE2Configs.
                      Drover applies changes to existing objects without replacing servers.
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
                  nodeDeletionTimeout:
                    description: |-
                      nodeDeletionTimeout is the timeout for deleting the Node object. Defaults to 10s (the default of Cluster API). 0
                      means that there is no timeout. Fractions of a second are rounded up.
                    type: string
                  nodeDrainTimeout:
                    description: |-
                      nodeDrainTimeout is the timeout for draining the node, for example "2m". After the timeout, the deletion of the
                      Machine continues even if pods remain. Defaults to 2m. 0 means that there is no timeout. Fractions of a second
                      are rounded up.
                    type: string
                  nodeVolumeDetachTimeout:
                    description: |-
                      nodeVolumeDetachTimeout is the timeout for detaching the node's volumes. Defaults to 5m. 0 means that there is no timeout.
                      Fractions of a second are rounded up.
                    type: string
                  readinessGates:
                    description: |-
                      readinessGates are additional conditions that must be true for the Machine to be Ready. Drover adds the
                      conditions that Drover sets itself. A Machine can have at most 32 readiness gates. Drover applies changes to
                      existing Machines without replacing servers.
                    items:
                      description: MachineReadinessGate contains the type of a Machine
                        condition to be used as a readiness gate.
                      properties:
                        conditionType:
                          description: |-
                            conditionType refers to a condition with matching type in the Machine's condition list.
                            If the conditions doesn't exist, it will be treated as unknown.
                            Note: Both Cluster API conditions or conditions added by 3rd party controllers can be used as readiness gates.
                          maxLength: 316
                          minLength: 1
                          pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                          type: string
                        polarity:
                          description: |-
                            polarity of the conditionType specified in this readinessGate.
                            Valid values are Positive, Negative and omitted.
                            When omitted, the default behaviour will be Positive.
                            A positive polarity means that the condition should report a true status under normal conditions.
                            A negative polarity means that the condition should report a false status under normal conditions.
                          enum:
                          - Positive
                          - Negative
                          type: string
                      required:
                      - conditionType
                      type: object
                    maxItems: 27
                    type: array
                    x-kubernetes-list-map-keys:
                    - conditionType
                    x-kubernetes-list-type: map
                  taints:
                    description: |-
                      taints are taints that Cluster API maintains on the servers' Nodes. Cluster API requires the feature gate
                      MachineTaintPropagation. agentConfig.nodeTaints, in contrast, apply only when a node registers. Drover applies
                      changes to existing Machines without replacing servers.
                    items:
                      description: MachineTaint defines a taint equivalent to corev1.Taint,
                        but additionally having a propagation field.
                      properties:
                        effect:
                          description: effect is the effect for the taint. Valid values
                            are NoSchedule, PreferNoSchedule and NoExecute.
                          enum:
                          - NoSchedule
                          - PreferNoSchedule
                          - NoExecute
                          type: string
                        key:
                          description: |-
                            key is the taint key to be applied to a node.
                            Must be a valid qualified name of maximum size 63 characters
                            with an optional subdomain prefix of maximum size 253 characters,
                            separated by a `/`.
                          maxLength: 317
                          minLength: 1
                          pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*\/)?([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]$
                          type: string
                        propagation:
                          description: |-
                            propagation defines how this taint should be propagated to nodes.
                            Valid values are 'Always' and 'OnInitialization'.
                            Always: The taint will be continuously reconciled. If it is not set for a node, it will be added during reconciliation.
                            OnInitialization: The taint will be added during node initialization. If it gets removed from the node later on it will not get added again.
                          enum:
                          - Always
                          - OnInitialization
                          type: string
                        value:
                          description: |-
                            value is the taint value corresponding to the taint key.
                            It must be a valid label value of maximum size 63 characters.
                          maxLength: 63
                          minLength: 1
                          pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                          type: string
                      required:
                      - effect
                      - key
                      - propagation
                      type: object
                    maxItems: 64
                    type: array
                    x-kubernetes-list-map-keys:
                    - key
                    - effect
                    x-kubernetes-list-type: map
                type: object
              manifestsConfigMapReference:
                description: |-
                  manifestsConfigMapReference references a ConfigMap with manifests. Each key becomes a file in the manifests
                  directory of the servers, and RKE2 applies the files to the cluster. The namespace defaults to the namespace of
                  the control plane.
                properties:
                  apiVersion:
                    description: API version of the referent.
                    type: string
                  fieldPath:
                    description: |-
                      If referring to a piece of an object instead of an entire object, this string
                      should contain a valid JSON/Go field access statement, such as desiredState.manifest.containers[2].
                      For example, if the object reference is to a container within a pod, this would take on a value like:
                      "spec.containers{name}" (where "name" refers to the name of the container that triggered
                      the event) or if no container name is specified "spec.containers[2]" (container with
                      index 2 in this pod). This syntax is chosen only to have some well-defined way of
                      referencing a part of an object.
                    type: string
                  kind:
                    description: |-
                      Kind of the referent.
                      More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
                    type: string
                  name:
                    description: |-
                      Name of the referent.
                      More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                    type: string
                  namespace:
                    description: |-
                      Namespace of the referent.
                      More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/namespaces/
                    type: string
                  resourceVersion:
                    description: |-
                      Specific resourceVersion to which this reference is made, if any.
                      More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#concurrency-control-and-consistency
                    type: string
                  uid:
                    description: |-
                      UID of the referent.
                      More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#uids
                    type: string
                type: object
                x-kubernetes-map-type: atomic
              nodeDrainTimeout:
                description: |-
                  nodeDrainTimeout is the timeout for draining the node if machineTemplate.nodeDrainTimeout is not set.

                  Deprecated: use machineTemplate.nodeDrainTimeout, which takes precedence.
                type: string
              postRKE2Commands:
                description: postRKE2Commands continue the script of preRKE2Commands
                  after the RKE2 service has started.
                items:
                  type: string
                type: array
              preRKE2Commands:
                description: preRKE2Commands are the lines of a shell script that
                  runs before RKE2 is installed.
                items:
                  type: string
                type: array
              privateRegistriesConfig:
                description: |-
                  privateRegistriesConfig is the content of /etc/rancher/rke2/registries.yaml: mirrors, credentials and TLS
                  settings of the image registries.
                properties:
                  configs:
                    additionalProperties:
                      description: RegistryConfig holds the credentials and TLS settings
                        of a registry.
                      properties:
                        authSecret:
                          description: |-
                            authSecret references a Secret with the keys username and password, or with the key identity-token. The namespace
                            defaults to the namespace of the RKE2Config.
                          properties:
                            apiVersion:
                              description: API version of the referent.
                              type: string
                            fieldPath:
                              description: |-
                                If referring to a piece of an object instead of an entire object, this string
                                should contain a valid JSON/Go field access statement, such as desiredState.manifest.containers[2].
                                For example, if the object reference is to a container within a pod, this would take on a value like:
                                "spec.containers{name}" (where "name" refers to the name of the container that triggered
                                the event) or if no container name is specified "spec.containers[2]" (container with
                                index 2 in this pod). This syntax is chosen only to have some well-defined way of
                                referencing a part of an object.
                              type: string
                            kind:
                              description: |-
                                Kind of the referent.
                                More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
                              type: string
                            name:
                              description: |-
                                Name of the referent.
                                More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                              type: string
                            namespace:
                              description: |-
                                Namespace of the referent.
                                More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/namespaces/
                              type: string
                            resourceVersion:
                              description: |-
                                Specific resourceVersion to which this reference is made, if any.
                                More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#concurrency-control-and-consistency
                              type: string
                            uid:
                              description: |-
                                UID of the referent.
                                More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#uids
                              type: string
                          type: object
                          x-kubernetes-map-type: atomic
                        tls:
                          description: tls configures the verification of the registry's
                            certificate and the client certificate.
                          properties:
                            insecureSkipVerify:
                              description: insecureSkipVerify disables the verification
                                of the registry's certificate. Defaults to false.
                              type: boolean
                            tlsConfigSecret:
                              description: |-
                                tlsConfigSecret references a Secret with any of the keys tls.crt and tls.key (client certificate) and ca.crt
                                (CA of the registry).
                              properties:
                                apiVersion:
                                  description: API version of the referent.
                                  type: string
                                fieldPath:
                                  description: |-
                                    If referring to a piece of an object instead of an entire object, this string
                                    should contain a valid JSON/Go field access statement, such as desiredState.manifest.containers[2].
                                    For example, if the object reference is to a container within a pod, this would take on a value like:
                                    "spec.containers{name}" (where "name" refers to the name of the container that triggered
                                    the event) or if no container name is specified "spec.containers[2]" (container with
                                    index 2 in this pod). This syntax is chosen only to have some well-defined way of
                                    referencing a part of an object.
                                  type: string
                                kind:
                                  description: |-
                                    Kind of the referent.
                                    More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
                                  type: string
                                name:
                                  description: |-
                                    Name of the referent.
                                    More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                                  type: string
                                namespace:
                                  description: |-
                                    Namespace of the referent.
                                    More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/namespaces/
                                  type: string
                                resourceVersion:
                                  description: |-
                                    Specific resourceVersion to which this reference is made, if any.
                                    More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#concurrency-control-and-consistency
                                  type: string
                                uid:
                                  description: |-
                                    UID of the referent.
                                    More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#uids
                                  type: string
                              type: object
                              x-kubernetes-map-type: atomic
                          type: object
                      type: object
                    description: configs are credentials and TLS settings by host
                      (and port) of the registry or mirror.
                    type: object
                  mirrors:
                    additionalProperties:
                      description: Mirror lists the mirror endpoints of a registry.
                      properties:
                        endpoint:
                          description: endpoint lists the URLs of the mirrors. containerd
                            tries the mirrors in order, and the registry last.
                          items:
                            type: string
                          type: array
                        rewrite:
                          additionalProperties:
                            type: string
                          description: |-
                            rewrite maps regular expressions for image names to replacements. The replacements apply to images from the
                            mirror.
                          type: object
                      type: object
                    description: mirrors are mirrors by registry. The key "*" applies
                      to every registry without a key of its own.
                    type: object
                type: object
              registrationAddress:
                description: registrationAddress is the address that nodes join through
                  if registrationMethod is address.
                type: string
              registrationMethod:
                description: |-
                  registrationMethod selects the address that nodes join through (port 9345). Defaults to control-plane-endpoint,
                  the endpoint of the Cluster.
                enum:
                - internal-first
                - internal-only-ips
                - external-only-ips
                - address
                - control-plane-endpoint
                - ""
                type: string
              remediation:
                description: |-
                  remediation is remediationStrategy with the field names of KubeadmControlPlane. Set each field in only one of the
                  two.
                properties:
                  maxRetry:
                    description: |-
                      maxRetry is how many times in a row Drover replaces a replacement that becomes unhealthy, too. If not set, there
                      is no limit. With 0, a replacement is never replaced.
                    format: int32
                    minimum: 0
                    type: integer
                  minHealthyPeriodSeconds:
                    description: |-
                      minHealthyPeriodSeconds is the time after the deletion of an unhealthy server after which a failure of its
                      replacement begins the count for maxRetry again. Defaults to 3600.
                    format: int32
                    minimum: 0
                    type: integer
                  retryPeriodSeconds:
                    description: retryPeriodSeconds is the time between two consecutive
                      replacements, in seconds. Defaults to 0.
                    format: int32
                    minimum: 0
                    type: integer
                  unreachableSeconds:
                    description: |-
                      unreachableSeconds is how long a server may be unreachable before Drover replaces the server without a request
                      from a MachineHealthCheck, in seconds. A server is unreachable while its kubelet does not report to the workload
                      cluster and its etcd member does not respond, or is no longer at the address that its peers dial. If not set,
                      Drover never replaces a server only because the server is unreachable. At least 600.
                    format: int32
                    minimum: 600
                    type: integer
                type: object
              remediationStrategy:
                description: remediationStrategy limits the replacement of servers
                  that a MachineHealthCheck marked as unhealthy.
                properties:
                  maxRetry:
                    description: |-
                      maxRetry is how many times in a row Drover replaces a replacement that becomes unhealthy, too. If not set, there
                      is no limit. With 0, a replacement is never replaced.
                    format: int32
                    type: integer
                  minHealthyPeriod:
                    description: |-
                      minHealthyPeriod is the time after the deletion of an unhealthy server after which a failure of its replacement
                      begins the count for maxRetry again. Defaults to 1h.
                    type: string
                  retryPeriod:
                    description: retryPeriod is the time between two consecutive replacements,
                      for example "20m". Defaults to 0.
                    type: string
                type: object
              replicas:
                description: |-
                  replicas is the number of servers. Defaults to 1. In a template for a ClusterClass, replicas has no effect,
                  because the topology of the Cluster sets the number.
                format: int32
                type: integer
              rollout:
                description: rollout configures when servers are replaced although
                  the spec has not changed.
                properties:
                  after:
                    description: |-
                      after is a time, for example "2026-03-09T09:00:00Z". Once the time has passed, Drover replaces all servers that
                      were created before that time.
                    format: date-time
                    type: string
                  before:
                    description: before configures conditions under which servers
                      are replaced early.
                    properties:
                      certificatesExpiryDays:
                        description: |-
                          certificatesExpiryDays is a number of days. If the certificate of a server's API server expires within this
                          number of days, Drover replaces the server. If inPlace.mode is Prefer or Require, Drover renews the certificates in
                          place instead, and also restarts RKE2 on each worker whose certificates expire within this number of days. If not
                          set, Drover does none of that. RKE2 renews certificates only when RKE2 starts.
                        format: int32
                        minimum: 7
                        type: integer
                    type: object
                  healthCheckTimeoutSeconds:
                    description: |-
                      healthCheckTimeoutSeconds is how long a rollout waits for health, in addition to the minimum time of health, before
                      the control plane needs an operator. The rollout continues if the health returns later. Defaults to 300.
                    format: int32
                    maximum: 86400
                    minimum: 10
                    type: integer
                  healthChecks:
                    description: |-
                      healthChecks are up to 16 checks that must pass before the first server of a rollout, between two servers, and at
                      the end. Repairs, reverts, scaling, restores, rotations and workers do not wait for the checks. A change of the
                      checks replaces no server.
                    items:
                      description: |-
                        HealthCheck selects objects of the workload cluster that must be healthy during a rollout. A check fails if it
                        selects no object or more than 50, or if Drover can't read the objects. A workload with 0 replicas and a
                        DaemonSet that matches no Node are unhealthy.
                      properties:
                        apiVersion:
                          description: apiVersion is the group and version of the
                            objects, for example cert-manager.io/v1. Defaults to apps/v1.
                          maxLength: 317
                          type: string
                        condition:
                          description: condition is the type of a condition in status.conditions
                            that must be True, for example Ready.
                          maxLength: 316
                          type: string
                        kind:
                          description: |-
                            kind is Deployment, StatefulSet or DaemonSet, which must be rolled out and available. Any other kind needs a
                            condition.
                          maxLength: 63
                          minLength: 1
                          type: string
                        maxUnavailable:
                          description: |-
                            maxUnavailable is the number of pods of each Deployment, StatefulSet or DaemonSet that may be unavailable. At least
                            one pod must be available. maxUnavailable excuses no unfinished rollout, and no new pod beside pods of a previous
                            revision. Defaults to 0.
                          format: int32
                          minimum: 0
                          type: integer
                        name:
                          description: name identifies the check in messages.
                          maxLength: 63
                          minLength: 1
                          pattern: ^[a-zA-Z0-9]([-_.a-zA-Z0-9]*[a-zA-Z0-9])?$
                          type: string
                        namespace:
                          description: namespace is the namespace of the objects.
                            If not set, the check selects objects in all namespaces.
                          maxLength: 63
                          type: string
                        objectName:
                          description: objectName is the name of the object. Set objectName
                            or selector.
                          maxLength: 253
                          type: string
                        selector:
                          description: selector selects the objects by their labels.
                            An empty selector selects all objects of the kind.
                          properties:
                            matchExpressions:
                              description: matchExpressions is a list of label selector
                                requirements. The requirements are ANDed.
                              items:
                                description: |-
                                  A label selector requirement is a selector that contains values, a key, and an operator that
                                  relates the key and values.
                                properties:
                                  key:
                                    description: key is the label key that the selector
                                      applies to.
                                    type: string
                                  operator:
                                    description: |-
                                      operator represents a key's relationship to a set of values.
                                      Valid operators are In, NotIn, Exists and DoesNotExist.
                                    type: string
                                  values:
                                    description: |-
                                      values is an array of string values. If the operator is In or NotIn,
                                      the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                      the values array must be empty. This array is replaced during a strategic
                                      merge patch.
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                              x-kubernetes-list-type: atomic
                            matchLabels:
                              additionalProperties:
                                type: string
                              description: |-
                                matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                map is equivalent to an element of matchExpressions, whose key field is "key", the
                                operator is "In", and the values array contains only "value". The requirements are ANDed.
                              type: object
                          type: object
                          x-kubernetes-map-type: atomic
                      required:
                      - kind
                      - name
                      type: object
                    maxItems: 16
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  hold:
                    description: |-
                      hold, if true, holds the rollout: Drover begins no replacement and no change in place of an outdated server.
                      Repairs and scaling continue. The annotation hold-rollout holds the rollout, too, also if hold is false.
                    type: boolean
                  inPlace:
                    description: inPlace configures changes of running servers without
                      a replacement.
                    properties:
                      extraPaths:
                        description: |-
                          extraPaths are further paths at which files change in place, on servers and on workers. List a path only if a
                          changed file takes effect by itself or with a restart of RKE2, because no command runs again. A path is absolute
                          and includes all files below. A star matches any text without a slash. A change of this list restarts and
                          replaces no Machine.
                        items:
                          maxLength: 512
                          type: string
                        maxItems: 64
                        type: array
                        x-kubernetes-list-type: atomic
                      healthTimeoutSeconds:
                        description: |-
                          healthTimeoutSeconds is how long RKE2 may take to become healthy after its restart. After that time, the host
                          reverts the change by itself, unless the minor version of Kubernetes or etcd has changed. After a reboot, the time
                          begins when the host has booted. Defaults to 600.
                        format: int32
                        maximum: 7200
                        minimum: 30
                        type: integer
                      mode:
                        description: |-
                          mode is Never (the default), Prefer or Require. With Prefer and Require, Drover changes the version, the settings
                          of RKE2, the registries and some files on the running hosts, one server at a time. If another field has changed,
                          Prefer replaces the server, and Require waits and names the field. Failed servers are replaced in every mode.
                        enum:
                        - Never
                        - Prefer
                        - Require
                        type: string
                      restoreOnFailure:
                        description: |-
                          restoreOnFailure confirms that the host of a single server may roll back a change that it can't revert, such as a
                          new minor version. If RKE2 is not healthy within healthTimeoutSeconds, the host restores its previous files and
                          the snapshot from just before the restart. All writes since that snapshot are lost. The field has no effect with
                          several servers or with an external datastore. In a cluster that manages itself, such a change waits until the
                          field is removed.
                        type: boolean
                      workersFollowWindows:
                        description: workersFollowWindows lets workers that are changed
                          in place restart only during spec.rollout.windows.
                        type: boolean
                    type: object
                  minHealthySeconds:
                    description: |-
                      minHealthySeconds is how long the servers and the healthChecks must be healthy before a rollout releases its
                      rollout slot. Defaults to 60. The time begins again if the manager restarts, or a container of a server's static
                      pod or of a checked object.
                    format: int32
                    maximum: 86400
                    minimum: 0
                    type: integer
                  minHealthySecondsBetweenServers:
                    description: |-
                      minHealthySecondsBetweenServers is the same time between two servers of a rollout. Defaults to minHealthySeconds if
                      there are healthChecks, or if a container of an up-to-date server has restarted 3 times, and otherwise to 0.
                    format: int32
                    maximum: 86400
                    minimum: 0
                    type: integer
                  order:
                    anyOf:
                    - type: integer
                    - type: string
                    description: |-
                      order is a 32-bit integer or "unlimited". Under a limit of concurrent rollouts, control planes with a lower number
                      get a rollout slot first. With waves, the number is the wave. With "unlimited", neither applies. The annotation
                      rollout-order overrides the field. Defaults to 0.
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: order must be a 32-bit integer without quotes, or unlimited
                      rule: 'type(self) == int ? self >= -2147483648 && self <= 2147483647
                        : self == ''unlimited'''
                  rebootAfter:
                    description: |-
                      rebootAfter is a time, for example "2026-03-09T09:00:00Z". Once the time has passed, Drover reboots each host that
                      has booted before that time: one after the other, servers first and then workers, each after a drain. No Machine
                      is replaced for a reboot, whatever inPlace.mode is. A Machine that was created after the time reboots only if its
                      host has booted before, as a host that is installed again over SSH has.
                    format: date-time
                    type: string
                  revertWindowSeconds:
                    description: |-
                      revertWindowSeconds is how long after a rollout a revert needs no rollout slot, wave or health check. Defaults to
                      86400.
                    format: int32
                    maximum: 31536000
                    minimum: 0
                    type: integer
                  snapshotBefore:
                    description: |-
                      snapshotBefore requests an RKE2Snapshot before servers are replaced: before each Rollout, or only before an upgrade
                      to another MinorVersion. The first server is replaced when the snapshot is in the bucket
                      (serverConfig.etcd.backupConfig.s3). Without a bucket, a single server that is changed in place gets the snapshot
                      on its host. Failed servers are replaced without a snapshot. If not set, Drover takes no snapshots.
                    enum:
                    - Rollout
                    - MinorVersion
                    type: string
                  strategy:
                    description: |-
                      strategy is KubeadmControlPlane's name for rolloutStrategy. Use either name: different values in both are
                      refused.
                    properties:
                      rollingUpdate:
                        description: rollingUpdate holds the settings of the type
                          RollingUpdate.
                        properties:
                          maxSurge:
                            anyOf:
                            - type: integer
                            - type: string
                            description: |-
                              maxSurge is the number of servers above replicas during a rollout. With 1 (the default), Drover creates a
                              replacement before a server is deleted. With 0, Drover deletes a server first. Any other value is treated as 1,
                              because an etcd cluster grows by one member at a time. With 0, the only server of a control plane is never
                              replaced, because all data would be lost.
                            x-kubernetes-int-or-string: true
                        type: object
                      type:
                        description: |-
                          type is the type of the rollout. Defaults to RollingUpdate, the only supported type. With any other type, Drover
                          never replaces servers because of a changed spec.
                        type: string
                    type: object
                  windows:
                    description: |-
                      windows are up to 16 maintenance windows, which may overlap. While no window is open, a rollout restarts no
                      server and begins no replacement. Downloads and repairs do not wait. If not set, null or [] (with a warning), a
                      rollout may run at any time. An empty item is refused. A change of the windows replaces no server.
                    items:
                      description: |-
                        MaintenanceWindow is a weekly period in which a rollout may begin to replace or restart a server. Drover uses the
                        clock of the manager's host, and the time zone database in its binary. If a country changes its rules, upgrade
                        Drover, or mount the current database at /usr/share/zoneinfo.
                      properties:
                        days:
                          description: |-
                            days are the days on which the window opens, such as Monday, monday or Mon. If not set or null, the window opens
                            every day. An empty item is refused.
                          items:
                            description: Weekday is a day of the week, as in Monday,
                              Mon, monday or MON.
                            enum:
                            - Monday
                            - Tuesday
                            - Wednesday
                            - Thursday
                            - Friday
                            - Saturday
                            - Sunday
                            - Mon
                            - Tue
                            - Wed
                            - Thu
                            - Fri
                            - Sat
                            - Sun
                            - Tues
                            - Thur
                            - Thurs
                            - monday
                            - tuesday
                            - wednesday
                            - thursday
                            - friday
                            - saturday
                            - sunday
                            - mon
                            - tue
                            - wed
                            - thu
                            - fri
                            - sat
                            - sun
                            - tues
                            - thur
                            - thurs
                            - MONDAY
                            - TUESDAY
                            - WEDNESDAY
                            - THURSDAY
                            - FRIDAY
                            - SATURDAY
                            - SUNDAY
                            - MON
                            - TUE
                            - WED
                            - THU
                            - FRI
                            - SAT
                            - SUN
                            - TUES
                            - THUR
                            - THURS
                            type: string
                          maxItems: 7
                          minItems: 1
                          type: array
                          x-kubernetes-list-type: set
                        length:
                          description: |-
                            length is how long the window stays open, from 1m to 7d, for example "90m", "4h" or "1d12h". The length is
                            elapsed time, also when clocks change, and a day has 24 hours. A window may end on a later day.
                          maxLength: 16
                          type: string
                        start:
                          description: |-
                            start is the time of day at which the window opens, from "00:00" to "23:59". "22:00:00" and "10pm" work too. If
                            daylight saving time skips the start, the window opens later by the jump (03:30 for 02:30). If the start occurs
                            twice, the window opens at the first.
                          maxLength: 16
                          type: string
                        timeZone:
                          description: |-
                            timeZone is the IANA time zone of days and start, for example "Europe/Berlin", in upper or lower case. Defaults
                            to UTC, also if empty (with a warning).
                          maxLength: 64
                          type: string
                      required:
                      - length
                      - start
                      type: object
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              rolloutStrategy:
                description: |-
                  rolloutStrategy configures how servers are replaced if the spec changes. Defaults to a rolling update with
                  maxSurge 1.
                properties:
                  rollingUpdate:
                    description: rollingUpdate holds the settings of the type RollingUpdate.
                    properties:
                      maxSurge:
                        anyOf:
                        - type: integer
                        - type: string
                        description: |-
                          maxSurge is the number of servers above replicas during a rollout. With 1 (the default), Drover creates a
                          replacement before a server is deleted. With 0, Drover deletes a server first. Any other value is treated as 1,
                          because an etcd cluster grows by one member at a time. With 0, the only server of a control plane is never
                          replaced, because all data would be lost.
                        x-kubernetes-int-or-string: true
                    type: object
                  type:
                    description: |-
                      type is the type of the rollout. Defaults to RollingUpdate, the only supported type. With any other type, Drover
                      never replaces servers because of a changed spec.
                    type: string
                type: object
              serverConfig:
                description: serverConfig holds the settings that apply to servers
                  only.
                properties:
                  advertiseAddress:
                    description: advertiseAddress is the address of the API server
                      that is advertised to the cluster (advertise-address).
                    type: string
                  auditPolicySecret:
                    description: |-
                      auditPolicySecret references a Secret with the key audit-policy.yaml, the audit policy of the API server
                      (audit-policy-file).
                    properties:
                      apiVersion:
                        description: API version of the referent.
                        type: string
                      fieldPath:
                        description: |-
                          If referring to a piece of an object instead of an entire object, this string
                          should contain a valid JSON/Go field access statement, such as desiredState.manifest.containers[2].
                          For example, if the object reference is to a container within a pod, this would take on a value like:
                          "spec.containers{name}" (where "name" refers to the name of the container that triggered
                          the event) or if no container name is specified "spec.containers[2]" (container with
                          index 2 in this pod). This syntax is chosen only to have some well-defined way of
                          referencing a part of an object.
                        type: string
                      kind:
                        description: |-
                          Kind of the referent.
                          More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
                        type: string
                      name:
                        description: |-
                          Name of the referent.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                        type: string
                      namespace:
                        description: |-
                          Namespace of the referent.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/namespaces/
                        type: string
                      resourceVersion:
                        description: |-
                          Specific resourceVersion to which this reference is made, if any.
                          More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#concurrency-control-and-consistency
                        type: string
                      uid:
                        description: |-
                          UID of the referent.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#uids
                        type: string
                    type: object
                    x-kubernetes-map-type: atomic
                  bindAddress:
                    description: bindAddress is the address that the server listens
                      on (bind-address).
                    type: string
                  cloudControllerManager:
                    description: |-
                      cloudControllerManager configures arguments, environment variables, mounts and image of the cloud controller
                      manager.
                    properties:
                      extraArgs:
                        description: extraArgs are command line arguments of the component,
                          each as name=value without leading dashes.
                        items:
                          type: string
                        type: array
                      extraEnv:
                        additionalProperties:
                          type: string
                        description: extraEnv are environment variables of the component.
                        type: object
                      extraMounts:
                        additionalProperties:
                          type: string
                        description: extraMounts map paths on the machine to paths
                          in the container of the component.
                        type: object
                      overrideImage:
                        description: overrideImage is the image that replaces the
                          component's image of the RKE2 release.
                        type: string
                    type: object
                  cloudProviderConfigMap:
                    description: |-
                      cloudProviderConfigMap references a ConfigMap with the key cloud-config, the configuration of the cloud provider
                      (cloud-provider-config).
                    properties:
                      apiVersion:
                        description: API version of the referent.
                        type: string
                      fieldPath:
                        description: |-
                          If referring to a piece of an object instead of an entire object, this string
                          should contain a valid JSON/Go field access statement, such as desiredState.manifest.containers[2].
                          For example, if the object reference is to a container within a pod, this would take on a value like:
                          "spec.containers{name}" (where "name" refers to the name of the container that triggered
                          the event) or if no container name is specified "spec.containers[2]" (container with
                          index 2 in this pod). This syntax is chosen only to have some well-defined way of
                          referencing a part of an object.
                        type: string
                      kind:
                        description: |-
                          Kind of the referent.
                          More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
                        type: string
                      name:
                        description: |-
                          Name of the referent.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                        type: string
                      namespace:
                        description: |-
                          Namespace of the referent.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/namespaces/
                        type: string
                      resourceVersion:
                        description: |-
                          Specific resourceVersion to which this reference is made, if any.
                          More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#concurrency-control-and-consistency
                        type: string
                      uid:
                        description: |-
                          UID of the referent.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#uids
                        type: string
                    type: object
                    x-kubernetes-map-type: atomic
                  cloudProviderName:
                    description: cloudProviderName is the name of the cloud provider
                      (cloud-provider-name).
                    type: string
                  clusterDNS:
                    description: clusterDNS is the address of the cluster's DNS service
                      (cluster-dns).
                    type: string
                  clusterDomain:
                    description: clusterDomain is the DNS domain of the cluster (cluster-domain).
                      All servers need the same value.
                    type: string
                  cni:
                    description: cni is the network plugin (cni). Defaults to the
                      default of RKE2.
                    enum:
                    - none
                    - calico
                    - canal
                    - cilium
                    - flannel
                    type: string
                  cniMultusEnable:
                    description: cniMultusEnable installs Multus in addition to cni.
                    type: boolean
                  disableComponents:
                    description: disableComponents are the components of RKE2 to disable.
                    properties:
                      kubernetesComponents:
                        description: kubernetesComponents are the Kubernetes components
                          to disable.
                        items:
                          description: DisabledKubernetesComponent is a Kubernetes
                            component that can be disabled.
                          enum:
                          - scheduler
                          - kubeProxy
                          - cloudController
                          type: string
                        type: array
                      pluginComponents:
                        description: pluginComponents are the packaged charts to disable
                          (disable).
                        items:
                          description: DisabledPluginComponent is a packaged chart
                            that can be disabled.
                          enum:
                          - rke2-coredns
                          - rke2-ingress-nginx
                          - rke2-metrics-server
                          - rke2-snapshot-controller
                          - rke2-snapshot-controller-crd
                          - rke2-snapshot-validation-webhook
                          - rke2-traefik
                          - rke2-traefik-crd
                          - rke2-runtimeclasses
                          - rke2-security-responder
                          - rancher-vsphere-cpi
                          - rancher-vsphere-csi
                          - harvester-cloud-provider
                          - harvester-csi-driver
                          - rke2-ovirt-csi-driver
                          - rke2-gateway-api-crd
                          type: string
                        type: array
                    type: object
                  embeddedRegistry:
                    description: embeddedRegistry enables the distributed image mirror
                      between nodes (embedded-registry).
                    type: boolean
                  etcd:
                    description: etcd configures etcd and its snapshots.
                    properties:
                      backupConfig:
                        description: backupConfig configures etcd snapshots, the backups
                          of the cluster.
                        properties:
                          directory:
                            description: |-
                              directory is the directory for snapshots on the servers, which Drover creates (etcd-snapshot-dir). Defaults to
                              server/db/snapshots in RKE2's data directory.
                            type: string
                          disableAutomaticSnapshots:
                            description: disableAutomaticSnapshots disables scheduled
                              snapshots (etcd-disable-snapshots). Defaults to false.
                            type: boolean
                          retention:
                            description: |-
                              retention is the number of snapshots to keep on each server, as a string (etcd-snapshot-retention). Defaults to
                              "5". "0" keeps all. The bucket keeps the same number for all servers together, but at least 5
                              (etcd-s3-retention). RKE2 before 1.31.12, 1.32.8, 1.33.4 and 1.34.0 also applies 1 to 4 to the bucket.
                            type: string
                          s3:
                            description: s3 configures the S3 bucket that snapshots
                              are copied to (etcd-s3).
                            properties:
                              bucket:
                                description: bucket is the name of the bucket (etcd-s3-bucket).
                                type: string
                              bucketLookupType:
                                description: |-
                                  bucketLookupType is path for ENDPOINT/BUCKET, dns for BUCKET.ENDPOINT, or auto, which is the default
                                  (etcd-s3-bucket-lookup-type). RKE2 before 1.30.13, 1.31.9, 1.32.5 and 1.33.1 always uses auto: admission warns,
                                  and with dns Drover creates no restored server.
                                enum:
                                - auto
                                - dns
                                - path
                                type: string
                              endpoint:
                                description: endpoint is the host and port of the
                                  S3 service, without https:// (etcd-s3-endpoint).
                                type: string
                              endpointCAsecret:
                                description: |-
                                  endpointCAsecret references a Secret with the key ca.pem, the private CA of the S3 service (etcd-s3-endpoint-ca).
                                  Defaults to the public CAs.
                                properties:
                                  apiVersion:
                                    description: API version of the referent.
                                    type: string
                                  fieldPath:
                                    description: |-
                                      If referring to a piece of an object instead of an entire object, this string
                                      should contain a valid JSON/Go field access statement, such as desiredState.manifest.containers[2].
                                      For example, if the object reference is to a container within a pod, this would take on a value like:
                                      "spec.containers{name}" (where "name" refers to the name of the container that triggered
                                      the event) or if no container name is specified "spec.containers[2]" (container with
                                      index 2 in this pod). This syntax is chosen only to have some well-defined way of
                                      referencing a part of an object.
                                    type: string
                                  kind:
                                    description: |-
                                      Kind of the referent.
                                      More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
                                    type: string
                                  name:
                                    description: |-
                                      Name of the referent.
                                      More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                                    type: string
                                  namespace:
                                    description: |-
                                      Namespace of the referent.
                                      More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/namespaces/
                                    type: string
                                  resourceVersion:
                                    description: |-
                                      Specific resourceVersion to which this reference is made, if any.
                                      More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#concurrency-control-and-consistency
                                    type: string
                                  uid:
                                    description: |-
                                      UID of the referent.
                                      More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#uids
                                    type: string
                                type: object
                                x-kubernetes-map-type: atomic
                              enforceSslVerify:
                                description: |-
                                  enforceSslVerify verifies the certificate of the S3 service (etcd-s3-skip-ssl-verify). Defaults to true, and to
                                  false in a cluster that CAPRKE2 created.
                                type: boolean
                              folder:
                                description: folder is the folder of this cluster
                                  in the bucket (etcd-s3-folder). Defaults to the
                                  root of the bucket.
                                type: string
                              insecure:
                                description: |-
                                  insecure uses plain HTTP instead of HTTPS. Snapshots are then not encrypted on the network (etcd-s3-insecure).
                                  Defaults to false.
                                type: boolean
                              proxy:
                                description: |-
                                  proxy is the URL of the proxy through which the servers and the manager reach the S3 service, or none
                                  (etcd-s3-proxy). Defaults to HTTPS_PROXY or HTTP_PROXY of the process. A password in the URL is visible to all
                                  readers of this object.
                                maxLength: 2048
                                type: string
                              region:
                                description: region is the region of the bucket (etcd-s3-region).
                                  Defaults to us-east-1.
                                type: string
                              s3CredentialSecret:
                                description: |-
                                  s3CredentialSecret references a Secret with the keys aws_access_key_id and aws_secret_access_key, and optionally
                                  aws_session_token (etcd-s3-access-key, etcd-s3-secret-key, etcd-s3-session-token). If not set, the servers and
                                  the manager use their cloud roles. RKE2 before 1.30.10, 1.31.6, 1.32.2 and 1.33.0 ignores the session token, so
                                  uploads fail: Drover warns, and creates no restored server.
                                properties:
                                  apiVersion:
                                    description: API version of the referent.
                                    type: string
                                  fieldPath:
                                    description: |-
                                      If referring to a piece of an object instead of an entire object, this string
                                      should contain a valid JSON/Go field access statement, such as desiredState.manifest.containers[2].
                                      For example, if the object reference is to a container within a pod, this would take on a value like:
                                      "spec.containers{name}" (where "name" refers to the name of the container that triggered
                                      the event) or if no container name is specified "spec.containers[2]" (container with
                                      index 2 in this pod). This syntax is chosen only to have some well-defined way of
                                      referencing a part of an object.
                                    type: string
                                  kind:
                                    description: |-
                                      Kind of the referent.
                                      More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
                                    type: string
                                  name:
                                    description: |-
                                      Name of the referent.
                                      More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                                    type: string
                                  namespace:
                                    description: |-
                                      Namespace of the referent.
                                      More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/namespaces/
                                    type: string
                                  resourceVersion:
                                    description: |-
                                      Specific resourceVersion to which this reference is made, if any.
                                      More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#concurrency-control-and-consistency
                                    type: string
                                  uid:
                                    description: |-
                                      UID of the referent.
                                      More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#uids
                                    type: string
                                type: object
                                x-kubernetes-map-type: atomic
                            required:
                            - endpoint
                            type: object
                          scheduleCron:
                            description: |-
                              scheduleCron is when each server takes a snapshot, in cron format (etcd-snapshot-schedule-cron). Defaults to
                              every 12 hours. The time zone is that of the host, unless you name one: "CRON_TZ=Europe/Berlin 0 4 * * *".
                            type: string
                          snapshotName:
                            description: |-
                              snapshotName begins the file names, after the prefix of the cluster (etcd-snapshot-name). Defaults to
                              etcd-snapshot. retention counts and deletes all files that begin with this name, also earlier ones.
                            type: string
                        type: object
                      customConfig:
                        description: customConfig configures arguments, environment
                          variables, mounts and image of etcd.
                        properties:
                          extraArgs:
                            description: extraArgs are command line arguments of the
                              component, each as name=value without leading dashes.
                            items:
                              type: string
                            type: array
                          extraEnv:
                            additionalProperties:
                              type: string
                            description: extraEnv are environment variables of the
                              component.
                            type: object
                          extraMounts:
                            additionalProperties:
                              type: string
                            description: extraMounts map paths on the machine to paths
                              in the container of the component.
                            type: object
                          overrideImage:
                            description: overrideImage is the image that replaces
                              the component's image of the RKE2 release.
                            type: string
                        type: object
                      exposeMetrics:
                        description: exposeMetrics makes etcd's metrics reachable
                          from outside the node (etcd-expose-metrics).
                        type: boolean
                    type: object
                  externalDatastoreSecret:
                    description: |-
                      externalDatastoreSecret references a Secret with the key endpoint, and optionally ca.pem, cert.pem and key.pem,
                      of a datastore that replaces embedded etcd (datastore-endpoint, datastore-cafile, datastore-certfile,
                      datastore-keyfile).
                    properties:
                      apiVersion:
                        description: API version of the referent.
                        type: string
                      fieldPath:
                        description: |-
                          If referring to a piece of an object instead of an entire object, this string
                          should contain a valid JSON/Go field access statement, such as desiredState.manifest.containers[2].
                          For example, if the object reference is to a container within a pod, this would take on a value like:
                          "spec.containers{name}" (where "name" refers to the name of the container that triggered
                          the event) or if no container name is specified "spec.containers[2]" (container with
                          index 2 in this pod). This syntax is chosen only to have some well-defined way of
                          referencing a part of an object.
                        type: string
                      kind:
                        description: |-
                          Kind of the referent.
                          More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
                        type: string
                      name:
                        description: |-
                          Name of the referent.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                        type: string
                      namespace:
                        description: |-
                          Namespace of the referent.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/namespaces/
                        type: string
                      resourceVersion:
                        description: |-
                          Specific resourceVersion to which this reference is made, if any.
                          More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#concurrency-control-and-consistency
                        type: string
                      uid:
                        description: |-
                          UID of the referent.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#uids
                        type: string
                    type: object
                    x-kubernetes-map-type: atomic
                  ingressController:
                    description: |-
                      ingressController are the ingress controllers to install (ingress-controller). The first ingress controller is
                      the default.
                    items:
                      description: IngressController is an ingress controller that
                        is packaged with RKE2.
                      enum:
                      - none
                      - traefik
                      - ingress-nginx
                      type: string
                    type: array
                  kubeAPIServer:
                    description: kubeAPIServer configures arguments, environment variables,
                      mounts and image of kube-apiserver.
                    properties:
                      extraArgs:
                        description: extraArgs are command line arguments of the component,
                          each as name=value without leading dashes.
                        items:
                          type: string
                        type: array
                      extraEnv:
                        additionalProperties:
                          type: string
                        description: extraEnv are environment variables of the component.
                        type: object
                      extraMounts:
                        additionalProperties:
                          type: string
                        description: extraMounts map paths on the machine to paths
                          in the container of the component.
                        type: object
                      overrideImage:
                        description: overrideImage is the image that replaces the
                          component's image of the RKE2 release.
                        type: string
                    type: object
                  kubeControllerManager:
                    description: kubeControllerManager configures arguments, environment
                      variables, mounts and image of kube-controller-manager.
                    properties:
                      extraArgs:
                        description: extraArgs are command line arguments of the component,
                          each as name=value without leading dashes.
                        items:
                          type: string
                        type: array
                      extraEnv:
                        additionalProperties:
                          type: string
                        description: extraEnv are environment variables of the component.
                        type: object
                      extraMounts:
                        additionalProperties:
                          type: string
                        description: extraMounts map paths on the machine to paths
                          in the container of the component.
                        type: object
                      overrideImage:
                        description: overrideImage is the image that replaces the
                          component's image of the RKE2 release.
                        type: string
                    type: object
                  kubeScheduler:
                    description: kubeScheduler configures arguments, environment variables,
                      mounts and image of kube-scheduler.
                    properties:
                      extraArgs:
                        description: extraArgs are command line arguments of the component,
                          each as name=value without leading dashes.
                        items:
                          type: string
                        type: array
                      extraEnv:
                        additionalProperties:
                          type: string
                        description: extraEnv are environment variables of the component.
                        type: object
                      extraMounts:
                        additionalProperties:
                          type: string
                        description: extraMounts map paths on the machine to paths
                          in the container of the component.
                        type: object
                      overrideImage:
                        description: overrideImage is the image that replaces the
                          component's image of the RKE2 release.
                        type: string
                    type: object
                  pauseImage:
                    description: pauseImage is the image of the pause container (pause-image).
                    type: string
                  secretsEncryption:
                    description: secretsEncryption configures the encryption of Secrets
                      in etcd.
                    properties:
                      encryptionKeySecret:
                        description: |-
                          encryptionKeySecret references a Secret with the key encryptionKey, the encryption key. If not set, RKE2
                          generates a key.
                        properties:
                          apiVersion:
                            description: API version of the referent.
                            type: string
                          fieldPath:
                            description: |-
                              If referring to a piece of an object instead of an entire object, this string
                              should contain a valid JSON/Go field access statement, such as desiredState.manifest.containers[2].
                              For example, if the object reference is to a container within a pod, this would take on a value like:
                              "spec.containers{name}" (where "name" refers to the name of the container that triggered
                              the event) or if no container name is specified "spec.containers[2]" (container with
                              index 2 in this pod). This syntax is chosen only to have some well-defined way of
                              referencing a part of an object.
                            type: string
                          kind:
                            description: |-
                              Kind of the referent.
                              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
                            type: string
                          name:
                            description: |-
                              Name of the referent.
                              More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                            type: string
                          namespace:
                            description: |-
                              Namespace of the referent.
                              More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/namespaces/
                            type: string
                          resourceVersion:
                            description: |-
                              Specific resourceVersion to which this reference is made, if any.
                              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#concurrency-control-and-consistency
                            type: string
                          uid:
                            description: |-
                              UID of the referent.
                              More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#uids
                            type: string
                        type: object
                        x-kubernetes-map-type: atomic
                      provider:
                        description: provider is the encryption scheme (secrets-encryption-provider).
                        enum:
                        - aescbc
                        - secretbox
                        type: string
                    type: object
                  serviceNodePortRange:
                    description: serviceNodePortRange is the port range of NodePort
                      services (service-node-port-range).
                    type: string
                  supervisorMetrics:
                    description: supervisorMetrics exposes RKE2's own metrics on the
                      supervisor port (supervisor-metrics).
                    type: boolean
                  tlsSan:
                    description: |-
                      tlsSan are additional host names and addresses in the server's certificate (tls-san). Drover always adds the
                      endpoint of the Cluster.
                    items:
                      type: string
                    type: array
                type: object
              stopOnCommandFailure:
                description: |-
                  stopOnCommandFailure ends the bootstrap if a command of preRKE2Commands or postRKE2Commands fails, as "set -e" at
                  the start of both lists does. By default, the failure is reported on the Node and the bootstrap continues.
                type: boolean
              version:
                description: |-
                  version is the RKE2 release of the servers, for example v1.36.3+rke2r1. A control plane requires version. In a
                  template for a ClusterClass, version has no effect, because the topology of the Cluster sets the version.
                type: string
                x-kubernetes-validations:
                - message: 'version must be an RKE2 release, vX.Y.Z+rke2rN (for example
                    v1.36.3+rke2r1) or a pre-release, vX.Y.Z-rcN+rke2rN: see https://github.com/rancher/rke2/releases'
                  rule: size(self) == 0 || self.matches('v[0-9]+[.][0-9]+[.][0-9]+(-[0-9A-Za-z.-]+)?[+]rke2r[0-9]+')
            type: object
          status:
            description: status is the observed state of the control plane.
            properties:
              availableServerIPs:
                description: availableServerIPs are the addresses that nodes can join
                  through, according to registrationMethod.
                items:
                  type: string
                type: array
              certificatesExpireAt:
                description: certificatesExpireAt is when the first certificate of
                  a server's API server expires. If not set, the time is unknown.
                format: date-time
                type: string
              conditions:
                description: |-
                  conditions describe the current state of the control plane. They correspond to the conditions of v1beta2, under
                  the older names.
                items:
                  description: Condition defines an observation of a Cluster API resource
                    operational state.
                  properties:
                    lastTransitionTime:
                      description: |-
                        lastTransitionTime is the last time the condition transitioned from one status to another.
                        This should be when the underlying condition changed. If that is not known, then using the time when
                        the API field changed is acceptable.
                      format: date-time
                      type: string
                    message:
                      description: |-
                        message is a human readable message indicating details about the transition.
                        This field may be empty.
                      maxLength: 10240
                      minLength: 1
                      type: string
                    reason:
                      description: |-
                        reason is the reason for the condition's last transition in CamelCase.
                        The specific API may choose whether or not this field is considered a guaranteed API.
                        This field may be empty.
                      maxLength: 256
                      minLength: 1
                      type: string
                    severity:
                      description: |-
                        severity provides an explicit classification of Reason code, so the users or machines can immediately
                        understand the current situation and act accordingly.
                        The Severity field MUST be set only when Status=False.
                      maxLength: 32
                      type: string
                    status:
                      description: status of the condition, one of True, False, Unknown.
                      type: string
                    type:
                      description: |-
                        type of condition in CamelCase or in foo.example.com/CamelCase.
                        Many .condition.type values are consistent across resources like Available, but because arbitrary conditions
                        can be useful (see .node.status.conditions), the ability to deconflict is important.
                      maxLength: 256
                      minLength: 1
                      type: string
                  required:
                  - lastTransitionTime
                  - status
                  - type
                  type: object
                type: array
              dataSecretName:
                description: dataSecretName has no effect. The field exists for stored
                  objects that contain it.
                type: string
              etcd:
                description: etcd is the membership of etcd. If not set, the cluster
                  has an external datastore, or no server has started.
                properties:
                  failureTolerance:
                    description: |-
                      failureTolerance is the number of voters that can fail before quorum is lost. The number is negative once quorum
                      is lost. If not set, quorum is unknown.
                    format: int32
                    type: integer
                  members:
                    description: members are the etcd members, sorted by name. If
                      not set, the member list can't be read.
                    items:
                      description: EtcdMemberStatus is one etcd member.
                      properties:
                        machine:
                          description: machine is the name of the member's Machine.
                            If not set, no Machine is known for the member.
                          maxLength: 253
                          type: string
                        name:
                          description: name is the name of the member, or a description
                            of a member that has not started.
                          maxLength: 512
                          type: string
                        problem:
                          description: problem is why the member is unhealthy or unreachable.
                            If not set, the member is healthy.
                          maxLength: 512
                          type: string
                        role:
                          description: role is the role of the member.
                          enum:
                          - Leader
                          - Voter
                          - Learner
                          type: string
                      required:
                      - name
                      - role
                      type: object
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              failureMessage:
                description: failureMessage describes the failure named by failureReason.
                type: string
              failureReason:
                description: |-
                  failureReason is the reason of a permanent failure. Drover reports failures as conditions and never sets
                  failureReason.
                type: string
              fleet:
                description: |-
                  fleet is the group of control planes that share waves and rollout slots: the value of the Namespace's label that
                  --fleet-label names, or namespace/NAME for a Namespace without the label. If not set, the manager has one fleet.
                maxLength: 73
                minLength: 1
                type: string
              fromBackup:
                description: |-
                  fromBackup is true while the objects come from a backup of the management cluster, and Drover has yet to confirm
                  that they describe the cluster.
                type: boolean
              initialized:
                description: |-
                  initialized is true once the API server of the first server has responded. The corresponding field of v1beta2 is
                  initialization.controlPlaneInitialized.
                type: boolean
              lastRemediation:
                description: lastRemediation is the most recent replacement of an
                  unhealthy server.
                properties:
                  machine:
                    description: machine is the name of the Machine that was replaced.
                    maxLength: 253
                    minLength: 1
                    type: string
                  retryCount:
                    description: 'retryCount is the number of consecutive replacements
                      before this replacement: 0 for the first.'
                    type: integer
                  timestamp:
                    description: timestamp is when the Machine was deleted.
                    format: date-time
                    type: string
                required:
                - machine
                - retryCount
                - timestamp
                type: object
              newestSnapshot:
                description: |-
                  newestSnapshot is the newest snapshot of this cluster in the bucket. If not set, Drover has found none, or the
                  control plane has no bucket.
                properties:
                  file:
                    description: file is the name of the file in the bucket.
                    maxLength: 1024
                    minLength: 1
                    type: string
                  onHost:
                    description: onHost is true if the file is on the disk of the
                      only server, and is lost with that disk.
                    type: boolean
                  takenAt:
                    description: takenAt is the time in the name of the file.
                    format: date-time
                    type: string
                required:
                - file
                - takenAt
                type: object
              observedGeneration:
                description: observedGeneration is the generation of the spec that
                  this status was computed from.
                format: int64
                type: integer
              pdbOverrides:
                description: |-
                  pdbOverrides are the drains that have ended while a PodDisruptionBudget protected pods. They stay until the next
                  rollout begins.
                properties:
                  drains:
                    description: drains are the last 10 such drains, the oldest first.
                    items:
                      description: PDBOverride is a drain that has ended while a PodDisruptionBudget
                        protected pods on the Node.
                      properties:
                        inPlace:
                          description: inPlace is true if RKE2 restarts under the
                            pods. Otherwise the pods end with the host.
                          type: boolean
                        machine:
                          description: machine is the name of the Machine.
                          maxLength: 253
                          type: string
                        podCount:
                          description: podCount is the number of protected pods. If
                            not set, the pods could not be read.
                          format: int32
                          type: integer
                        pods:
                          description: pods are the first 10 protected pods, as namespace/name.
                          items:
                            maxLength: 317
                            type: string
                          maxItems: 10
                          type: array
                          x-kubernetes-list-type: atomic
                        time:
                          description: time is when Drover saw the end of the drain.
                          format: date-time
                          type: string
                      required:
                      - machine
                      - time
                      type: object
                    maxItems: 10
                    type: array
                    x-kubernetes-list-type: atomic
                  rolloutEnded:
                    description: rolloutEnded is true if all servers have been up-to-date
                      since the last drain. The next rollout then empties the list.
                    type: boolean
                type: object
              ready:
                description: ready is true while at least one server is ready.
                type: boolean
              readyReplicas:
                description: readyReplicas is the number of Machines whose Ready condition
                  is true.
                format: int32
                type: integer
              replicas:
                description: replicas is the number of Machines, including those being
                  deleted.
                format: int32
                type: integer
              rollout:
                description: rollout lists the servers that are to be replaced, and
                  the reasons. If not set, all servers are up-to-date.
                properties:
                  held:
                    description: |-
                      held are the reasons why no server is replaced or changed although the control plane is healthy, one sentence
                      each. The conditions contain all other reasons.
                    items:
                      type: string
                    maxItems: 8
                    type: array
                    x-kubernetes-list-type: atomic
                  nextTime:
                    description: |-
                      nextTime is when the next server that is up-to-date now becomes outdated, because of rollout.after or because a
                      certificate expires.
                    format: date-time
                    type: string
                  pending:
                    description: |-
                      pending are up to 100 servers that are outdated and not yet being replaced, in the expected order of their
                      rollout.
                    items:
                      description: PendingReplacement is a server that is outdated.
                      properties:
                        machine:
                          description: machine is the name of the server's Machine.
                          maxLength: 253
                          minLength: 1
                          type: string
                        obstacles:
                          description: obstacles are the differences that can't be
                            changed in place. Only set if rollout.inPlace.mode is
                            Prefer or Require.
                          items:
                            type: string
                          maxItems: 32
                          type: array
                          x-kubernetes-list-type: atomic
                        reasons:
                          description: reasons are the differences between the server
                            and the spec.
                          items:
                            type: string
                          maxItems: 32
                          type: array
                          x-kubernetes-list-type: atomic
                      required:
                      - machine
                      type: object
                    maxItems: 100
                    type: array
                    x-kubernetes-list-map-keys:
                    - machine
                    x-kubernetes-list-type: map
                type: object
              rolloutsUnlimited:
                description: |-
                  rolloutsUnlimited is true while the manager has no limit of concurrent rollouts. The annotation rollout-place then only
                  marks a rollout whose health is not confirmed yet.
                type: boolean
              unavailableReplicas:
                description: |-
                  unavailableReplicas is the number of Machines that are not available: replicas minus availableReplicas of
                  v1beta2.
                format: int32
                type: integer
              updatedReplicas:
                description: |-
                  updatedReplicas is the number of Machines that match the spec. The corresponding field of v1beta2 is
                  upToDateReplicas.
                format: int32
                type: integer
              v1beta2:
                description: v1beta2 holds the fields of the v1beta2 status that have
                  a different type in v1beta1.
                properties:
                  availableReplicas:
                    description: availableReplicas is the number of Machines whose
                      Available condition is true.
                    format: int32
                    type: integer
                  conditions:
                    description: conditions are status.conditions of v1beta2.
                    items:
                      description: Condition contains details for one aspect of the
                        current state of this API Resource.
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
                          description: status of the condition, one of True, False,
                            Unknown.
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
                  readyReplicas:
                    description: readyReplicas is the number of Machines whose Ready
                      condition is true.
                    format: int32
                    type: integer
                  upToDateReplicas:
                    description: upToDateReplicas is the number of Machines whose
                      UpToDate condition is true.
                    format: int32
                    type: integer
                type: object
              verdict:
                description: |-
                  verdict reports whether the control plane is settled, progresses, waits as planned or needs an operator. The verdict
                  is about the spec of observedGeneration, and is not updated during a pause.
                properties:
                  activity:
                    description: |-
                      activity is the work that the control plane has, also while that work waits: Deleting, Restoring, Provisioning,
                      Repairing, Rotating, PreparingRotation, Rebooting, RenewingWorkers, RollingOut, ScalingUp, ScalingDown, Starting or
                      Idle. A later release may add values.
                    maxLength: 63
                    type: string
                  cause:
                    description: cause is that of the most urgent problem, or else
                      of the first wait.
                    maxLength: 63
                    type: string
                  failedNewServers:
                    description: failedNewServers is the number of new servers in
                      a row that have failed with the current spec.
                    format: int32
                    type: integer
                  message:
                    description: message describes the cause. A longer text ends with
                      "...".
                    maxLength: 1024
                    type: string
                  newServer:
                    description: newServer is the name of a new Machine that has yet
                      to prove that it works.
                    maxLength: 253
                    type: string
                  pausedMachines:
                    description: pausedMachines are the names of up to 16 servers
                      whose Machines are paused.
                    items:
                      maxLength: 253
                      type: string
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                  pending:
                    description: 'pending is the work that rollouts have left, one
                      phrase each: changes, renewals, reboots and groups of workers.'
                    items:
                      maxLength: 512
                      type: string
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                  remedies:
                    description: remedies are what an operator can do in the state
                      NeedsOperator.
                    items:
                      description: |-
                        WaitRemedy is something that an operator can do to end a wait, such as UnblockDrain or ChangeSpec.
                        docs/reference/causes.md lists the values. A later release may add values.
                      maxLength: 63
                      type: string
                    maxItems: 8
                    type: array
                    x-kubernetes-list-type: atomic
                  rule:
                    description: rule is the name of the Drover rule that the cause
                      belongs to.
                    maxLength: 63
                    type: string
                  runbook:
                    description: runbook is the URL of the page of Drover's manual
                      that helps in the state NeedsOperator.
                    maxLength: 512
                    type: string
                  since:
                    description: since is the begin of the problem, or the last progress,
                      in the state NeedsOperator.
                    format: date-time
                    type: string
                  stallsAt:
                    description: stallsAt is when the condition Stalled becomes true.
                      If not set, the cause does not stall the control plane.
                    format: date-time
                    type: string
                  state:
                    description: state is the verdict in one word.
                    enum:
                    - Settled
                    - Progressing
                    - Waiting
                    - NeedsOperator
                    type: string
                  timers:
                    description: timers measure tasks and problems across retries
                      and restarts of Drover. Only Drover should read them.
                    items:
                      description: VerdictTimer measures how long a task or a problem
                        has lasted without progress.
                      properties:
                        cause:
                          description: cause is the kind of the subject.
                          maxLength: 63
                          type: string
                        expiredAt:
                          description: expiredAt is since when the subject needs an
                            operator.
                          format: date-time
                          type: string
                        objectsLeft:
                          description: objectsLeft is the lowest number of pods or
                            volumes that Drover has seen in the current step.
                          format: int32
                          type: integer
                        since:
                          description: since is the begin, or the last progress.
                          format: date-time
                          type: string
                        stepsLeft:
                          description: stepsLeft is the lowest number of remaining
                            steps that Drover has seen.
                          format: int32
                          type: integer
                        subject:
                          description: subject identifies the task or the problem.
                            The format can change between releases.
                          type: string
                      required:
                      - since
                      - subject
                      type: object
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: atomic
                required:
                - state
                type: object
              version:
                description: version is the lowest RKE2 release among the servers.
                type: string
              waits:
                description: |-
                  waits are the reasons why the control plane does not change further now, the most important reason first. Either
                  Drover waits for other objects, or an action has failed and is retried. If not set, Drover waits for nothing. The
                  list contains at most 32 waits. The conditions contain all waits.
                items:
                  description: Wait is one reason why a control plane does not change
                    further now.
                  properties:
                    blockers:
                      description: |-
                        blockers are the objects that the wait depends on, at most 8. If not set, an action has failed and Drover retries
                        the action.
                      items:
                        description: Blocker is an object that a wait depends on.
                        properties:
                          kind:
                            description: kind is the Kubernetes kind of the object,
                              for example Machine, or a description such as "etcd
                              member".
                            maxLength: 63
                            type: string
                          name:
                            description: name is the name of the object.
                            maxLength: 512
                            type: string
                          since:
                            description: since is when the object began to block.
                              If not set, the time is unknown.
                            format: date-time
                            type: string
                          unblock:
                            description: unblock describes what ends the wait.
                            maxLength: 512
                            type: string
                        required:
                        - kind
                        - name
                        type: object
                      maxItems: 8
                      type: array
                      x-kubernetes-list-type: atomic
                    cause:
                      description: cause is the kind of thing that the wait depends
                        on. If not set, an earlier release has written the status.
                      maxLength: 63
                      type: string
                    machine:
                      description: machine is the name of the Machine that waits.
                        If not set, the wait does not concern a single Machine.
                      maxLength: 253
                      minLength: 1
                      type: string
                    message:
                      description: message describes the wait in one sentence. A longer
                        text ends with "...".
                      maxLength: 1024
                      type: string
                    needsOperator:
                      description: needsOperator is true if the wait does not end
                        without an action by an operator, or has made no progress
                        for too long.
                      type: boolean
                    remedies:
                      description: remedies are what an operator can do if the wait
                        lasts. Each of them may be enough.
                      items:
                        description: |-
                          WaitRemedy is something that an operator can do to end a wait, such as UnblockDrain or ChangeSpec.
                          docs/reference/causes.md lists the values. A later release may add values.
                        maxLength: 63
                        type: string
                      maxItems: 8
                      type: array
                      x-kubernetes-list-type: atomic
                    rule:
                      description: rule is the name of the Drover rule that waits,
                        or whose action failed.
                      maxLength: 63
                      minLength: 1
                      type: string
                    runbook:
                      description: runbook is the URL of the page of Drover's manual
                        that helps with the wait. It is set if the wait needs an operator.
                      maxLength: 512
                      type: string
                    since:
                      description: |-
                        since is when Drover began to wait under this rule for this Machine. The time is preserved when Drover restarts,
                        but not when the Cluster is moved to another management cluster.
                      format: date-time
                      type: string
                  required:
                  - message
                  - rule
                  - since
                  type: object
                maxItems: 32
                type: array
                x-kubernetes-list-type: atomic
              wave:
                description: wave is set while the manager rolls out in waves.
                properties:
                  record:
                    description: record contains digests of the settings, and what
                      has stopped a change. Only Drover should read the record.
                    maxLength: 65536
                    minLength: 1
                    type: string
                  report:
                    description: |-
                      report contains the health and the questions that managers with different values of --watch-filter exchange. Only
                      Drover should read the report.
                    maxLength: 65536
                    minLength: 1
                    type: string
                  revision:
                    description: revision counts the changes of the settings that
                      need a rollout.
                    format: int64
                    minimum: 1
                    type: integer
                required:
                - record
                - revision
                type: object
              workerCertificates:
                description: |-
                  workerCertificates reports when the certificates of the workers expire. If not set, the cluster has no worker that
                  Drover watches.
                properties:
                  expireAt:
                    description: expireAt is the first known expiry. If not set, no
                      time is known.
                    format: date-time
                    type: string
                  machine:
                    description: machine is the name of the Machine whose certificates
                      expire at expireAt.
                    maxLength: 253
                    type: string
                  unknown:
                    description: |-
                      unknown is the number of workers whose certificates Drover has not been able to read yet. These certificates may
                      expire before expireAt.
                    format: int32
                    minimum: 0
                    type: integer
                  unknownMachine:
                    description: unknownMachine is the name of the first of these
                      workers' Machines.
                    maxLength: 253
                    type: string
                type: object
              workers:
                description: workers counts the workers, and names the groups that
                  lag behind the servers. If not set, the cluster has no workers.
                properties:
                  available:
                    description: available is the number of workers that Cluster API
                      counts as available.
                    format: int32
                    minimum: 0
                    type: integer
                  desired:
                    description: desired is the number of workers that should exist.
                    format: int32
                    minimum: 0
                    type: integer
                  lagging:
                    description: |-
                      lagging are the first groups that have an older version than the servers, and do not get the version from Drover
                      or Cluster API.
                    items:
                      description: LaggingGroup is a group of workers that keeps an
                        older version than the servers.
                      properties:
                        kind:
                          description: kind is MachineDeployment or MachinePool.
                          maxLength: 63
                          type: string
                        message:
                          description: message has the version of the group, and why
                            the version stays.
                          maxLength: 1024
                          type: string
                        name:
                          description: name is the name of the group.
                          maxLength: 253
                          type: string
                      required:
                      - kind
                      - name
                      type: object
                    maxItems: 8
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
            type: object
        type: object
    served: true
    storage: false
    subresources:
      status: {}
  - additionalPrinterColumns:
    - description: Cluster
      jsonPath: .metadata.labels['cluster\.x-k8s\.io/cluster-name']
      name: Cluster
      type: string
    - description: Whether the control plane can serve requests and etcd has quorum
      jsonPath: .status.conditions[?(@.type=="Available")].status
      name: Available
      type: string
    - description: Desired number of servers
      jsonPath: .spec.replicas
      name: Desired
      type: integer
    - description: Number of servers
      jsonPath: .status.replicas
      name: Current
      type: integer
    - description: Number of servers with a ready Machine
      jsonPath: .status.readyReplicas
      name: Ready
      type: integer
    - description: Number of servers that match the spec
      jsonPath: .status.upToDateReplicas
      name: Up-to-date
      type: integer
    - description: Time since creation
      jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    - description: Desired RKE2 release
      jsonPath: .spec.version
      name: Version
      type: string
    - description: Whether the API server of the first server has responded
      jsonPath: .status.initialization.controlPlaneInitialized
      name: Initialized
      priority: 10
      type: boolean
    - description: Whether reconciliation is paused
      jsonPath: .status.conditions[?(@.type=="Paused")].status
      name: Paused
      priority: 10
      type: string
    - description: The rule that keeps the control plane from changing further now
      jsonPath: .status.waits[0].rule
      name: Waits for
      priority: 10
      type: string
    name: v1beta2
    schema:
      openAPIV3Schema:
        description: RKE2ControlPlane manages the RKE2 servers of a cluster.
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
            description: spec is the desired state of the control plane.
            properties:
              agentConfig:
                description: agentConfig holds the settings of every node, server
                  or agent.
                properties:
                  additionalUserData:
                    description: additionalUserData is merged into the bootstrap data.
                    properties:
                      config:
                        description: |-
                          config is a complete document: cloud-config, or Butane if format is ignition. The keys write_files, runcmd and
                          ntp of a cloud-config are ignored, because the provider generates them. Use files and commands instead.
                        type: string
                      data:
                        additionalProperties:
                          type: string
                        description: data are top-level keys of the cloud-config with
                          their YAML values. Not supported for Ignition.
                        type: object
                      strict:
                        description: strict rejects config if the Butane compiler
                          reports a warning. Only for Ignition.
                        type: boolean
                    type: object
                    x-kubernetes-validations:
                    - message: Only config or data could be populated at once
                      rule: '!has(self.data) || !has(self.config)'
                  airGapped:
                    description: |-
                      airGapped installs RKE2 from artifacts on the machine (/opt/rke2-artifacts, /opt/install.sh) instead of from the
                      internet. The directory /opt/rke2-artifacts/VERSION takes precedence over the mirror in install.artifactURL. Without
                      both, a change in place takes the release from the node's registry.
                    type: boolean
                  airGappedChecksum:
                    description: airGappedChecksum is the expected SHA-256 checksum
                      of the artifacts' checksum file. Only used with airGapped.
                    type: string
                  cisProfile:
                    description: |-
                      cisProfile is the hardening profile that RKE2 validates the node against (profile). The bootstrap data prepare
                      the machine for the profile.
                    enum:
                    - cis
                    - cis-1.23
                    - cis-1.5
                    - cis-1.6
                    - etcd
                    type: string
                  containerRuntimeEndpoint:
                    description: containerRuntimeEndpoint is the CRI socket that replaces
                      the embedded containerd (container-runtime-endpoint).
                    type: string
                  dataDir:
                    description: dataDir is the directory in which RKE2 stores its
                      state (data-dir). Defaults to /var/lib/rancher/rke2.
                    type: string
                  enableContainerdSElinux:
                    description: enableContainerdSElinux enables SELinux in containerd
                      (selinux).
                    type: boolean
                  extraConfig:
                    additionalProperties:
                      x-kubernetes-preserve-unknown-fields: true
                    description: |-
                      extraConfig are keys of config.yaml that have no field of their own, such as node-ip. A value is a string, a
                      boolean, a number or a list, with at most 16 KiB. A key with a plus at the end, such as kubelet-arg+, appends to a
                      list. Keys that have a field, and keys that Drover manages, are refused. An unknown key gets a warning.
                    maxProperties: 128
                    type: object
                  format:
                    description: format is the format of the bootstrap data. Defaults
                      to cloud-config.
                    enum:
                    - cloud-config
                    - ignition
                    type: string
                  imageCredentialProviderConfigMap:
                    description: |-
                      imageCredentialProviderConfigMap references a ConfigMap with two keys: credential-config.yaml is the kubelet's
                      credential provider configuration, credential-provider-binaries is the directory of the provider binaries.
                    properties:
                      apiVersion:
                        description: API version of the referent.
                        type: string
                      fieldPath:
                        description: |-
                          If referring to a piece of an object instead of an entire object, this string
                          should contain a valid JSON/Go field access statement, such as desiredState.manifest.containers[2].
                          For example, if the object reference is to a container within a pod, this would take on a value like:
                          "spec.containers{name}" (where "name" refers to the name of the container that triggered
                          the event) or if no container name is specified "spec.containers[2]" (container with
                          index 2 in this pod). This syntax is chosen only to have some well-defined way of
                          referencing a part of an object.
                        type: string
                      kind:
                        description: |-
                          Kind of the referent.
                          More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
                        type: string
                      name:
                        description: |-
                          Name of the referent.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                        type: string
                      namespace:
                        description: |-
                          Namespace of the referent.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/namespaces/
                        type: string
                      resourceVersion:
                        description: |-
                          Specific resourceVersion to which this reference is made, if any.
                          More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#concurrency-control-and-consistency
                        type: string
                      uid:
                        description: |-
                          UID of the referent.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#uids
                        type: string
                    type: object
                    x-kubernetes-map-type: atomic
                  install:
                    description: |-
                      install configures the sources of the RKE2 installation. With airGapped, only artifactURL has an effect. The field
                      has no effect if the machine image already contains the release.
                    properties:
                      artifactURL:
                        description: |-
                          artifactURL is a mirror of https://github.com/rancher/rke2/releases/download (INSTALL_RKE2_ARTIFACT_URL).
                          With airGapped, a host fetches the release and its image archives from the mirror, unless the host has the
                          directory /opt/rke2-artifacts/VERSION.
                        pattern: ^https?://
                        type: string
                      channelURL:
                        description: channelURL is a mirror of https://update.rke2.io/v1-release/channels
                          (INSTALL_RKE2_CHANNEL_URL).
                        pattern: ^https?://
                        type: string
                      method:
                        description: method is the installation method (INSTALL_RKE2_METHOD).
                          If not set, the install script chooses by distribution.
                        enum:
                        - tar
                        - rpm
                        type: string
                      scriptChecksum:
                        description: |-
                          scriptChecksum is the expected SHA-256 checksum of the install script, in hexadecimal. The install script
                          verifies its own downloads against the checksums of the release.
                        pattern: ^[0-9a-fA-F]{64}$
                        type: string
                      scriptURL:
                        description: scriptURL is the URL of the install script. Defaults
                          to https://get.rke2.io.
                        pattern: ^https?://
                        type: string
                    type: object
                  kubeProxy:
                    description: kubeProxy configures arguments, environment variables,
                      mounts and image of kube-proxy.
                    properties:
                      extraArgs:
                        description: extraArgs are command line arguments of the component,
                          each as name=value without leading dashes.
                        items:
                          type: string
                        type: array
                      extraEnv:
                        additionalProperties:
                          type: string
                        description: extraEnv are environment variables of the component.
                        type: object
                      extraMounts:
                        additionalProperties:
                          type: string
                        description: extraMounts map paths on the machine to paths
                          in the container of the component.
                        type: object
                      overrideImage:
                        description: overrideImage is the image that replaces the
                          component's image of the RKE2 release.
                        type: string
                    type: object
                  kubelet:
                    description: |-
                      kubelet configures arguments and environment variables of the kubelet. The kubelet is a host process: extraMounts
                      and overrideImage have no effect.
                    properties:
                      extraArgs:
                        description: extraArgs are command line arguments of the component,
                          each as name=value without leading dashes.
                        items:
                          type: string
                        type: array
                      extraEnv:
                        additionalProperties:
                          type: string
                        description: extraEnv are environment variables of the component.
                        type: object
                      extraMounts:
                        additionalProperties:
                          type: string
                        description: extraMounts map paths on the machine to paths
                          in the container of the component.
                        type: object
                      overrideImage:
                        description: overrideImage is the image that replaces the
                          component's image of the RKE2 release.
                        type: string
                    type: object
                  kubeletPath:
                    description: kubeletPath is the path of a kubelet binary on the
                      machine that replaces RKE2's own kubelet (kubelet-path).
                    type: string
                  loadBalancerPort:
                    description: loadBalancerPort is the local port of RKE2's client
                      load balancer for the supervisor (lb-server-port).
                    type: integer
                  nodeAnnotations:
                    additionalProperties:
                      type: string
                    description: |-
                      nodeAnnotations are the annotations of the Node object. On servers, Drover keeps the annotations in sync with
                      this field. On workers, the annotations are set once, at the first boot.
                    type: object
                  nodeLabels:
                    description: nodeLabels are the labels that RKE2 registers the
                      node with, each as key=value (node-label).
                    items:
                      type: string
                    type: array
                  nodeName:
                    description: |-
                      nodeName is the name of the Node (node-name). Every machine needs a different name. If several machines share
                      this config, use a cloud-init variable such as "{{ ds.meta_data.name }}".
                    type: string
                  nodeTaints:
                    description: nodeTaints are the taints that RKE2 registers the
                      node with, each as key=value:effect (node-taint).
                    items:
                      type: string
                    type: array
                  ntp:
                    description: ntp configures time synchronization on the machine.
                    properties:
                      enabled:
                        description: enabled turns on time synchronization. Defaults
                          to true if servers are set.
                        type: boolean
                      servers:
                        description: servers are the host names or addresses of the
                          NTP servers.
                        items:
                          type: string
                        type: array
                    type: object
                  podSecurityAdmissionConfigFile:
                    description: |-
                      podSecurityAdmissionConfigFile is the path of the Pod Security Admission configuration on the machine
                      (pod-security-admission-config-file).
                    type: string
                  protectKernelDefaults:
                    description: |-
                      protectKernelDefaults makes the kubelet fail if kernel settings differ from the kubelet's defaults
                      (protect-kernel-defaults).
                    type: boolean
                  proxy:
                    description: proxy configures the HTTP proxy of RKE2, containerd
                      and the bootstrap commands.
                    properties:
                      httpProxy:
                        description: |-
                          httpProxy is the URL of the proxy for http (HTTP_PROXY). A password in the URL is visible to all readers of this
                          object.
                        type: string
                      httpsProxy:
                        description: httpsProxy is the URL of the proxy for https
                          (HTTPS_PROXY).
                        type: string
                      noProxy:
                        description: |-
                          noProxy are hosts, domains and address ranges that are reached without the proxy (NO_PROXY). Drover adds the
                          machine itself, the cluster's pods, services and domain, the control-plane endpoint and the server that the
                          machine joins through. Add the network of the machines.
                        items:
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                    type: object
                  resolvConf:
                    description: |-
                      resolvConf references a ConfigMap. The value of the key resolv.conf becomes the kubelet's resolv.conf
                      (resolv-conf).
                    properties:
                      apiVersion:
                        description: API version of the referent.
                        type: string
                      fieldPath:
                        description: |-
                          If referring to a piece of an object instead of an entire object, this string
                          should contain a valid JSON/Go field access statement, such as desiredState.manifest.containers[2].
                          For example, if the object reference is to a container within a pod, this would take on a value like:
                          "spec.containers{name}" (where "name" refers to the name of the container that triggered
                          the event) or if no container name is specified "spec.containers[2]" (container with
                          index 2 in this pod). This syntax is chosen only to have some well-defined way of
                          referencing a part of an object.
                        type: string
                      kind:
                        description: |-
                          Kind of the referent.
                          More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
                        type: string
                      name:
                        description: |-
                          Name of the referent.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                        type: string
                      namespace:
                        description: |-
                          Namespace of the referent.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/namespaces/
                        type: string
                      resourceVersion:
                        description: |-
                          Specific resourceVersion to which this reference is made, if any.
                          More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#concurrency-control-and-consistency
                        type: string
                      uid:
                        description: |-
                          UID of the referent.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#uids
                        type: string
                    type: object
                    x-kubernetes-map-type: atomic
                  resolvConfPath:
                    description: |-
                      resolvConfPath is the absolute path of a file on the machine that becomes the kubelet's resolv.conf (resolv-conf),
                      for example /run/systemd/resolve/resolv.conf. Drover does not write the file. Set this field or resolvConf, not both.
                    pattern: ^$|^/.*
                    type: string
                  runtimeImage:
                    description: runtimeImage is the image that contains RKE2's binaries
                      (runtime-image).
                    type: string
                  snapshotter:
                    description: snapshotter is the snapshotter of containerd (snapshotter).
                    type: string
                  systemDefaultRegistry:
                    description: systemDefaultRegistry is the registry for all system
                      images (system-default-registry).
                    type: string
                type: object
                x-kubernetes-validations:
                - message: only one of resolvConf or resolvConfPath may be set
                  rule: '!has(self.resolvConf) || !has(self.resolvConfPath)'
              files:
                description: files are files that are written to the machine before
                  RKE2 is installed, after the files of the provider.
                items:
                  description: File is a file that is written to the machine before
                    RKE2 is installed.
                  properties:
                    content:
                      description: content is the literal content of the file.
                      type: string
                    contentFrom:
                      description: |-
                        contentFrom references a Secret or ConfigMap with the content of the file. contentFrom takes precedence over
                        content.
                      properties:
                        configMap:
                          description: configMap references a key of a ConfigMap.
                          properties:
                            key:
                              description: key is the key in the Secret or ConfigMap.
                                An empty value is an error.
                              type: string
                            name:
                              description: name is the name of the Secret or ConfigMap.
                              type: string
                            namespace:
                              description: |-
                                namespace is the namespace of the Secret or ConfigMap. Defaults to the
                                namespace of the RKE2Config.
                              type: string
                          required:
                          - key
                          - name
                          type: object
                        secret:
                          description: secret references a key of a Secret.
                          properties:
                            key:
                              description: key is the key in the Secret or ConfigMap.
                                An empty value is an error.
                              type: string
                            name:
                              description: name is the name of the Secret or ConfigMap.
                              type: string
                            namespace:
                              description: |-
                                namespace is the namespace of the Secret or ConfigMap. Defaults to the
                                namespace of the RKE2Config.
                              type: string
                          required:
                          - key
                          - name
                          type: object
                      type: object
                      x-kubernetes-validations:
                      - message: Only configMap or secret can be populated at once
                        rule: '!(has(self.secret) && has(self.configMap))'
                    encoding:
                      description: encoding is the encoding of content. If not set,
                        content is plain text.
                      enum:
                      - base64
                      - gzip
                      - gzip+base64
                      type: string
                    owner:
                      description: owner is the owner of the file, as user or user:group,
                        for example "root:root".
                      type: string
                    path:
                      description: path is the absolute path of the file on the machine.
                      type: string
                    permissions:
                      description: permissions are the octal permission bits of the
                        file, for example "0640".
                      type: string
                  required:
                  - path
                  type: object
                type: array
              gzipUserData:
                description: |-
                  gzipUserData compresses the bootstrap data with gzip. Use gzipUserData if the infrastructure limits the size of
                  user data and the machine decompresses user data. Defaults to false.
                type: boolean
              machineTemplate:
                description: machineTemplate is the template of the servers' Machines.
                properties:
                  metadata:
                    description: |-
                      metadata holds labels and annotations for the Machines, their infrastructure machines and their RKE2Configs.
                      Drover applies changes to existing objects without replacing servers.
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
                    description: spec is the spec of the servers' Machines.
                    properties:
                      deletion:
                        description: |-
                          deletion holds the timeouts for the deletion of a server. Drover applies changes to existing Machines without
                          replacing servers, even if a Machine is already being deleted.
                        minProperties: 1
                        properties:
                          nodeDeletionTimeoutSeconds:
                            description: |-
                              nodeDeletionTimeoutSeconds is the timeout for deleting the Node object, in seconds. Defaults to 10 (the default
                              of Cluster API). 0 means that there is no timeout.
                            format: int32
                            minimum: 0
                            type: integer
                          nodeDrainTimeoutSeconds:
                            description: |-
                              nodeDrainTimeoutSeconds is the timeout for draining the node, in seconds. After the timeout, the deletion of the
                              Machine continues even if pods remain. Defaults to 120. 0 means that there is no timeout.
                            format: int32
                            minimum: 0
                            type: integer
                          nodeVolumeDetachTimeoutSeconds:
                            description: |-
                              nodeVolumeDetachTimeoutSeconds is the timeout for detaching the node's volumes, in seconds. Defaults to 300.
                              0 means that there is no timeout.
                            format: int32
                            minimum: 0
                            type: integer
                        type: object
                      infrastructureRef:
                        description: |-
                          infrastructureRef references the infrastructure machine template of the servers. A control plane requires
                          infrastructureRef. In a template for a ClusterClass, infrastructureRef is optional, because the ClusterClass sets
                          the reference.
                        properties:
                          apiGroup:
                            description: |-
                              apiGroup is the group of the resource being referenced.
                              apiGroup must be fully qualified domain name.
                              The corresponding version for this reference will be looked up from the contract
                              labels of the corresponding CRD of the resource being referenced.
                            maxLength: 253
                            minLength: 1
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                            type: string
                          kind:
                            description: |-
                              kind of the resource being referenced.
                              kind must consist of alphanumeric characters or '-', start with an alphabetic character, and end with an alphanumeric character.
                            maxLength: 63
                            minLength: 1
                            pattern: ^[a-zA-Z]([-a-zA-Z0-9]*[a-zA-Z0-9])?$
                            type: string
                          name:
                            description: |-
                              name of the resource being referenced.
                              name must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character.
                            maxLength: 253
                            minLength: 1
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                            type: string
                        required:
                        - apiGroup
                        - kind
                        - name
                        type: object
                      readinessGates:
                        description: |-
                          readinessGates are additional conditions that must be true for the Machine to be Ready. Drover adds the
                          conditions that Drover sets itself. A Machine can have at most 32 readiness gates. Drover applies changes to
                          existing Machines without replacing servers.
                        items:
                          description: MachineReadinessGate contains the type of a
                            Machine condition to be used as a readiness gate.
                          properties:
                            conditionType:
                              description: |-
                                conditionType refers to a condition with matching type in the Machine's condition list.
                                If the conditions doesn't exist, it will be treated as unknown.
                                Note: Both Cluster API conditions or conditions added by 3rd party controllers can be used as readiness gates.
                              maxLength: 316
                              minLength: 1
                              pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                              type: string
                            polarity:
                              description: |-
                                polarity of the conditionType specified in this readinessGate.
                                Valid values are Positive, Negative and omitted.
                                When omitted, the default behaviour will be Positive.
                                A positive polarity means that the condition should report a true status under normal conditions.
                                A negative polarity means that the condition should report a false status under normal conditions.
                              enum:
                              - Positive
                              - Negative
                              type: string
                          required:
                          - conditionType
                          type: object
                        maxItems: 27
                        type: array
                        x-kubernetes-list-map-keys:
                        - conditionType
                        x-kubernetes-list-type: map
                      taints:
                        description: |-
                          taints are taints that Cluster API maintains on the servers' Nodes. Cluster API requires the feature gate
                          MachineTaintPropagation. agentConfig.nodeTaints, in contrast, apply only when a node registers. Drover applies
                          changes to existing Machines without replacing servers.
                        items:
                          description: MachineTaint defines a taint equivalent to
                            corev1.Taint, but additionally having a propagation field.
                          properties:
                            effect:
                              description: effect is the effect for the taint. Valid
                                values are NoSchedule, PreferNoSchedule and NoExecute.
                              enum:
                              - NoSchedule
                              - PreferNoSchedule
                              - NoExecute
                              type: string
                            key:
                              description: |-
                                key is the taint key to be applied to a node.
                                Must be a valid qualified name of maximum size 63 characters
                                with an optional subdomain prefix of maximum size 253 characters,
                                separated by a `/`.
                              maxLength: 317
                              minLength: 1
                              pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*\/)?([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]$
                              type: string
                            propagation:
                              description: |-
                                propagation defines how this taint should be propagated to nodes.
                                Valid values are 'Always' and 'OnInitialization'.
                                Always: The taint will be continuously reconciled. If it is not set for a node, it will be added during reconciliation.
                                OnInitialization: The taint will be added during node initialization. If it gets removed from the node later on it will not get added again.
                              enum:
                              - Always
                              - OnInitialization
                              type: string
                            value:
                              description: |-
                                value is the taint value corresponding to the taint key.
                                It must be a valid label value of maximum size 63 characters.
                              maxLength: 63
                              minLength: 1
                              pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                              type: string
                          required:
                          - effect
                          - key
                          - propagation
                          type: object
                        maxItems: 64
                        type: array
                        x-kubernetes-list-map-keys:
                        - key
                        - effect
                        x-kubernetes-list-type: map
                    type: object
                type: object
              manifestsConfigMapReference:
                description: |-
                  manifestsConfigMapReference references a ConfigMap with manifests. Each key becomes a file in the manifests
                  directory of the servers, and RKE2 applies the files to the cluster. The namespace defaults to the namespace of
                  the control plane.
                properties:
                  apiVersion:
                    description: API version of the referent.
                    type: string
                  fieldPath:
                    description: |-
                      If referring to a piece of an object instead of an entire object, this string
                      should contain a valid JSON/Go field access statement, such as desiredState.manifest.containers[2].
                      For example, if the object reference is to a container within a pod, this would take on a value like:
                      "spec.containers{name}" (where "name" refers to the name of the container that triggered
                      the event) or if no container name is specified "spec.containers[2]" (container with
                      index 2 in this pod). This syntax is chosen only to have some well-defined way of
                      referencing a part of an object.
                    type: string
                  kind:
                    description: |-
                      Kind of the referent.
                      More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
                    type: string
                  name:
                    description: |-
                      Name of the referent.
                      More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                    type: string
                  namespace:
                    description: |-
                      Namespace of the referent.
                      More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/namespaces/
                    type: string
                  resourceVersion:
                    description: |-
                      Specific resourceVersion to which this reference is made, if any.
                      More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#concurrency-control-and-consistency
                    type: string
                  uid:
                    description: |-
                      UID of the referent.
                      More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#uids
                    type: string
                type: object
                x-kubernetes-map-type: atomic
              postRKE2Commands:
                description: postRKE2Commands continue the script of preRKE2Commands
                  after the RKE2 service has started.
                items:
                  type: string
                type: array
              preRKE2Commands:
                description: preRKE2Commands are the lines of a shell script that
                  runs before RKE2 is installed.
                items:
                  type: string
                type: array
              privateRegistriesConfig:
                description: |-
                  privateRegistriesConfig is the content of /etc/rancher/rke2/registries.yaml: mirrors, credentials and TLS
                  settings of the image registries.
                properties:
                  configs:
                    additionalProperties:
                      description: RegistryConfig holds the credentials and TLS settings
                        of a registry.
                      properties:
                        authSecret:
                          description: |-
                            authSecret references a Secret with the keys username and password, or with the key identity-token. The namespace
                            defaults to the namespace of the RKE2Config.
                          properties:
                            apiVersion:
                              description: API version of the referent.
                              type: string
                            fieldPath:
                              description: |-
                                If referring to a piece of an object instead of an entire object, this string
                                should contain a valid JSON/Go field access statement, such as desiredState.manifest.containers[2].
                                For example, if the object reference is to a container within a pod, this would take on a value like:
                                "spec.containers{name}" (where "name" refers to the name of the container that triggered
                                the event) or if no container name is specified "spec.containers[2]" (container with
                                index 2 in this pod). This syntax is chosen only to have some well-defined way of
                                referencing a part of an object.
                              type: string
                            kind:
                              description: |-
                                Kind of the referent.
                                More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
                              type: string
                            name:
                              description: |-
                                Name of the referent.
                                More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                              type: string
                            namespace:
                              description: |-
                                Namespace of the referent.
                                More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/namespaces/
                              type: string
                            resourceVersion:
                              description: |-
                                Specific resourceVersion to which this reference is made, if any.
                                More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#concurrency-control-and-consistency
                              type: string
                            uid:
                              description: |-
                                UID of the referent.
                                More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#uids
                              type: string
                          type: object
                          x-kubernetes-map-type: atomic
                        tls:
                          description: tls configures the verification of the registry's
                            certificate and the client certificate.
                          properties:
                            insecureSkipVerify:
                              description: insecureSkipVerify disables the verification
                                of the registry's certificate. Defaults to false.
                              type: boolean
                            tlsConfigSecret:
                              description: |-
                                tlsConfigSecret references a Secret with any of the keys tls.crt and tls.key (client certificate) and ca.crt
                                (CA of the registry).
                              properties:
                                apiVersion:
                                  description: API version of the referent.
                                  type: string
                                fieldPath:
                                  description: |-
                                    If referring to a piece of an object instead of an entire object, this string
                                    should contain a valid JSON/Go field access statement, such as desiredState.manifest.containers[2].
                                    For example, if the object reference is to a container within a pod, this would take on a value like:
                                    "spec.containers{name}" (where "name" refers to the name of the container that triggered
                                    the event) or if no container name is specified "spec.containers[2]" (container with
                                    index 2 in this pod). This syntax is chosen only to have some well-defined way of
                                    referencing a part of an object.
                                  type: string
                                kind:
                                  description: |-
                                    Kind of the referent.
                                    More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
                                  type: string
                                name:
                                  description: |-
                                    Name of the referent.
                                    More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                                  type: string
                                namespace:
                                  description: |-
                                    Namespace of the referent.
                                    More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/namespaces/
                                  type: string
                                resourceVersion:
                                  description: |-
                                    Specific resourceVersion to which this reference is made, if any.
                                    More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#concurrency-control-and-consistency
                                  type: string
                                uid:
                                  description: |-
                                    UID of the referent.
                                    More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#uids
                                  type: string
                              type: object
                              x-kubernetes-map-type: atomic
                          type: object
                      type: object
                    description: configs are credentials and TLS settings by host
                      (and port) of the registry or mirror.
                    type: object
                  mirrors:
                    additionalProperties:
                      description: Mirror lists the mirror endpoints of a registry.
                      properties:
                        endpoint:
                          description: endpoint lists the URLs of the mirrors. containerd
                            tries the mirrors in order, and the registry last.
                          items:
                            type: string
                          type: array
                        rewrite:
                          additionalProperties:
                            type: string
                          description: |-
                            rewrite maps regular expressions for image names to replacements. The replacements apply to images from the
                            mirror.
                          type: object
                      type: object
                    description: mirrors are mirrors by registry. The key "*" applies
                      to every registry without a key of its own.
                    type: object
                type: object
              registrationAddress:
                description: |-
                  registrationAddress is the host name or IP address that nodes join through if registrationMethod is address.
                  Brackets around an IPv6 address are optional.
                type: string
              registrationMethod:
                description: |-
                  registrationMethod selects the address that nodes join through (port 9345): control-plane-endpoint (the default),
                  address (registrationAddress), or the address of a server with internal-first, internal-only-ips or
                  external-only-ips. A change applies to new nodes, and replaces no running server.
                enum:
                - internal-first
                - internal-only-ips
                - external-only-ips
                - address
                - control-plane-endpoint
                - ""
                type: string
              remediation:
                description: |-
                  remediation limits the replacement of unhealthy servers, with the field names of KubeadmControlPlane. Use either
                  remediation or remediationStrategy: different values in both are refused.
                properties:
                  maxRetry:
                    description: |-
                      maxRetry is how many times in a row Drover replaces a replacement that becomes unhealthy, too. If not set, there
                      is no limit. With 0, a replacement is never replaced.
                    format: int32
                    minimum: 0
                    type: integer
                  minHealthyPeriodSeconds:
                    description: |-
                      minHealthyPeriodSeconds is the time after the deletion of an unhealthy server after which a failure of its
                      replacement begins the count for maxRetry again. Defaults to 3600.
                    format: int32
                    minimum: 0
                    type: integer
                  retryPeriodSeconds:
                    description: retryPeriodSeconds is the time between two consecutive
                      replacements, in seconds. Defaults to 0.
                    format: int32
                    minimum: 0
                    type: integer
                  unreachableSeconds:
                    description: |-
                      unreachableSeconds is how long a server may be unreachable before Drover replaces the server without a request
                      from a MachineHealthCheck, in seconds. A server is unreachable while its kubelet does not report to the workload
                      cluster and its etcd member does not respond, or is no longer at the address that its peers dial. If not set,
                      Drover never replaces a server only because the server is unreachable. At least 600.
                    format: int32
                    minimum: 600
                    type: integer
                type: object
              remediationStrategy:
                description: |-
                  remediationStrategy limits the replacement of servers that a MachineHealthCheck marked as unhealthy. This is
                  CAPRKE2's name for remediation.
                properties:
                  maxRetry:
                    description: |-
                      maxRetry is how many times in a row Drover replaces a replacement that becomes unhealthy, too. If not set, there
                      is no limit. With 0, a replacement is never replaced.
                    format: int32
                    type: integer
                  minHealthyPeriod:
                    description: |-
                      minHealthyPeriod is the time after the deletion of an unhealthy server after which a failure of its replacement
                      begins the count for maxRetry again. Defaults to 1h.
                    type: string
                  retryPeriod:
                    description: retryPeriod is the time between two consecutive replacements,
                      for example "20m". Defaults to 0.
                    type: string
                type: object
              replicas:
                description: |-
                  replicas is the number of servers. Defaults to 1. Use an odd number. An additional server that makes the number
                  even does not increase the number of failures that the cluster tolerates.
                format: int32
                type: integer
                x-kubernetes-validations:
                - message: 'replicas must be at least 1: a control plane without servers
                    loses all data; to remove the control plane, delete the Cluster'
                  rule: self >= 1
              rollout:
                description: rollout configures when and how servers are replaced
                  or changed in place.
                properties:
                  after:
                    description: |-
                      after is a time, for example "2026-03-09T09:00:00Z". Once the time has passed, Drover replaces all servers that
                      were created before that time.
                    format: date-time
                    type: string
                  before:
                    description: before configures conditions under which servers
                      are replaced early.
                    properties:
                      certificatesExpiryDays:
                        description: |-
                          certificatesExpiryDays is a number of days. If the certificate of a server's API server expires within this
                          number of days, Drover replaces the server. If inPlace.mode is Prefer or Require, Drover renews the certificates in
                          place instead, and also restarts RKE2 on each worker whose certificates expire within this number of days. If not
                          set, Drover does none of that. RKE2 renews certificates only when RKE2 starts.
                        format: int32
                        minimum: 7
                        type: integer
                    type: object
                  healthCheckTimeoutSeconds:
                    description: |-
                      healthCheckTimeoutSeconds is how long a rollout waits for health, in addition to the minimum time of health, before
                      the control plane needs an operator. The rollout continues if the health returns later. Defaults to 300.
                    format: int32
                    maximum: 86400
                    minimum: 10
                    type: integer
                  healthChecks:
                    description: |-
                      healthChecks are up to 16 checks that must pass before the first server of a rollout, between two servers, and at
                      the end. Repairs, reverts, scaling, restores, rotations and workers do not wait for the checks. A change of the
                      checks replaces no server.
                    items:
                      description: |-
                        HealthCheck selects objects of the workload cluster that must be healthy during a rollout. A check fails if it
                        selects no object or more than 50, or if Drover can't read the objects. A workload with 0 replicas and a
                        DaemonSet that matches no Node are unhealthy.
                      properties:
                        apiVersion:
                          description: apiVersion is the group and version of the
                            objects, for example cert-manager.io/v1. Defaults to apps/v1.
                          maxLength: 317
                          type: string
                        condition:
                          description: condition is the type of a condition in status.conditions
                            that must be True, for example Ready.
                          maxLength: 316
                          type: string
                        kind:
                          description: |-
                            kind is Deployment, StatefulSet or DaemonSet, which must be rolled out and available. Any other kind needs a
                            condition.
                          maxLength: 63
                          minLength: 1
                          type: string
                        maxUnavailable:
                          description: |-
                            maxUnavailable is the number of pods of each Deployment, StatefulSet or DaemonSet that may be unavailable. At least
                            one pod must be available. maxUnavailable excuses no unfinished rollout, and no new pod beside pods of a previous
                            revision. Defaults to 0.
                          format: int32
                          minimum: 0
                          type: integer
                        name:
                          description: name identifies the check in messages.
                          maxLength: 63
                          minLength: 1
                          pattern: ^[a-zA-Z0-9]([-_.a-zA-Z0-9]*[a-zA-Z0-9])?$
                          type: string
                        namespace:
                          description: namespace is the namespace of the objects.
                            If not set, the check selects objects in all namespaces.
                          maxLength: 63
                          type: string
                        objectName:
                          description: objectName is the name of the object. Set objectName
                            or selector.
                          maxLength: 253
                          type: string
                        selector:
                          description: selector selects the objects by their labels.
                            An empty selector selects all objects of the kind.
                          properties:
                            matchExpressions:
                              description: matchExpressions is a list of label selector
                                requirements. The requirements are ANDed.
                              items:
                                description: |-
                                  A label selector requirement is a selector that contains values, a key, and an operator that
                                  relates the key and values.
                                properties:
                                  key:
                                    description: key is the label key that the selector
                                      applies to.
                                    type: string
                                  operator:
                                    description: |-
                                      operator represents a key's relationship to a set of values.
                                      Valid operators are In, NotIn, Exists and DoesNotExist.
                                    type: string
                                  values:
                                    description: |-
                                      values is an array of string values. If the operator is In or NotIn,
                                      the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                      the values array must be empty. This array is replaced during a strategic
                                      merge patch.
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                              x-kubernetes-list-type: atomic
                            matchLabels:
                              additionalProperties:
                                type: string
                              description: |-
                                matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                map is equivalent to an element of matchExpressions, whose key field is "key", the
                                operator is "In", and the values array contains only "value". The requirements are ANDed.
                              type: object
                          type: object
                          x-kubernetes-map-type: atomic
                      required:
                      - kind
                      - name
                      type: object
                    maxItems: 16
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  hold:
                    description: |-
                      hold, if true, holds the rollout: Drover begins no replacement and no change in place of an outdated server.
                      Repairs and scaling continue. The annotation hold-rollout holds the rollout, too, also if hold is false.
                    type: boolean
                  inPlace:
                    description: inPlace configures changes of running servers without
                      a replacement.
                    properties:
                      extraPaths:
                        description: |-
                          extraPaths are further paths at which files change in place, on servers and on workers. List a path only if a
                          changed file takes effect by itself or with a restart of RKE2, because no command runs again. A path is absolute
                          and includes all files below. A star matches any text without a slash. A change of this list restarts and
                          replaces no Machine.
                        items:
                          maxLength: 512
                          type: string
                        maxItems: 64
                        type: array
                        x-kubernetes-list-type: atomic
                      healthTimeoutSeconds:
                        description: |-
                          healthTimeoutSeconds is how long RKE2 may take to become healthy after its restart. After that time, the host
                          reverts the change by itself, unless the minor version of Kubernetes or etcd has changed. After a reboot, the time
                          begins when the host has booted. Defaults to 600.
                        format: int32
                        maximum: 7200
                        minimum: 30
                        type: integer
                      mode:
                        description: |-
                          mode is Never (the default), Prefer or Require. With Prefer and Require, Drover changes the version, the settings
                          of RKE2, the registries and some files on the running hosts, one server at a time. If another field has changed,
                          Prefer replaces the server, and Require waits and names the field. Failed servers are replaced in every mode.
                        enum:
                        - Never
                        - Prefer
                        - Require
                        type: string
                      restoreOnFailure:
                        description: |-
                          restoreOnFailure confirms that the host of a single server may roll back a change that it can't revert, such as a
                          new minor version. If RKE2 is not healthy within healthTimeoutSeconds, the host restores its previous files and
                          the snapshot from just before the restart. All writes since that snapshot are lost. The field has no effect with
                          several servers or with an external datastore. In a cluster that manages itself, such a change waits until the
                          field is removed.
                        type: boolean
                      workersFollowWindows:
                        description: workersFollowWindows lets workers that are changed
                          in place restart only during spec.rollout.windows.
                        type: boolean
                    type: object
                  minHealthySeconds:
                    description: |-
                      minHealthySeconds is how long the servers and the healthChecks must be healthy before a rollout releases its
                      rollout slot. Defaults to 60. The time begins again if the manager restarts, or a container of a server's static
                      pod or of a checked object.
                    format: int32
                    maximum: 86400
                    minimum: 0
                    type: integer
                  minHealthySecondsBetweenServers:
                    description: |-
                      minHealthySecondsBetweenServers is the same time between two servers of a rollout. Defaults to minHealthySeconds if
                      there are healthChecks, or if a container of an up-to-date server has restarted 3 times, and otherwise to 0.
                    format: int32
                    maximum: 86400
                    minimum: 0
                    type: integer
                  order:
                    anyOf:
                    - type: integer
                    - type: string
                    description: |-
                      order is a 32-bit integer or "unlimited". Under a limit of concurrent rollouts, control planes with a lower number
                      get a rollout slot first. With waves, the number is the wave. With "unlimited", neither applies. The annotation
                      rollout-order overrides the field. Defaults to 0.
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: order must be a 32-bit integer without quotes, or unlimited
                      rule: 'type(self) == int ? self >= -2147483648 && self <= 2147483647
                        : self == ''unlimited'''
                  rebootAfter:
                    description: |-
                      rebootAfter is a time, for example "2026-03-09T09:00:00Z". Once the time has passed, Drover reboots each host that
                      has booted before that time: one after the other, servers first and then workers, each after a drain. No Machine
                      is replaced for a reboot, whatever inPlace.mode is. A Machine that was created after the time reboots only if its
                      host has booted before, as a host that is installed again over SSH has.
                    format: date-time
                    type: string
                  revertWindowSeconds:
                    description: |-
                      revertWindowSeconds is how long after a rollout a revert needs no rollout slot, wave or health check. Defaults to
                      86400.
                    format: int32
                    maximum: 31536000
                    minimum: 0
                    type: integer
                  snapshotBefore:
                    description: |-
                      snapshotBefore requests an RKE2Snapshot before servers are replaced: before each Rollout, or only before an upgrade
                      to another MinorVersion. The first server is replaced when the snapshot is in the bucket
                      (serverConfig.etcd.backupConfig.s3). Without a bucket, a single server that is changed in place gets the snapshot
                      on its host. Failed servers are replaced without a snapshot. If not set, Drover takes no snapshots.
                    enum:
                    - Rollout
                    - MinorVersion
                    type: string
                  strategy:
                    description: |-
                      strategy is KubeadmControlPlane's name for rolloutStrategy. Use either name: different values in both are
                      refused.
                    properties:
                      rollingUpdate:
                        description: rollingUpdate holds the settings of the type
                          RollingUpdate.
                        properties:
                          maxSurge:
                            anyOf:
                            - type: integer
                            - type: string
                            description: |-
                              maxSurge is the number of servers above replicas during a rollout. With 1 (the default), Drover creates a
                              replacement before a server is deleted. With 0, Drover deletes a server first. Any other value is treated as 1,
                              because an etcd cluster grows by one member at a time. With 0, the only server of a control plane is never
                              replaced, because all data would be lost.
                            x-kubernetes-int-or-string: true
                        type: object
                      type:
                        description: |-
                          type is the type of the rollout. Defaults to RollingUpdate, the only supported type. With any other type, Drover
                          never replaces servers because of a changed spec.
                        type: string
                    type: object
                  windows:
                    description: |-
                      windows are up to 16 maintenance windows, which may overlap. While no window is open, a rollout restarts no
                      server and begins no replacement. Downloads and repairs do not wait. If not set, null or [] (with a warning), a
                      rollout may run at any time. An empty item is refused. A change of the windows replaces no server.
                    items:
                      description: |-
                        MaintenanceWindow is a weekly period in which a rollout may begin to replace or restart a server. Drover uses the
                        clock of the manager's host, and the time zone database in its binary. If a country changes its rules, upgrade
                        Drover, or mount the current database at /usr/share/zoneinfo.
                      properties:
                        days:
                          description: |-
                            days are the days on which the window opens, such as Monday, monday or Mon. If not set or null, the window opens
                            every day. An empty item is refused.
                          items:
                            description: Weekday is a day of the week, as in Monday,
                              Mon, monday or MON.
                            enum:
                            - Monday
                            - Tuesday
                            - Wednesday
                            - Thursday
                            - Friday
                            - Saturday
                            - Sunday
                            - Mon
                            - Tue
                            - Wed
                            - Thu
                            - Fri
                            - Sat
                            - Sun
                            - Tues
                            - Thur
                            - Thurs
                            - monday
                            - tuesday
                            - wednesday
                            - thursday
                            - friday
                            - saturday
                            - sunday
                            - mon
                            - tue
                            - wed
                            - thu
                            - fri
                            - sat
                            - sun
                            - tues
                            - thur
                            - thurs
                            - MONDAY
                            - TUESDAY
                            - WEDNESDAY
                            - THURSDAY
                            - FRIDAY
                            - SATURDAY
                            - SUNDAY
                            - MON
                            - TUE
                            - WED
                            - THU
                            - FRI
                            - SAT
                            - SUN
                            - TUES
                            - THUR
                            - THURS
                            type: string
                          maxItems: 7
                          minItems: 1
                          type: array
                          x-kubernetes-list-type: set
                        length:
                          description: |-
                            length is how long the window stays open, from 1m to 7d, for example "90m", "4h" or "1d12h". The length is
                            elapsed time, also when clocks change, and a day has 24 hours. A window may end on a later day.
                          maxLength: 16
                          type: string
                        start:
                          description: |-
                            start is the time of day at which the window opens, from "00:00" to "23:59". "22:00:00" and "10pm" work too. If
                            daylight saving time skips the start, the window opens later by the jump (03:30 for 02:30). If the start occurs
                            twice, the window opens at the first.
                          maxLength: 16
                          type: string
                        timeZone:
                          description: |-
                            timeZone is the IANA time zone of days and start, for example "Europe/Berlin", in upper or lower case. Defaults
                            to UTC, also if empty (with a warning).
                          maxLength: 64
                          type: string
                      required:
                      - length
                      - start
                      type: object
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              rolloutStrategy:
                description: |-
                  rolloutStrategy configures how servers are replaced if the spec changes. Defaults to a rolling update with
                  maxSurge 1. This is CAPRKE2's name for rollout.strategy.
                properties:
                  rollingUpdate:
                    description: rollingUpdate holds the settings of the type RollingUpdate.
                    properties:
                      maxSurge:
                        anyOf:
                        - type: integer
                        - type: string
                        description: |-
                          maxSurge is the number of servers above replicas during a rollout. With 1 (the default), Drover creates a
                          replacement before a server is deleted. With 0, Drover deletes a server first. Any other value is treated as 1,
                          because an etcd cluster grows by one member at a time. With 0, the only server of a control plane is never
                          replaced, because all data would be lost.
                        x-kubernetes-int-or-string: true
                    type: object
                  type:
                    description: |-
                      type is the type of the rollout. Defaults to RollingUpdate, the only supported type. With any other type, Drover
                      never replaces servers because of a changed spec.
                    type: string
                type: object
              serverConfig:
                description: serverConfig holds the settings that apply to servers
                  only.
                properties:
                  advertiseAddress:
                    description: advertiseAddress is the address of the API server
                      that is advertised to the cluster (advertise-address).
                    type: string
                  auditPolicySecret:
                    description: |-
                      auditPolicySecret references a Secret with the key audit-policy.yaml, the audit policy of the API server
                      (audit-policy-file).
                    properties:
                      apiVersion:
                        description: API version of the referent.
                        type: string
                      fieldPath:
                        description: |-
                          If referring to a piece of an object instead of an entire object, this string
                          should contain a valid JSON/Go field access statement, such as desiredState.manifest.containers[2].
                          For example, if the object reference is to a container within a pod, this would take on a value like:
                          "spec.containers{name}" (where "name" refers to the name of the container that triggered
                          the event) or if no container name is specified "spec.containers[2]" (container with
                          index 2 in this pod). This syntax is chosen only to have some well-defined way of
                          referencing a part of an object.
                        type: string
                      kind:
                        description: |-
                          Kind of the referent.
                          More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
                        type: string
                      name:
                        description: |-
                          Name of the referent.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                        type: string
                      namespace:
                        description: |-
                          Namespace of the referent.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/namespaces/
                        type: string
                      resourceVersion:
                        description: |-
                          Specific resourceVersion to which this reference is made, if any.
                          More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#concurrency-control-and-consistency
                        type: string
                      uid:
                        description: |-
                          UID of the referent.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#uids
                        type: string
                    type: object
                    x-kubernetes-map-type: atomic
                  bindAddress:
                    description: bindAddress is the address that the server listens
                      on (bind-address).
                    type: string
                  cloudControllerManager:
                    description: |-
                      cloudControllerManager configures arguments, environment variables, mounts and image of the cloud controller
                      manager.
                    properties:
                      extraArgs:
                        description: extraArgs are command line arguments of the component,
                          each as name=value without leading dashes.
                        items:
                          type: string
                        type: array
                      extraEnv:
                        additionalProperties:
                          type: string
                        description: extraEnv are environment variables of the component.
                        type: object
                      extraMounts:
                        additionalProperties:
                          type: string
                        description: extraMounts map paths on the machine to paths
                          in the container of the component.
                        type: object
                      overrideImage:
                        description: overrideImage is the image that replaces the
                          component's image of the RKE2 release.
                        type: string
                    type: object
                  cloudProviderConfigMap:
                    description: |-
                      cloudProviderConfigMap references a ConfigMap with the key cloud-config, the configuration of the cloud provider
                      (cloud-provider-config).
                    properties:
                      apiVersion:
                        description: API version of the referent.
                        type: string
                      fieldPath:
                        description: |-
                          If referring to a piece of an object instead of an entire object, this string
                          should contain a valid JSON/Go field access statement, such as desiredState.manifest.containers[2].
                          For example, if the object reference is to a container within a pod, this would take on a value like:
                          "spec.containers{name}" (where "name" refers to the name of the container that triggered
                          the event) or if no container name is specified "spec.containers[2]" (container with
                          index 2 in this pod). This syntax is chosen only to have some well-defined way of
                          referencing a part of an object.
                        type: string
                      kind:
                        description: |-
                          Kind of the referent.
                          More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
                        type: string
                      name:
                        description: |-
                          Name of the referent.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                        type: string
                      namespace:
                        description: |-
                          Namespace of the referent.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/namespaces/
                        type: string
                      resourceVersion:
                        description: |-
                          Specific resourceVersion to which this reference is made, if any.
                          More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#concurrency-control-and-consistency
                        type: string
                      uid:
                        description: |-
                          UID of the referent.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#uids
                        type: string
                    type: object
                    x-kubernetes-map-type: atomic
                  cloudProviderName:
                    description: cloudProviderName is the name of the cloud provider
                      (cloud-provider-name).
                    type: string
                  clusterDNS:
                    description: clusterDNS is the address of the cluster's DNS service
                      (cluster-dns).
                    type: string
                  clusterDomain:
                    description: clusterDomain is the DNS domain of the cluster (cluster-domain).
                      All servers need the same value.
                    type: string
                  cni:
                    description: cni is the network plugin (cni). Defaults to the
                      default of RKE2.
                    enum:
                    - none
                    - calico
                    - canal
                    - cilium
                    - flannel
                    type: string
                  cniMultusEnable:
                    description: cniMultusEnable installs Multus in addition to cni.
                    type: boolean
                  disableComponents:
                    description: disableComponents are the components of RKE2 to disable.
                    properties:
                      kubernetesComponents:
                        description: kubernetesComponents are the Kubernetes components
                          to disable.
                        items:
                          description: DisabledKubernetesComponent is a Kubernetes
                            component that can be disabled.
                          enum:
                          - scheduler
                          - kubeProxy
                          - cloudController
                          type: string
                        type: array
                      pluginComponents:
                        description: pluginComponents are the packaged charts to disable
                          (disable).
                        items:
                          description: DisabledPluginComponent is a packaged chart
                            that can be disabled.
                          enum:
                          - rke2-coredns
                          - rke2-ingress-nginx
                          - rke2-metrics-server
                          - rke2-snapshot-controller
                          - rke2-snapshot-controller-crd
                          - rke2-snapshot-validation-webhook
                          - rke2-traefik
                          - rke2-traefik-crd
                          - rke2-runtimeclasses
                          - rke2-security-responder
                          - rancher-vsphere-cpi
                          - rancher-vsphere-csi
                          - harvester-cloud-provider
                          - harvester-csi-driver
                          - rke2-ovirt-csi-driver
                          - rke2-gateway-api-crd
                          type: string
                        type: array
                    type: object
                  embeddedRegistry:
                    description: embeddedRegistry enables the distributed image mirror
                      between nodes (embedded-registry).
                    type: boolean
                  etcd:
                    description: etcd configures etcd and its snapshots.
                    properties:
                      backupConfig:
                        description: backupConfig configures etcd snapshots, the backups
                          of the cluster.
                        properties:
                          directory:
                            description: |-
                              directory is the directory for snapshots on the servers, which Drover creates (etcd-snapshot-dir). Defaults to
                              server/db/snapshots in RKE2's data directory.
                            type: string
                          disableAutomaticSnapshots:
                            description: disableAutomaticSnapshots disables scheduled
                              snapshots (etcd-disable-snapshots). Defaults to false.
                            type: boolean
                          retention:
                            description: |-
                              retention is the number of snapshots to keep on each server, as a string (etcd-snapshot-retention). Defaults to
                              "5". "0" keeps all. The bucket keeps the same number for all servers together, but at least 5
                              (etcd-s3-retention). RKE2 before 1.31.12, 1.32.8, 1.33.4 and 1.34.0 also applies 1 to 4 to the bucket.
                            type: string
                          s3:
                            description: s3 configures the S3 bucket that snapshots
                              are copied to (etcd-s3).
                            properties:
                              bucket:
                                description: bucket is the name of the bucket (etcd-s3-bucket).
                                type: string
                              bucketLookupType:
                                description: |-
                                  bucketLookupType is path for ENDPOINT/BUCKET, dns for BUCKET.ENDPOINT, or auto, which is the default
                                  (etcd-s3-bucket-lookup-type). RKE2 before 1.30.13, 1.31.9, 1.32.5 and 1.33.1 always uses auto: admission warns,
                                  and with dns Drover creates no restored server.
                                enum:
                                - auto
                                - dns
                                - path
                                type: string
                              endpoint:
                                description: endpoint is the host and port of the
                                  S3 service, without https:// (etcd-s3-endpoint).
                                type: string
                              endpointCAsecret:
                                description: |-
                                  endpointCAsecret references a Secret with the key ca.pem, the private CA of the S3 service (etcd-s3-endpoint-ca).
                                  Defaults to the public CAs.
                                properties:
                                  apiVersion:
                                    description: API version of the referent.
                                    type: string
                                  fieldPath:
                                    description: |-
                                      If referring to a piece of an object instead of an entire object, this string
                                      should contain a valid JSON/Go field access statement, such as desiredState.manifest.containers[2].
                                      For example, if the object reference is to a container within a pod, this would take on a value like:
                                      "spec.containers{name}" (where "name" refers to the name of the container that triggered
                                      the event) or if no container name is specified "spec.containers[2]" (container with
                                      index 2 in this pod). This syntax is chosen only to have some well-defined way of
                                      referencing a part of an object.
                                    type: string
                                  kind:
                                    description: |-
                                      Kind of the referent.
                                      More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
                                    type: string
                                  name:
                                    description: |-
                                      Name of the referent.
                                      More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                                    type: string
                                  namespace:
                                    description: |-
                                      Namespace of the referent.
                                      More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/namespaces/
                                    type: string
                                  resourceVersion:
                                    description: |-
                                      Specific resourceVersion to which this reference is made, if any.
                                      More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#concurrency-control-and-consistency
                                    type: string
                                  uid:
                                    description: |-
                                      UID of the referent.
                                      More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#uids
                                    type: string
                                type: object
                                x-kubernetes-map-type: atomic
                              enforceSslVerify:
                                description: |-
                                  enforceSslVerify verifies the certificate of the S3 service (etcd-s3-skip-ssl-verify). Defaults to true, and to
                                  false in a cluster that CAPRKE2 created.
                                type: boolean
                              folder:
                                description: folder is the folder of this cluster
                                  in the bucket (etcd-s3-folder). Defaults to the
                                  root of the bucket.
                                type: string
                              insecure:
                                description: |-
                                  insecure uses plain HTTP instead of HTTPS. Snapshots are then not encrypted on the network (etcd-s3-insecure).
                                  Defaults to false.
                                type: boolean
                              proxy:
                                description: |-
                                  proxy is the URL of the proxy through which the servers and the manager reach the S3 service, or none
                                  (etcd-s3-proxy). Defaults to HTTPS_PROXY or HTTP_PROXY of the process. A password in the URL is visible to all
                                  readers of this object.
                                maxLength: 2048
                                type: string
                              region:
                                description: region is the region of the bucket (etcd-s3-region).
                                  Defaults to us-east-1.
                                type: string
                              s3CredentialSecret:
                                description: |-
                                  s3CredentialSecret references a Secret with the keys aws_access_key_id and aws_secret_access_key, and optionally
                                  aws_session_token (etcd-s3-access-key, etcd-s3-secret-key, etcd-s3-session-token). If not set, the servers and
                                  the manager use their cloud roles. RKE2 before 1.30.10, 1.31.6, 1.32.2 and 1.33.0 ignores the session token, so
                                  uploads fail: Drover warns, and creates no restored server.
                                properties:
                                  apiVersion:
                                    description: API version of the referent.
                                    type: string
                                  fieldPath:
                                    description: |-
                                      If referring to a piece of an object instead of an entire object, this string
                                      should contain a valid JSON/Go field access statement, such as desiredState.manifest.containers[2].
                                      For example, if the object reference is to a container within a pod, this would take on a value like:
                                      "spec.containers{name}" (where "name" refers to the name of the container that triggered
                                      the event) or if no container name is specified "spec.containers[2]" (container with
                                      index 2 in this pod). This syntax is chosen only to have some well-defined way of
                                      referencing a part of an object.
                                    type: string
                                  kind:
                                    description: |-
                                      Kind of the referent.
                                      More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
                                    type: string
                                  name:
                                    description: |-
                                      Name of the referent.
                                      More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                                    type: string
                                  namespace:
                                    description: |-
                                      Namespace of the referent.
                                      More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/namespaces/
                                    type: string
                                  resourceVersion:
                                    description: |-
                                      Specific resourceVersion to which this reference is made, if any.
                                      More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#concurrency-control-and-consistency
                                    type: string
                                  uid:
                                    description: |-
                                      UID of the referent.
                                      More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#uids
                                    type: string
                                type: object
                                x-kubernetes-map-type: atomic
                            required:
                            - endpoint
                            type: object
                          scheduleCron:
                            description: |-
                              scheduleCron is when each server takes a snapshot, in cron format (etcd-snapshot-schedule-cron). Defaults to
                              every 12 hours. The time zone is that of the host, unless you name one: "CRON_TZ=Europe/Berlin 0 4 * * *".
                            type: string
                          snapshotName:
                            description: |-
                              snapshotName begins the file names, after the prefix of the cluster (etcd-snapshot-name). Defaults to
                              etcd-snapshot. retention counts and deletes all files that begin with this name, also earlier ones.
                            type: string
                        type: object
                      customConfig:
                        description: customConfig configures arguments, environment
                          variables, mounts and image of etcd.
                        properties:
                          extraArgs:
                            description: extraArgs are command line arguments of the
                              component, each as name=value without leading dashes.
                            items:
                              type: string
                            type: array
                          extraEnv:
                            additionalProperties:
                              type: string
                            description: extraEnv are environment variables of the
                              component.
                            type: object
                          extraMounts:
                            additionalProperties:
                              type: string
                            description: extraMounts map paths on the machine to paths
                              in the container of the component.
                            type: object
                          overrideImage:
                            description: overrideImage is the image that replaces
                              the component's image of the RKE2 release.
                            type: string
                        type: object
                      exposeMetrics:
                        description: exposeMetrics makes etcd's metrics reachable
                          from outside the node (etcd-expose-metrics).
                        type: boolean
                    type: object
                  externalDatastoreSecret:
                    description: |-
                      externalDatastoreSecret references a Secret with the key endpoint, and optionally ca.pem, cert.pem and key.pem,
                      of a datastore that replaces embedded etcd (datastore-endpoint, datastore-cafile, datastore-certfile,
                      datastore-keyfile).
                    properties:
                      apiVersion:
                        description: API version of the referent.
                        type: string
                      fieldPath:
                        description: |-
                          If referring to a piece of an object instead of an entire object, this string
                          should contain a valid JSON/Go field access statement, such as desiredState.manifest.containers[2].
                          For example, if the object reference is to a container within a pod, this would take on a value like:
                          "spec.containers{name}" (where "name" refers to the name of the container that triggered
                          the event) or if no container name is specified "spec.containers[2]" (container with
                          index 2 in this pod). This syntax is chosen only to have some well-defined way of
                          referencing a part of an object.
                        type: string
                      kind:
                        description: |-
                          Kind of the referent.
                          More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
                        type: string
                      name:
                        description: |-
                          Name of the referent.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                        type: string
                      namespace:
                        description: |-
                          Namespace of the referent.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/namespaces/
                        type: string
                      resourceVersion:
                        description: |-
                          Specific resourceVersion to which this reference is made, if any.
                          More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#concurrency-control-and-consistency
                        type: string
                      uid:
                        description: |-
                          UID of the referent.
                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#uids
                        type: string
                    type: object
                    x-kubernetes-map-type: atomic
                  ingressController:
                    description: |-
                      ingressController are the ingress controllers to install (ingress-controller). The first ingress controller is
                      the default.
                    items:
                      description: IngressController is an ingress controller that
                        is packaged with RKE2.
                      enum:
                      - none
                      - traefik
                      - ingress-nginx
                      type: string
                    type: array
                  kubeAPIServer:
                    description: kubeAPIServer configures arguments, environment variables,
                      mounts and image of kube-apiserver.
                    properties:
                      extraArgs:
                        description: extraArgs are command line arguments of the component,
                          each as name=value without leading dashes.
                        items:
                          type: string
                        type: array
                      extraEnv:
                        additionalProperties:
                          type: string
                        description: extraEnv are environment variables of the component.
                        type: object
                      extraMounts:
                        additionalProperties:
                          type: string
                        description: extraMounts map paths on the machine to paths
                          in the container of the component.
                        type: object
                      overrideImage:
                        description: overrideImage is the image that replaces the
                          component's image of the RKE2 release.
                        type: string
                    type: object
                  kubeControllerManager:
                    description: kubeControllerManager configures arguments, environment
                      variables, mounts and image of kube-controller-manager.
                    properties:
                      extraArgs:
                        description: extraArgs are command line arguments of the component,
                          each as name=value without leading dashes.
                        items:
                          type: string
                        type: array
                      extraEnv:
                        additionalProperties:
                          type: string
                        description: extraEnv are environment variables of the component.
                        type: object
                      extraMounts:
                        additionalProperties:
                          type: string
                        description: extraMounts map paths on the machine to paths
                          in the container of the component.
                        type: object
                      overrideImage:
                        description: overrideImage is the image that replaces the
                          component's image of the RKE2 release.
                        type: string
                    type: object
                  kubeScheduler:
                    description: kubeScheduler configures arguments, environment variables,
                      mounts and image of kube-scheduler.
                    properties:
                      extraArgs:
                        description: extraArgs are command line arguments of the component,
                          each as name=value without leading dashes.
                        items:
                          type: string
                        type: array
                      extraEnv:
                        additionalProperties:
                          type: string
                        description: extraEnv are environment variables of the component.
                        type: object
                      extraMounts:
                        additionalProperties:
                          type: string
                        description: extraMounts map paths on the machine to paths
                          in the container of the component.
                        type: object
                      overrideImage:
                        description: overrideImage is the image that replaces the
                          component's image of the RKE2 release.
                        type: string
                    type: object
                  pauseImage:
                    description: pauseImage is the image of the pause container (pause-image).
                    type: string
                  secretsEncryption:
                    description: secretsEncryption configures the encryption of Secrets
                      in etcd.
                    properties:
                      encryptionKeySecret:
                        description: |-
                          encryptionKeySecret references a Secret with the key encryptionKey, the encryption key. If not set, RKE2
                          generates a key.
                        properties:
                          apiVersion:
                            description: API version of the referent.
                            type: string
                          fieldPath:
                            description: |-
                              If referring to a piece of an object instead of an entire object, this string
                              should contain a valid JSON/Go field access statement, such as desiredState.manifest.containers[2].
                              For example, if the object reference is to a container within a pod, this would take on a value like:
                              "spec.containers{name}" (where "name" refers to the name of the container that triggered
                              the event) or if no container name is specified "spec.containers[2]" (container with
                              index 2 in this pod). This syntax is chosen only to have some well-defined way of
                              referencing a part of an object.
                            type: string
                          kind:
                            description: |-
                              Kind of the referent.
                              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
                            type: string
                          name:
                            description: |-
                              Name of the referent.
                              More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                            type: string
                          namespace:
                            description: |-
                              Namespace of the referent.
                              More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/namespaces/
                            type: string
                          resourceVersion:
                            description: |-
                              Specific resourceVersion to which this reference is made, if any.
                              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#concurrency-control-and-consistency
                            type: string
                          uid:
                            description: |-
                              UID of the referent.
                              More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#uids
                            type: string
                        type: object
                        x-kubernetes-map-type: atomic
                      provider:
                        description: provider is the encryption scheme (secrets-encryption-provider).
                        enum:
                        - aescbc
                        - secretbox
                        type: string
                    type: object
                  serviceNodePortRange:
                    description: serviceNodePortRange is the port range of NodePort
                      services (service-node-port-range).
                    type: string
                  supervisorMetrics:
                    description: supervisorMetrics exposes RKE2's own metrics on the
                      supervisor port (supervisor-metrics).
                    type: boolean
                  tlsSan:
                    description: |-
                      tlsSan are additional host names and addresses in the server's certificate (tls-san). Drover always adds the
                      endpoint of the Cluster.
                    items:
                      type: string
                    type: array
                type: object
              stopOnCommandFailure:
                description: |-
                  stopOnCommandFailure ends the bootstrap if a command of preRKE2Commands or postRKE2Commands fails, as "set -e" at
                  the start of both lists does. By default, the failure is reported on the Node and the bootstrap continues.
                type: boolean
              version:
                description: |-
                  version is the RKE2 release of the servers, for example v1.36.3+rke2r1. version is required. Only upgrades are
                  allowed, one minor version at a time.
                type: string
                x-kubernetes-validations:
                - message: 'version must be an RKE2 release, vX.Y.Z+rke2rN (for example
                    v1.36.3+rke2r1) or a pre-release, vX.Y.Z-rcN+rke2rN: see https://github.com/rancher/rke2/releases'
                  rule: size(self) == 0 || self.matches('v[0-9]+[.][0-9]+[.][0-9]+(-[0-9A-Za-z.-]+)?[+]rke2r[0-9]+')
            type: object
            x-kubernetes-validations:
            - message: 'machineTemplate.spec.infrastructureRef is required: set the
                apiGroup, kind and name of the infrastructure machine template of
                the servers'
              rule: has(self.machineTemplate) && has(self.machineTemplate.spec) &&
                has(self.machineTemplate.spec.infrastructureRef)
            - fieldPath: .version
              message: 'version is required: set the RKE2 release of the servers,
                for example v1.36.3+rke2r1'
              optionalOldSelf: true
              reason: FieldValueRequired
              rule: self.?version.orValue("") != "" || (oldSelf.hasValue() && oldSelf.?version.orValue("")
                == "")
            - fieldPath: .registrationAddress
              message: 'registrationAddress is required if registrationMethod is address:
                set the host name or address that nodes join through'
              optionalOldSelf: true
              reason: FieldValueRequired
              rule: self.?registrationMethod.orValue("") != "address" || self.?registrationAddress.orValue("")
                != "" || (oldSelf.?registrationMethod.orValue("") == "address" &&
                oldSelf.?registrationAddress.orValue("") == "")
            - fieldPath: .serverConfig.cni
              message: 'cniMultusEnable requires cni, because Multus only adds networks
                to another CNI: set serverConfig.cni'
              rule: '!has(self.serverConfig) || !has(self.serverConfig.cniMultusEnable)
                || !self.serverConfig.cniMultusEnable || (has(self.serverConfig.cni)
                && size(self.serverConfig.cni) > 0)'
          status:
            default:
              conditions:
              - lastTransitionTime: "1970-01-01T00:00:00Z"
                message: Drover has not observed the control plane yet
                reason: WaitingForController
                status: "True"
                type: Reconciling
            description: status is the observed state of the control plane.
            properties:
              availableReplicas:
                description: availableReplicas is the number of Machines whose Available
                  condition is true.
                format: int32
                type: integer
              availableServerIPs:
                description: availableServerIPs are the addresses that nodes can join
                  through, according to registrationMethod.
                items:
                  type: string
                type: array
              certificatesExpireAt:
                description: certificatesExpireAt is when the first certificate of
                  a server's API server expires. If not set, the time is unknown.
                format: date-time
                type: string
              conditions:
                description: |-
                  conditions describe the current state of the control plane. docs/reference/conditions.md lists the types and
                  reasons.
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
              etcd:
                description: etcd is the membership of etcd. If not set, the cluster
                  has an external datastore, or no server has started.
                properties:
                  failureTolerance:
                    description: |-
                      failureTolerance is the number of voters that can fail before quorum is lost. The number is negative once quorum
                      is lost. If not set, quorum is unknown.
                    format: int32
                    type: integer
                  members:
                    description: members are the etcd members, sorted by name. If
                      not set, the member list can't be read.
                    items:
                      description: EtcdMemberStatus is one etcd member.
                      properties:
                        machine:
                          description: machine is the name of the member's Machine.
                            If not set, no Machine is known for the member.
                          maxLength: 253
                          type: string
                        name:
                          description: name is the name of the member, or a description
                            of a member that has not started.
                          maxLength: 512
                          type: string
                        problem:
                          description: problem is why the member is unhealthy or unreachable.
                            If not set, the member is healthy.
                          maxLength: 512
                          type: string
                        role:
                          description: role is the role of the member.
                          enum:
                          - Leader
                          - Voter
                          - Learner
                          type: string
                      required:
                      - name
                      - role
                      type: object
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              fleet:
                description: |-
                  fleet is the group of control planes that share waves and rollout slots: the value of the Namespace's label that
                  --fleet-label names, or namespace/NAME for a Namespace without the label. If not set, the manager has one fleet.
                maxLength: 73
                minLength: 1
                type: string
              fromBackup:
                description: |-
                  fromBackup is true while the objects come from a backup of the management cluster, and Drover has yet to confirm
                  that they describe the cluster.
                type: boolean
              initialization:
                description: initialization reports to Cluster API whether the control
                  plane can serve requests.
                minProperties: 1
                properties:
                  controlPlaneInitialized:
                    description: |-
                      controlPlaneInitialized is true once the API server of the first server has responded. The value never becomes
                      false again.
                    type: boolean
                type: object
              lastRemediation:
                description: lastRemediation is the most recent replacement of an
                  unhealthy server.
                properties:
                  machine:
                    description: machine is the name of the Machine that was replaced.
                    maxLength: 253
                    minLength: 1
                    type: string
                  retryCount:
                    description: 'retryCount is the number of consecutive replacements
                      before this replacement: 0 for the first.'
                    type: integer
                  timestamp:
                    description: timestamp is when the Machine was deleted.
                    format: date-time
                    type: string
                required:
                - machine
                - retryCount
                - timestamp
                type: object
              newestSnapshot:
                description: |-
                  newestSnapshot is the newest snapshot of this cluster in the bucket. If not set, Drover has found none, or the
                  control plane has no bucket.
                properties:
                  file:
                    description: file is the name of the file in the bucket.
                    maxLength: 1024
                    minLength: 1
                    type: string
                  onHost:
                    description: onHost is true if the file is on the disk of the
                      only server, and is lost with that disk.
                    type: boolean
                  takenAt:
                    description: takenAt is the time in the name of the file.
                    format: date-time
                    type: string
                required:
                - file
                - takenAt
                type: object
              observedGeneration:
                description: observedGeneration is the generation of the spec that
                  this status was computed from.
                format: int64
                type: integer
              pdbOverrides:
                description: |-
                  pdbOverrides are the drains that have ended while a PodDisruptionBudget protected pods. They stay until the next
                  rollout begins.
                properties:
                  drains:
                    description: drains are the last 10 such drains, the oldest first.
                    items:
                      description: PDBOverride is a drain that has ended while a PodDisruptionBudget
                        protected pods on the Node.
                      properties:
                        inPlace:
                          description: inPlace is true if RKE2 restarts under the
                            pods. Otherwise the pods end with the host.
                          type: boolean
                        machine:
                          description: machine is the name of the Machine.
                          maxLength: 253
                          type: string
                        podCount:
                          description: podCount is the number of protected pods. If
                            not set, the pods could not be read.
                          format: int32
                          type: integer
                        pods:
                          description: pods are the first 10 protected pods, as namespace/name.
                          items:
                            maxLength: 317
                            type: string
                          maxItems: 10
                          type: array
                          x-kubernetes-list-type: atomic
                        time:
                          description: time is when Drover saw the end of the drain.
                          format: date-time
                          type: string
                      required:
                      - machine
                      - time
                      type: object
                    maxItems: 10
                    type: array
                    x-kubernetes-list-type: atomic
                  rolloutEnded:
                    description: rolloutEnded is true if all servers have been up-to-date
                      since the last drain. The next rollout then empties the list.
                    type: boolean
                type: object
              readyReplicas:
                description: readyReplicas is the number of Machines whose Ready condition
                  is true.
                format: int32
                type: integer
              replicas:
                description: replicas is the number of Machines, including those being
                  deleted.
                format: int32
                type: integer
              rollout:
                description: |-
                  rollout lists the outdated servers with the reasons, what holds the rollout, and when time alone makes the next
                  server outdated. If not set, all servers are up-to-date, and no such time is known.
                properties:
                  held:
                    description: |-
                      held are the reasons why no server is replaced or changed although the control plane is healthy, one sentence
                      each. The conditions contain all other reasons.
                    items:
                      type: string
                    maxItems: 8
                    type: array
                    x-kubernetes-list-type: atomic
                  nextTime:
                    description: |-
                      nextTime is when the next server that is up-to-date now becomes outdated, because of rollout.after or because a
                      certificate expires.
                    format: date-time
                    type: string
                  pending:
                    description: |-
                      pending are up to 100 servers that are outdated and not yet being replaced, in the expected order of their
                      rollout.
                    items:
                      description: PendingReplacement is a server that is outdated.
                      properties:
                        machine:
                          description: machine is the name of the server's Machine.
                          maxLength: 253
                          minLength: 1
                          type: string
                        obstacles:
                          description: obstacles are the differences that can't be
                            changed in place. Only set if rollout.inPlace.mode is
                            Prefer or Require.
                          items:
                            type: string
                          maxItems: 32
                          type: array
                          x-kubernetes-list-type: atomic
                        reasons:
                          description: reasons are the differences between the server
                            and the spec.
                          items:
                            type: string
                          maxItems: 32
                          type: array
                          x-kubernetes-list-type: atomic
                      required:
                      - machine
                      type: object
                    maxItems: 100
                    type: array
                    x-kubernetes-list-map-keys:
                    - machine
                    x-kubernetes-list-type: map
                type: object
              rolloutsUnlimited:
                description: |-
                  rolloutsUnlimited is true while the manager has no limit of concurrent rollouts. The annotation rollout-place then only
                  marks a rollout whose health is not confirmed yet.
                type: boolean
              selector:
                description: selector is the label selector of the servers' Machines
                  in text form. The scale subresource uses selector.
                type: string
              upToDateReplicas:
                description: upToDateReplicas is the number of Machines whose UpToDate
                  condition is true.
                format: int32
                type: integer
              verdict:
                description: |-
                  verdict reports whether the control plane is settled, progresses, waits as planned or needs an operator. The verdict
                  is about the spec of observedGeneration, and is not updated during a pause.
                properties:
                  activity:
                    description: |-
                      activity is the work that the control plane has, also while that work waits: Deleting, Restoring, Provisioning,
                      Repairing, Rotating, PreparingRotation, Rebooting, RenewingWorkers, RollingOut, ScalingUp, ScalingDown, Starting or
                      Idle. A later release may add values.
                    maxLength: 63
                    type: string
                  cause:
                    description: cause is that of the most urgent problem, or else
                      of the first wait.
                    maxLength: 63
                    type: string
                  failedNewServers:
                    description: failedNewServers is the number of new servers in
                      a row that have failed with the current spec.
                    format: int32
                    type: integer
                  message:
                    description: message describes the cause. A longer text ends with
                      "...".
                    maxLength: 1024
                    type: string
                  newServer:
                    description: newServer is the name of a new Machine that has yet
                      to prove that it works.
                    maxLength: 253
                    type: string
                  pausedMachines:
                    description: pausedMachines are the names of up to 16 servers
                      whose Machines are paused.
                    items:
                      maxLength: 253
                      type: string
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                  pending:
                    description: 'pending is the work that rollouts have left, one
                      phrase each: changes, renewals, reboots and groups of workers.'
                    items:
                      maxLength: 512
                      type: string
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                  remedies:
                    description: remedies are what an operator can do in the state
                      NeedsOperator.
                    items:
                      description: |-
                        WaitRemedy is something that an operator can do to end a wait, such as UnblockDrain or ChangeSpec.
                        docs/reference/causes.md lists the values. A later release may add values.
                      maxLength: 63
                      type: string
                    maxItems: 8
                    type: array
                    x-kubernetes-list-type: atomic
                  rule:
                    description: rule is the name of the Drover rule that the cause
                      belongs to.
                    maxLength: 63
                    type: string
                  runbook:
                    description: runbook is the URL of the page of Drover's manual
                      that helps in the state NeedsOperator.
                    maxLength: 512
                    type: string
                  since:
                    description: since is the begin of the problem, or the last progress,
                      in the state NeedsOperator.
                    format: date-time
                    type: string
                  stallsAt:
                    description: stallsAt is when the condition Stalled becomes true.
                      If not set, the cause does not stall the control plane.
                    format: date-time
                    type: string
                  state:
                    description: state is the verdict in one word.
                    enum:
                    - Settled
                    - Progressing
                    - Waiting
                    - NeedsOperator
                    type: string
                  timers:
                    description: timers measure tasks and problems across retries
                      and restarts of Drover. Only Drover should read them.
                    items:
                      description: VerdictTimer measures how long a task or a problem
                        has lasted without progress.
                      properties:
                        cause:
                          description: cause is the kind of the subject.
                          maxLength: 63
                          type: string
                        expiredAt:
                          description: expiredAt is since when the subject needs an
                            operator.
                          format: date-time
                          type: string
                        objectsLeft:
                          description: objectsLeft is the lowest number of pods or
                            volumes that Drover has seen in the current step.
                          format: int32
                          type: integer
                        since:
                          description: since is the begin, or the last progress.
                          format: date-time
                          type: string
                        stepsLeft:
                          description: stepsLeft is the lowest number of remaining
                            steps that Drover has seen.
                          format: int32
                          type: integer
                        subject:
                          description: subject identifies the task or the problem.
                            The format can change between releases.
                          type: string
                      required:
                      - since
                      - subject
                      type: object
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: atomic
                required:
                - state
                type: object
              version:
                description: version is the lowest RKE2 release of the servers. versions
                  lists all releases.
                type: string
              versions:
                description: versions are the RKE2 releases of the servers with the
                  number of servers for each release, lowest release first.
                items:
                  description: StatusVersion groups version-related status information.
                  properties:
                    replicas:
                      description: replicas is the number of replicas at this version.
                      format: int32
                      minimum: 1
                      type: integer
                    version:
                      description: version is the Kubernetes version.
                      maxLength: 256
                      minLength: 1
                      type: string
                  required:
                  - version
                  type: object
                maxItems: 100
                type: array
                x-kubernetes-list-map-keys:
                - version
                x-kubernetes-list-type: map
              waits:
                description: |-
                  waits are the reasons why the control plane does not change further now, the most important reason first. Either
                  Drover waits for other objects, or an action has failed and is retried. If not set, Drover waits for nothing. The
                  list contains at most 32 waits. The conditions contain all waits.
                items:
                  description: Wait is one reason why a control plane does not change
                    further now.
                  properties:
                    blockers:
                      description: |-
                        blockers are the objects that the wait depends on, at most 8. If not set, an action has failed and Drover retries
                        the action.
                      items:
                        description: Blocker is an object that a wait depends on.
                        properties:
                          kind:
                            description: kind is the Kubernetes kind of the object,
                              for example Machine, or a description such as "etcd
                              member".
                            maxLength: 63
                            type: string
                          name:
                            description: name is the name of the object.
                            maxLength: 512
                            type: string
                          since:
                            description: since is when the object began to block.
                              If not set, the time is unknown.
                            format: date-time
                            type: string
                          unblock:
                            description: unblock describes what ends the wait.
                            maxLength: 512
                            type: string
                        required:
                        - kind
                        - name
                        type: object
                      maxItems: 8
                      type: array
                      x-kubernetes-list-type: atomic
                    cause:
                      description: cause is the kind of thing that the wait depends
                        on. If not set, an earlier release has written the status.
                      maxLength: 63
                      type: string
                    machine:
                      description: machine is the name of the Machine that waits.
                        If not set, the wait does not concern a single Machine.
                      maxLength: 253
                      minLength: 1
                      type: string
                    message:
                      description: message describes the wait in one sentence. A longer
                        text ends with "...".
                      maxLength: 1024
                      type: string
                    needsOperator:
                      description: needsOperator is true if the wait does not end
                        without an action by an operator, or has made no progress
                        for too long.
                      type: boolean
                    remedies:
                      description: remedies are what an operator can do if the wait
                        lasts. Each of them may be enough.
                      items:
                        description: |-
                          WaitRemedy is something that an operator can do to end a wait, such as UnblockDrain or ChangeSpec.
                          docs/reference/causes.md lists the values. A later release may add values.
                        maxLength: 63
                        type: string
                      maxItems: 8
                      type: array
                      x-kubernetes-list-type: atomic
                    rule:
                      description: rule is the name of the Drover rule that waits,
                        or whose action failed.
                      maxLength: 63
                      minLength: 1
                      type: string
                    runbook:
                      description: runbook is the URL of the page of Drover's manual
                        that helps with the wait. It is set if the wait needs an operator.
                      maxLength: 512
                      type: string
                    since:
                      description: |-
                        since is when Drover began to wait under this rule for this Machine. The time is preserved when Drover restarts,
                        but not when the Cluster is moved to another management cluster.
                      format: date-time
                      type: string
                  required:
                  - message
                  - rule
                  - since
                  type: object
                maxItems: 32
                type: array
                x-kubernetes-list-type: atomic
              wave:
                description: wave is set while the manager rolls out in waves.
                properties:
                  record:
                    description: record contains digests of the settings, and what
                      has stopped a change. Only Drover should read the record.
                    maxLength: 65536
                    minLength: 1
                    type: string
                  report:
                    description: |-
                      report contains the health and the questions that managers with different values of --watch-filter exchange. Only
                      Drover should read the report.
                    maxLength: 65536
                    minLength: 1
                    type: string
                  revision:
                    description: revision counts the changes of the settings that
                      need a rollout.
                    format: int64
                    minimum: 1
                    type: integer
                required:
                - record
                - revision
                type: object
              workerCertificates:
                description: |-
                  workerCertificates reports when the certificates of the workers expire. If not set, the cluster has no worker that
                  Drover watches.
                properties:
                  expireAt:
                    description: expireAt is the first known expiry. If not set, no
                      time is known.
                    format: date-time
                    type: string
                  machine:
                    description: machine is the name of the Machine whose certificates
                      expire at expireAt.
                    maxLength: 253
                    type: string
                  unknown:
                    description: |-
                      unknown is the number of workers whose certificates Drover has not been able to read yet. These certificates may
                      expire before expireAt.
                    format: int32
                    minimum: 0
                    type: integer
                  unknownMachine:
                    description: unknownMachine is the name of the first of these
                      workers' Machines.
                    maxLength: 253
                    type: string
                type: object
              workers:
                description: workers counts the workers, and names the groups that
                  lag behind the servers. If not set, the cluster has no workers.
                properties:
                  available:
                    description: available is the number of workers that Cluster API
                      counts as available.
                    format: int32
                    minimum: 0
                    type: integer
                  desired:
                    description: desired is the number of workers that should exist.
                    format: int32
                    minimum: 0
                    type: integer
                  lagging:
                    description: |-
                      lagging are the first groups that have an older version than the servers, and do not get the version from Drover
                      or Cluster API.
                    items:
                      description: LaggingGroup is a group of workers that keeps an
                        older version than the servers.
                      properties:
                        kind:
                          description: kind is MachineDeployment or MachinePool.
                          maxLength: 63
                          type: string
                        message:
                          description: message has the version of the group, and why
                            the version stays.
                          maxLength: 1024
                          type: string
                        name:
                          description: name is the name of the group.
                          maxLength: 253
                          type: string
                      required:
                      - kind
                      - name
                      type: object
                    maxItems: 8
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
            type: object
        type: object
    served: true
    storage: true
    subresources:
      scale:
        labelSelectorPath: .status.selector
        specReplicasPath: .spec.replicas
        statusReplicasPath: .status.replicas
      status: {}
