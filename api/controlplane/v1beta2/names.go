package v1beta2

// Finalizers of an RKE2ControlPlane.
const (
	// RKE2ControlPlaneFinalizer blocks the deletion of a control plane until all its Machines are deleted.
	//
	// Set by Drover on: control plane.
	RKE2ControlPlaneFinalizer = "rke2.controlplane.cluster.x-k8s.io"

	// RKE2ControlPlaneLegacyFinalizer is a misspelled finalizer on old objects. Drover only removes the finalizer, at
	// the end of a deletion.
	//
	// Set by old releases of CAPRKE2 on: control plane.
	RKE2ControlPlaneLegacyFinalizer = "rke2.controleplane.cluster.x-k8s.io"
)

// Annotations of an RKE2ControlPlane.
const (
	// FirstServerByAnnotation, with the value [FirstServerByDrover], records that Drover created the first server of
	// the cluster. A control plane without the annotation is adopted.
	//
	// Drover writes the annotation in the same request that starts the creation of the first server, and never changes
	// it. Some settings must be equal on all servers, but other providers ignored them, for example the Cluster's
	// serviceDomain. Drover applies such settings only if the annotation exists. The record is an annotation because a
	// move to another management cluster preserves annotations but not the status. If the annotation is lost, Drover
	// restores the annotation from the existence of the agent token's Secret.
	//
	// Set by Drover on: control plane.
	FirstServerByAnnotation = "rke2.controlplane.cluster.x-k8s.io/first-server-by"
	// FirstServerByDrover is the value of FirstServerByAnnotation.
	FirstServerByDrover = "drover"

	// InitializedAnnotation, with the value "true", records that the API server of the first server has responded.
	// Drover then starts no empty cluster under this name.
	//
	// The status contains the same information, but a move to another management cluster does not preserve the status.
	// Without the annotation, a running cluster with an unreachable API server would look like a cluster that never
	// started.
	//
	// Set by Drover on: control plane.
	InitializedAnnotation = "rke2.controlplane.cluster.x-k8s.io/initialized"

	// LegacyAnnotation marks a cluster of the legacy kind, whose etcd CAs were not created by the provider. Drover can
	// access etcd only after the servers, or you, have provided the CAs. CAPRKE2 sets the annotation, too. See
	// docs/operate/external-datastore.md.
	//
	// Set by Drover on: control plane.
	LegacyAnnotation = "controlplane.cluster.x-k8s.io/legacy"

	// LoadBalancerExclusionAnnotation, with the value "false", keeps a leaving server in external load balancers, and
	// Drover does not move the address of kube-vip. Defaults to "true". See docs/operate/load-balancers.md.
	//
	// Set by you on: control plane.
	LoadBalancerExclusionAnnotation = "rke2.controlplane.cluster.x-k8s.io/load-balancer-exclusion"

	// RemediateSingleServerAnnotation, with the value "true", allows the replacement of the only server of a control
	// plane if a MachineHealthCheck marks the server as unhealthy. Drover replaces the server only if no data can be
	// lost: its etcd member is healthy, or the data are in an external datastore.
	//
	// Set by you on: control plane.
	RemediateSingleServerAnnotation = "rke2.controlplane.cluster.x-k8s.io/remediate-single-server"

	// RestartedAtAnnotation contains a time (RFC 3339). Once the time has passed, Drover replaces servers that were
	// created before that time, as with spec.rollout.after. The annotation serves for a manual restart, like kubectl
	// rollout restart. Cluster API uses the same annotation for MachineDeployments.
	//
	// Set by you on: control plane.
	RestartedAtAnnotation = "cluster.x-k8s.io/restartedAt"

	// HoldRolloutAnnotation, with any value, holds the rollout, like spec.rollout.hold: Drover begins no replacement of
	// an outdated server. A replacement that has begun continues. Conditions show the value as the reason. See
	// docs/operate/pause.md.
	//
	// Set by you on: control plane.
	HoldRolloutAnnotation = "rke2.controlplane.cluster.x-k8s.io/hold-rollout"

	// AcceptedTemplatesAnnotation contains names of previous infrastructure templates, separated by commas. A server
	// that was created from one of these templates stays, although the spec names another template of the same kind.
	// See docs/operate/rollouts.md.
	//
	// Set by you on: control plane.
	AcceptedTemplatesAnnotation = "rke2.controlplane.cluster.x-k8s.io/accepted-templates"

	// UnmanagedServersAnnotation contains the names of servers that have no Machine of the control plane, separated by
	// commas: names of Nodes, etcd members or foreign Machines. Drover creates and removes servers beside these. See
	// docs/operate/management-backup.md.
	//
	// Set by you on: control plane.
	UnmanagedServersAnnotation = "rke2.controlplane.cluster.x-k8s.io/unmanaged-servers"

	// FromBackupAnnotation means that the objects of the cluster come from a backup of the management cluster. Drover changes
	// nothing until it has compared them with the cluster, and then removes the annotation. Set the value "accepted" to accept the
	// objects as they are. See docs/operate/management-backup.md.
	//
	// Set by Drover on: control plane.
	FromBackupAnnotation = "rke2.controlplane.cluster.x-k8s.io/from-backup"

	// ManagedSecretAnnotation marks a Secret of another type than cluster.x-k8s.io/secret that the previous provider has
	// created. Drover still renews that Secret after a backup has lost its owner.
	//
	// Set by Drover on: Secret CLUSTER-kubeconfig of an adopted cluster.
	ManagedSecretAnnotation = "rke2.controlplane.cluster.x-k8s.io/managed"

	// IgnoredChartsAnnotation contains names of RKE2's HelmCharts, separated by commas. A rollout does not wait
	// for these charts between two servers. See docs/operate/in-place.md.
	//
	// Set by you on: control plane.
	IgnoredChartsAnnotation = "rke2.controlplane.cluster.x-k8s.io/ignored-charts"

	// RolloutOrderAnnotation contains a whole number, and overrides spec.rollout.order. Under a limit of concurrent
	// rollouts, control planes with a lower number get a rollout slot first. With waves, the number is the wave. With
	// the value [RolloutOrderUnlimited], neither applies. See docs/operate/concurrent-rollouts.md and
	// docs/operate/waves.md.
	//
	// Set by you on: control plane.
	RolloutOrderAnnotation = "rke2.controlplane.cluster.x-k8s.io/rollout-order"
	// RolloutOrderUnlimited is the value of spec.rollout.order or RolloutOrderAnnotation for a control plane that
	// neither needs nor occupies a rollout slot.
	RolloutOrderUnlimited = "unlimited"

	// RolloutPlaceAnnotation, with the value "true", records that the control plane has a rollout slot. See
	// docs/operate/concurrent-rollouts.md.
	//
	// Set by Drover on: control plane.
	RolloutPlaceAnnotation = "rke2.controlplane.cluster.x-k8s.io/rollout-place"

	// RolloutChangeAnnotation contains a digest of the change for which the control plane has taken its rollout slot. A
	// further change waits for the earlier waves.
	//
	// Set by Drover on: control plane.
	RolloutChangeAnnotation = "rke2.controlplane.cluster.x-k8s.io/rollout-change"

	// RolloutFromAnnotation contains a digest of the servers' configuration before the last rollout that took a rollout
	// slot. A change back to that configuration is a revert, and needs no slot within spec.rollout.revertWindowSeconds.
	//
	// Set by Drover on: control plane.
	RolloutFromAnnotation = "rke2.controlplane.cluster.x-k8s.io/rollout-from"

	// RolloutEndedAtAnnotation contains when the last rollout that took a rollout slot has ended (RFC 3339).
	// spec.rollout.revertWindowSeconds counts from this time.
	//
	// Set by Drover on: control plane.
	RolloutEndedAtAnnotation = "rke2.controlplane.cluster.x-k8s.io/rollout-ended-at"

	// RestoreAnnotation contains the name of the RKE2Restore that deletes or has deleted the servers. The same
	// annotation of a Machine means that the server starts with the restored data.
	//
	// Set by Drover on: control plane, Machine.
	RestoreAnnotation = "rke2.controlplane.cluster.x-k8s.io/restore"

	// EndedOperationsAnnotation lists the latest restores and rotations that have ended, as JSON. An operation in the
	// list never runs again, even if its object and its record were deleted.
	//
	// Set by Drover on: control plane.
	EndedOperationsAnnotation = "rke2.controlplane.cluster.x-k8s.io/ended-operations"

	// RemediationInProgressAnnotation records the unhealthy server that was deleted, until its replacement exists. The
	// value is a LastRemediationStatus as JSON.
	//
	// Set by Drover on: control plane.
	RemediationInProgressAnnotation = "controlplane.cluster.x-k8s.io/remediation-in-progress"
)

