package controlplane

// Messages of validation rules that the CRD of v1beta2 also contains, with the
// same text. Admission needs them as well, because the API server validates a
// request in another version only with the schema of that version.
const (
	versionRequired             = "version is required: set the RKE2 release of the servers, for example v1.36.3+rke2r1"
	replicasTooFew              = "replicas must be at least 1: a control plane without servers loses all data; to remove the control plane, delete the Cluster"
	infrastructureRefRequired   = "machineTemplate.spec.infrastructureRef is required: set the apiGroup, kind and name of the infrastructure machine template of the servers"
	multusWithoutCNI            = "cniMultusEnable requires cni, because Multus only adds networks to another CNI: set serverConfig.cni"
	registrationAddressRequired = "registrationAddress is required if registrationMethod is address: set the host name or address that nodes join through"
)
