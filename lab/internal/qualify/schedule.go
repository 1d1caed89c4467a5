package qualify

import (
	"cmp"
	"slices"
	"time"

	"github.com/drover-project/drover/lab/internal/capacity"
)

// Room is what a computer has, or what a check takes of it.
type Room struct {
	// Labs is a number of small labs.
	Labs  int
	Cores float64
	// Memory is in MiB.
	Memory int
}

func (r Room) minus(taken Room) Room {
	return Room{r.Labs - taken.Labs, r.Cores - taken.Cores, r.Memory - taken.Memory}
}

func (r Room) holds(other Room) bool {
	const rounding = 1e-6
	return other.Labs <= r.Labs && other.Cores <= r.Cores+rounding && other.Memory <= r.Memory
}

// job is a check as the scheduler sees it.
type job struct {
	Check
	takes Room
	// left is how long the check is likely to run from now on.
	left time.Duration
}

// job returns what a check is likely to take of a computer, judged by its last pass.
func (r *Result) job(c Check, computer Room) job {
	j := job{Check: c, takes: computer, left: r.estimate(c)}
	if c.Size == Alone {
		return j
	}
	record, cores := r.Record(c.Name), c.MaxCores
	if record.CPUSeconds > 0 {
		cores = min(max(float64(record.CPUSeconds)/j.left.Seconds(), c.MinCores), c.MaxCores)
	}
	// The samples lack the files that a lab keeps in memory.
	memory := max(cmp.Or(record.MemoryMiB, capacity.LabMemory), c.Size*capacity.LabMemory)
	j.takes = Room{min(c.Size, computer.Labs), min(cores, computer.Cores), min(memory, computer.Memory)}
	return j
}

// next returns the index of the first job that has room beside the running ones, or -1. No job overtakes one that needs
// all processors, which would otherwise wait until the end.
func next(queue, running []job, computer Room) int {
	free, building := computer, false
	for _, j := range running {
		free, building = free.minus(j.takes), building || j.Builds
	}
	for i, j := range queue {
		clashes := j.Builds && building
		if free.holds(j.takes) && !clashes {
			return i
		}
		if j.takes.Cores >= computer.Cores {
			break
		}
	}
	return -1
}

// finish returns the time until all jobs have ended, if each takes as long as expected.
func finish(queue, running []job, computer Room) time.Duration {
	queue, running = slices.Clone(queue), slices.Clone(running)
	var elapsed time.Duration
	for {
		for i := next(queue, running, computer); i >= 0; i = next(queue, running, computer) {
			running = append(running, queue[i])
			queue = slices.Delete(queue, i, i+1)
		}
		if len(running) == 0 {
			return elapsed
		}
		step := slices.MinFunc(running, func(a, b job) int { return cmp.Compare(a.left, b.left) }).left
		elapsed += step
		for i := range running {
			running[i].left -= step
		}
		running = slices.DeleteFunc(running, func(j job) bool { return j.left == 0 })
	}
}

// Duration returns how long some checks are likely to take by the clock, and their sum.
func (r *Result) Duration(checks []Check, computer Room) (clock, sum time.Duration) {
	queue := r.jobs(checks, computer)
	for _, j := range queue {
		sum += j.left
	}
	return finish(queue, nil, computer), sum
}

func (r *Result) jobs(checks []Check, computer Room) []job {
	var jobs []job
	for _, c := range checks {
		jobs = append(jobs, r.job(c, computer))
	}
	return jobs
}
