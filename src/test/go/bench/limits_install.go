package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"strconv"
	"time"
)

// steadyLoad has many clients, because with one a put that is late would delay all later ones.
const steadyLoad = "put --clients 50 --conns 5 --rate 100 --warmup 5 --seconds %d"

// An installation is a cluster whose first member sends its store to the third one, again and again.
type installation struct {
	*limitedRun
	cluster          *localCluster
	sender, receiver *member
}

// A transfer has the size and the time that the log of the receiver states.
type transfer struct {
	megabytes float64
	took      time.Duration
}

// install measures the speed of a transfer, its memory, and what it does to puts.
func (r *limitedRun) install() {
	keys := int(r.size * 250_000)
	c := r.newSampo("install", fmt.Sprint("--quota-backend-bytes=", keys*16_000))
	c.up(3)
	c.healthyWithin = time.Hour
	say("putting %g GB", r.size)
	c.load("put --sequential-keys --key-space-size %d --total %[1]d --val-size 4000 --clients 100 --conns 10", keys)
	c.leadFirst()
	r.header("a follower takes the store", "measured", "limit", "")
	in := installation{r, c, c.members[0], c.members[2]}
	in.withoutLoad()
	in.duringPuts()
	in.heaps()
}

func (in installation) both(figure func(*member) float64) [2]float64 {
	return [2]float64{figure(in.sender), figure(in.receiver)}
}

func (in installation) limitGrowth(what string, usual, during [2]float64) {
	in.atMost(what+", sender", exact(during[0]-usual[0]), 64, "MiB")
	in.atMost(what+", receiver", exact(during[1]-usual[1]), 64, "MiB")
}

func (in installation) withoutLoad() {
	memory := func(m *member) float64 { return m.residentMiB("RssAnon:") }
	usual, peak := in.both(memory), [2]float64{}
	say("a transfer without other load")
	in.begin(false)
	time.Sleep(3 * time.Second)
	t := in.await(func() { peak = [2]float64{max(peak[0], memory(in.sender)), max(peak[1], memory(in.receiver))} })
	printRow(in.verdict(exact(t.megabytes)+" MB without other load", exact(math.Floor(t.megabytes/t.took.Seconds())),
		"least", 50, "MB/s")...)
	in.limitGrowth("more memory of the process", usual, peak)
	in.cluster.awaitHealthy(in.receiver)
}

func (in installation) duringPuts() {
	say("puts to the whole cluster, during a transfer, and to the whole cluster again")
	leader := []*member{in.sender}
	before := in.beginLoad(leader, steadyLoad, 30).wait().P99
	in.begin(true)
	g := in.beginLoad(leader, steadyLoad, 3600)
	t := in.await(func() {})
	during := g.stop().P99
	in.cluster.awaitHealthy(in.receiver)
	usual := medianOfRounds([]float64{before, in.beginLoad(leader, steadyLoad, 30).wait().P99})
	in.atMost(fmt.Sprintf("p99 of puts, %s ms, and %.3f ms during a transfer of %d s", exact(usual), during, t.took/time.Second),
		ratioOf([]float64{during, usual}), 1.5, "x")
}

func (in installation) heaps() {
	say("the heap in use without a transfer and during one")
	usual := in.both(in.heapMiB)
	in.begin(false)
	time.Sleep(3 * time.Second)
	during := in.both(in.heapMiB)
	in.await(func() {})
	in.limitGrowth("more heap in use", usual, during)
	in.cluster.awaitHealthy(in.receiver)
}

// begin starts the receiver without its data, and returns when it fetches the store.
//
// A receiver that is apart runs as on a machine of its own, where it would not compete with the others: it keeps its
// data in memory, and has only the CPU time that they leave.
func (in installation) begin(apart bool) {
	m := in.receiver
	m.kill()
	check(errors.Join(os.RemoveAll(m.dataDir), os.RemoveAll(in.memoryDisk()), os.Remove(m.dataDir+".log")))
	var nice []string
	if apart {
		check(errors.Join(os.Mkdir(in.memoryDisk(), 0o700), os.Symlink(in.memoryDisk(), m.dataDir)))
		nice = []string{"nice", "-n", "19"}
	}
	in.cluster.start(m, "new", nice...)
	hasBegun := func() bool { return captured(transferBegins, in.log()) != "" }
	check(m.await(time.Hour, func(ctx context.Context) bool { return hasBegun() || m.passes(ctx, "/health") }))
	if !hasBegun() {
		fail("the follower has caught up without a transfer, because %g GB fit into the leader's log: choose a larger size", in.size)
	}
}

func (in installation) log() string {
	return string(checked(os.ReadFile(in.receiver.dataDir + ".log")))
}

// await waits for the end of the transfer, and takes a sample twice a second until then.
func (in installation) await(sample func()) transfer {
	for ; captured(transferEnds, in.log()) == ""; time.Sleep(500 * time.Millisecond) {
		check(in.receiver.running())
		sample()
	}
	return checked(parseTransfer(in.log()))
}

// The lines of the receiver's log, with their times.
const (
	transferBegins = `(?m)^(\S+) .*the store is fetched from`
	transferEnds   = `(?m)^(\S+) .*the store is fetched: \d+ MB`
)

func parseTransfer(log string) (transfer, error) {
	begun, noBegin := time.Parse(time.RFC3339, captured(transferBegins, log))
	ended, noEnd := time.Parse(time.RFC3339, captured(transferEnds, log))
	megabytes, noSize := strconv.ParseFloat(captured(`the store is fetched: (\d+) MB`, log), 64)
	return transfer{megabytes, ended.Sub(begun)}, errors.Join(noBegin, noEnd, noSize)
}
