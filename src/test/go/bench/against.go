package main

import (
	"context"
	"flag"
	"fmt"
	"maps"
	"math/rand"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/protobuf/proto"
)

// A smallLoad is one kind of small request from clients that each wait for their response.
type smallLoad struct {
	label   string
	clients int
	method  string
	request func() proto.Message
}

func smallLoads() (loads []smallLoad) {
	put := func() proto.Message { return &pb.PutRequest{Key: smallKey(), Value: megabyte[:256]} }
	read := func(serializable bool) func() proto.Message {
		return func() proto.Message { return &pb.RangeRequest{Key: smallKey(), Serializable: serializable} }
	}
	for _, clients := range []int{1000, 4} {
		by := fmt.Sprintf(", %s clients", thousands(float64(clients)))
		loads = append(loads,
			smallLoad{"put of 256 B" + by, clients, "Put", put},
			smallLoad{"linearizable read" + by, clients, "Range", read(false)},
			smallLoad{"serializable read" + by, clients, "Range", read(true)})
	}
	return loads
}

const smallKeys = 10_000

func smallKey() []byte { return []byte(podKey(rand.Intn(smallKeys))) }

// A contestant is the cluster of one build, with connections to all of its members.
type contestant struct {
	cluster []*member
	clients []*clientv3.Client
}

// against compares the CPU time of small requests with that of another build of Sampo.
//
// The speed of a shared machine changes by more than the difference that matters. So both clusters run all the time,
// and get the load in turns of a quarter of a second. Work that a turn leaves, such as a collection, still counts.
func against(arguments []string) {
	var o options
	flags := flag.NewFlagSet("ops/bench --against COMMIT", flag.ExitOnError)
	flags.StringVar(&o.sampo, "sampo", "", "the path of ops/bin/etcd")
	flags.StringVar(&o.data, "data", "", "the directory for the members' data, which is deleted afterwards")
	other := flags.String("other", "", "the path of ops/bin/etcd of the other build")
	only := flags.String("load", "", "measure only the loads whose names contain this text")
	warmUp := flags.Duration("warm", 5*time.Minute, "of all loads together, before the first measurement")
	duration := flags.Duration("duration", 8*time.Second, "of each load in a round")
	rounds := flags.Int("rounds", 5, "the table has the sums of all rounds, and the range of their ratios")
	threads := flags.Bool("threads", false, "also print the CPU time by thread")
	parse(flags, arguments)
	loads := slices.DeleteFunc(smallLoads(), func(load smallLoad) bool { return !strings.Contains(load.label, *only) })
	if len(loads) == 0 || *rounds < 1 {
		fail("--rounds must be positive, and --load a part of the name of a load, such as \"put\" or \" 4 clients\"")
	}
	var both [2]contestant
	for i, s := range []system{{"this", o.sampo}, {"other", *other}} {
		directory := o.directory(s)
		defer os.RemoveAll(directory)
		both[i] = startContestant(s, directory)
		defer killAll(both[i].cluster)
	}
	for end := time.Now().Add(*warmUp); time.Now().Before(end); {
		say("warming up for another %.0f s", time.Until(end).Seconds())
		for _, load := range loads {
			takeTurns(both, load, min(5*time.Second, *warmUp))
		}
	}
	results := make([][][2]usage, len(loads)) // by load, then by round
	for round := range *rounds {
		for i, load := range loads {
			used := takeTurns(both, load, *duration)
			results[i] = append(results[i], used)
			say("round %d, %s: %.3f", round+1, load.label, used[0].micros()/used[1].micros())
		}
	}
	printComparison(loads, results, *threads)
}

func startContestant(s system, directory string) contestant {
	c := contestant{cluster: startCluster(s, directory, smallKeys, 256)}
	leader, _ := choose(c.cluster, false)
	// The first connection is to the leader, so that few clients are divided alike in both clusters.
	first := slices.Index(c.cluster, leader)
	for i := range 100 {
		c.clients = append(c.clients, connect(c.cluster[(first+i)%len(c.cluster)].endpoint))
	}
	return c
}

// usage is what a cluster has needed for some requests.
type usage struct {
	requests float64
	nanos    map[string]float64 // by the name of the thread
}

// micros is the CPU time of a request without that of the JIT compiler, which ends after some time.
func (u usage) micros() (sum float64) {
	for name, nanos := range u.nanos {
		if !isCompiler(name) {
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

func takeTurns(both [2]contestant, load smallLoad, duration time.Duration) (used [2]usage) {
	const turn = 250 * time.Millisecond
	before := [2]threadTimes{readThreadTimes(both[0].cluster), readThreadTimes(both[1].cluster)}
	for end := time.Now().Add(duration); time.Now().Before(end); {
		for _, i := range []int{0, 1, 1, 0} {
			used[i].requests += both[i].run(load, turn)
		}
	}
	for i := range both {
		used[i].nanos = readThreadTimes(both[i].cluster).since(before[i])
	}
	return used
}

// run returns the number of requests, all of which have their responses.
func (c contestant) run(load smallLoad, duration time.Duration) float64 {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	var done atomic.Int64
	var codec byteCounter
	end := time.Now().Add(duration)
	inParallel(load.clients, func(worker int) {
		for client := c.clients[worker%len(c.clients)]; time.Now().Before(end); done.Add(1) {
			check(codec.call(ctx, client, load.method, load.request()))
		}
	})
	return float64(done.Load())
}

func printComparison(loads []smallLoad, results [][][2]usage, byThread bool) {
	var rows, threadRows [][]string
	for i, load := range loads {
		var sum [2]usage
		var ratios []float64
		for _, round := range results[i] {
			sum[0].add(round[0])
			sum[1].add(round[1])
			ratios = append(ratios, round[0].micros()/round[1].micros())
		}
		rows = append(rows, []string{load.label, rounded(sum[0].micros()) + " : " + rounded(sum[1].micros()),
			fmt.Sprintf("%.2f", sum[0].micros()/sum[1].micros()),
			fmt.Sprintf("%.2f to %.2f", slices.Min(ratios), slices.Max(ratios)),
			fmt.Sprintf("%.2f", sum[0].requests/sum[1].requests)})
		names := maps.Clone(sum[0].nanos)
		maps.Copy(names, sum[1].nanos)
		for _, name := range slices.Sorted(maps.Keys(names)) {
			this, other := sum[0].nanos[name]/sum[0].requests/1000, sum[1].nanos[name]/sum[1].requests/1000
			if max(this, other) > sum[1].micros()/500 {
				threadRows = append(threadRows, []string{load.label, name, fmt.Sprintf("%.1f : %.1f", this, other)})
			}
		}
	}
	printTable([]string{"load", "CPU time of a request, µs", "ratio", "in the rounds", "ratio of throughput"}, rows)
	if byThread {
		printTable([]string{"load", "threads", "CPU time of a request, µs"}, threadRows)
	}
}
