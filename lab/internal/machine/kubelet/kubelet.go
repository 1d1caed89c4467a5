// Package kubelet contains the settings of kubelets on machines of the lab.
package kubelet

import (
	"time"

	kubeletconfig "k8s.io/kubelet/config/v1beta1"
	"k8s.io/utils/ptr"
)

// Intervals at which the kubelet checks its pods. RKE2 sets 5 s for files and 30 s for all others. The lab
// checks more often to shorten scenarios.
const (
	fileCheck = 2 * time.Second
	syncEvery = 2 * time.Second
)

// Adapt disables settings that a machine without its own cgroups can't support.
func Adapt(c *kubeletconfig.KubeletConfiguration) {
	c.PodLogsDir = "/var/log/pods"
	c.VolumePluginDir = "/var/lib/kubelet/volumeplugins"
	c.CgroupsPerQOS = ptr.To(false)
	c.EnforceNodeAllocatable = []string{"none"}
	c.FailCgroupV1 = ptr.To(false)
	c.MakeIPTablesUtilChains = ptr.To(false)
	c.LocalStorageCapacityIsolation = ptr.To(false)
	c.ResolverConfig = ptr.To("")
	c.ImageGCHighThresholdPercent = ptr.To(int32(100))
	c.EvictionHard = map[string]string{"memory.available": "0%", "nodefs.available": "0%", "nodefs.inodesFree": "0%", "imagefs.available": "0%", "imagefs.inodesFree": "0%"}
	c.EvictionMinimumReclaim = nil
	if c.FeatureGates == nil {
		c.FeatureGates = map[string]bool{}
	}
	c.FeatureGates["KubeletInUserNamespace"] = true
	c.FileCheckFrequency.Duration = fileCheck
	c.SyncFrequency.Duration = syncEvery
}

// Folders are the directories that a kubelet with these settings requires.
var Folders = []string{"/var/log/pods", "/var/log/containers", "/var/lib/kubelet"}
