// The API server that browser_test.go has started.
import { request } from "node:https";
import { text } from "node:stream/consumers";

/** @type {Record<"plugin" | "chromium" | "folder" | "server" | "ca" | "cert" | "key", string>} */
export const settings = JSON.parse(process.env.DROVER_UI_TEST ?? "");

const groups = {
  Namespace: "v1",
  Event: "events.k8s.io/v1",
  Role: "rbac.authorization.k8s.io/v1",
  RoleBinding: "rbac.authorization.k8s.io/v1",
  Machine: "cluster.x-k8s.io/v1beta2",
  RKE2ControlPlane: "controlplane.cluster.x-k8s.io/v1beta2",
  RKE2Snapshot: "controlplane.cluster.x-k8s.io/v1beta2",
  RKE2Restore: "controlplane.cluster.x-k8s.io/v1beta2",
};

/** @typedef {{ kind: keyof typeof groups, metadata: { name: string, namespace?: string } & Record<string, unknown> } & Record<string, unknown>} Resource */

/** @param {Resource} object */
function collection({ kind, metadata: { namespace } }) {
  return `${kind === "Namespace" ? "api" : "apis"}/${groups[kind]}${namespace ? `/namespaces/${namespace}` : ""}/${kind.toLowerCase()}s`;
}

/**
 * @param {string} method
 * @param {string} path
 * @param {unknown} body
 * @returns {Promise<Resource>}
 */
async function send(method, path, body) {
  const { server, ca, cert, key } = settings;
  const content = JSON.stringify(body);
  const headers = {
    "Content-Type": `application/${method === "PATCH" ? "merge-patch+" : ""}json`,
    "Content-Length": Buffer.byteLength(content),
  };
  /** @type {import("node:http").IncomingMessage} */
  const response = await new Promise((resolve, reject) => {
    request(
      new URL(`${path}?fieldValidation=Strict`, server),
      { method, headers, ca, cert, key, signal: AbortSignal.timeout(120_000) },
      resolve,
    )
      .on("error", reject)
      .end(content);
  });
  const answer = await text(response);
  if ((response.statusCode ?? 0) >= 300) throw new Error(`${method} ${path}: ${answer}`);
  return JSON.parse(answer);
}

/**
 * Creates an object with its status, and returns the stored metadata.
 * @param {Resource} object
 */
export async function create({ status, ...object }) {
  const { metadata } = await send("POST", collection(object), { apiVersion: groups[object.kind], ...object });
  if (status) await setStatus(object, status);
  return metadata;
}

/**
 * @param {Resource} object
 * @param {unknown} status a merge patch
 */
export function setStatus(object, status) {
  return send("PATCH", `${collection(object)}/${object.metadata.name}/status`, { status });
}

/** @param {Resource} object */
export function remove(object) {
  return send("DELETE", `${collection(object)}/${object.metadata.name}`, {});
}
