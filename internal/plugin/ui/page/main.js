// Keeps the data up-to-date, and shows the view of the address.
import { read, repeat, takeToken } from "./api.js";
import { showConnection } from "./connection.js";
import { showCluster, showMissing } from "./details.js";
import { byId, update } from "./dom.js";
import { listenToKeys } from "./keys.js";
import { onFilter, showOverview } from "./overview.js";
import { addressOf, currentRoute } from "./route.js";
import { focusRow } from "./rows.js";
import { groupOf } from "./summary.js";

/** @import { Filter } from "./route.js" */
/** @import { Changes, Cluster, Details } from "./types.js" */

const overview = byId("overview", HTMLElement);
const detailsView = byId("details", HTMLElement);

/**
 * All clusters by key, the most urgent first.
 * @type {Map<string, Cluster>}
 */
let clusters = new Map();
/** The revision of the clusters, 0 before the first answer. */
let revision = 0;
/** @type {Filter} */
let filter = { search: "", state: "", namespace: "" };
/**
 * The cluster that is open. The key is empty in the overview.
 * @type {{ key: string, cluster?: Cluster, details?: Details, problem?: string }}
 */
let opened = { key: "" };

const refreshClusters = repeat(readClusters, 1000);
// Machines and events are listed, not watched. A change of the control plane renews the details at once.
const refreshDetails = repeat(readDetails, 5000);

async function readClusters() {
  /** @type {Changes} */
  let changes;
  try {
    changes = /** @type {Changes} */ (await read(`api/clusters?since=${revision}`));
  } catch (error) {
    showConnection(messageOf(error));
    return;
  }
  const before = clusters;
  clusters = new Map();
  for (const key of changes.order ?? before.keys()) {
    const cluster = changes.clusters[key] ?? before.get(key);
    if (cluster) clusters.set(key, cluster);
  }
  revision = changes.revision;
  update(byId("scope", HTMLElement), changes.title);
  showConnection(changes.disconnected ? `The connection to the management cluster is lost.\n${changes.disconnected}` : "");
  if (changes.clusters[opened.key]) refreshDetails();
  show();
}

async function readDetails() {
  const asked = opened;
  if (document.hidden || !clusters.has(asked.key)) return;
  try {
    const details = /** @type {Details | null} */ (await read(`api/clusters/${asked.key}`));
    if (details) asked.details = details;
    asked.problem = "";
  } catch (error) {
    asked.problem = `Failed to read the details: ${messageOf(error)}`;
  }
  show();
}

/** @param {unknown} error */
function messageOf(error) {
  return error instanceof Error ? error.message : String(error);
}

function show() {
  if (revision === 0) return;
  const cluster = clusters.get(opened.key);
  if (cluster) {
    opened.cluster = cluster;
    showCluster(cluster, opened.details, opened.problem ?? "");
  } else if (opened.key) {
    showMissing(opened.key, opened.cluster);
  } else {
    showOverview(clusters, filter);
  }
  const urgent = [...clusters.values()].filter((c) => groupOf(c) === "operator").length;
  document.title = cluster ? `${cluster.name} · Drover` : `${urgent ? `(${urgent}) ` : ""}Drover`;
}

function followAddress() {
  takeToken();
  const { key, ...addressed } = currentRoute();
  const former = opened.key;
  if (!key) filter = addressed;
  if (key !== former) opened = { key };
  byId("back", HTMLAnchorElement).href = addressOf(filter);
  overview.inert = Boolean(key);
  detailsView.hidden = !key;
  show();
  if (key === former) return;
  if (key) {
    detailsView.scrollTop = 0;
    detailsView.focus();
    refreshDetails();
  } else {
    focusRow(former);
  }
}

/** @param {Partial<Filter>} change */
function changeFilter(change) {
  filter = { ...filter, ...change };
  byId("list", HTMLElement).scrollTop = 0;
  show();
  history.replaceState(null, "", addressOf(filter));
}

onFilter(changeFilter);
listenToKeys({
  inDetails: () => Boolean(opened.key),
  clearFilter: () => changeFilter({ search: "", state: "", namespace: "" }),
  closeDetails: () => {
    history.pushState(null, "", addressOf(filter));
    followAddress();
  },
});
window.addEventListener("hashchange", followAddress);
followAddress();
refreshClusters();
