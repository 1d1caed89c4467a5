// The view of one cluster: its summary, and what the cluster waits for.
import { byId, el, update } from "./dom.js";
import { age, sentence } from "./format.js";
import * as summary from "./summary.js";
import { tables } from "./tables.js";

/** @import { Child } from "./dom.js" */
/** @import { Cluster, Details, Wait } from "./types.js" */

const view = byId("cluster", HTMLElement);

/**
 * @param {Cluster} c
 * @param {Details | undefined} details undefined until the first answer
 * @param {string} problem why the details may be outdated
 */
export function showCluster(c, details, problem) {
  const waits = details?.waits ?? [];
  const isExplained = (/** @type {string} */ text) => waits.some((w) => w.message.includes(text)) || (!details && text === c.message);
  const notes = [...new Set([...c.messages, ...(details?.held ?? [])])].filter((text) => !isExplained(text));
  const isLinkedBelow = waits.some((w) => w.message === c.message && w.runbook);
  const help = el("dl", {}, ...runbook(!isLinkedBelow && c.runbook), ...more(c));
  update(
    view,
    el("div", "title", title(c.name), summary.state(c), el("span", "muted", `RKE2ControlPlane ${c.namespace}/${c.controlPlane}`)),
    facts(c),
    problem && el("p", "card bad", problem),
    notes.length > 0 && card(summary.groupOf(c) === "operator", ...notes.map((text) => el("h2", {}, sentence(text))), help),
    ...waits.map((w) => wait(w, c)),
    ...(details ? tables(c, details) : [!problem && el("p", "card muted", "Loading")]),
  );
}

/**
 * Shows that a cluster has no row.
 * @param {string} key
 * @param {Cluster | undefined} former the last row, if this page has seen one
 */
export function showMissing(key, former) {
  const text = former
    ? "This cluster was deleted, or no longer matches the flags of the command."
    : "This cluster does not exist, or does not match the flags of the command.";
  update(view, el("div", "title", title(former?.name ?? key)), el("p", { class: "card", role: "status" }, text));
}

/** @param {string} text */
function title(text) {
  return el("h1", { id: "details-title" }, text);
}

/**
 * @param {string} term
 * @param {Child} value
 */
function entry(term, value) {
  return value ? [el("dt", {}, term), el("dd", {}, value)] : [];
}

/** @param {Cluster} c */
function facts(c) {
  const entries = [
    entry("Version", summary.version(c)),
    entry("Up-to-date", summary.upToDate(c)),
    entry("Servers", `${c.replicas.ready} ready, ${c.replicas.current} current, ${c.replicas.desired} desired`),
    entry("Available workers", summary.workers(c)),
    entry("Voters that can fail", summary.tolerance(c)),
    entry("Newest snapshot", summary.snapshot(c)),
    entry("Certificates", summary.certificates(c)),
    entry("Fleet", c.fleet ?? false),
    entry("Wave", c.wave !== undefined && String(c.wave)),
    entry("Concurrent rollouts", c.hasPlace && "has a slot"),
  ];
  return el("dl", "card facts", ...entries.filter((e) => e.length > 0).map((e) => el("div", {}, ...e)));
}

/** @param {Child[][]} items */
function list(items) {
  if (items.length <= 1) return items[0] && el("span", {}, ...items[0]);
  return el("ul", {}, ...items.map((item) => el("li", {}, ...item)));
}

/**
 * @param {Wait} w
 * @param {Cluster} c
 */
function wait(w, c) {
  const blockers = (w.blockers ?? []).map((b) => [el("b", {}, `${b.kind} ${b.name}`), b.unblock && `: ${b.unblock}`]);
  const needsOperator = w.needsOperator || (!c.verdict && c.state === "blocked" && w.message === c.message);
  const isOnlyProblem = w.message === c.message && !c.warnings;
  const kind = blockers.length > 0 ? "Waiting" : "Failing";
  const status = el(
    "p",
    "muted",
    needsOperator && el("b", "bad", "Needs an operator. "),
    `${kind} for `,
    age(w.since),
    " under the rule ",
    el("code", {}, w.rule),
  );
  const advice = [
    entry(needsOperator ? "Blocked by" : "Depends on", list(blockers)),
    entry("Advice", list((w.options ?? []).map((option) => [sentence(option)]))),
    entry("Why", w.why),
    entry("Next", w.next && sentence(w.next)),
    runbook(w.runbook ?? (isOnlyProblem && c.runbook)),
    more(c),
  ];
  return card(needsOperator, el("div", {}, el("h2", {}, sentence(w.message)), status), el("dl", {}, ...advice.flat()));
}

/** @param {string | false | undefined} url */
function runbook(url) {
  return entry("Runbook", url && el("a", { href: url, target: "_blank", rel: "noreferrer" }, url));
}

/** @param {Cluster} c */
function more(c) {
  return entry("More", el("code", {}, `kubectl drover explain ${c.name} -n ${c.namespace}`));
}

/**
 * @param {boolean} needsOperator
 * @param {Child[]} children
 */
function card(needsOperator, ...children) {
  return el("section", needsOperator ? "card wait needs-operator" : "card wait", ...children);
}
