package main

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"sampo/test/links"
)

// An impairment harms one member, which keeps running. It returns that member, and the function that ends it.
type impairment struct {
	name, label string
	begin       func(c *cluster) (*member, func())
}

var impairments = []impairment{
	{"link", "the link between the leader and a follower is cut", func(c *cluster) (*member, func()) {
		leader, follower, _ := c.roles()
		c.between(links.Cut, follower, leader)
		return follower, func() { c.connect(links.Link{}) }
	}},
	{"isolated", "a follower reaches no peer", func(c *cluster) (*member, func()) {
		leader, follower, other := c.roles()
		c.between(links.Cut, follower, leader, other)
		return follower, func() { c.connect(links.Link{}) }
	}},
	{"follower-disk", "a follower's disk hangs", func(c *cluster) (*member, func()) {
		_, follower, _ := c.roles()
		return follower, follower.delaySyncs(time.Hour)
	}},
	{"leader-disk", "the leader's disk hangs", func(c *cluster) (*member, func()) {
		leader, _, _ := c.roles()
		return leader, leader.delaySyncs(time.Hour)
	}},
	{"slow-leader", "the leader's syncs take 500 ms", func(c *cluster) (*member, func()) {
		leader, _, _ := c.roles()
		return leader, leader.delaySyncs(500 * time.Millisecond)
	}},
}

// delaySyncs delays each sync of the member, until the returned function is called.
func (m *member) delaySyncs(delay time.Duration) func() {
	const calls = "fsync,fdatasync,msync"
	tracer := exec.Command("strace", "--follow-forks", "--quiet=all", "--output=/dev/null", "--trace="+calls,
		fmt.Sprintf("--inject=%s:delay_enter=%dms", calls, delay.Milliseconds()), fmt.Sprint("--attach=", m.process.Pid))
	tracer.Stderr = os.Stderr
	tracer.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	check(tracer.Start())
	check(m.await(time.Minute, func(context.Context) bool { return procField(m.proc("status"), "TracerPid:") > 0 }))
	return func() {
		_ = tracer.Process.Kill()
		_ = tracer.Wait()
	}
}

const (
	reactionTime  = 5 * time.Second  // requests count from this time after the fault
	medianFrom    = 15 * time.Second // and for the median from this one
	watchesWithin = 10 * time.Second
	holders       = 9 // clients with a watch and a lease each
	leaseSeconds  = 10
)

// impaired measures what clients with all endpoints notice of one impaired member.
func impaired(arguments []string) {
	var o options
	flags := flag.NewFlagSet("ops/bench --impaired", flag.ExitOnError)
	o.define(flags)
	var names []string
	for _, each := range impairments {
		names = append(names, each.name)
	}
	rows := flags.String("rows", strings.Join(names, ","), "the faults, with commas")
	duration := flags.Duration("duration", 25*time.Second, "how long each fault lasts; at least 20s")
	parse(flags, arguments)
	chosen := strings.Split(*rows, ",")
	if slices.ContainsFunc(chosen, func(name string) bool { return !slices.Contains(names, name) }) {
		fail("--rows takes some of %s, not %q", strings.Join(names, ","), *rows)
	}
	if *duration < medianFrom+requestTimeout {
		fail("--duration must be at least %v", medianFrom+requestTimeout)
	}
	if _, err := exec.LookPath("strace"); err != nil {
		fail("ops/bench --impaired needs strace, to delay the syncs of a member: install it")
	}
	n := enterNetwork()
	faults := slices.DeleteFunc(slices.Clone(impairments), func(f impairment) bool { return !slices.Contains(chosen, f.name) })
	cells := make([][][]string, len(faults))
	for _, s := range o.systems() {
		directory := o.directory(s)
		c := n.startCluster(s, directory)
		for row, fault := range faults {
			found := fault.measure(c, *duration)
			say("%s, %s: %s", s.name, fault.label, strings.Join(found, " | "))
			cells[row] = append(cells[row], found)
		}
		killAll(c.members)
		check(os.RemoveAll(directory))
	}
	printImpaired(faults, cells)
}

// printImpaired prints the figures of each fault, which are listed by system.
func printImpaired(faults []impairment, cells [][][]string) {
	header := []string{"fault", "failed requests, %", "median put before, ms", "from 15 s on, ms",
		fmt.Sprint("silent watches, of ", holders), fmt.Sprint("expired leases, of ", holders), "ready again after, s"}
	var table [][]string
	for row, fault := range faults {
		line := []string{fault.label}
		for column := range header[1:] {
			var pair []string
			for _, of := range cells[row] {
				pair = append(pair, of[column])
			}
			line = append(line, strings.Join(pair, " : "))
		}
		table = append(table, line)
	}
	printTable(header, table)
}

