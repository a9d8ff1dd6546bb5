package main

import (
	"context"
	"fmt"
	"math/rand"
	"slices"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"sampo/test/links"
)

// The rows of ops/bench --sites. Each begins with a cluster that serves, and returns a cell of the table.

type request = func(context.Context) error

func putOf(client *clientv3.Client, bytes int) request {
	value := make([]byte, bytes)
	rand.New(rand.NewSource(1)).Read(value)
	text := string(value)
	return func(ctx context.Context) error {
		_, err := client.Put(ctx, podKey(rand.Intn(1000)), text)
		return err
	}
}

func readOf(client *clientv3.Client) request {
	return func(ctx context.Context) error {
		_, err := client.Get(ctx, podKey(rand.Intn(1000)))
		return err
	}
}

func atRateFor(duration time.Duration, perSecond int, each request) latencies {
	ctx, stop := context.WithTimeout(context.Background(), duration)
	defer stop()
	return atRate(ctx, perSecond, each)
}

// remarks returns the end of a cell: what has gone wrong since a term.
func (r *siteRun) remarks(failed int, term uint64) (text string) {
	if failed > 0 {
		text += fmt.Sprintf(", **%s failed**", thousands(float64(failed)))
	}
	if elections := r.term() - term; elections > 0 {
		text += fmt.Sprintf(", **elections: %d**", elections)
	}
	return text
}

// duringPuts runs an action while a member gets ten puts a second.
func duringPuts(at *member, action func() string) string {
	client := connect(at.endpoint)
	defer client.Close()
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	go atRate(ctx, 10, putOf(client, 256))
	return action()
}

// firstWrite returns the time until a put at a member succeeds. It does not wait for one put before the next.
func (r *siteRun) firstWrite(at *member) string {
	client := connect(at.endpoint)
	defer client.Close()
	ctx, stop := context.WithTimeout(context.Background(), r.timeout)
	defer stop()
	put, begun := putOf(client, 256), time.Now()
	go atRate(ctx, 10, func(ctx context.Context) error {
		err := put(ctx)
		if err == nil {
			stop()
		}
		return err
	})
	if <-ctx.Done(); ctx.Err() == context.DeadlineExceeded {
		return fmt.Sprintf("**over %.0f s**", r.timeout.Seconds())
	}
	return rounded(time.Since(begun).Seconds()) + " s"
}

// returnElsewhere loses the machine of a follower, whose connections are not closed. An ordinary restart shows how much
// of the time is startup.
func (r *siteRun) returnElsewhere() string {
	leader, follower, other := r.roles()
	return duringPuts(leader, func() string {
		follower.kill()
		follower.start("existing", r.members...)
		restart := r.firstWrite(follower)
		r.between(links.Cut, follower, leader, other)
		follower.kill()
		time.Sleep(10 * time.Second)
		r.move(follower)
		follower.start("existing", r.members...)
		return fmt.Sprintf("%s (%s)", r.firstWrite(follower), restart)
	})
}

func (r *siteRun) silentPartition() string {
	leader, follower, other := r.roles()
	return duringPuts(leader, func() string {
		r.between(links.Cut, follower, leader, other)
		time.Sleep(r.partition)
		r.connect(links.Link{})
		return r.firstWrite(follower)
	})
}

// forgetfulFirewall must be the last row of its stage, because the member may not return.
func (r *siteRun) forgetfulFirewall() string {
	leader, follower, other := r.roles()
	return duringPuts(leader, func() string {
		r.between(links.Link{OnlyNew: true}, follower, leader, other)
		return r.firstWrite(follower)
	})
}

func (r *siteRun) thinLink() string {
	const interval = 5 * time.Second
	r.connect(links.Link{Delay: 15 * time.Millisecond, BitsPerSecond: 2_000_000})
	leader, _, _ := r.roles()
	client, term := connect(leader.endpoint), r.term()
	defer client.Close()
	var puts latencies
	for range max(1, 3*r.load/interval) {
		next := time.Now().Add(interval)
		put := atRateFor(time.Second/2, 1, putOf(client, 500_000))
		puts = latencies{append(puts.millis, put.millis...), puts.failed + put.failed}
		time.Sleep(time.Until(next))
	}
	return rounded(median(puts.millis)/1000) + " s" + r.remarks(puts.failed, term)
}

func (r *siteRun) farReads() string {
	r.connect(roundTrip(600 * time.Millisecond))
	_, follower, _ := r.roles()
	client, term := connect(follower.endpoint), r.term()
	defer client.Close()
	reads := atRateFor(r.load, 5, readOf(client))
	return rounded(median(reads.millis)) + " ms" + r.remarks(reads.failed, term)
}

