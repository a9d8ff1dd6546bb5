package main

import (
	"fmt"
	"os"
)

// deletion compares the puts of a cluster whose journal deletes old entries with those of one that keeps them.
func (r *limitedRun) deletion() {
	const puts = "put --clients 100 --conns 10 --rate 1000 --val-size 8000 --key-space-size 10000 --seconds 30"
	names := []string{"deletes", "keeps"}
	clusters := mapped(names, func(name string) *localCluster {
		c := r.newSampo(name, "--auto-compaction-mode=periodic --auto-compaction-retention=1m")
		if name == "keeps" {
			c.javaOptions = "-Dsampo.journal.keep-bytes=1TiB"
		}
		c.up(3)
		c.load(puts)
		return c
	})
	var p99s [2][]float64
	for round := range int(r.size) {
		for i, c := range clusters {
			measured := c.load(puts + " --warmup 3")
			p99s[i] = append(p99s[i], measured.P99)
			say("round %d, a cluster that %s old entries: %.1f/s, p99 %.3f ms, journal %.0f MB", round+1, names[i],
				measured.PerSecond, measured.P99, c.members[0].directoryMiB("journal"))
		}
	}
	r.header("puts while the journal deletes old entries", "measured", "limit", "")
	medians := mapped(p99s[:], medianOfRounds)
	r.atMost(fmt.Sprintf("p99, %s ms with and %s ms without deletions", exact(medians[0]), exact(medians[1])),
		ratioOf(medians), 1.2, "x")
}

// insight compares the CPU time of a put without request statistics, with them, and with an audit log too.
func (r *limitedRun) insight() {
	const puts = 60_000
	clusters := mapped([]string{"nothing", "counts", "audit"}, func(name string) *localCluster {
		c := r.newSampo(name, os.Getenv("SAMPO_FLAGS"))
		if name == "nothing" {
			c.javaOptions = "-Dsampo.insight.count-requests=off"
		}
		c.up(3)
		return c
	})
	audited := clusters[2]
	for _, m := range audited.members {
		m.stop()
		audited.javaOptions = "-Dsampo.audit.file=" + m.dataDir + ".json"
		audited.startAll(m)
	}
	say("the clusters have load until their code is compiled")
	microsOfPuts(clusters, 3*puts)
	var counts, audit []float64
	for round := range int(r.size) {
		cost := microsOfPuts(clusters, puts)
		say("round %d, us for a put: %.2f without, %.2f with counts, %.2f with an audit log too", round+1, cost[0], cost[1], cost[2])
		counts, audit = append(counts, percentMore(cost[1], cost[0])), append(audit, percentMore(cost[2], cost[1]))
	}
	r.header("more processor time for a put", "median of the rounds", "limit", "")
	r.atMost("counts of requests", exact(medianOfRounds(counts)), 2, "%")
	r.atMost("the audit log", exact(medianOfRounds(audit)), 2, "%")
}

// microsOfPuts returns the CPU time of each cluster for a put. The speed of the machine changes more from second to
// second than these costs differ, so all clusters have their load at the same time.
func microsOfPuts(clusters []*localCluster, puts int) []float64 {
	micros := make([]float64, len(clusters))
	inParallel(len(clusters), func(i int) {
		before := clusters[i].cpuMicros()
		clusters[i].load("put --clients 1000 --conns 100 --key-space-size 10000 --total %d", puts)
		micros[i] = (clusters[i].cpuMicros() - before) / float64(puts)
	})
	return micros
}
