package main

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// A counter is something that all members of a cluster do, and that hardly depends on the speed of the machine.
type counter struct {
	name string
	// begin returns a function that gives the count since then; false if this machine cannot count it.
	begin func(cluster []*member) (end func() (float64, bool))
}

// The counters begin in this order and end in the opposite one, so that the others do not count the request for metrics.
var counters = []counter{
	{"allocated kB", growthOf(allocatedKB)},
	{"packets between members", growthOf(peerPackets)},
	{"wake-ups of threads", countWakeUps},
	{"system calls", countSystemCalls},
	{"kB written to disk", growthOf(func(m *member) (float64, bool) { return m.writtenMB() * 1000, true })},
}

var loneRequests = []string{"write at the leader", "write at a follower", "read at the leader", "read at a follower"}

// counts prints what one lone request costs a cluster of three, without what the cluster does while it is idle.
func counts(arguments []string) {
	var o options
	flags := flag.NewFlagSet("ops/bench --counts", flag.ExitOnError)
	o.define(flags)
	requests := flags.Int("requests", 200, "of each kind, 25 ms apart")
	parse(flags, arguments)
	if *requests < 1 {
		fail("--requests must be positive")
	}
	printTable(append([]string{"one lone request"}, mapped(counters, func(c counter) string { return c.name })...),
		countedRows(&o, *requests))
}

func countedRows(o *options, requests int) [][]string {
	rows := mapped(loneRequests, func(name string) []string { return []string{name} })
	for i, s := range o.systems() {
		for row, cells := range countLoneRequests(s, o.directory(s), requests) {
			if i == 0 {
				rows[row] = append(rows[row], cells...)
				continue
			}
			for column, cell := range cells {
				rows[row][column+1] += " : " + cell
			}
		}
	}
	return rows
}

// countLoneRequests returns the cells of one system, in the order of the table.
func countLoneRequests(s system, directory string, requests int) (rows [][]string) {
	const interval = 25 * time.Millisecond
	defer os.RemoveAll(directory)
	say("%s: starting three members", s.name)
	cluster := newAuthority(directory, rsaKey).startSecureCluster(s, 3)
	defer killAll(cluster)
	leader, follower := choose(cluster, false)
	clients := []*clientv3.Client{leader.connect(), follower.connect()}
	sends := loneSends(clients)
	for range requests {
		for _, send := range sends {
			send()
		}
	}
	// Each series takes the same time, so the idle one has the periodic work of the others.
	series := func(send func()) []float64 { return countSeries(cluster, requests, interval, send) }
	series(sends[0]) // for the code that runs only now and then, and that of the metrics
	// One rare task in a single idle series could outweigh all requests, so the median of three counts.
	idle := [][]float64{series(func() {}), series(func() {}), series(func() {})}
	for i, send := range sends {
		say("%s: counting a %s", s.name, loneRequests[i])
		var cells []string
		for column, count := range series(send) {
			if count < 0 {
				cells = append(cells, "not counted")
			} else {
				usual := median(mapped(idle, func(counts []float64) float64 { return counts[column] }))
				cells = append(cells, rounded(max(0, count-usual)/float64(requests)))
			}
		}
		rows = append(rows, cells)
	}
	for _, client := range clients {
		check(client.Close())
	}
	return rows
}

// loneSends returns a function for each of loneRequests, from the clients of the leader and of a follower.
func loneSends(clients []*clientv3.Client) (sends []func()) {
	for _, operation := range []clientv3.Op{clientv3.OpPut(podKey(0), string(megabyte[:1000])), clientv3.OpGet(podKey(0))} {
		for _, client := range clients {
			sends = append(sends, func() {
				ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
				defer cancel()
				checked(client.Do(ctx, operation))
			})
		}
	}
	return sends
}

// countSeries returns the growth of each counter; -1 for one that this machine lacks.
func countSeries(cluster []*member, requests int, interval time.Duration, send func()) []float64 {
	ends := mapped(counters, func(c counter) func() (float64, bool) { return c.begin(cluster) })
	begun := time.Now()
	for i := range requests {
		send()
		time.Sleep(time.Until(begun.Add(time.Duration(i+1) * interval)))
	}
	grown := slices.Repeat([]float64{-1}, len(ends))
	for i, end := range slices.Backward(ends) {
		if count, isCounted := end(); isCounted {
			grown[i] = count
		}
	}
	return grown
}

