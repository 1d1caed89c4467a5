//go:build !unix

package main

import "time"

// cpuTime returns zero, which means unknown.
func cpuTime() time.Duration { return 0 }
