// Objects as the manager and the Machine controller write them.

/** @import { Resource } from "./api.js" */

export const oldVersion = "v1.35.6+rke2r1";
export const newVersion = "v1.36.3+rke2r1";
const day = 24 * 60;

/** @param {number} minutes */
export function ago(minutes) {
  return new Date(Date.now() - minutes * 60_000).toISOString().replace(/\.\d+/, "");
}

/**
 * @param {string} type
 * @param {string} status
 * @param {string} reason
 */
export function condition(type, status, reason, message = "", minutes = 9 * day) {
  return { type, status, reason, message, lastTransitionTime: ago(minutes) };
}

export const available = condition("Available", "True", "Available");

/**
 * @param {string} rule
 * @param {string} message
 * @param {number} minutes
 */
export function wait(rule, message, minutes, more = {}) {
  return { rule, message, since: ago(minutes), blockers: [{ kind: "Machine", name: "any" }], ...more };
}

/**
 * Returns a control plane that is ready, unless status differs. The status has no verdict, like that of an earlier release.
 * @param {string} key NAMESPACE/NAME of the Cluster
 * @returns {Resource}
 */
export function controlPlane(key, status = {}, replicas = 3) {
  const [namespace = "", name = ""] = key.split("/");
  const spread = [...key].reduce((sum, letter) => (sum * 31 + letter.charCodeAt(0)) % 9973, 0);
  return {
    kind: "RKE2ControlPlane",
    metadata: {
      namespace,
      name: `${name}-cp`,
      labels: { team: namespace },
      ownerReferences: [{ apiVersion: "cluster.x-k8s.io/v1beta2", kind: "Cluster", name, uid: key }],
    },
    spec: {
      version: newVersion,
      replicas,
      machineTemplate: { spec: { infrastructureRef: { apiGroup: "infrastructure.cluster.x-k8s.io", kind: "LabMachineTemplate", name } } },
    },
    status: {
      observedGeneration: 1,
      initialization: { controlPlaneInitialized: true },
      replicas,
      readyReplicas: replicas,
      upToDateReplicas: replicas,
      versions: [{ version: newVersion, replicas }],
      conditions: [available],
      etcd: { failureTolerance: (replicas - 1) >> 1 },
      newestSnapshot: { file: "etcd-snapshot", takenAt: ago(5 + (spread % 340)) },
      certificatesExpireAt: ago(-day * (120 + (spread % 240))),
      ...status,
    },
  };
}

/**
 * @param {Resource["metadata"]} owner the stored metadata of the control plane
 * @param {string} name
 * @param {string} version
 * @returns {Resource}
 */
export function machine(owner, name, version, metadata = {}, conditions = [condition("Ready", "True", "Ready")]) {
  const clusterName = owner.name.replace(/-cp$/, "");
  return {
    kind: "Machine",
    metadata: {
      namespace: owner.namespace,
      name,
      labels: { "cluster.x-k8s.io/cluster-name": clusterName, "cluster.x-k8s.io/control-plane": "" },
      ownerReferences: [
        {
          apiVersion: "controlplane.cluster.x-k8s.io/v1beta2",
          kind: "RKE2ControlPlane",
          name: owner.name,
          uid: owner.uid,
          controller: true,
        },
      ],
      ...metadata,
    },
    spec: {
      clusterName,
      version,
      bootstrap: { dataSecretName: name },
      infrastructureRef: { apiGroup: "infrastructure.cluster.x-k8s.io", kind: "LabMachine", name },
    },
    status: { nodeRef: { name }, conditions },
  };
}

/**
 * @param {Resource} about
 * @param {string} type
 * @param {string} reason
 * @param {string} note
 * @returns {Resource}
 */
export function event({ kind, metadata: { namespace, name } }, type, reason, note, minutes = 0) {
  return {
    kind: "Event",
    metadata: { namespace, name: `${name}.${crypto.randomUUID()}` },
    regarding: { kind, namespace, name },
    eventTime: ago(minutes).replace("Z", ".000000Z"),
    reportingController: "drover",
    reportingInstance: "drover",
    action: reason,
    type,
    reason,
    note,
  };
}