// A holder is a client with a watch, which does not require a leader, and a lease that it renews.
type holder struct {
	client   *clientv3.Client
	lease    clientv3.LeaseID
	revision atomic.Int64
}

// newHolder returns a holder whose streams begin at one member, so that each member has a third of them.
func newHolder(first string, all []string) *holder {
	h := &holder{client: connect(first)}
	ctx := h.client.Ctx()
	lease, err := h.client.Grant(ctx, leaseSeconds)
	check(err)
	h.lease = lease.ID
	renewals, err := h.client.KeepAlive(ctx, lease.ID)
	check(err)
	<-renewals
	events := h.client.Watch(ctx, "impaired", clientv3.WithCreatedNotify())
	<-events
	h.client.SetEndpoints(all...)
	go func() {
		for range renewals {
		}
	}()
	go func() {
		for response := range events {
			h.revision.Store(response.Header.Revision)
		}
	}()
	return h
}

// A sample is one request.
type sample struct {
	began, took   time.Duration
	isPut, failed bool
}

// steadyLoad makes 10 puts and 10 linearizable reads a second, in a random order because endpoints are taken in turn.
func steadyLoad(client *clientv3.Client, duration time.Duration) (samples []sample) {
	var lock sync.Mutex
	var requests sync.WaitGroup
	start := time.Now()
	ticks := time.NewTicker(50 * time.Millisecond)
	defer ticks.Stop()
	for ; time.Since(start) < duration; <-ticks.C {
		requests.Go(func() {
			one := sample{began: time.Since(start), isPut: rand.IntN(2) == 0}
			request := clientv3.OpGet("impaired")
			if one.isPut {
				request = clientv3.OpPut("impaired", "value")
			}
			ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
			defer cancel()
			_, err := client.Do(ctx, request)
			one.took, one.failed = time.Since(start)-one.began, err != nil
			lock.Lock()
			defer lock.Unlock()
			samples = append(samples, one)
		})
	}
	requests.Wait()
	return samples
}

func failedPercent(samples []sample) float64 {
	var all, failed float64
	for _, one := range samples {
		if one.began >= reactionTime {
			all++
			if one.failed {
				failed++
			}
		}
	}
	return 100 * failed / all
}

func medianPut(samples []sample, from time.Duration) float64 {
	var millis []float64
	for _, one := range samples {
		if one.isPut && one.began >= from {
			millis = append(millis, one.took.Seconds()*1000)
		}
	}
	slices.Sort(millis)
	return millis[len(millis)/2]
}

// measure returns the cells of one row.
func (f impairment) measure(c *cluster, duration time.Duration) []string {
	var all []string
	for _, m := range c.members {
		all = append(all, m.endpoint)
	}
	client := connect(all...)
	defer client.Close()
	var held []*holder
	for number := range holders {
		held = append(held, newHolder(all[number%len(all)], all))
		defer held[number].client.Close()
	}
	usual := medianPut(steadyLoad(client, 5*time.Second), 0)
	victim, end := f.begin(c)
	healthy := connect(slices.DeleteFunc(slices.Clone(all), func(one string) bool { return one == victim.endpoint })...)
	defer healthy.Close()
	silent := make(chan int)
	go func() { silent <- silentWatches(healthy, held) }()
	samples := steadyLoad(client, duration)
	expired := expiredLeases(healthy, held)
	end()
	ended := time.Now()
	check(victim.await(2*time.Minute, victim.isReady))
	return []string{rounded(failedPercent(samples)), rounded(usual), rounded(medianPut(samples, medianFrom)),
		fmt.Sprint(<-silent), fmt.Sprint(expired), rounded(time.Since(ended).Seconds())}
}

// silentWatches counts the watches that lack a write of the fault's eighth second after its tenth.
func silentWatches(healthy *clientv3.Client, held []*holder) (count int) {
	deadline := time.Now().Add(watchesWithin)
	time.Sleep(watchesWithin - 2*time.Second)
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	written, err := healthy.Put(ctx, "impaired", "value")
	check(err)
	time.Sleep(time.Until(deadline))
	for _, h := range held {
		if h.revision.Load() < written.Header.Revision {
			count++
		}
	}
	return count
}

func expiredLeases(healthy *clientv3.Client, held []*holder) (count int) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	for _, h := range held {
		left, err := healthy.TimeToLive(ctx, h.lease)
		check(err)
		if left.TTL < 0 {
			count++
		}
	}
	return count
}

func (m *member) isReady(ctx context.Context) bool {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, m.endpoint+"/readyz", nil)
	check(err)
	response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return false
	}
	defer response.Body.Close()
	return response.StatusCode == http.StatusOK
}
