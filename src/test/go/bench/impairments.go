package main

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"time"

	"sampo/test/links"
)

// An impairment is a fault that hits the first member, alone or with the others.
type impairment struct {
	name, label string
	// leads says that the first member is the leader when the fault begins. Otherwise the second one is.
	leads bool
	// outage is the time from the beginning after which a quorum is connected again, or 0 if it always is.
	outage time.Duration
	// run returns after the repair.
	run func(t *trial)
}

const (
	shortCut   = 4 * time.Second
	shortStall = 4500 * time.Millisecond
	quorumLoss = 7 * time.Second
	nameCache  = 5 * time.Second // Go keeps /etc/hosts for so long
)

var impairments = []impairment{
	{name: "link", label: "the link between the leader and a follower is cut", run: func(t *trial) {
		t.between(links.Cut, t.members[0], t.members[1])
		t.healAfter(t.Duration)
	}},
	{name: "isolated", label: "a follower reaches no peer", run: func(t *trial) { t.isolate(t.Duration) }},
	{name: "follower-disk", label: "a follower's disk hangs", run: func(t *trial) { t.slowDisk(time.Hour, t.Duration) }},
	{name: "leader-disk", label: "the leader's disk hangs", leads: true,
		run: func(t *trial) { t.slowDisk(time.Hour, t.Duration) }},
	{name: "slow-leader", label: "the leader's syncs take 500 ms", leads: true,
		run: func(t *trial) { t.slowDisk(500*time.Millisecond, t.Duration) }},
	{name: "short-cut", label: "a follower reaches no peer for 4 s", run: func(t *trial) { t.isolate(shortCut) }},
	{name: "short-stall", label: "a follower's disk hangs for 4.5 s",
		run: func(t *trial) { t.slowDisk(time.Hour, shortStall) }},
	{name: "one-way", label: "a firewall drops the connections that a follower opens", run: (*trial).cutOneWay},
	{name: "leader-mtu", label: "the leader's links lose packets above 1,400 bytes", leads: true, run: (*trial).loseLargePackets},
	{name: "follower-mtu", label: "a follower's links lose packets above 1,400 bytes", run: (*trial).loseLargePackets},
	{name: "dns", label: "names do not resolve, and all links are cut for 4 s", outage: nameCache + shortCut,
		run: (*trial).cutWithoutNames},
	{name: "paused", label: "a follower is paused", run: func(t *trial) {
		check(t.members[0].process.Signal(syscall.SIGSTOP))
		time.Sleep(t.Duration)
		check(t.members[0].process.Signal(syscall.SIGCONT))
	}},
	{name: "quorum", label: "all links are cut for 7 s", outage: quorumLoss, run: func(t *trial) { t.cutAll(quorumLoss) }},
	{name: "restart", label: "a rolling restart", run: (*trial).restartInTurn},
	{name: "isolated-again", label: "a follower reaches no peer, after all other faults",
		run: func(t *trial) { t.isolate(t.Duration) }},
}

func (c *cluster) healAfter(duration time.Duration) {
	time.Sleep(duration)
	c.connect(links.Link{})
}

func (c *cluster) isolate(duration time.Duration) {
	c.between(links.Cut, c.members[0], c.members[1:]...)
	c.healAfter(duration)
}

func (c *cluster) cutAll(duration time.Duration) {
	c.connect(links.Cut)
	c.healAfter(duration)
}

func (c *cluster) slowDisk(delay, duration time.Duration) {
	defer c.members[0].delaySyncs(delay)()
	time.Sleep(duration)
}

func (t *trial) cutOneWay() {
	for _, other := range t.members[1:] {
		t.device.Set(t.machines[t.members[0]].peer, t.machines[other].peer, links.Link{BlockedPort: 2380})
	}
	t.healAfter(t.Duration)
}

func (t *trial) loseLargePackets() {
	leader := t.observers[max(0, t.leader())]
	t.between(links.Link{MaxBytes: 1400}, t.members[0], t.members[1:]...)
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	go func() { _, _ = leader.Put(ctx, "large", strings.Repeat("x", 500_000)) }() // its entry is what matters
	t.healAfter(t.Duration)
}

func (t *trial) cutWithoutNames() {
	hosts, err := os.ReadFile(hostsFile)
	check(err)
	localhost, _, _ := strings.Cut(string(hosts), "\n")
	check(os.Truncate(hostsFile, int64(len(localhost)+1)))
	time.Sleep(nameCache)
	t.cutAll(shortCut)
	time.Sleep(t.Duration)
	check(os.WriteFile(hostsFile, hosts, 0))
}

// restartInTurn begins with the first member, so that clients that prefer it are back there at the end.
func (t *trial) restartInTurn() {
	for number, m := range t.members {
		check(m.process.Signal(syscall.SIGTERM))
		select {
		case <-m.exited:
		case <-time.After(30 * time.Second): // as Kubernetes does
			m.kill()
		}
		m.start("existing", t.members...)
		if number < len(t.members)-1 {
			check(m.await(readyWithin, m.isReady))
			time.Sleep(2 * time.Second) // for the probes of the load balancer
		}
	}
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

func (m *member) isReady(ctx context.Context) bool { return m.passes(ctx, "/readyz") }

// passes reports whether a probe of the member succeeds, on a new connection.
func (m *member) passes(ctx context.Context, probe string) bool {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, m.endpoint+probe, nil)
	check(err)
	response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return false
	}
	defer response.Body.Close()
	return response.StatusCode == http.StatusOK
}