// latencyAt sends requests so rarely that none waits for another.
func latencyAt(trip time.Duration) func(*siteRun) string {
	return func(r *siteRun) string {
		r.connect(roundTrip(trip))
		leader, follower, _ := r.roles()
		term, failed, medians := r.term(), 0, []any{}
		for _, at := range []*member{leader, follower} {
			client := connect(at.endpoint)
			for _, each := range []request{putOf(client, 256), readOf(client)} {
				result := atRateFor(r.load/4, 4, each)
				medians, failed = append(medians, rounded(median(result.millis))), failed+result.failed
			}
			check(client.Close())
		}
		return fmt.Sprintf("%s, %s; %s, %s ms", medians...) + r.remarks(failed, term)
	}
}

func steadyPuts(trip time.Duration) func(*siteRun) string {
	return func(r *siteRun) string {
		r.connect(roundTrip(trip))
		leader, _, _ := r.roles()
		client, term := connect(leader.endpoint), r.term()
		defer client.Close()
		puts := atRateFor(r.load, 200, putOf(client, 256))
		return rounded(median(puts.millis)) + " ms" + r.remarks(puts.failed, term)
	}
}

// throughput has clients at the leader that each wait for their put. Ten of them share a connection.
func throughput(trip time.Duration, clients, valueBytes int) func(*siteRun) string {
	return func(r *siteRun) string {
		r.connect(roundTrip(trip))
		leader, _, _ := r.roles()
		var puts []request
		for range (clients + 9) / 10 {
			client := connect(leader.endpoint)
			defer client.Close()
			puts = append(puts, putOf(client, valueBytes))
		}
		term := r.term()
		ctx, stop := context.WithCancel(context.Background())
		time.AfterFunc(r.load, stop)
		var done, failed atomic.Int64
		inParallel(clients, func(client int) {
			for ctx.Err() == nil {
				if puts[client/10](ctx) == nil {
					done.Add(1)
				} else if ctx.Err() == nil {
					failed.Add(1)
				}
			}
		})
		return thousands(float64(done.Load())/r.load.Seconds()) + r.remarks(int(failed.Load()), term)
	}
}

// joinOver measures the time from the start of a fourth member to its first write.
func joinOver(trip time.Duration, bitsPerSecond int) func(*siteRun) string {
	return func(r *siteRun) string {
		const valueBytes = 50_000
		leader, _, _ := r.roles()
		client := connect(leader.endpoint)
		defer client.Close()
		if leader.status().DbSize < int64(r.joinMB)*100_000 {
			r.fillWithNoise(client, r.joinMB*1_000_000/valueBytes, valueBytes)
		}
		joiner := r.newMember(r.system, r.directory, nil)
		link := links.Link{Delay: trip / 2, BitsPerSecond: bitsPerSecond}
		r.connect(link)
		r.between(link, joiner, r.members...)
		defer r.between(links.Link{}, joiner, r.members...)
		var added *clientv3.MemberAddResponse
		changeMembers(leader, func(ctx context.Context) (err error) {
			added, err = client.MemberAdd(ctx, []string{joiner.peerURL})
			return err
		})
		term := r.term()
		cell := duringPuts(leader, func() string {
			time.Sleep(r.load / 2) // Sampo slows a transfer down while commits take longer than they did before
			joiner.start("existing", append(slices.Clone(r.members), joiner)...)
			return r.firstWrite(joiner)
		}) + r.remarks(0, term)
		joiner.kill()
		changeMembers(leader, func(ctx context.Context) error {
			_, err := client.MemberRemove(ctx, added.Member.ID)
			return err
		})
		return cell
	}
}

// fillWithNoise writes values that do not compress, so that both systems must send all of their bytes.
func (r *siteRun) fillWithNoise(client *clientv3.Client, keys, valueBytes int) {
	const writers = 16
	inParallel(writers, func(writer int) {
		random, value := rand.New(rand.NewSource(int64(writer))), make([]byte, valueBytes)
		for key := writer; key < keys; key += writers {
			random.Read(value)
			put := clientv3.OpPut(fmt.Sprint("/noise/", key), string(value))
			check(commitWithRetries(context.Background(), client, []clientv3.Op{put}))
		}
	})
}

// changeMembers retries, because both systems reject a change for some seconds after members have connected.
func changeMembers(at *member, change request) {
	check(at.await(time.Minute, func(ctx context.Context) bool { return change(ctx) == nil }))
}

// lightLoad sends 30 puts of 4 kB and 30 reads a second, right after the first startup.
func (r *siteRun) lightLoad() string {
	client := connect(r.members[0].endpoint, r.members[1].endpoint, r.members[2].endpoint)
	defer client.Close()
	term, kinds := r.term(), []request{putOf(client, 4000), readOf(client)}
	results := make([]latencies, len(kinds))
	inParallel(len(kinds), func(i int) { results[i] = atRateFor(3*r.load, 30, kinds[i]) })
	for _, m := range r.members {
		if m.running() != nil {
			return "**a member has exited**"
		}
	}
	return rounded(p99(append(results[0].millis, results[1].millis...))) + " ms" +
		r.remarks(results[0].failed+results[1].failed, term)
}
