package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// threadTimes has the CPU time of each thread of a cluster, by its directory in /proc.
type threadTimes map[string]threadTime

type threadTime struct {
	name  string
	nanos float64
}

func readThreadTimes(cluster []*member) threadTimes {
	times := threadTimes{}
	for _, m := range cluster {
		check(m.running())
		threads, err := filepath.Glob(m.proc("task/*"))
		check(err)
		for _, thread := range threads {
			name, _ := os.ReadFile(filepath.Join(thread, "comm"))
			text, _ := os.ReadFile(filepath.Join(thread, "schedstat"))
			var nanos float64
			if _, err := fmt.Sscan(string(text), &nanos); err == nil { // else the thread has ended
				times[thread] = threadTime{strings.TrimRight(string(name), "\n#-0123456789"), nanos}
			}
		}
	}
	if len(times) == 0 {
		fail("this kernel has no /proc/PID/task/TID/schedstat")
	}
	return times
}

// since returns the nanoseconds since an earlier reading, by the name of the threads without their numbers.
func (now threadTimes) since(before threadTimes) map[string]float64 {
	nanos := map[string]float64{}
	for thread, time := range now {
		nanos[time.name] += time.nanos - before[thread].nanos
	}
	return nanos
}

func isCompiler(thread string) bool { return strings.Contains(thread, "CompilerThre") }

func isCollector(thread string) bool {
	return strings.HasPrefix(thread, "G1 ") || strings.HasPrefix(thread, "GC Thread")
}

// usage is what a cluster has needed for some requests.
type usage struct {
	requests float64
	nanos    map[string]float64 // by the name of the thread
}

// micros is the CPU time of a request without that of the JIT compiler, which ends after some time.
func (u usage) micros() float64 {
	return u.microsOf(func(name string) bool { return !isCompiler(name) })
}

// steadyMicros also leaves out the garbage collector. A run has only a few of its marking cycles, so chance decides
// how many.
func (u usage) steadyMicros() float64 { return u.micros() - u.microsOf(isCollector) }

func (u usage) microsOf(counts func(thread string) bool) (sum float64) {
	for name, nanos := range u.nanos {
		if counts(name) {
			sum += nanos
		}
	}
	return sum / u.requests / 1000
}

func (u *usage) add(more usage) {
	if u.nanos == nil {
		u.nanos = map[string]float64{}
	}
	u.requests += more.requests
	for name, nanos := range more.nanos {
		u.nanos[name] += nanos
	}
}
