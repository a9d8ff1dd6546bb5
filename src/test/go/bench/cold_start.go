package main

import (
	"context"
	"fmt"
	"math/rand"
	"os"
	"slices"
	"sync/atomic"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	coldStartLabel   = "saturated cold start"
	coldStartClients = 1000
	coldStartParts   = 3
)

// A coldStart is what a new cluster has needed for its first puts.
type coldStart struct {
	startup float64   // the seconds until it served
	parts   []float64 // the seconds for each part of the puts
	slowest float64   // the seconds of the slowest put
}

// compareColdStarts measures how soon a busy member gets fast. The JIT compiler competes with the requests for the CPUs,
// so each cluster has the machine to itself. Each start is a new cluster, so no build needs to run twice.
func (p pairing) compareColdStarts() (figures []comparedFigure) {
	all := contestants(p.other, false, p.sampo, p.variants)
	results := make([][]coldStart, len(all))
	for round := range p.starts {
		for _, i := range rand.Perm(len(all)) {
			start := all[i].startUnderLoad(p.directory(system{name: "cluster"}), p.puts)
			say("start %d, %s s for the puts: %s", round+1, pairOf(start.parts), all[i].name())
			results[i] = append(results[i], start)
		}
	}
	printColdStarts(all, results, p.puts)
	for i := 1; i < len(all); i++ {
		for _, parts := range []int{1, coldStartParts} {
			seconds := func(start coldStart) float64 { return sumOf(start.parts[:parts]) }
			figures = append(figures, comparedFigure{
				load: coldStartLabel, name: fmt.Sprintf("time for the first %s puts", thousands(float64(parts*p.puts))),
				cluster: all[i].name(), limit: timeLimit, own: mapped(results[i], seconds), other: mapped(results[0], seconds),
				unequal: all[i].lacksCache != all[0].lacksCache})
		}
	}
	return figures
}

// startUnderLoad starts the cluster, sends puts of 256 B as soon as it serves, and removes it again. The first part includes
// the handshakes of the clients.
func (c *contestant) startUnderLoad(directory string, puts int) (start coldStart) {
	defer os.RemoveAll(directory)
	start.startup = c.startMembers(directory)
	defer killAll(c.cluster)
	clients := make([]*clientv3.Client, connections)
	for i := range clients {
		clients[i] = c.cluster[i%len(c.cluster)].connect()
		defer clients[i].Close()
	}
	slowest := make([]float64, coldStartClients)
	for range coldStartParts {
		var sent atomic.Int64
		var codec byteCounter
		begun := time.Now()
		inParallel(coldStartClients, func(worker int) {
			for number := int(sent.Add(1)); number <= puts; number = int(sent.Add(1)) {
				ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
				asked := time.Now()
				check(codec.call(ctx, clients[worker%connections], "Put", &pb.PutRequest{Key: []byte(podKey(number)), Value: megabyte[:256]}))
				slowest[worker] = max(slowest[worker], time.Since(asked).Seconds())
				cancel()
			}
		})
		start.parts = append(start.parts, time.Since(begun).Seconds())
	}
	start.slowest = slices.Max(slowest)
	return start
}

func printColdStarts(all []*contestant, results [][]coldStart, puts int) {
	header := []string{coldStartLabel + ", medians", "startup, s", "slowest put, s"}
	for part := range coldStartParts {
		header = append(header, fmt.Sprintf("puts a second, up to %s", thousands(float64((part+1)*puts))))
	}
	var rows [][]string
	for i, c := range all {
		medianOf := func(figure func(coldStart) float64) string {
			return rounded(medianOfRounds(mapped(results[i], figure)))
		}
		row := []string{c.name(), medianOf(func(s coldStart) float64 { return s.startup }),
			medianOf(func(s coldStart) float64 { return s.slowest })}
		for part := range coldStartParts {
			row = append(row, medianOf(func(s coldStart) float64 { return float64(puts) / s.parts[part] }))
		}
		rows = append(rows, row)
	}
	printTable(header, rows)
}
