package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"
)

// A neighbourResult is what one heavy client has done to one system.
type neighbourResult struct {
	modest    []latencies // in the order of modestRequests
	heavy     heavyResult
	elections uint64
	memoryMB  float64
}

// neighbours measures a modest client beside each heavy one, both at one member of three.
func neighbours(arguments []string) {
	var o options
	flags := flag.NewFlagSet("ops/bench --neighbours", flag.ExitOnError)
	o.define(flags)
	names := flags.String("heavy", "none,list,sort,txn,put,big,watch", "the heavy clients")
	duration := flags.Duration("duration", 12*time.Second, "of the modest client in each row; the heavy one runs 3 s longer")
	warmUp := flags.Duration("warm", 30*time.Second, "of the load before the first row, which a JVM needs to compile its code")
	follower := flags.Bool("follower", false, "connect both clients to a follower instead of the leader")
	chart := flags.String("chart", "", "also draw the modest client's latencies into this SVG file")
	parse(flags, arguments)
	var heavies []heavyClient
	for name := range strings.SplitSeq(*names, ",") {
		heavies = append(heavies, heavyClientNamed(name))
	}
	results := make([][]neighbourResult, len(heavies)) // by heavy client, then by system
	for _, s := range o.systems() {
		directory := o.directory(s)
		cluster := startCluster(s, directory, 100_000, 1000)
		warm(cluster, *follower, *warmUp)
		for i, heavy := range heavies {
			results[i] = append(results[i], measureBeside(heavy, cluster, *follower, *duration))
			say("%s: %s %s", s.name, strings.Join(neighbourRow(heavy, results[i][len(results[i])-1:]), " | "),
				results[i][len(results[i])-1].heavy.LastError)
		}
		killAll(cluster)
		check(os.RemoveAll(directory))
	}
	var rows [][]string
	for i, heavy := range heavies {
		rows = append(rows, neighbourRow(heavy, results[i]))
	}
	printTable(slices.Concat([]string{"heavy client", "p99 in ms: " + modestRequests[0]}, modestRequests[1:],
		[]string{"failed: modest", "heavy", "done by the heavy one", "elections", "memory in MB"}), rows)
	if *chart != "" {
		check(os.WriteFile(*chart, []byte(drawChart(o.systems(), heavies, results)), 0o644))
	}
}

func startCluster(s system, directory string, keys, valueBytes int) []*member {
	var cluster []*member
	for _, name := range []string{"m1", "m2", "m3"} {
		cluster = append(cluster, newMember(s, directory, name, "https", 8<<30))
	}
	for _, m := range cluster {
		m.start("new", cluster...)
	}
	for _, m := range cluster {
		check(m.awaitServing())
	}
	client := connect(cluster[0].endpoint)
	defer client.Close()
	check(fill(client, keys, valueBytes))
	return cluster
}

func killAll(cluster []*member) {
	for _, m := range cluster {
		m.kill()
	}
}

// warm sends the requests of the modest client and many small puts.
func warm(cluster []*member, follower bool, duration time.Duration) {
	say("%s: warming up for %v", cluster[0].system.name, duration)
	at, other := choose(cluster, follower)
	ctx, cancel := context.WithTimeout(context.Background(), duration)
	defer cancel()
	client := connect(at.endpoint)
	defer client.Close()
	inParallel(50, func(worker int) {
		if worker == 0 {
			runModestClient(at, other, duration)
		}
		for key := fmt.Sprint("/warm/", worker); ctx.Err() == nil; {
			_, _ = client.Put(ctx, key, key) // the measurement reports errors
			_, _ = client.Get(ctx, key)
		}
	})
}

// leaderOf waits for a leader, and returns its index.
func leaderOf(cluster []*member) (leader int) {
	check(cluster[0].await(time.Minute, func(context.Context) bool {
		leader = slices.IndexFunc(cluster, func(m *member) bool {
			status := m.status()
			return status.Leader == status.Header.MemberId
		})
		return leader >= 0
	}))
	return leader
}

// choose returns the member of both clients, and a follower besides it.
func choose(cluster []*member, follower bool) (at, other *member) {
	leader := leaderOf(cluster)
	if follower {
		return cluster[(leader+1)%3], cluster[(leader+2)%3]
	}
	return cluster[leader], cluster[(leader+2)%3]
}

func measureBeside(heavy heavyClient, cluster []*member, follower bool, duration time.Duration) (result neighbourResult) {
	time.Sleep(3 * time.Second) // for the work that the last load has left
	at, other := choose(cluster, follower)
	term := at.status().RaftTerm
	awaitHeavy := heavy.start(at.endpoint, duration+3*time.Second)
	ctx, stop := context.WithCancel(context.Background())
	peak := make(chan float64)
	go func() { peak <- peakMemoryMB(ctx, cluster) }()
	time.Sleep(2 * time.Second)
	result.modest = runModestClient(at, other, duration)
	result.heavy = awaitHeavy()
	stop()
	result.memoryMB, result.elections = <-peak, at.status().RaftTerm-term
	return result
}

func peakMemoryMB(ctx context.Context, cluster []*member) (peak float64) {
	for ; ctx.Err() == nil; time.Sleep(250 * time.Millisecond) {
		for _, m := range cluster {
			peak = max(peak, m.memoryMB())
		}
	}
	return peak
}

// neighbourRow has the figures of all systems in each cell.
func neighbourRow(heavy heavyClient, bySystem []neighbourResult) []string {
	row := []string{heavy.label}
	add := func(figure func(neighbourResult) string) {
		var figures []string
		for _, result := range bySystem {
			figures = append(figures, figure(result))
		}
		row = append(row, strings.Join(figures, " : "))
	}
	for i := range modestRequests {
		add(func(r neighbourResult) string { return rounded(p99(r.modest[i].millis)) })
	}
	add(func(r neighbourResult) string {
		failed := 0
		for _, kind := range r.modest {
			failed += kind.failed
		}
		return thousands(float64(failed))
	})
	add(func(r neighbourResult) string { return thousands(float64(r.heavy.Failed)) })
	add(func(r neighbourResult) string {
		if heavy.name == "watch" { // each ends after 2 s, whatever it has received
			return thousands(float64(r.heavy.Bytes)/1e6) + " MB"
		}
		return thousands(float64(r.heavy.Done))
	})
	add(func(r neighbourResult) string { return fmt.Sprint(r.elections) })
	add(func(r neighbourResult) string { return thousands(r.memoryMB) })
	return row
}