// Annotations of a server's Machine.
const (
	// ServerConfigurationAnnotation contains the serverConfig that the Machine was created with, as JSON. If the
	// annotation differs from the spec, the Machine is outdated. Without it, serverConfig is not compared.
	//
	// Set by Drover on: Machine.
	ServerConfigurationAnnotation = "controlplane.cluster.x-k8s.io/rke2-server-configuration"

	// RegistrationAnnotation contains the registration method that the Machine was created with. For the method
	// address, "=" and the address follow. Another registration outdates only a Machine that has not joined. A Machine
	// without the annotation is adopted, and Drover adds the annotation from the current spec.
	//
	// Set by Drover on: Machine.
	RegistrationAnnotation = "rke2.controlplane.cluster.x-k8s.io/registration"

	// MadeByAnnotation, with the value [MadeByDrover], records that Drover created the Machine. A Machine without the
	// annotation is adopted: settings that CAPRKE2 accepts but ignores are not in effect on its node.
	//
	// Set by Drover on: Machine.
	MadeByAnnotation = "rke2.controlplane.cluster.x-k8s.io/made-by"
	// MadeByDrover is the value of MadeByAnnotation.
	MadeByDrover = "drover"

	// RemediationForAnnotation records the unhealthy server that this server replaces, for the limits of
	// spec.remediation. The value is a LastRemediationStatus as JSON.
	//
	// Set by Drover on: Machine.
	RemediationForAnnotation = "controlplane.cluster.x-k8s.io/remediation-for"

	// CreatedAtAnnotation contains when the object was first created (RFC 3339). A move to another management cluster
	// gives every object a new creation timestamp.
	//
	// Set by Drover on: Machine, RKE2Restore, RKE2Rotation.
	CreatedAtAnnotation = "rke2.controlplane.cluster.x-k8s.io/created-at"

	// SequenceAnnotation contains a whole number, by default 0. Of two Machines, the one with the higher number got its
	// configuration later, at its creation or in place. Drover recognizes a revert by this order.
	//
	// Set by Drover on: Machine.
	SequenceAnnotation = "rke2.controlplane.cluster.x-k8s.io/sequence"

	// DeletedAtAnnotation contains the first deletion timestamp of a Machine (RFC 3339). A move to another management
	// cluster loses the timestamp, and Drover then deletes the Machine again.
	//
	// Set by Drover on: Machine.
	DeletedAtAnnotation = "rke2.controlplane.cluster.x-k8s.io/deleted-at"

	// ReplacementAnnotation contains the name of the Machine that Drover created while all Machines were being deleted.
	// The change wakes the Machine controller, and Drover never reads the annotation.
	//
	// Set by Drover on: Machine.
	ReplacementAnnotation = "rke2.controlplane.cluster.x-k8s.io/replacement"

	// PreTerminateHookCleanupAnnotation keeps the host after the drain, until etcd no longer lists its member. Drover
	// restores a lost hook.
	//
	// Set by Drover on: Machine.
	PreTerminateHookCleanupAnnotation = "pre-terminate.delete.hook.machine.cluster.x-k8s.io/rke2-cleanup"

	// PreTerminateHookDrainNeedsServerAnnotation keeps the host of a worker while the Machines of all servers are deleted,
	// because Cluster API drains no Node in that time.
	//
	// Set by Drover on: Machine.
	PreTerminateHookDrainNeedsServerAnnotation = "pre-terminate.delete.hook.machine.cluster.x-k8s.io/rke2-drain-needs-server"

	// PreDrainHookDrainNeedsServerAnnotation comes and goes with [PreTerminateHookDrainNeedsServerAnnotation]. It holds the
	// drain of a worker until a restore has ended, and no budget counts a pod of the previous servers.
	//
	// Set by Drover on: Machine.
	PreDrainHookDrainNeedsServerAnnotation = "pre-drain.delete.hook.machine.cluster.x-k8s.io/rke2-drain-needs-server"

	// PreDrainHookLoadBalancerExclusionAnnotation blocks the drain until the server may leave and is removed from the
	// load balancers. Drover restores a lost hook.
	//
	// Set by Drover on: Machine.
	PreDrainHookLoadBalancerExclusionAnnotation = "pre-drain.delete.hook.machine.cluster.x-k8s.io/rke2-lb-exclusion"
)

