// Creates the control planes of samples_test.go, and the objects of other controllers. No test changes these objects.
import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { create, remove, settings } from "./api.js";
import { ago, available, condition, event, machine, newVersion, oldVersion } from "./objects.js";

const namespaces = ["shop", "payments", "data", "platform", "stores", "scratch"];
await Promise.all(namespaces.map((name) => create({ kind: "Namespace", metadata: { name } })));

/** @type {(import("./api.js").Resource & { status: { verdict: { message: string } } })[]} */
const planes = JSON.parse(await readFile(join(settings.folder, "samples.json"), "utf8"));
const blocked = planes.find((plane) => plane.metadata.name === "checkout-eu-cp");
assert.ok(blocked);
const servers = ["7xk2p", "b9wq4", "m3hzt", "r8d5n"].map((suffix) => `checkout-eu-${suffix}`);
const owner = await create(blocked);
const draining = condition("Deleting", "True", "DrainingNode", "Drain not completed yet:\n* Pod shop/cart-0: cannot evict pod");
for (const [i, name] of servers.entries()) {
  const conditions = i === 0 ? [condition("Ready", "False", "NotReady"), draining] : undefined;
  const server = machine(owner, name, i < 2 ? oldVersion : newVersion, { finalizers: ["cluster.x-k8s.io/machine"] }, conditions);
  await create(server);
  if (i > 0) continue;
  await remove(server);
  await create(event(server, "Warning", "FailedDrainNode", "Pod shop/cart-0 can't be evicted", 2));
}
await create(event(blocked, "Normal", "MachineCreated", `Created Machine ${servers[3]}`, 55));
await create(event(blocked, "Warning", "Waiting", blocked.status.verdict.message, 42));
for (const [i, clusterName] of ["checkout-eu", "checkout-eu", "search-eu"].entries()) {
  await create({
    kind: "RKE2Snapshot",
    metadata: { namespace: "shop", name: `${clusterName}-snapshot-${i}` },
    spec: { clusterName },
    status: { file: `etcd-snapshot-${clusterName}-${i}`, takenAt: ago(400 - 330 * i), sizeBytes: 48_300_000, conditions: [available] },
  });
}

const queue = planes.filter((plane) => plane !== blocked).values();
await Promise.all(
  Array.from({ length: 8 }, async () => {
    for (const plane of queue) await create(plane);
  }),
);

await create({
  kind: "Role",
  metadata: { namespace: "shop", name: "viewer" },
  rules: [{ apiGroups: ["controlplane.cluster.x-k8s.io"], resources: ["rke2controlplanes", "rke2snapshots"], verbs: ["list", "watch"] }],
});
await create({
  kind: "RoleBinding",
  metadata: { namespace: "shop", name: "viewer" },
  roleRef: { kind: "Role", name: "viewer" },
  subjects: [{ kind: "User", name: "viewer" }],
});
