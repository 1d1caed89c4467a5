# # Docker with a ClusterClass
#
# This template creates a Cluster of the class `rke2-example`, which must be in the same namespace. Apply
# `clusterclass-rke2-example.yaml` first, as [the guide](docs/clusterclass.md) shows.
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
# - The limits of [Docker](docs/platforms/docker.md#limits) apply.
# - Change the version, the replicas and the variables in the Cluster. Cluster API sets back changes of the objects that it
#   makes of the class.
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
  topology:
    classRef:
      name: rke2-example
    version: "${KUBERNETES_VERSION}"
    controlPlane:
      replicas: ${CONTROL_PLANE_MACHINE_COUNT}
    workers:
      machineDeployments:
      - class: workers
        name: workers
        replicas: ${WORKER_MACHINE_COUNT}
    variables:
    - name: image
      value: "${DOCKER_IMAGE:=kindest/node:v1.36.1}"
    - name: etcd
      # clusterctl has no conditions. So this block only defines the anchor "bucket", and the key below overrides it.
      <<:
        value: &bucket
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
      value:
        # The list has the anchor if S3_BUCKET is set, and is empty otherwise.
        <<: [${S3_BUCKET/${S3_BUCKET:=-}/*bucket}]
