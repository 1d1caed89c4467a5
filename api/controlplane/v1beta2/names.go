package v1beta2

// Finalizers of an RKE2ControlPlane.
const (
	// RKE2ControlPlaneFinalizer blocks the deletion of a control plane until all its Machines are deleted.
	RKE2ControlPlaneFinalizer = "rke2.controlplane.cluster.x-k8s.io"

	// RKE2ControlPlaneLegacyFinalizer is a misspelled finalizer on old objects. Drover only removes the finalizer.
	RKE2ControlPlaneLegacyFinalizer = "rke2.controleplane.cluster.x-k8s.io"
)

// Annotations of an RKE2ControlPlane.
const (
	// FirstServerByAnnotation, with the value FirstServerByDrover, records that Drover created the first server of the
	// cluster. Drover writes the annotation in the same request that starts the creation of the first server, and never
	// changes it. A control plane without the annotation is adopted. Some settings must be equal on all servers, but
	// other providers ignored them, for example the Cluster's serviceDomain. Drover applies such settings only if the
	// annotation exists. The record is an annotation because a move to another management cluster preserves annotations
	// but not the status. If the annotation is lost, Drover restores the annotation from the existence of the agent
	// token's Secret.
	FirstServerByAnnotation = "rke2.controlplane.cluster.x-k8s.io/first-server-by"
	// FirstServerByDrover is the value of FirstServerByAnnotation.
	FirstServerByDrover = "drover"

	// InitializedAnnotation, with the value "true", records that the API server of the first server has responded. The
	// status contains the same information, but a move to another management cluster does not preserve the status.
	// Without the annotation, a running cluster with an unreachable API server would look like a cluster that never
	// started.
	InitializedAnnotation = "rke2.controlplane.cluster.x-k8s.io/initialized"

	// LegacyAnnotation marks a cluster whose etcd certificate authorities were not created by the provider. Drover can
	// access etcd only after the servers, or a user, have provided the certificate authorities.
	LegacyAnnotation = "controlplane.cluster.x-k8s.io/legacy"

	// LoadBalancerExclusionAnnotation, with the value "false", disables the removal of a server from external load
	// balancers before the drain. Defaults to "true".
	LoadBalancerExclusionAnnotation = "rke2.controlplane.cluster.x-k8s.io/load-balancer-exclusion"

	// RemediateSingleServerAnnotation, with the value "true", allows the replacement of the only server of a control
	// plane if a MachineHealthCheck marks the server as unhealthy. Drover replaces the server only if no data can be
	// lost: its etcd member is healthy, or the data are in an external datastore.
	RemediateSingleServerAnnotation = "rke2.controlplane.cluster.x-k8s.io/remediate-single-server"

	// RestartedAtAnnotation contains a time (RFC 3339). Once the time has passed, Drover replaces servers that were
	// created before that time, as with spec.rollout.after. The annotation serves for a manual restart, like kubectl
	// rollout restart. Cluster API uses the same annotation for MachineDeployments.
	RestartedAtAnnotation = "cluster.x-k8s.io/restartedAt"

	// HoldRolloutAnnotation, with any value, pauses the replacement of outdated servers. The value is the reason for
	// operators. status.rollout lists the outdated servers. A replacement that has begun continues.
	HoldRolloutAnnotation = "rke2.controlplane.cluster.x-k8s.io/hold-rollout"

	// AcceptedTemplatesAnnotation contains names of infrastructure templates, separated by commas. A server that was
	// created from one of these templates is not outdated because the spec names another template of the same kind.
	AcceptedTemplatesAnnotation = "rke2.controlplane.cluster.x-k8s.io/accepted-templates"

	// IgnoredChartsAnnotation contains names of RKE2's HelmCharts, separated by commas. A change in place does not wait
	// for these charts between two servers.
	IgnoredChartsAnnotation = "rke2.controlplane.cluster.x-k8s.io/ignored-charts"

	// RolloutOrderAnnotation contains a whole number. Under a limit of concurrent rollouts, control planes with a lower
	// number get a place first. With waves, the number is the wave. Defaults to 0. With the value RolloutOrderUnlimited,
	// neither applies.
	RolloutOrderAnnotation = "rke2.controlplane.cluster.x-k8s.io/rollout-order"
	// RolloutOrderUnlimited is the value of RolloutOrderAnnotation for a control plane that neither needs nor occupies a
	// place.
	RolloutOrderUnlimited = "unlimited"

	// RolloutPlaceAnnotation records that the control plane has a place among the concurrent rollouts.
	RolloutPlaceAnnotation = "rke2.controlplane.cluster.x-k8s.io/rollout-place"

	// RolloutChangeAnnotation contains a digest of the change for which the control plane has taken its rollout slot.
	RolloutChangeAnnotation = "rke2.controlplane.cluster.x-k8s.io/rollout-change"

	// RolloutFromAnnotation contains a digest of the servers' configuration before the last rollout that took a place. A
	// change back to that configuration is a revert, and needs no place.
	RolloutFromAnnotation = "rke2.controlplane.cluster.x-k8s.io/rollout-from"

	// RestoreAnnotation contains the name of the RKE2Restore that deletes or has deleted the servers. The same annotation
	// of a Machine means that the server starts with the restored data.
	RestoreAnnotation = "rke2.controlplane.cluster.x-k8s.io/restore"

	// EndedOperationsAnnotation lists the latest operations that have ended, as JSON. An operation in the list never runs
	// again, even if its object and its record were deleted.
	EndedOperationsAnnotation = "rke2.controlplane.cluster.x-k8s.io/ended-operations"

	// RemediationInProgressAnnotation contains a LastRemediationStatus as JSON, from the deletion of an unhealthy
	// server until the creation of its replacement.
	RemediationInProgressAnnotation = "controlplane.cluster.x-k8s.io/remediation-in-progress"
)

