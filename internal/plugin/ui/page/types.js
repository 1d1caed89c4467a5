// The JSON of the program. The Go types of the same names describe the fields.

/**
 * @typedef {object} Cluster
 * @property {string} namespace
 * @property {string} name
 * @property {string} controlPlane
 * @property {string} state
 * @property {"Settled" | "Progressing" | "Waiting" | "NeedsOperator"} answer
 * @property {boolean} needsOperator
 * @property {string[]} messages
 * @property {string} [runbook]
 * @property {{ state: "Settled" | "Progressing" | "Waiting" | "NeedsOperator" }} [verdict]
 * @property {string} [message]
 * @property {string} [since]
 * @property {string[]} [warnings]
 * @property {string} version
 * @property {{ version: string, replicas?: number }[]} [versions]
 * @property {{ desired: number, current: number, ready: number, upToDate?: number }} replicas
 * @property {number} [failureTolerance]
 * @property {boolean} hasPlace
 * @property {string} [fleet]
 * @property {number} [wave]
 * @property {Member[]} [members]
 * @property {string} [newestSnapshotAt]
 * @property {boolean} [snapshotOverdue]
 * @property {{ desired: number, available: number }} [workers]
 * @property {string} [certificatesExpireAt]
 * @property {boolean} [certificatesExpireSoon]
 * @property {{ expireAt?: string, machine?: string, unknown?: number }} [workerCertificates]
 */

/** @typedef {{ name: string, machine?: string, role: string, problem?: string }} Member */
/** @typedef {{ title: string, revision: number, order?: string[], clusters: Record<string, Cluster>, disconnected?: string }} Changes */

/**
 * @typedef {object} Details
 * @property {Wait[]} [waits]
 * @property {string[]} [held]
 * @property {Condition[]} [conditions]
 * @property {Part<Server>} servers
 * @property {Part<Backup>} snapshots
 * @property {Part<Backup>} restores
 * @property {Part<ClusterEvent>} events
 */

/**
 * @template T
 * @typedef {{ items?: T[], more?: number, problem?: string }} Part
 */

/**
 * @typedef {object} Wait
 * @property {string} rule
 * @property {string} message
 * @property {string} since
 * @property {boolean} [needsOperator]
 * @property {string} [runbook]
 * @property {{ kind: string, name: string, since?: string, unblock?: string }[]} [blockers]
 * @property {string} [why]
 * @property {string} [next]
 * @property {string[]} [options]
 */

/**
 * @typedef {object} Server
 * @property {string} name
 * @property {string} [node]
 * @property {string} [version]
 * @property {string} [failureDomain]
 * @property {string} created
 * @property {string} ready
 * @property {string} [notReady]
 * @property {boolean} [notOwned]
 * @property {string[]} [outdated]
 * @property {Progress} [progress]
 */

/** @typedef {{ activity: string, step: number, steps: number, title: string, detail?: string, since?: string }} Progress */
/** @typedef {{ name: string, time: string, file?: string, bytes?: number, done: boolean, reason: string, message?: string }} Backup */
/** @typedef {{ time: string, warning?: boolean, reason: string, object: string, message: string, count: number }} ClusterEvent */
/** @typedef {{ type: string, status: string, reason: string, message: string, lastTransitionTime: string | null }} Condition */

export {};
