package cri

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// lostExitCode is what containerd reports for a container that ran when the machine lost power.
const lostExitCode = 255

// record is what the disk keeps of a started container. Without the record, the kubelet would start a container of a pod
// with restartPolicy Never again after a power loss.
type record struct {
	Sandbox *runtimeapi.PodSandboxStatus
	Status  *runtimeapi.ContainerStatus
}

// save writes the record of the container, unless the container was removed.
func (c *container) save() {
	c.recording.Lock()
	defer c.recording.Unlock()
	if c.recordFile == "" {
		return
	}
	data, err := json.Marshal(record{Sandbox: c.pod, Status: c.status()})
	if err == nil {
		err = writeDurably(c.recordFile+".new", data)
	}
	if err == nil {
		err = os.Rename(c.recordFile+".new", c.recordFile)
	}
	if err != nil {
		c.log.Error("not recorded", "err", err)
	}
}

// writeDurably syncs the file, as containerd does with its records.
func writeDurably(path string, data []byte) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	_, err = file.Write(data)
	return errors.Join(err, file.Sync(), file.Close())
}

// forget removes the record of the container.
func (c *container) forget() {
	c.recording.Lock()
	defer c.recording.Unlock()
	if err := os.Remove(c.recordFile); err != nil && !errors.Is(err, fs.ErrNotExist) {
		c.log.Error("record not removed", "err", err)
	}
	c.recordFile = ""
}

// recordFile returns the path of a container's record, empty if the server keeps no records.
func (s *service) recordFile(id string) string {
	if s.stateDir == "" {
		return ""
	}
	return filepath.Join(s.stateDir, id+".json")
}

// restore adds the containers of an earlier server, as ended containers in stopped sandboxes.
func (s *service) restore() error {
	if s.stateDir == "" {
		return nil
	}
	files, err := filepath.Glob(s.recordFile("*"))
	if err := errors.Join(err, os.MkdirAll(s.stateDir, 0o700)); err != nil {
		return fmt.Errorf("directory of containers: %w", err)
	}
	for _, file := range files {
		var r record
		data, err := os.ReadFile(file)
		if err := errors.Join(err, json.Unmarshal(data, &r)); err != nil {
			return fmt.Errorf("read %s: %w", file, err)
		}
		was := r.Status
		ended := &process{done: make(chan struct{}), exitCode: was.ExitCode, finished: was.FinishedAt}
		if was.State != runtimeapi.ContainerState_CONTAINER_EXITED {
			ended.exitCode, ended.finished = lostExitCode, now()
		}
		close(ended.done)
		r.Sandbox.State = runtimeapi.PodSandboxState_SANDBOX_NOTREADY
		s.sandboxes[r.Sandbox.Id] = r.Sandbox
		s.containers[was.Id] = &container{
			id: was.Id, sandbox: r.Sandbox.Id, recordFile: file, logs: &logFile{path: was.LogPath}, log: s.log,
			created: was.CreatedAt, started: was.StartedAt, process: ended,
			config: &runtimeapi.ContainerConfig{
				Metadata: was.Metadata, Image: was.Image, Labels: was.Labels, Annotations: was.Annotations, Mounts: was.Mounts,
			},
		}
	}
	return nil
}
