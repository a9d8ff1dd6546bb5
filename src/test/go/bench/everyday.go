package main

import (
	"context"
	"flag"
	"fmt"
	"maps"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"
)

// everyday is the comparison under the load of an ordinary Kubernetes cluster: nodes renew their leases every 10 s, and
// pods come and go.
type everyday struct {
	options
	programs             string
	minutes, nodes, pods int
	minute, busy         time.Duration
	threads              bool
}

func everydayLoad(arguments []string) {
	var e everyday
	flags := flag.NewFlagSet("ops/bench --kubernetes", flag.ExitOnError)
	e.define(flags)
	flags.StringVar(&e.programs, "programs", "", "the directory of kube-apiserver")
	members := flags.Int("members", 0, "the size of the clusters; by default 3, and then 1")
	flags.IntVar(&e.minutes, "minutes", 11, "how long the ordinary load runs")
	flags.DurationVar(&e.minute, "minute", time.Minute, "the length of a row; another one is for testing this program")
	flags.IntVar(&e.nodes, "nodes", 300, "nodes, each of which renews its lease every 10 s")
	flags.IntVar(&e.pods, "pods", 5, "new pods a second")
	flags.DurationVar(&e.busy, "busy", 30*time.Second, "how long each API server then runs at its highest rate")
	flags.BoolVar(&e.threads, "threads", false, "also print the CPU time by thread in each minute")
	parse(flags, arguments)
	if *members < 0 || e.minutes < 1 || e.minute <= 0 || e.nodes < 100 || e.pods < 1 {
		fail("--members, --minutes, --minute and --pods must be positive, and --nodes at least 100")
	}
	fmt.Printf("%s", checked(exec.Command(filepath.Join(e.programs, apiServer), "--version").Output()))
	if *members > 0 {
		e.compare(*members)
		return
	}
	e.compare(3)
	e.compare(1)
}

func (e *everyday) compare(members int) {
	// etcd starts first, so that Sampo gets no idle time in which its compiler could work.
	var planes []*controlPlane
	for _, s := range slices.Backward(e.systems()) {
		p := startControlPlane(s, e.directory(s), e.programs, members, e.nodes)
		defer p.stop()
		planes = slices.Insert(planes, 0, p)
	}
	rows := e.runOrdinary(planes)
	if e.busy > 0 {
		rows = append(rows, rowOfReadings("highest rate", members, e.runBusy(planes)))
	}
	ready := mapped(planes, func(p *controlPlane) float64 { return p.readyAfter.Seconds() })
	fmt.Printf("\nMembers: %d. The API server is ready after %s s; ratio %s.\n", members, pairOf(ready), ratioOf(ready))
	printTable(readingColumns, rows)
}

// runOrdinary loads all control planes at the same time, because the speed of a machine changes from minute to minute.
func (e *everyday) runOrdinary(planes []*controlPlane) (rows [][]string) {
	life, end := context.WithCancel(context.Background())
	var clients sync.WaitGroup
	defer clients.Wait()
	defer end()
	before := mapped(planes, (*controlPlane).read)
	say("%s", strings.Join(readingColumns, " | "))
	begun := time.Now()
	for i, p := range planes {
		// The control planes take turns within an interval.
		phase := float64(i) / float64(len(planes))
		clients.Go(func() { repeatEvery(life, 10*time.Second/time.Duration(e.nodes), phase, p.renewLease) })
		clients.Go(func() { repeatEvery(life, time.Second/time.Duration(e.pods), phase, p.runPod) })
	}
	for minute := 1; minute <= e.minutes; minute++ {
		threads := mapped(planes, func(p *controlPlane) threadTimes { return readThreadTimes(p.cluster) })
		time.Sleep(time.Until(begun.Add(time.Duration(minute) * e.minute)))
		var grown []reading
		for i, p := range planes {
			now := p.read()
			grown, before[i] = append(grown, now.since(before[i])), now
			if e.threads {
				sayThreads(p, threads[i], grown[i].requests)
			}
		}
		rows = append(rows, rowOfReadings(fmt.Sprint("minute ", minute), len(planes[0].cluster), grown))
		say("%s", strings.Join(rows[minute-1], " | "))
	}
	return rows
}

// repeatEvery begins an action in each interval, unless four are still running.
func repeatEvery(life context.Context, interval time.Duration, phase float64, action func()) {
	const workers = 4
	first := time.Now().Add(time.Duration(phase * float64(interval)))
	inParallel(workers, func(worker int) {
		for number := worker; life.Err() == nil; number += workers {
			select {
			case <-life.Done():
			case <-time.After(time.Until(first.Add(time.Duration(number) * interval))):
				action()
			}
		}
	})
}

// runBusy sends the same mix without a pause. One API server saturates a small machine, so they take turns.
func (e *everyday) runBusy(planes []*controlPlane) []reading {
	const turns, workers = 3, 16
	say("the highest rate, for %v each", e.busy)
	sums := make([]reading, len(planes))
	for range turns {
		for i, p := range planes {
			before, end := p.read(), time.Now().Add(e.busy/turns)
			inParallel(workers, func(int) {
				for time.Now().Before(end) {
					for range e.nodes / 10 / e.pods {
						p.renewLease()
					}
					p.runPod()
				}
			})
			sums[i] = sums[i].plus(p.read().since(before))
		}
	}
	return sums
}

var readingColumns = []string{"load", "requests a second", "CPU time of a member, % of a core", "CPU time of a request, ratio",
	"mean latency, ms", "latency, ratio", "anonymous memory of a member, MB", "failed"}

func rowOfReadings(load string, members int, all []reading) []string {
	latency := mapped(all, func(r reading) float64 { return 1000 * r.latencySeconds / r.requests })
	return []string{load,
		pairOf(mapped(all, func(r reading) float64 { return r.requests / r.seconds })),
		pairOf(mapped(all, func(r reading) float64 { return 100 * r.cpuSeconds / r.seconds / float64(members) })),
		ratioOf(mapped(all, func(r reading) float64 { return r.cpuSeconds / r.requests })),
		pairOf(latency), ratioOf(latency),
		pairOf(mapped(all, func(r reading) float64 { return r.memoryMB })),
		strings.Join(mapped(all, func(r reading) string { return thousands(r.failed) }), " : ")}
}

func sayThreads(p *controlPlane, before threadTimes, requests float64) {
	nanos := readThreadTimes(p.cluster).since(before)
	var costs []string
	for _, name := range slices.Sorted(maps.Keys(nanos)) {
		if micros := nanos[name] / requests / 1000; micros >= 5 {
			costs = append(costs, fmt.Sprintf("%s %.0f", name, micros))
		}
	}
	say("%s, µs for a request: %s", p.cluster[0].system.name, strings.Join(costs, ", "))
}
