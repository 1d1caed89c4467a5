// The overview: filter, search and counts.
import { byId, el, update } from "./dom.js";
import { mark } from "./format.js";
import { showRows } from "./rows.js";
import { groupOf, groups } from "./summary.js";

/** @import { Filter } from "./route.js" */
/** @import { Cluster } from "./types.js" */

export const search = byId("search", HTMLInputElement);
const namespaces = byId("namespace", HTMLSelectElement);
const states = byId("states", HTMLElement);
const empty = byId("empty", HTMLElement);

/**
 * Calls a function when the user changes the filter.
 * @param {(change: Partial<Filter>) => void} change
 */
export function onFilter(change) {
  search.addEventListener("input", () => change({ search: search.value }));
  namespaces.addEventListener("change", () => change({ namespace: namespaces.value }));
  states.addEventListener("click", ({ target }) => {
    const button = target instanceof Element && target.closest("button");
    if (button) change({ state: button.ariaPressed === "true" ? "" : button.value });
  });
}

/**
 * @param {Cluster} c
 * @param {string[]} words
 */
function matches(c, words) {
  const slot = c.hasPlace ? "has a slot" : "";
  const wave = c.wave === undefined ? "" : `wave:${c.wave}`;
  const versions = (c.versions ?? []).map((v) => v.version);
  const text = [`${c.namespace}/${c.name}`, c.controlPlane, c.state, slot, c.version, ...versions, ...c.messages].join(" ").toLowerCase();
  const fleet = c.fleet ? `fleet:${c.fleet}`.toLowerCase() : "";
  return words.every((word) => word === wave || word === fleet || text.includes(word));
}

/**
 * @param {Map<string, Cluster>} clusters
 * @param {Filter} filter
 */
export function showOverview(clusters, filter) {
  const words = filter.search.toLowerCase().split(/\s+/);
  const found = [...clusters].filter(([, c]) => (!filter.namespace || c.namespace === filter.namespace) && matches(c, words));
  const shown = new Map(found.filter(([, c]) => !filter.state || groupOf(c) === filter.state));
  showStates(
    found.map(([, c]) => groupOf(c)),
    filter.state,
  );
  showNamespaces(clusters, filter.namespace);
  if (search.value !== filter.search) search.value = filter.search;
  showRows(shown);
  empty.hidden = shown.size > 0;
  update(
    empty,
    clusters.size
      ? "No cluster matches the filter. Press Esc to show all clusters."
      : "No cluster was found. For all namespaces, run kubectl drover ui -A.",
  );
  const total = `${clusters.size.toLocaleString("en")} ${clusters.size === 1 ? "cluster" : "clusters"}`;
  update(byId("count", HTMLElement), shown.size === clusters.size ? total : `${shown.size.toLocaleString("en")} of ${total}`);
}

/**
 * @param {string[]} found the group of each cluster
 * @param {string} chosen
 */
function showStates(found, chosen) {
  /** @type {(value: string, label: Node | string, count: number) => HTMLElement} */
  const button = (value, label, count) =>
    el("button", { type: "button", value, "aria-pressed": String(value === chosen) }, label, " ", el("b", {}, count.toLocaleString("en")));
  const buttons = Object.entries(groups).map(([group, { label, tone }]) =>
    button(group, mark(tone, label), found.filter((g) => g === group).length),
  );
  update(states, button("", "All", found.length), ...buttons);
}

/**
 * @param {Map<string, Cluster>} clusters
 * @param {string} chosen
 */
function showNamespaces(clusters, chosen) {
  const names = [...new Set(["", chosen, ...[...clusters.values()].map((c) => c.namespace)])].sort();
  namespaces.hidden = names.length <= 2 && !chosen;
  update(namespaces, ...names.map((name) => new Option(name || "All namespaces", name)));
  if (namespaces.value !== chosen) namespaces.value = chosen;
}
