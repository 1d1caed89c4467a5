# Empty values keep what the manifests of the release have. Helm refuses an unknown value or a wrong type.
#
# The namespace of the Helm release contains only Helm's records. The managers run in rke2-bootstrap-system and
# rke2-control-plane-system. The chart creates these namespaces, and does not change one that you have created.
# There are no values for watching only one namespace, or for the volume of the decision trace.

image:
  # Such as registry.example.com/team/drover. The default is the image of the release.
  repository: ""
  # If you set one of these two, the tag and the digest of the release are not used.
  tag: ""
  digest: ""
  pullPolicy: ""

# Such as [{name: registry}]. Each Secret must exist in rke2-bootstrap-system and in rke2-control-plane-system.
imagePullSecrets: []

# Maximum number of control planes that roll out at the same time. 0 means no limit.
# If the installed manager has a limit, Helm refuses to continue without this value.
maxConcurrentRollouts: null
# How long all earlier waves must have been healthy before a wave begins, such as 1h. 0 means no waves.
# If the installed manager has waves, Helm refuses to continue without this value.
waveSoakTime: null
# Key of the label that groups Namespaces into fleets, each with its own waves and rollout slots. "" means one fleet.
# If the installed manager has fleets, Helm refuses to continue without this value.
fleetLabel: null

# The values from here to networkPolicy are explained in docs/multi-tenancy.md.
# Whether the roles view, edit and admin of Kubernetes get rights for Drover's kinds. The default is true.
# If the installed roles have false, Helm refuses to continue without this value.
aggregateRoles: null

kubeconfigPolicy:
  # Only managers and administrators may create or change a Secret whose name ends with -kubeconfig.
  enabled: false

runtimeExtension:
  # A ConfigMap in rke2-control-plane-system with the key ca.crt. The hooks then need a client certificate of that CA.
  clientCAConfigMap: ""

networkPolicy:
  # Only API servers and Cluster API reach the port of the webhooks and of the runtime extension.
  enabled: false
  # Where the calls of the API servers come from, as peers of a NetworkPolicy, such as [{ipBlock: {cidr: 10.0.0.0/28}}].
  apiServers: []
  clusterAPINamespace: capi-system

# More flags for both managers, such as [--v=2]. They take precedence over the flags of the manifests.
# The name of a flag is checked only when the manager starts. docs/reference/flags.md lists all flags.
flags: []
# More environment variables for both managers, such as [{name: HTTPS_PROXY, value: "http://proxy:3128"}].
env: []

# Added to the tolerations for control-plane nodes.
tolerations: []
# These fields are set in the pods of both managers.
nodeSelector: {}
affinity: {}
priorityClassName: ""
podLabels: {}
podAnnotations: {}

# Settings of the bootstrap manager.
bootstrap:
  replicas: 1
  # Merged with the requests of the manifests, such as {limits: {memory: 1Gi}}.
  resources: {}
  # Flags for this manager only.
  flags: []
  serviceAccountAnnotations: {}

# The same settings for the control-plane manager.
controlPlane:
  replicas: 1
  resources: {}
  flags: []
  # For example, the cloud role for buckets.
  serviceAccountAnnotations: {}

monitoring:
  # PodMonitors, alerts and the dashboard. The Prometheus Operator must be installed.
  enabled: false
  # Labels by which your Prometheus selects these objects, such as {release: kube-prometheus-stack}.
  labels: {}
