package file

import (
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
	"sync/atomic"
	"time"

	"github.com/drover-project/drover/internal/operation/transfer"
)

// bbolt trusts its files: a damaged page causes a panic in a goroutine of bbolt, a
// memory fault or an endless loop. So only a child process opens databases.

// childVariable turns each program that contains this package into the child process.
const childVariable = "DROVER_READ_ETCD_SNAPSHOT"

// Exit codes of the child process.
const (
	// exitCrash is the code of Go's runtime for panics and faults.
	exitCrash  = 2
	exitMemory = 3
	exitTime   = 4
	// exitShare means that the database may be intact, but needs more memory than the manager can spare.
	exitShare = 5
)

// maxAnswer is the limit for the answer of the child process in bytes. 5,000 Nodes need about 1 MiB.
const maxAnswer = 8 << 20

// task is the input of the child process.
type task struct {
	// In is the path of a snapshot. If Out is set, the child writes a database there.
	In, Out string
	// Sealed replaces the bootstrap data in Out, unless empty.
	Sealed []byte
	// Nodes are those of Out.
	Nodes Nodes
	// Memory in bytes and processor time are far more than an intact database needs.
	// A slow disk or a busy host uses no processor time.
	Memory int64
	Time   time.Duration
	// Share is the most memory in bytes that the manager can spare, and Space the limit for Out. Zero means no limit.
	Share, Space int64
}

// answer is the output of the child process.
type answer struct {
	Facts Facts
	// Bootstraps is the number of keys with RKE2's bootstrap data.
	Bootstraps int
	// Damage describes a fault of the file, Failure any other error.
	Damage, Failure string
	// Outgrown stands for errOutgrown.
	Outgrown bool
}

// damage is an ErrDamaged with a cause. The cause never quotes the file.
type damage string

// Error implements error.
func (d damage) Error() string { return ErrDamaged.Error() + ": " + string(d) }

// Unwrap returns ErrDamaged.
func (damage) Unwrap() error { return ErrDamaged }

// executable is a variable for tests.
var executable = os.Executable

func newTask(in, out string, size int64) task {
	// The manifests set GOMEMLIMIT to the limit of the container, which includes the child.
	share := max(128<<20, debug.SetMemoryLimit(-1)/2)
	return task{In: in, Out: out, Memory: 128<<20 + size/32, Share: share, Time: time.Minute + time.Duration(size>>20)*time.Second}
}

// start starts the child process, which ends when input is closed. The system
// closes input when the parent ends.
func (t task) start(ctx context.Context) (child *exec.Cmd, input io.Closer, output io.Reader, err error) {
	program, err := executable()
	if err != nil {
		return nil, nil, nil, err
	}
	// The standard error is dropped, because bbolt's panics quote the data.
	child = exec.CommandContext(ctx, program)
	child.Env = []string{childVariable + "=1"}
	stdin, err := child.StdinPipe()
	if err != nil {
		return nil, nil, nil, err
	}
	if output, err = child.StdoutPipe(); err != nil {
		return nil, nil, nil, err
	}
	if err := child.Start(); err != nil {
		return nil, nil, nil, err
	}
	// If the child has ended, its exit code is the better error.
	_ = gob.NewEncoder(stdin).Encode(t)
	return child, stdin, output, nil
}

// run carries out the task in a child process.
func (t task) run(ctx context.Context) (answer, error) {
	release, err := transfer.Process(ctx)
	if err != nil {
		return answer{}, err
	}
	defer release()
	child, _, output, err := t.start(ctx)
	if err != nil {
		return answer{}, fmt.Errorf("failed to start the process that reads the snapshot: %w", err)
	}
	var started bool
	var a answer
	limited := &io.LimitedReader{R: output, N: maxAnswer}
	messages := gob.NewDecoder(limited)
	if messages.Decode(&started) == nil && messages.Decode(&a) == nil {
		_ = child.Process.Kill()
		_ = child.Wait()
		return a, a.err()
	}
	if limited.N == 0 {
		_ = child.Process.Kill()
		_ = child.Wait()
		return answer{}, damage(fmt.Sprintf("the names of the Nodes and the bootstrap data exceed the limit of %d MiB", maxAnswer>>20))
	}
	_ = child.Wait()
	switch code := child.ProcessState.ExitCode(); {
	case ctx.Err() != nil:
		return answer{}, ctx.Err()
	case started && code == exitCrash:
		return answer{}, damage("the pages of the database are inconsistent")
	case started && code == exitMemory:
		return answer{}, damage("reading the database exceeds the memory limit")
	case started && code == exitShare:
		return answer{}, fmt.Errorf("reading the database needs more than %d MiB of memory: raise the memory limit of the manager", t.Share>>20)
	case started && code == exitTime:
		return answer{}, damage("reading the database does not end")
	}
	// For example, the kernel has killed the child. That proves nothing about the file.
	return answer{}, fmt.Errorf("failed to read the snapshot: the process ended with %s", child.ProcessState)
}

func (a answer) err() error {
	switch {
	case a.Damage != "":
		return damage(a.Damage)
	case a.Outgrown:
		return errOutgrown
	case a.Failure != "":
		return errors.New(a.Failure)
	}
	return nil
}

func init() {
	if os.Getenv(childVariable) == "" {
		return
	}
	if serve() != nil {
		os.Exit(1)
	}
	os.Exit(0)
}

// serve is the main function of the child process.
func serve() error {
	var t task
	if err := gob.NewDecoder(os.Stdin).Decode(&t); err != nil {
		return err
	}
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		os.Exit(1)
	}()
	messages := gob.NewEncoder(os.Stdout)
	if err := messages.Encode(true); err != nil {
		return err
	}
	debug.SetGCPercent(25)
	debug.SetMaxStack(16 << 20)
	var memory atomic.Int64
	memory.Store(t.Memory)
	go t.watch(&memory)

	a, err := t.carryOut(func(bytes int64) { memory.Add(bytes) })
	if cause, ok := errors.AsType[damage](err); ok {
		a.Damage = string(cause)
	} else if err != nil {
		a.Failure = err.Error()
		a.Outgrown = errors.Is(err, errOutgrown)
	}
	return messages.Encode(a)
}

// carryOut runs in the child process. allow raises the memory limit.
func (t task) carryOut(allow func(bytes int64)) (answer, error) {
	d, err := openDatabase(t.In, allow)
	if err != nil {
		return answer{}, err
	}
	a, err := d.describe()
	if err != nil || t.Out == "" {
		return a, err
	}
	return answer{}, explainFull(d.writeCopy(t, a.Facts, time.Now()))
}

// watch ends the child process at its limits.
func (t task) watch(memory *atomic.Int64) {
	var stats runtime.MemStats
	for range time.Tick(20 * time.Millisecond) {
		if processorTime() > t.Time {
			os.Exit(exitTime)
		}
		runtime.ReadMemStats(&stats)
		if int64(stats.HeapAlloc) > memory.Load() {
			os.Exit(exitMemory)
		}
		if t.Share > 0 && int64(stats.HeapAlloc) > t.Share {
			os.Exit(exitShare)
		}
	}
}
