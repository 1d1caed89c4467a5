// Creates 1,000 control planes in different states. No test changes these objects.
import { create, remove } from "./api.js";
import { ago, available, condition, controlPlane, day, event, machine, newVersion, oldVersion, rollout, wait } from "./objects.js";

const namespaces = ["shop", "payments", "data", "platform", "stores", "scratch"];
await Promise.all(namespaces.map((name) => create({ kind: "Namespace", metadata: { name } })));

const drain = "Machine checkout-eu-7xk2p waits for the drain of its Node: PodDisruptionBudget shop/cart allows no eviction";
const budget = { kind: "PodDisruptionBudget", name: "shop/cart", unblock: "allow one disruption, or add a replica" };
const servers = ["7xk2p", "b9wq4", "m3hzt", "r8d5n"].map((suffix) => `checkout-eu-${suffix}`);
const blocked = controlPlane("shop/checkout-eu", {
  ...rollout(2, wait("drain_before_member_removal", drain, 47, { machine: servers[0], needsOperator: true, blockers: [budget] }), 4),
  rollout: { pending: [{ machine: servers[1], reasons: [`version ${oldVersion}, desired ${newVersion}`] }] },
  etcd: {
    failureTolerance: 1,
    members: servers.map((name, i) => ({ name: `${name}-5f1c0a9e`, machine: name, role: i === 2 ? "Leader" : "Voter" })),
  },
});
const place = { "rke2.controlplane.cluster.x-k8s.io/rollout-place": "" };
blocked.metadata.annotations = place;
const owner = await create(blocked);
const draining = condition("Deleting", "True", "DrainingNode", "Drain not completed yet:\n* Pod shop/cart-6d9f7-x2x8l: cannot evict pod");
for (const [i, name] of servers.entries()) {
  const conditions = i === 0 ? [condition("Ready", "False", "NotReady"), draining] : undefined;
  const server = machine(owner, name, i < 2 ? oldVersion : newVersion, { finalizers: ["cluster.x-k8s.io/machine"] }, conditions);
  await create(server);
  if (i > 0) continue;
  await remove(server);
  await create(event(server, "Warning", "FailedDrainNode", "Pod shop/cart-6d9f7-x2x8l can't be evicted", 2));
}
await create(event(blocked, "Normal", "MachineCreated", `Created Machine ${servers[3]}`, 55));
await create(event(blocked, "Warning", "Waiting", drain, 37));
for (const [i, clusterName] of ["checkout-eu", "checkout-eu", "search-eu"].entries()) {
  await create({
    kind: "RKE2Snapshot",
    metadata: { namespace: "shop", name: `${clusterName}-snapshot-${i}` },
    spec: { clusterName },
    status: { file: `etcd-snapshot-${clusterName}-${i}`, takenAt: ago(400 - 330 * i), sizeBytes: 48_300_000, conditions: [available] },
  });
}

/** @type {(key: string, upToDate: number, rule: string, message: string, minutes: number, replicas?: number) => ReturnType<typeof controlPlane>} */
const changing = (key, upToDate, rule, message, minutes, replicas) =>
  controlPlane(key, rollout(upToDate, wait(rule, message, minutes), replicas));
/** @type {(type: string, status: string, reason: string, message: string, minutes: number) => { conditions: object[] }} */
const reporting = (...values) => ({ conditions: [available, condition(...values)] });

const planes = [
  controlPlane("stores/lisbon-02", {
    readyReplicas: 1,
    etcd: { failureTolerance: -1 },
    conditions: [condition("Available", "False", "NotAvailable", "etcd has no quorum: 1 of 3 voters is healthy", 12)],
  }),
  controlPlane(
    "data/warehouse",
    {
      readyReplicas: 4,
      etcd: { failureTolerance: 1 },
      ...reporting("EtcdClusterHealthy", "False", "NotHealthy", "etcd member warehouse-q7c2v does not respond", 26),
    },
    5,
  ),
  controlPlane("platform/build-farm", { certificatesExpireAt: ago(-11.5 * day) }),
  controlPlane("payments/ledger-us", {
    newestSnapshot: { file: "etcd-snapshot", takenAt: ago(3 * day) },
    ...reporting("SnapshotRecent", "False", "Overdue", "the newest snapshot in the bucket is 3 days old", 2 * day),
  }),
  changing("shop/search-eu", 1, "join_one_server_at_a_time", "Machine search-eu-k4n8s waits for its etcd member to be promoted", 2, 4),
  changing("shop/catalog-us", 2, "drain_before_member_removal", "Machine catalog-us-w2j6f waits for the drain of its Node", 4, 4),
  changing("data/streams", 2, "wait_for_restarted_server", "Machine streams-h5t9b waits for RKE2 to become healthy", 1),
  controlPlane(
    "platform/registry",
    {
      replicas: 4,
      readyReplicas: 3,
      upToDateReplicas: 4,
      etcd: { failureTolerance: 1 },
      waits: [wait("join_one_server_at_a_time", "Machine registry-c6p3x waits for its host", 3)],
    },
    5,
  ),
  changing("shop/checkout-us", 0, "wait_for_rollout_place", "the rollout waits for a place among the concurrent rollouts", 58),
  changing("data/reports", 0, "wait_for_rollout_place", "the rollout waits for a place among the concurrent rollouts", 58),
  changing(
    "payments/ledger-eu",
    0,
    "wait_for_maintenance_window",
    "the rollout waits for the next maintenance window, which opens on Saturday 2027-01-02 22:00 Europe/Berlin",
    310,
  ),
  changing(
    "payments/cards",
    1,
    "wait_for_maintenance_window",
    "the rollout waits for the next maintenance window, which opens on Sunday 2026-12-27 02:00 UTC",
    19 * 60,
  ),
  ...[
    "data/features",
    "data/notebooks",
    "payments/fraud",
    "payments/invoices",
    "platform/identity",
    "platform/logging",
    "shop/catalog-eu",
  ].map((key) => controlPlane(key)),
];
for (const plane of planes.slice(4, 7)) plane.metadata.annotations = place;
const towns = ["athens", "bergen", "cork", "dresden", "espoo", "ghent", "krakow", "lyon", "porto", "turin"];
for (let i = 0; planes.length < 999; i++) {
  planes.push(controlPlane(`stores/${towns[i % towns.length]}-${String(1 + Math.floor(i / towns.length)).padStart(2, "0")}`));
}
const queue = planes.values();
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