func growthOf(read func(*member) (float64, bool)) func([]*member) func() (float64, bool) {
	return func(cluster []*member) func() (float64, bool) {
		sum := func() (all float64, isCounted bool) {
			for _, m := range cluster {
				count, isCounted := read(m)
				if !isCounted {
					return 0, false
				}
				all += count
			}
			return all, true
		}
		before, wasCounted := sum()
		return func() (float64, bool) {
			now, isCounted := sum()
			return now - before, wasCounted && isCounted
		}
	}
}

var dataSegments = regexp.MustCompile(`data_segs_out:(\d+)`)

// peerPackets counts the TCP segments with data in both directions of the connections to a member's peer port. A small
// message is one segment.
func peerPackets(m *member) (sum float64, isCounted bool) {
	port := m.peerURL[strings.LastIndexByte(m.peerURL, ':'):]
	sockets, err := exec.Command("ss", "-tinH", "sport", "=", port, "or", "dport", "=", port).Output()
	for _, match := range dataSegments.FindAllSubmatch(sockets, -1) {
		sum += checked(strconv.ParseFloat(string(match[1]), 64))
	}
	// Members always exchange heartbeats, so 0 means that this ss does not show the figure.
	return sum, err == nil && sum > 0
}

// servingThreads returns the directories in /proc of all threads but the JIT compiler's, whose work ends after some time.
func servingThreads(cluster []*member) (threads []string) {
	for thread, time := range readThreadTimes(cluster) {
		if !isCompiler(time.name) {
			threads = append(threads, thread)
		}
	}
	return threads
}

// countWakeUps includes those after a wait for the disk. A thread that ends meanwhile counts as 0.
func countWakeUps(cluster []*member) func() (float64, bool) {
	read := func(thread string) float64 { return procField(thread+"/status", "voluntary_ctxt_switches:") }
	threads := servingThreads(cluster)
	before := mapped(threads, read)
	return func() (sum float64, isCounted bool) {
		for i, thread := range threads {
			sum += max(0, read(thread)-before[i])
		}
		return sum, true
	}
}

func allocatedKB(m *member) (float64, bool) {
	client := http.Client{Transport: &http.Transport{TLSClientConfig: m.tls.Clone(), DisableKeepAlives: true}}
	response := checked(client.Get(m.endpoint + "/metrics"))
	defer response.Body.Close()
	metrics := string(checked(io.ReadAll(response.Body)))
	for _, name := range []string{"sampo_heap_allocated_bytes_total", "go_memstats_alloc_bytes_total"} {
		if strings.Contains(metrics, "\n"+name+" ") {
			return sumOfSeries(metrics, name) / 1000, true
		}
	}
	return 0, false
}

// countSystemCalls uses perf, because strace would change what it counts.
func countSystemCalls(cluster []*member) func() (float64, bool) {
	threads := mapped(servingThreads(cluster), filepath.Base)
	// perf counts for as long as its command runs, which echoes a byte once it has begun.
	perf := exec.Command("perf", "stat", "-x,", "-e", "raw_syscalls:sys_enter", "-t", strings.Join(threads, ","), "cat")
	var report bytes.Buffer
	perf.Stderr = &report
	in, out := checked(perf.StdinPipe()), checked(perf.StdoutPipe())
	if perf.Start() == nil {
		_, _ = in.Write([]byte{0}) // fails if perf has no permission, as Wait then says
		_, _ = out.Read([]byte{0})
	}
	return func() (count float64, isCounted bool) {
		_ = in.Close()
		if perf.Wait() != nil {
			return 0, false
		}
		for line := range strings.Lines(report.String()) {
			if _, err := fmt.Sscanf(line, "%f,,raw_syscalls", &count); err == nil {
				return count, true
			}
		}
		return 0, false
	}
}
