# # Docker
#
# This template creates containers with `docker`, the development provider of Cluster API v1.14.2. Use it only for trials.
#
# ## Host image
#
# A machine is a container in which systemd runs, such as a node image of kind. The image's own Kubernetes is not used:
# each machine downloads RKE2. The containers share the workstation's memory, so plan 4 GiB for each.
#
# ## Variables
#
# - `DOCKER_IMAGE`: The host image.
#
# clusterctl sets these from its arguments:
#
# - `CLUSTER_NAME`: Name of the Cluster and of its RKE2ControlPlane.
# - `NAMESPACE`: Namespace of all objects (`--target-namespace`).
# - `KUBERNETES_VERSION`: Release of RKE2, such as `v1.36.3+rke2r1` (`--kubernetes-version`).
# - `CONTROL_PLANE_MACHINE_COUNT`: Number of servers. Use 3 to survive the loss of one (`--control-plane-machine-count`).
# - `WORKER_MACHINE_COUNT`: Number of workers (`--worker-machine-count`).
#
# These networks must not overlap each other or the network of the hosts, and can't change later:
#
# - `POD_CIDR`: Addresses of pods.
# - `SERVICE_CIDR`: Addresses of Services.
#
# For [backups](docs/templates.md#backups), create the Secret `NAME-s3` first, and set these:
#
# - `S3_BUCKET`: Name of an existing bucket. The cluster uses the folder `NAMESPACE/NAME`.
# - `S3_ENDPOINT`: Host and port of the S3 service, without `https://`.
# - `S3_REGION`: Region of the bucket.
#
# ## Limits
#
# - The load balancer requests `/healthz` without credentials, so the template allows anonymous requests.
# - The load balancer does not forward port 9345, so [nodes join at a server](docs/operate/load-balancers.md#where-nodes-join).
# - No cloud controller is installed, so `LoadBalancer` Services get no address.
apiVersion: cluster.x-k8s.io/v1beta2
kind: Cluster
metadata:
  name: "${CLUSTER_NAME}"
  namespace: "${NAMESPACE}"
spec:
  clusterNetwork:
    pods:
      cidrBlocks: ["${POD_CIDR:=10.45.0.0/16}"]
    services:
      cidrBlocks: ["${SERVICE_CIDR:=10.46.0.0/16}"]
  controlPlaneRef:
    apiGroup: controlplane.cluster.x-k8s.io
    kind: RKE2ControlPlane
    name: "${CLUSTER_NAME}"
  infrastructureRef:
    apiGroup: infrastructure.cluster.x-k8s.io
    kind: DevCluster
    name: "${CLUSTER_NAME}"
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: DevCluster
metadata:
  name: "${CLUSTER_NAME}"
  namespace: "${NAMESPACE}"
spec:
  backend:
    docker: {}
---
apiVersion: controlplane.cluster.x-k8s.io/v1beta2
kind: RKE2ControlPlane
metadata:
  name: "${CLUSTER_NAME}"
  namespace: "${NAMESPACE}"
