package main

import (
	"cmp"
	"fmt"
	"os"
	"time"
)

// startup measures how long a member with many keys is away after a kill and after a regular stop.
func (r *limitedRun) startup() {
	check(os.Setenv("SAMPO_HEAP", cmp.Or(os.Getenv("SAMPO_HEAP"), "1g"))) // for the index of so many keys
	c := r.newSampo("start", os.Getenv("SAMPO_FLAGS"))
	c.up(3)
	say("putting %.0f keys, then as many new versions", r.size)
	for _, order := range []string{"--sequential-keys", ""} {
		c.load("put %s --key-space-size %d --total %[2]d --clients 200 --conns 20", order, int(r.size))
	}
	say("waiting for a minute, as members on an idle machine do")
	time.Sleep(time.Minute)
	r.header("start of a member with "+thousands(r.size)+" keys", "measured", "limit", "")
	m := c.members[2]
	restartAfter := func(signal string, end func()) {
		var millis, cpuMillis []float64
		for range 5 {
			end()
			millis = append(millis, c.startAll(m))
			cpuMillis = append(cpuMillis, m.cpuSeconds()*1000)
		}
		r.atMost(fmt.Sprintf("after %s, %.0f ms of processor time", signal, median(cpuMillis)), exact(median(millis)), 3000, "ms")
	}
	restartAfter("SIGKILL", m.kill)
	restartAfter("SIGTERM", m.stop)
}

// membership measures the longest time without a response while a cluster grows and shrinks.
func (r *limitedRun) membership() {
	c := r.newSampo("members", os.Getenv("SAMPO_FLAGS"))
	c.up(1)
	r.header("members change under "+thousands(r.size)+" clients", "longest time without a response", "limit", "")
	for number := 2; number <= 5; number++ {
		r.duringChange(fmt.Sprint("the cluster gets member ", number), c.members[:1], c.add)
	}
	for range 4 {
		leader := c.members[leaderOf(c.members)]
		r.duringChange("the cluster loses its leader, member "+leader.name[1:], c.without(leader), func() { c.remove(leader) })
	}
}

func (r *limitedRun) duringChange(step string, at []*member, change func()) {
	say("%s", step)
	g := r.beginLoad(at, "put --clients %.0f --conns 100 --seconds 3600 --warmup 3", r.size)
	time.Sleep(5 * time.Second)
	change()
	time.Sleep(3 * time.Second)
	puts := g.stop()
	r.atMost(fmt.Sprintf("%s: %.1f puts/s, p99 %.3f ms, %d errors", step, puts.PerSecond, puts.P99, puts.Errors),
		decimals(puts.Pause, 3), 1100, "ms")
}