// Annotations of changes in place.
const (
	// InPlaceAnnotation contains the mode for changes of the workers in place: [InPlaceNever], [InPlacePrefer] or
	// [InPlaceRequire]. Defaults to spec.rollout.inPlace.mode of the control plane. See
	// docs/operate/in-place-workers.md.
	//
	// Set by you on: MachineDeployment.
	InPlaceAnnotation = "rke2.controlplane.cluster.x-k8s.io/in-place"

	// ChangeAnnotation contains the step and the state of the Machine's change in place, as JSON.
	//
	// Set by Drover on: Machine, also of a worker.
	ChangeAnnotation = "rke2.controlplane.cluster.x-k8s.io/change"

	// RevertedChangeAnnotation contains the record of a reverted change while a renewal of certificates or a restore
	// uses [ChangeAnnotation]. Afterwards, the record moves back.
	//
	// Set by Drover on: Machine, also of a worker.
	RevertedChangeAnnotation = "rke2.controlplane.cluster.x-k8s.io/reverted-change"

	// ChangedAtAnnotation contains when the last applied change in place was created (RFC 3339), by the clock of the
	// management cluster's API server.
	//
	// Set by Drover on: Machine.
	ChangedAtAnnotation = "rke2.controlplane.cluster.x-k8s.io/changed-at"

	// LoadBalancerExcludedAtAnnotation contains when Drover removed the Node from external load balancers. After a
	// restart, Drover removes the label only from a Node with this annotation.
	//
	// Set by Drover on: Node.
	LoadBalancerExcludedAtAnnotation = "rke2.controlplane.cluster.x-k8s.io/load-balancer-excluded-at"

	// LeavingMachineAnnotation contains the name of the deleted Machine whose server leaves from the Node. Another
	// Machine with this Node has inherited the Node.
	//
	// Set by Drover on: Node.
	LeavingMachineAnnotation = "rke2.controlplane.cluster.x-k8s.io/leaving-machine"

	// CordonedAnnotation records that Drover has cordoned the Node for a change in place. Drover uncordons no other
	// Node.
	//
	// Set by Drover on: Node.
	CordonedAnnotation = "rke2.controlplane.cluster.x-k8s.io/cordoned"
)

