package main

import (
	"context"
	"encoding/binary"
	"fmt"
	"math/rand"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/protobuf/proto"
)

// A contestant is one cluster of ops/bench --against: three members with mutual TLS, each of which has a watcher.
type contestant struct {
	system   system
	settings []string
	cluster  []*member
	// lacksCache is known once the cluster has started.
	lacksCache bool
	// clients are at each member in turn. The first is at the leader, so that few are divided alike in all clusters.
	clients []*clientv3.Client
	// random has the same seed in all clusters, so that they get the same lone requests.
	random    *rand.Rand
	lone      int
	revisions map[string]int64
	events    eventDelays
}

// eventDelays collects the milliseconds from the lone writes to their events. A value ends with the time of its write.
type eventDelays struct {
	lock   sync.Mutex
	millis []float64
}

func withTime(value string, written time.Time) string {
	return string(binary.BigEndian.AppendUint64([]byte(value[:len(value)-8]), uint64(written.Sub(started))))
}

func (d *eventDelays) note(value []byte, arrived time.Time) {
	written := started.Add(time.Duration(binary.BigEndian.Uint64(value[len(value)-8:])))
	d.lock.Lock()
	defer d.lock.Unlock()
	d.millis = append(d.millis, arrived.Sub(written).Seconds()*1000)
}

// take returns the delays since its last call.
func (d *eventDelays) take() (millis []float64) {
	d.lock.Lock()
	defer d.lock.Unlock()
	millis, d.millis = d.millis, nil
	return millis
}

// A pairedLoad is one kind of request.
type pairedLoad struct {
	label string
	// prepare runs before each series of turns, and is not measured.
	prepare func(*contestant)
	// turn returns the latencies of its requests, all of which have their responses.
	turn func(*contestant) []float64
}

const (
	smallKeys   = 10_000
	connections = 100
)

func pairedLoads() []pairedLoad {
	key := func() []byte { return []byte(podKey(rand.Intn(smallKeys))) }
	put := func(bytes int) func() proto.Message {
		return func() proto.Message { return &pb.PutRequest{Key: key(), Value: megabyte[:bytes]} }
	}
	read := func(serializable bool) func() proto.Message {
		return func() proto.Message { return &pb.RangeRequest{Key: key(), Serializable: serializable} }
	}
	loads := []pairedLoad{{"lone requests of Kubernetes", func(*contestant) {}, (*contestant).sendLone}}
	for _, clients := range []int{1000, 4} {
		loads = append(loads, busyLoad("put of 256 B", clients, "Put", put(256)),
			busyLoad("linearizable read", clients, "Range", read(false)), busyLoad("serializable read", clients, "Range", read(true)))
	}
	large := func() proto.Message {
		return &pb.PutRequest{Key: fmt.Append(nil, "/large/", rand.Intn(smallKeys)), Value: megabyte[:20_000]}
	}
	return append(loads, busyLoad("put of 20 kB", 32, "Put", large))
}

func (c *contestant) name() string {
	if c.lacksCache {
		return c.system.name + " **without an AOT cache**"
	}
	return c.system.name
}

// startMembers returns the seconds until they serve.
func (c *contestant) startMembers(directory string) float64 {
	begun := time.Now()
	c.cluster = newAuthority(directory, rsaKey).startSecureCluster(c.system, 3, append(c.settings, "--quota-backend-bytes=8589934592")...)
	seconds := time.Since(begun).Seconds()
	c.lacksCache = lacksAOTCache(string(checked(os.ReadFile(c.cluster[0].proc("maps")))))
	say("serving after %.1f s and %.1f s of a member's CPU time: %s", seconds, mean(mapped(c.cluster, (*member).cpuSeconds)), c.name())
	return seconds
}

// start starts the members and their watchers. The function that it returns ends both.
func (c *contestant) start(directory string) (stop func()) {
	c.startMembers(directory)
	life, endWatches := context.WithCancel(context.Background())
	c.random, c.revisions = rand.New(rand.NewSource(1)), map[string]int64{}
	c.connect(len(c.cluster))
	for i, client := range c.clients {
		go func() {
			prefix := fmt.Sprintf("/registry/r%d/", i)
			for response := range client.Watch(life, prefix, clientv3.WithPrefix(), clientv3.WithPrevKV()) {
				if life.Err() == nil {
					check(response.Err())
				}
				for _, event := range response.Events {
					c.events.note(event.Kv.Value, time.Now())
				}
			}
		}()
	}
	return func() { endWatches(); killAll(c.cluster) }
}

// lacksAOTCache takes the memory maps of a member. A JVM without the cache is dearer for many minutes, whatever its code.
func lacksAOTCache(maps string) bool {
	return strings.Contains(maps, "/libjvm.so") && !strings.Contains(maps, ".aot")
}

func (c *contestant) connect(count int) {
	leader, _ := choose(c.cluster, false)
	for first := slices.Index(c.cluster, leader); len(c.clients) < count; {
		client := c.cluster[(first+len(c.clients))%len(c.cluster)].connect()
		checked(client.Get(context.Background(), "connected"))
		c.clients = append(c.clients, client)
	}
}

// sendLone sends one request, and lets the members finish their work. As from Kubernetes, four of five are conditional
// updates of 1 kB, and the others linearizable reads.
func (c *contestant) sendLone() []float64 {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	defer time.Sleep(4 * time.Millisecond)
	c.lone++
	client, value := c.clients[c.lone%len(c.cluster)], newValue(c.random, 1000)
	key := fmt.Sprintf("/registry/r%d/default/object-%d", c.random.Intn(len(c.cluster)), c.random.Intn(150))
	begun := time.Now()
	if c.lone%5 == 0 {
		checked(client.Get(ctx, key))
	} else {
		unchanged := clientv3.Compare(clientv3.ModRevision(key), "=", c.revisions[key])
		put := clientv3.OpPut(key, withTime(value, begun))
		response := checked(client.Txn(ctx).If(unchanged).Then(put).Else(clientv3.OpGet(key)).Commit())
		if !response.Succeeded {
			fail("%s has lost an update of %s", c.system.name, key)
		}
		c.revisions[key] = response.Header.Revision
	}
	return []float64{time.Since(begun).Seconds() * 1000}
}

// busyLoad has clients that each wait for their response, and send the next request at once, for a quarter of a second.
func busyLoad(name string, clients int, method string, request func() proto.Message) pairedLoad {
	prepare := func(c *contestant) {
		if len(c.clients) < connections {
			c.connect(connections)
			check(fill(c.clients[0], smallKeys, 256))
		}
	}
	turn := func(c *contestant) []float64 {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		var codec byteCounter
		latencies, end := make([][]float64, clients), time.Now().Add(250*time.Millisecond)
		inParallel(clients, func(worker int) {
			for begun := time.Now(); begun.Before(end); begun = time.Now() {
				check(codec.call(ctx, c.clients[worker%len(c.clients)], method, request()))
				latencies[worker] = append(latencies[worker], time.Since(begun).Seconds()*1000)
			}
		})
		return slices.Concat(latencies...)
	}
	return pairedLoad{fmt.Sprintf("%s, %s clients", name, thousands(float64(clients))), prepare, turn}
}
