---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  labels:
    cluster.x-k8s.io/provider: bootstrap-rke2
    cluster.x-k8s.io/v1beta1: v1beta1
    cluster.x-k8s.io/v1beta2: v1beta2
  name: rke2configs.bootstrap.cluster.x-k8s.io
spec:
  group: bootstrap.cluster.x-k8s.io
  names:
    categories:
    - cluster-api
    kind: RKE2Config
    listKind: RKE2ConfigList
    plural: rke2configs
    singular: rke2config
  scope: Namespaced
  versions:
  - name: v1beta1
    schema:
      openAPIV3Schema:
        description: RKE2Config describes how one machine becomes an RKE2 node.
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
            description: spec is the desired configuration of the machine.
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
              stopOnCommandFailure:
                description: |-
                  stopOnCommandFailure ends the bootstrap if a command of preRKE2Commands or postRKE2Commands fails, as "set -e" at
                  the start of both lists does. By default, the failure is reported on the Node and the bootstrap continues.
                type: boolean
            type: object
          status:
            description: status is the observed state of the RKE2Config.
            properties:
              conditions:
                description: conditions describe the current state of the config.
                  They correspond to the conditions of v1beta2.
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
                description: dataSecretName is the name of the Secret, in the namespace
                  of the config, that holds the bootstrap data.
                type: string
              failureMessage:
                description: failureMessage describes the failure named by failureReason.
                type: string
              failureReason:
                description: |-
                  failureReason is the reason of a permanent failure. Drover reports failures as conditions and never sets
                  failureReason.
                type: string
              observedGeneration:
                description: observedGeneration is the generation of the spec that
                  this status was computed from.
                format: int64
                type: integer
              ready:
                description: |-
                  ready is true once the Secret named by dataSecretName exists. The corresponding field of v1beta2 is
                  initialization.dataSecretCreated.
                type: boolean
              v1beta2:
                description: v1beta2 holds the fields of the v1beta2 status that have
                  a different type in v1beta1.
                properties:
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
    - description: Whether the bootstrap data exist
      jsonPath: .status.initialization.dataSecretCreated
      name: Data secret created
      type: boolean
    - description: Time since creation
      jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1beta2
    schema:
      openAPIV3Schema:
        description: |-
          RKE2Config describes how one machine becomes an RKE2 node. Drover generates the bootstrap data (cloud-config or
          Ignition) from the RKE2Config, and the infrastructure provider passes the data to the machine.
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
            description: spec is the desired configuration of the machine.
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
              stopOnCommandFailure:
                description: |-
                  stopOnCommandFailure ends the bootstrap if a command of preRKE2Commands or postRKE2Commands fails, as "set -e" at
                  the start of both lists does. By default, the failure is reported on the Node and the bootstrap continues.
                type: boolean
            type: object
          status:
            description: status is the observed state of the RKE2Config.
            properties:
              conditions:
                description: |-
                  conditions describe the current state of the config. Known types: Ready, DataSecretAvailable,
                  CertificatesAvailable, BootstrapSucceeded, Paused.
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
              dataSecretName:
                description: dataSecretName is the name of the Secret, in the namespace
                  of the config, that holds the bootstrap data.
                type: string
              initialization:
                description: initialization reports to Cluster API whether the bootstrap
                  data exist.
                minProperties: 1
                properties:
                  dataSecretCreated:
                    description: dataSecretCreated is true once the Secret named by
                      status.dataSecretName exists.
                    type: boolean
                type: object
              observedGeneration:
                description: observedGeneration is the generation of the spec that
                  this status was computed from.
                format: int64
                type: integer
            type: object
        type: object
    served: true
    storage: true
    subresources:
      status: {}
