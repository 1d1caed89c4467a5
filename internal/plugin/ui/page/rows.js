// The rows of the overview. Only rows that have changed are touched.
import { byId, el, update } from "./dom.js";
import { age } from "./format.js";
import * as summary from "./summary.js";

/** @import { Cluster } from "./types.js" */

const body = byId("rows", HTMLElement);

/** Ages are renewed once in this many milliseconds. */
const agePeriod = 30_000;

/** @type {Map<string, { element: HTMLElement, cluster?: Cluster, period?: number }>} */
const rows = new Map();

/**
 * The link that the Tab key reaches. The arrow keys reach the other links.
 * @type {HTMLAnchorElement | null}
 */
let current = null;

body.addEventListener("focusin", ({ target }) => {
  if (target instanceof HTMLAnchorElement) makeCurrent(target);
});

body.addEventListener("click", ({ target }) => {
  if (!(target instanceof Element) || target.closest("a") || getSelection()?.toString()) return;
  target.closest("tr")?.querySelector("a")?.click();
});

/** @param {HTMLAnchorElement | null} link */
function makeCurrent(link) {
  if (current) current.tabIndex = -1;
  current = link;
  if (current) current.tabIndex = 0;
}

/**
 * @param {string} key
 * @param {Cluster} c
 */
function cells(key, c) {
  const message = c.messages.join("; ");
  const name = el("a", { href: `#/${key}`, tabindex: "-1" }, c.name);
  const slot = c.hasPlace && el("span", { class: "tag", title: "The rollout has one of the rollout slots" }, "has a slot");
  const wave = c.wave !== undefined && el("span", { class: "tag", title: "Later waves wait for earlier waves" }, `wave ${c.wave}`);
  return [
    el("td", { title: `${c.namespace}/${c.name}` }, name, " ", el("span", "muted", c.namespace)),
    el("td", {}, summary.state(c)),
    el("td", {}, summary.version(c)),
    el("td", {}, summary.upToDate(c)),
    el("td", {}, summary.workers(c)),
    el("td", {}, summary.tolerance(c)),
    el("td", { title: message }, wave, slot, message),
    el("td", {}, age(c.since)),
    el("td", {}, summary.snapshot(c)),
    el("td", {}, summary.certificates(c)),
  ];
}

/**
 * Shows these clusters in this order.
 * @param {Map<string, Cluster>} clusters
 */
export function showRows(clusters) {
  const focused = current && current === document.activeElement ? current : undefined;
  const position = focused?.closest("tr")?.sectionRowIndex ?? 0;
  const period = Math.floor(Date.now() / agePeriod);
  for (const [key, { element }] of rows) {
    if (clusters.has(key)) continue;
    element.remove();
    rows.delete(key);
  }
  const order = [];
  const changed = new Set();
  for (const [key, cluster] of clusters) {
    const row = rows.get(key) ?? { element: el("tr", { "data-key": key }) };
    if (row.cluster !== cluster) changed.add(row.element);
    if (row.cluster !== cluster || row.period !== period) update(row.element, ...cells(key, cluster));
    rows.set(key, { element: row.element, cluster, period });
    order.push(row.element);
  }
  arrange(order, changed);
  makeCurrent(current?.isConnected ? current : (order[Math.min(position, order.length - 1)]?.querySelector("a") ?? null));
  // A row loses the focus when the row moves or is deleted.
  if (focused) current?.focus({ preventScroll: true });
}

/**
 * Moves the changed rows, and leaves the other rows in place.
 * @param {Element[]} order
 * @param {Set<Element>} changed
 */
function arrange(order, changed) {
  let next = body.firstElementChild;
  for (const row of order) {
    while (next && next !== row && changed.has(next) && !changed.has(row)) next = next.nextElementSibling;
    if (row === next) next = row.nextElementSibling;
    else body.insertBefore(row, next);
  }
}

/**
 * Moves the focus by a number of rows. From outside of the table, the focus goes to the current row.
 * @param {number} distance
 */
export function moveFocus(distance) {
  const from = current?.closest("tr")?.sectionRowIndex ?? 0;
  const to = current === document.activeElement || !Number.isFinite(distance) ? from + distance : from;
  const row = body.children[Math.max(0, Math.min(to, body.children.length - 1))];
  row?.querySelector("a")?.focus({ preventScroll: true });
  row?.scrollIntoView({ block: "nearest" });
}

/**
 * Gives the focus to the row of a cluster, without scrolling.
 * @param {string} key
 */
export function focusRow(key) {
  (rows.get(key)?.element.querySelector("a") ?? current)?.focus({ preventScroll: true });
}