spec:
  replicas: ${CONTROL_PLANE_MACHINE_COUNT}
  version: "${KUBERNETES_VERSION}"
  registrationMethod: internal-first
  rolloutStrategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
  machineTemplate:
    spec:
      deletion:
        # No limit: after a limit, pods would end with their host, even against their PodDisruptionBudget.
        nodeDrainTimeoutSeconds: 0
        # Counts from the deletion of the Machine. With the default of 10, the Node can stay behind.
        nodeDeletionTimeoutSeconds: 600
      infrastructureRef:
        apiGroup: infrastructure.cluster.x-k8s.io
        kind: DevMachineTemplate
        name: "${CLUSTER_NAME}-servers"
  serverConfig:
    disableComponents:
      kubernetesComponents: [cloudController]
    kubeAPIServer:
      # The load balancer asks for /healthz without credentials.
      extraArgs: [anonymous-auth=true]
    # clusterctl has no conditions. So this block only defines the anchor "bucket", and the key below overrides it.
    <<:
      etcd: &bucket
        backupConfig:
          scheduleCron: "0 */6 * * *"
          # The bucket keeps this number for all servers together: three days with three servers.
          retention: "36"
          s3:
            bucket: "${S3_BUCKET:=(no bucket)}"
            endpoint: "${S3_ENDPOINT:=s3.amazonaws.com}"
            region: "${S3_REGION:=us-east-1}"
            folder: "${NAMESPACE}/${CLUSTER_NAME}"
            enforceSslVerify: true
            s3CredentialSecret:
              name: "${CLUSTER_NAME}-s3"
    etcd:
      # The list has the anchor if S3_BUCKET is set, and is empty otherwise.
      <<: [${S3_BUCKET/${S3_BUCKET:=-}/*bucket}]
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: DevMachineTemplate
metadata:
  name: "${CLUSTER_NAME}-servers"
  namespace: "${NAMESPACE}"
spec:
  template:
    spec:
      backend:
        docker:
          customImage: "${DOCKER_IMAGE:=kindest/node:v1.36.1}"
          # RKE2 is installed from the network.
          bootstrapTimeout: 15m
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: DevMachineTemplate
metadata:
  name: "${CLUSTER_NAME}-workers"
  namespace: "${NAMESPACE}"
spec:
  template:
    spec:
      backend:
        docker:
          customImage: "${DOCKER_IMAGE:=kindest/node:v1.36.1}"
          # RKE2 is installed from the network.
          bootstrapTimeout: 15m
---
apiVersion: cluster.x-k8s.io/v1beta2
kind: MachineDeployment
metadata:
  name: "${CLUSTER_NAME}-workers"
  namespace: "${NAMESPACE}"
spec:
  clusterName: "${CLUSTER_NAME}"
  replicas: ${WORKER_MACHINE_COUNT}
  selector:
    matchLabels: {}
  template:
    spec:
      clusterName: "${CLUSTER_NAME}"
      version: "${KUBERNETES_VERSION}"
      deletion:
        # No limit: after a limit, pods would end with their host, even against their PodDisruptionBudget.
        nodeDrainTimeoutSeconds: 0
        # Counts from the deletion of the Machine. With the default of 10, the Node can stay behind.
        nodeDeletionTimeoutSeconds: 600
      bootstrap:
        configRef:
          apiGroup: bootstrap.cluster.x-k8s.io
          kind: RKE2ConfigTemplate
          name: "${CLUSTER_NAME}-workers"
      infrastructureRef:
        apiGroup: infrastructure.cluster.x-k8s.io
        kind: DevMachineTemplate
        name: "${CLUSTER_NAME}-workers"
---
apiVersion: bootstrap.cluster.x-k8s.io/v1beta2
kind: RKE2ConfigTemplate
metadata:
  name: "${CLUSTER_NAME}-workers"
  namespace: "${NAMESPACE}"
spec:
  template:
    spec:
      agentConfig: {}
---
# Drover replaces a marked server only if etcd keeps its quorum, and never the only server.
apiVersion: cluster.x-k8s.io/v1beta2
kind: MachineHealthCheck
metadata:
  name: "${CLUSTER_NAME}-servers"
  namespace: "${NAMESPACE}"
spec:
  clusterName: "${CLUSTER_NAME}"
  selector:
    matchLabels:
      cluster.x-k8s.io/control-plane: ""
  checks:
    # Longer than the 20 minutes that Drover gives a new server.
    nodeStartupTimeoutSeconds: 1800
    # Longer than a reboot.
    unhealthyNodeConditions:
    - {type: Ready, status: "False", timeoutSeconds: 600}
    - {type: Ready, status: Unknown, timeoutSeconds: 600}
  remediation:
    triggerIf:
      # Several unhealthy Machines suggest a fault of the network, which new hosts do not repair.
      unhealthyLessThanOrEqualTo: 1
---
# With five or more workers, you can raise the limit at the end to "40%".
apiVersion: cluster.x-k8s.io/v1beta2
kind: MachineHealthCheck
metadata:
  name: "${CLUSTER_NAME}-workers"
  namespace: "${NAMESPACE}"
spec:
  clusterName: "${CLUSTER_NAME}"
  selector:
    matchLabels:
      cluster.x-k8s.io/deployment-name: "${CLUSTER_NAME}-workers"
  checks:
    # Longer than the 20 minutes that Drover gives a new server.
    nodeStartupTimeoutSeconds: 1800
    # Longer than a reboot.
    unhealthyNodeConditions:
    - {type: Ready, status: "False", timeoutSeconds: 600}
    - {type: Ready, status: Unknown, timeoutSeconds: 600}
  remediation:
    triggerIf:
      # Several unhealthy Machines suggest a fault of the network, which new hosts do not repair.
      unhealthyLessThanOrEqualTo: 1
