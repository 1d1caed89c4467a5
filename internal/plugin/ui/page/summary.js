// The facts of a cluster that both views show.
import { el } from "./dom.js";
import { age, expiry, mark, steps } from "./format.js";

/** @import { Cluster } from "./types.js" */

/** The groups of states that the overview counts and filters by. */
export const groups = {
  operator: { label: "Need an operator", tone: "bad" },
  held: { label: "Held or paused", tone: "warn" },
  progress: { label: "In progress", tone: "busy" },
  waiting: { label: "Waiting", tone: "muted" },
  ready: { label: "Ready", tone: "good" },
};

/** @type {Record<Cluster["answer"], keyof typeof groups>} */
const groupOfAnswer = { NeedsOperator: "operator", Progressing: "progress", Waiting: "waiting", Settled: "ready" };

/**
 * An operator has asked for a hold or a pause, so neither is counted as a problem.
 * @param {Cluster} c
 * @returns {keyof typeof groups}
 */
export function groupOf(c) {
  const isIntended = (c.state === "held" || c.state === "paused") && !c.warnings;
  return isIntended ? "held" : groupOfAnswer[c.answer];
}

/** @param {Cluster} c */
export function state(c) {
  const tone = c.state === "at-risk" ? "warn" : groups[groupOf(c)].tone;
  const element = mark(tone, c.state);
  if (groupOf(c) === "operator") element.append(el("span", "for-readers", ", needs an operator"));
  return element;
}

/**
 * Returns the lowest version of the servers that differs from the desired version, and the desired version.
 * @param {Cluster} c
 */
export function version(c) {
  const from = c.versions?.find((v) => v.version !== c.version)?.version;
  if (!from) return el("span", {}, c.version);
  const [release, build] = from.split("+");
  const title = `${from} → ${c.version}`;
  return el("span", { title }, el("span", "muted", `${c.version.endsWith(`+${build}`) ? release : from} → `), c.version);
}

/** @param {Cluster} c */
export function upToDate({ replicas: { upToDate, current, desired } }) {
  if (upToDate === undefined) return none();
  // A replacement counts once the outdated server is gone.
  const done = Math.max(0, upToDate - Math.max(0, current - desired));
  return el("span", {}, steps(done < desired ? "busy" : "quiet", done, desired), `${done}/${desired}`);
}

/** @param {Cluster} c */
export function workers({ workers: n }) {
  if (!n) return none();
  return el("span", n.available === 0 && n.desired > 0 ? "mark warn" : "", `${n.available}/${n.desired}`);
}

/** @param {Cluster} c */
export function tolerance({ failureTolerance: n }) {
  if (n === undefined) return none();
  return n < 0 ? el("span", "bad", "no quorum") : el("span", {}, String(n));
}

/** @param {Cluster} c */
export function snapshot(c) {
  const taken = age(c.newestSnapshotAt, " ago");
  return c.snapshotOverdue ? el("span", "mark warn", taken ?? "none") : (taken ?? none());
}

/** @param {Cluster} c */
export function certificates(c) {
  const unknown = c.workerCertificates?.unknown;
  const parts = [];
  if (c.certificatesExpireAt) parts.push(expiry(c.certificatesExpireAt));
  if (unknown) parts.push(`${parts.length > 0 ? ", " : ""}${unknown} unknown`);
  if (parts.length === 0) return none();
  return el("span", c.certificatesExpireSoon || unknown ? "mark warn" : "", ...parts);
}

function none() {
  return el("span", "muted", "–");
}
