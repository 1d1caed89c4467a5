package guest

import (
	"context"
	"errors"
	"slices"
)

// job is a start of a service that has not ended. Like a job of systemd, a job continues without its client.
type job struct {
	name     string
	settings unitSettings
	// earlier are the jobs that the job waits for, because of After= and Before=.
	earlier []*job
	// stopped ends when the service is to stop.
	stopped context.Context
	stop    context.CancelFunc
	done    chan struct{}
}

var errCanceled = errors.New("the job was canceled")

// enqueue creates the job for a start. The caller passes the job to carryOut.
func (m *manager) enqueue(name string) *job {
	j := &job{name: name, done: make(chan struct{})}
	// A unit that can't be read has no order. The start reports the error.
	j.settings, _ = readUnit(name)
	j.stopped, j.stop = context.WithCancel(context.Background())
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, other := range m.jobs {
		if slices.Contains(j.settings.after, other.name) || slices.Contains(other.settings.before, name) {
			j.earlier = append(j.earlier, other)
		}
	}
	m.jobs = append(m.jobs, j)
	return j
}

// carryOut starts a service after the end of the earlier jobs, even if an earlier job has failed.
func (m *manager) carryOut(j *job, s service) error {
	defer func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.jobs = slices.DeleteFunc(m.jobs, func(other *job) bool { return other == j })
		j.stop()
		close(j.done)
	}()
	for _, other := range j.earlier {
		select {
		case <-other.done:
		case <-j.stopped.Done():
		}
	}
	if j.stopped.Err() != nil {
		return errCanceled
	}
	return m.launch(j.stopped, s)
}

// start starts a service, and returns when the job has ended.
func (m *manager) start(s service) error { return m.carryOut(m.enqueue(s.Status().Name), s) }

// act starts, stops or restarts a service.
func (m *manager) act(s service, verb string) error {
	if verb == "start" {
		return m.start(s)
	}
	name := s.Status().Name
	m.mu.Lock()
	for _, j := range m.jobs {
		if j.name == name {
			j.stop()
		}
	}
	m.mu.Unlock()
	if err := s.Stop(context.Background()); err != nil || verb == "stop" {
		return err
	}
	return m.start(s)
}
