// The address of a view: #/NAMESPACE/NAME for a cluster, #/?FILTER for the overview.

/** @typedef {{ search: string, state: string, namespace: string }} Filter */
/** @typedef {Filter & { key: string }} Route */

/** @returns {Route} */
export function currentRoute() {
  const [, key = "", rest = ""] = /^#\/([^?]*)\??(.*)$/.exec(location.hash) ?? [];
  const query = new URLSearchParams(rest);
  return { key, search: query.get("search") ?? "", state: query.get("state") ?? "", namespace: query.get("namespace") ?? "" };
}

/**
 * Returns the address of the overview.
 * @param {Filter} filter
 */
export function addressOf(filter) {
  const query = new URLSearchParams(Object.entries(filter).filter(([, value]) => value)).toString();
  return query ? `#/?${query}` : "#/";
}
