package bootstrap

import (
	"net"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/minio/minio-go/v7/pkg/s3utils"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/apimachinery/pkg/util/validation/field"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/schedule"
)

// ipAddress validates one IP address of a value. The result is nil if the address is invalid.
func ipAddress(v value, text string) net.IP {
	ip := net.ParseIP(text)
	if ip == nil {
		v.refuse(text, "RKE2 does not start, because %q is not an IP address: use an address without a prefix length, a port and spaces", text)
	}
	return ip
}

// ipAddresses validates addresses with commas between them. RKE2 removes no spaces around a comma.
func ipAddresses(v value) {
	for item := range strings.SplitSeq(v.text, ",") {
		ipAddress(v, item)
	}
}

func advertiseAddress(v value) {
	if ip := ipAddress(v, strings.TrimSpace(v.text)); ip.IsLoopback() || ip.IsLinkLocalUnicast() || ip.IsMulticast() {
		v.warn(v.text, "Pods can't reach the API server at this address: use an address of the host in the network of the nodes")
	}
}

// alternativeNames validates names for a certificate. RKE2 splits at commas, and takes all ASCII text for a DNS name.
func alternativeNames(v value) {
	for name := range strings.SplitSeq(v.text, ",") {
		if strings.ContainsFunc(name, func(r rune) bool { return r > unicode.MaxASCII }) {
			v.refuse(name, "RKE2 can't create a certificate with this name: use ASCII, and Punycode (xn--) for international names")
		} else if name != "" && !IsHost(strings.TrimPrefix(name, "*.")) {
			v.warn(name, "has no effect: use a host name or an address, without a scheme and a port")
		}
	}
}

func portRange(v value) {
	if _, err := utilnet.ParsePortRange(v.text); err != nil {
		v.refuse(v.text, "RKE2 does not start with this range of ports: use a range such as 30000-32767, with ports up to 65535")
	}
}

var domainCharacters = regexp.MustCompile(`^[\w.-]+$`)

func clusterDomain(v value) {
	const text = "names of Services can't be resolved in this domain: use a DNS name such as cluster.local"
	if !domainCharacters.MatchString(v.text) {
		v.refuse(v.text, text)
	} else if !IsHost(v.text) {
		v.warn(v.text, text)
	}
}

// cloudProvider only warns, because releases of RKE2 add names. The kubelet accepts only external, and RKE2 translates the
// other names (rancher/rke2: pkg/cli/cmds, validateCloudProvider).
func cloudProvider(v value) {
	known := []string{"external", "aws", "harvester", "ovirt", "rancher-vsphere"}
	if !slices.Contains(known, v.text) {
		v.warn(v.text, "the kubelet does not start unless RKE2 knows this name: the usual names are %s", strings.Join(known, ", "))
	}
}

// The rules for snapshots only warn, because a cluster runs without snapshots.

func snapshotSchedule(v value) {
	if _, err := schedule.Parse(v.text); err != nil {
		v.warn(v.text, "RKE2 takes no snapshots: use five fields such as \"0 */6 * * *\": %v", err)
	}
}

func snapshotName(v value) {
	if strings.Contains(v.text, "/") {
		v.warn(v.text, "snapshots fail or are never deleted, because the name is part of a file name: use a name without /")
	}
}

func retention(v value) {
	if strings.HasPrefix(v.text, "-") {
		v.warn(v.text, "RKE2 deletes no snapshots: use the number of snapshots to keep")
	}
}

var bucketRules = map[string]func(value){
	"etcd-s3-endpoint": bucketEndpoint, "etcd-s3-bucket": bucketName, "etcd-s3-region": bucketRegion, "etcd-s3-folder": bucketFolder,
}

func bucketValues(v value, s3 *controlplanev1.EtcdS3) {
	if s3 == nil {
		return
	}
	v.child("endpoint").check(s3.Endpoint, "", bucketEndpoint)
	v.child("bucket").check(s3.Bucket, "", bucketName)
	v.child("region").check(s3.Region, "", bucketRegion)
	v.child("folder").check(s3.Folder, "", bucketFolder)
}

func bucketName(v value) {
	if err := s3utils.CheckValidBucketName(v.text); err != nil {
		v.refuseNew(v.text, "no snapshot reaches the bucket: use only the name of the bucket, and folder for a path: %v", err)
	}
}

func bucketRegion(v value) {
	if strings.ContainsAny(v.text, "/, \t\r\n") {
		v.warn(v.text, "the endpoint may refuse the signatures of requests: use a name such as eu-central-1")
	}
}

func bucketFolder(v value) {
	if strings.Contains(v.text, "://") || slices.Contains(strings.Split(v.text, "/"), "..") {
		v.warn(v.text, "is not a folder: use a path inside the bucket, such as clusters/production")
	}
}

func bucketEndpoint(v value) {
	if IsHost(withoutPort(v.text)) || IsHost(v.text) {
		return
	}
	v.shown = field.OmitValueType{}
	withoutPassword := v.text[strings.LastIndex(v.text, "@")+1:]
	v.refuseNew(v.text, "%q is not a host, so no snapshot reaches the bucket: use the host and the port, without https:// and without a path", withoutPassword)
}