// Annotations that RKE2 reads and writes on a server's Node.
const (
	// EtcdRemoveAnnotation, with the value "true", requests that RKE2 removes the etcd member and stops the static pods
	// of the server.
	//
	// Set by Drover on: Node.
	EtcdRemoveAnnotation = "etcd.rke2.cattle.io/remove"
	// EtcdRemovedNodeNameAnnotation contains the name of the etcd member after RKE2 has removed the member. A member
	// that a reset of etcd has dropped does not have the annotation.
	//
	// Set by RKE2 on: Node.
	EtcdRemovedNodeNameAnnotation = "etcd.rke2.cattle.io/removed-node-name"
	// EtcdNodeNameAnnotation contains the name of the node's etcd member: the node name, a dash, eight hex digits.
	// Drover matches a member to its Machine by this name.
	//
	// Set by RKE2 on: Node.
	EtcdNodeNameAnnotation = "etcd.rke2.cattle.io/node-name"
	// EtcdNodeAddressAnnotation contains the address of the node's etcd member. No decision of Drover depends on the
	// address.
	//
	// Set by RKE2 on: Node.
	EtcdNodeAddressAnnotation = "etcd.rke2.cattle.io/node-address"
)

// Field managers of server-side apply. The names are those of the existing RKE2 provider, so that the fields of an
// adopted cluster keep their owner.
const (
	// FieldManager owns the applied fields of Machines.
	FieldManager = "rke2controlplane"
	// MetadataFieldManager owns the applied labels and annotations of infrastructure machines and RKE2Configs.
	MetadataFieldManager = "rke2controlplane-metadata"
)

// S3ConfigSecretName is a Secret in the namespace kube-system of a workload cluster. The servers read the bucket and
// the credentials for snapshots from the Secret, so that the bootstrap data do not contain the credentials.
const S3ConfigSecretName = "rke2-etcd-snapshot-s3-config"

// BackupAccepted is the value of FromBackupAnnotation that ends the comparison.
const BackupAccepted = "accepted"
