package file

import (
	"encoding/binary"
	"encoding/json"
	"regexp"
	"strconv"

	"go.etcd.io/etcd/api/v3/authpb"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
)

// Names in etcd's database (go.etcd.io/etcd/server/v3/storage/schema), the same
// since etcd 3.5.
const (
	// keyBucket contains every change of a key by revision.
	keyBucket = "key"
	// metaBucket and clusterBucket contain settings of the database and the cluster.
	metaBucket, clusterBucket = "meta", "cluster"
	alarmBucket               = "alarm"

	clusterVersion                          = "clusterVersion"
	scheduledCompaction, finishedCompaction = "scheduledCompactRev", "finishedCompactRev"
)

const (
	// revisionLength is the length of a revision. One more byte marks a deletion.
	revisionLength = 17
	// maxRevision leaves room to raise a revision.
	maxRevision = 1 << 62
	// maxValue is the limit for a value in bytes. By default, etcd accepts 1.5 MiB.
	maxValue = 32 << 20
)

var etcdVersion = regexp.MustCompile(`^[0-9]{1,4}[.][0-9]{1,4}[.][0-9]{1,4}$`)

// checkEntry refuses the entries at which etcd panics during its start, and the alarm
// CORRUPT. readChange checks the values of keyBucket.
func checkEntry(bucket string, key, value []byte) error {
	ok := true
	switch bucket {
	case keyBucket:
		isDeletion := len(key) == revisionLength+1 && key[revisionLength] == 't' && isRevision(key[:revisionLength])
		ok = isRevision(key) || isDeletion
	case alarmBucket:
		var alarm pb.AlarmMember
		ok = alarm.Unmarshal(key) == nil
		if ok && alarm.Alarm == pb.AlarmType_CORRUPT {
			return damage("etcd had the alarm CORRUPT, so the data of its members differed")
		}
	case metaBucket, clusterBucket, "auth":
		ok = isSetting(string(key), value)
	case "lease":
		// A lease is encoded as three integers, like the start of a ResponseHeader.
		ok = len(key) == 8 && new(pb.ResponseHeader).Unmarshal(value) == nil
	case "members":
		ok = isMemberID(key) && json.Valid(value)
	case "members_removed":
		ok = isMemberID(key)
	case "authUsers":
		ok = new(authpb.User).Unmarshal(value) == nil
	case "authRoles":
		ok = new(authpb.Role).Unmarshal(value) == nil
	}
	if !ok {
		return damage("etcd can't read an entry of the bucket " + bucket)
	}
	return nil
}

func isSetting(name string, value []byte) bool {
	switch name {
	case scheduledCompaction, finishedCompaction:
		return isRevision(value)
	case "consistent_index", "term", "authRevision":
		return len(value) == 8
	case "confState", "downgrade":
		return json.Valid(value)
	case clusterVersion, "storageVersion":
		return etcdVersion.Match(value)
	}
	return true
}

func isRevision(b []byte) bool {
	if len(b) != revisionLength || b[8] != '_' {
		return false
	}
	return binary.BigEndian.Uint64(b) < maxRevision && binary.BigEndian.Uint64(b[9:]) < maxRevision
}

func isMemberID(b []byte) bool {
	_, err := strconv.ParseUint(string(b), 16, 64)
	return err == nil
}
