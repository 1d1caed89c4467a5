// The tables in the view of one cluster.
import { el } from "./dom.js";
import { age, mark, sentence, size, steps } from "./format.js";

/** @import { Child } from "./dom.js" */
/** @import { Backup, Cluster, Details, Part, Progress, Server } from "./types.js" */

/**
 * @template T
 * @param {string} title
 * @param {Part<T>} part
 * @param {string} none the text for an empty list
 * @param {Record<string, (item: T) => Child | Child[]>} columns
 */
function table(title, { items = [], more, problem }, none, columns) {
  const head = el("tr", {}, ...Object.keys(columns).map((label) => el("th", { scope: "col" }, label)));
  const rows = items.map((item) =>
    el(
      "tr",
      {},
      ...Object.entries(columns).map(([label, cell]) => el("td", { "data-label": label }, el("div", {}, ...[cell(item)].flat()))),
    ),
  );
  const content =
    rows.length > 0
      ? el("table", "grid", el("thead", {}, head), el("tbody", {}, ...rows))
      : el("p", `note ${problem ? "warn" : "muted"}`, problem ?? none);
  return el(
    "section",
    { class: "card", "aria-label": title },
    el("h2", {}, title),
    content,
    more ? el("p", "note muted", `${more} more are not shown.`) : undefined,
  );
}

/** @param {string | undefined} text */
function aside(text) {
  return text && el("div", "muted lines", text);
}

/** @param {Progress} p */
function progress(p) {
  const counted = p.step > 0;
  return [
    el(
      "div",
      {},
      counted && steps("busy", p.step, p.steps),
      el("b", {}, counted ? `${p.activity}, step ${p.step} of ${p.steps}` : p.activity),
      " ",
      p.since && el("span", "muted", "began ", age(p.since, " ago")),
    ),
    el("div", {}, sentence(p.title)),
    aside(p.detail),
  ];
}

/** @param {Server} s */
function activity(s) {
  if (s.notOwned) return "The control plane does not own this Machine.";
  if (s.progress) return progress(s.progress);
  return [s.outdated && el("div", {}, `Outdated: ${s.outdated.join("; ")}`), aside(s.notReady)];
}

/** @type {Record<string, (s: Server) => Child | Child[]>} */
const serverColumns = {
  Machine: (s) => [s.name, aside([s.node !== s.name && s.node && `Node ${s.node}`, s.failureDomain].filter(Boolean).join(", "))],
  State: (s) => (s.ready === "True" ? mark("good", "ready") : mark("warn", s.ready === "False" ? "not ready" : "unknown")),
  Version: (s) => s.version,
  Age: (s) => age(s.created),
  Activity: activity,
};

/** @type {Record<string, (b: Backup) => Child | Child[]>} */
const backupColumns = {
  Name: (b) => b.name,
  State: (b) => mark(b.done ? "good" : ["Pending", "InProgress"].includes(b.reason) ? "busy" : "warn", b.reason),
  Age: (b) => age(b.time),
  Size: (b) => size(b.bytes),
  File: (b) => [b.file, aside(b.message)],
};

/**
 * @param {Cluster} c
 * @param {Details} d
 */
export function tables(c, d) {
  return [
    table("Servers", d.servers, "The control plane has no Machines.", serverColumns),
    table("etcd members", { items: c.members ?? [] }, "The manager reports no current list of members.", {
      Member: (m) => m.name,
      Role: (m) => m.role,
      Machine: (m) => m.machine ?? el("span", "warn", "unmatched member"),
      Health: (m) => (m.problem ? [mark("bad", "not healthy"), aside(m.problem)] : mark("good", "healthy")),
    }),
    table("Snapshots", d.snapshots, "The cluster has no RKE2Snapshots.", backupColumns),
    Boolean(d.restores.items ?? d.restores.problem) && table("Restores", d.restores, "", backupColumns),
    table("Events", d.events, "No recent events.", {
      "Last seen": (e) => [age(e.time, " ago"), e.count > 1 && el("span", "muted", ` ×${e.count}`)],
      Reason: (e) => (e.warning ? [mark("warn", e.reason), el("span", "for-readers", ", warning")] : e.reason),
      Object: (e) => e.object,
      Message: (e) => e.message,
    }),
    table("Conditions", { items: d.conditions ?? [] }, "The manager has reported no conditions.", {
      Type: (k) => k.type,
      Status: (k) => k.status,
      Since: (k) => age(k.lastTransitionTime ?? undefined),
      Reason: (k) => [k.reason, aside(k.message)],
    }),
  ];
}
