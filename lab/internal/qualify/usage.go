package qualify

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

const (
	samplePeriod = 2 * time.Second
	// tick is the unit of times in /proc.
	tick = 10 * time.Millisecond
)

// usage is what the processes of a command have used.
type usage struct {
	cpu time.Duration
	// memory is the peak of the memory that no file backs, in MiB.
	memory int
}

// meter samples a process with its descendants until stop is called. The kernel's own sum lacks the processes that end
// with a namespace, which are most of a lab.
func meter(pid int) (stop func() usage) {
	done, result := make(chan struct{}), make(chan usage)
	go func() {
		var total, previous usage
		for {
			now := sample(pid)
			total = usage{cpu: total.cpu + max(now.cpu-previous.cpu, 0), memory: max(total.memory, now.memory)}
			previous = now
			select {
			case <-done:
				result <- total
				return
			case <-time.After(samplePeriod):
			}
		}
	}()
	return func() usage {
		close(done)
		return <-result
	}
}

// sample returns the present sums of a process and its descendants. A process that ends meanwhile is left out.
func sample(root int) usage {
	// The indexes of ppid and utime after the name, in proc_pid_stat(5). Three more times follow utime.
	const parentField, timeField, times = 1, 11, 4
	children, cpu := map[string][]string{}, map[string]time.Duration{}
	files, _ := filepath.Glob("/proc/[0-9]*/stat")
	for _, file := range files {
		stat, _ := os.ReadFile(file)
		fields := strings.Fields(string(stat[strings.LastIndexByte(string(stat), ')')+1:]))
		if len(fields) < timeField+times {
			continue
		}
		pid := filepath.Base(filepath.Dir(file))
		children[fields[parentField]] = append(children[fields[parentField]], pid)
		for _, field := range fields[timeField : timeField+times] {
			ticks, _ := strconv.Atoi(field)
			cpu[pid] += time.Duration(ticks) * tick
		}
	}
	var sum usage
	pages := 0
	for queue := []string{strconv.Itoa(root)}; len(queue) > 0; queue = queue[1:] {
		pid := queue[0]
		sum.cpu, pages, queue = sum.cpu+cpu[pid], pages+anonymousPages(pid), append(queue, children[pid]...)
	}
	sum.memory = pages * os.Getpagesize() >> 20
	return sum
}

func anonymousPages(pid string) int {
	var size, resident, shared int
	statm, _ := os.ReadFile("/proc/" + pid + "/statm")
	_, _ = fmt.Sscan(string(statm), &size, &resident, &shared)
	return resident - shared
}