// Annotations of a server's Machine.
const (
	// ServerConfigurationAnnotation contains the serverConfig that the Machine was created with, as JSON. If the
	// annotation differs from the spec, the Machine is outdated. A Machine without the annotation is up-to-date.
	ServerConfigurationAnnotation = "controlplane.cluster.x-k8s.io/rke2-server-configuration"

	// RegistrationAnnotation contains the registration method that the Machine was created with. For the method
	// address, "=" and the address follow. If the annotation differs from the spec, the Machine is outdated. A Machine
	// without the annotation is adopted, and Drover adds the annotation from the current spec.
	RegistrationAnnotation = "rke2.controlplane.cluster.x-k8s.io/registration"

	// MadeByAnnotation, with the value MadeByDrover, records that Drover created the Machine. A Machine without the
	// annotation is adopted: settings that other providers accept but ignore are not in effect on its node.
	MadeByAnnotation = "rke2.controlplane.cluster.x-k8s.io/made-by"
	// MadeByDrover is the value of MadeByAnnotation.
	MadeByDrover = "drover"

	// RemediationForAnnotation, on a replacement, contains the LastRemediationStatus of the replaced server as JSON.
	RemediationForAnnotation = "controlplane.cluster.x-k8s.io/remediation-for"

	// CreatedAtAnnotation contains when a Machine, an RKE2Restore or an RKE2Rotation was first created (RFC 3339). A move
	// to another management cluster gives every object a new creation timestamp.
	CreatedAtAnnotation = "rke2.controlplane.cluster.x-k8s.io/created-at"

	// SequenceAnnotation contains a whole number. Of two Machines, the one with the higher number got its configuration
	// later, at its creation or in place. A Machine without the annotation has the number 0.
	SequenceAnnotation = "rke2.controlplane.cluster.x-k8s.io/sequence"

	// DeletedAtAnnotation contains the first deletion timestamp of a Machine (RFC 3339). A move to another management
	// cluster loses the timestamp, and Drover then deletes the Machine again.
	DeletedAtAnnotation = "rke2.controlplane.cluster.x-k8s.io/deleted-at"

	// ReplacementAnnotation contains the name of the Machine that Drover created while all Machines were being deleted.
	// Drover never reads the annotation.
	ReplacementAnnotation = "rke2.controlplane.cluster.x-k8s.io/replacement"

	// PreTerminateHookCleanupAnnotation blocks the deletion of a Machine after the drain until its etcd member is
	// removed.
	PreTerminateHookCleanupAnnotation = "pre-terminate.delete.hook.machine.cluster.x-k8s.io/rke2-cleanup"

	// PreDrainHookLoadBalancerExclusionAnnotation blocks the deletion of a Machine before the drain until the server
	// may leave and is removed from the load balancers.
	PreDrainHookLoadBalancerExclusionAnnotation = "pre-drain.delete.hook.machine.cluster.x-k8s.io/rke2-lb-exclusion"
)

// Annotations of changes in place.
const (
	// InPlaceAnnotation, on a MachineDeployment, contains an InPlaceMode for its workers. Defaults to
	// spec.rollout.inPlace.mode of the control plane.
	InPlaceAnnotation = "rke2.controlplane.cluster.x-k8s.io/in-place"

	// ChangeAnnotation, on a Machine, contains the step and the state of the Machine's change in place, as JSON.
	ChangeAnnotation = "rke2.controlplane.cluster.x-k8s.io/change"

	// ChangedAtAnnotation, on a Machine, contains when the last applied change in place was created (RFC 3339), by the
	// clock of the management cluster's API server.
	ChangedAtAnnotation = "rke2.controlplane.cluster.x-k8s.io/changed-at"

	// LoadBalancerExcludedAtAnnotation, on a Node, contains when Drover removed the Node from external load balancers.
	// After a restart, Drover removes the label only from a Node with this annotation.
	LoadBalancerExcludedAtAnnotation = "rke2.controlplane.cluster.x-k8s.io/load-balancer-excluded-at"

	// CordonedAnnotation, on a Node, records that Drover has cordoned the Node. Drover uncordons no other Node.
	CordonedAnnotation = "rke2.controlplane.cluster.x-k8s.io/cordoned"
)

// Annotations that RKE2 reads and writes on a server's Node.
const (
	// EtcdRemoveAnnotation, with the value "true", requests that RKE2 removes the node's etcd member.
	EtcdRemoveAnnotation = "etcd.rke2.cattle.io/remove"
	// EtcdRemovedNodeNameAnnotation contains the name of the etcd member after RKE2 has removed the member.
	EtcdRemovedNodeNameAnnotation = "etcd.rke2.cattle.io/removed-node-name"
	// EtcdNodeNameAnnotation contains the name of the node's etcd member: the node name, a dash, eight hex digits.
	EtcdNodeNameAnnotation = "etcd.rke2.cattle.io/node-name"
	// EtcdNodeAddressAnnotation contains the address of the node's etcd member.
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
