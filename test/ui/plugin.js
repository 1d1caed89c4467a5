// Runs the real plugin, behind a link to the API server that a test can cut.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { settings } from "./api.js";

const api = new URL(settings.server);

async function startLink() {
  /** @type {Set<import("node:net").Socket>} */
  const sockets = new Set();
  let up = true;
  const server = createServer((from) => {
    if (!up) return void from.destroy();
    const to = connect(Number(api.port), api.hostname);
    sockets.add(from);
    from.pipe(to).pipe(from);
    for (const socket of [from, to]) socket.on("error", () => from.destroy());
    from.on("close", () => to.destroy());
  });
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  return {
    port: /** @type {import("node:net").AddressInfo} */ (server.address()).port,
    /** @param {boolean} value */
    setUp(value) {
      up = value;
      for (const socket of sockets) socket.destroy();
    },
  };
}

/** @param {string[]} flags */
export async function startPlugin(...flags) {
  const link = await startLink();
  const kubeconfig = join(settings.folder, `kubeconfig-${link.port}`);
  const cluster = {
    server: `https://127.0.0.1:${link.port}`,
    "tls-server-name": api.hostname,
    "certificate-authority-data": btoa(settings.ca),
  };
  const content = {
    clusters: [{ name: "it", cluster }],
    users: [{ name: "it", user: { "client-certificate-data": btoa(settings.cert), "client-key-data": btoa(settings.key) } }],
    contexts: [{ name: "management", context: { cluster: "it", user: "it" } }],
    "current-context": "management",
  };
  await writeFile(kubeconfig, JSON.stringify(content), { mode: 0o600 });
  const child = spawn(settings.plugin, ["ui", "--no-browser", "--kubeconfig", kubeconfig, ...flags], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  const exit = once(child, "exit");
  process.once("exit", () => child.kill());
  /** Returns the exit code after Ctrl-C. */
  async function stop() {
    child.kill("SIGINT");
    return (await exit)[0];
  }
  for await (const line of createInterface(child.stdout)) {
    const address = /http:\S+/.exec(line);
    if (address) return { url: new URL(address[0]), link, stop };
  }
  throw new Error("the plugin has printed no address");
}
