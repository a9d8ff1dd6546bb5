package main

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"flag"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"
)

// fullStore is the comparison in which two controllers of Kubernetes fill the quota.
type fullStore struct {
	options
	programs             string
	quotaMB              int64
	duration, compaction time.Duration
}

// A controller writes until its context ends, and counts its requests.
type controller struct {
	name        string
	interval    time.Duration
	write       func(ctx context.Context, number int) error
	all, failed int
	hasFailed   atomic.Bool
}

func (c *controller) run(life context.Context) {
	for ; life.Err() == nil; time.Sleep(c.interval) {
		if err := c.once(); err != nil {
			if c.failed++; c.failed == 1 {
				c.hasFailed.Store(true)
				say("%s: %v", c.name, err)
			}
		}
	}
}

// once has the timeout of a kubelet's renewal.
func (c *controller) once() error {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	c.all++
	return c.write(ctx, c.all)
}

func full(arguments []string) {
	var f fullStore
	flags := flag.NewFlagSet("ops/bench --full", flag.ExitOnError)
	f.define(flags)
	flags.StringVar(&f.programs, "programs", "", "the directory of kube-apiserver")
	flags.Int64Var(&f.quotaMB, "quota", 128, "the quota in MiB")
	flags.DurationVar(&f.duration, "duration", time.Minute, "how long the controllers write; longer if the store is not full by then")
	flags.DurationVar(&f.compaction, "compaction", 20*time.Second, "the API server's --etcd-compaction-interval")
	parse(flags, arguments)
	var rows [][]string
	met := true
	for _, s := range f.systems() {
		if s.program == f.sampo {
			row, isolated, resumed := f.trial(s, "Sampo with `--protect-quota`", "--protect-quota")
			rows, met = append(rows, row), isolated && resumed
		}
		row, _, resumed := f.trial(s, s.name)
		rows, met = append(rows, row), met && (resumed || s.program != f.sampo)
	}
	printTable([]string{"failed writes", "node leases", "other resources", "the large object", "the runaway",
		"all writes work after the cleanup"}, rows)
	if !met {
		fail("Sampo has failed other writes or has not resumed, or the runaway has not filled the store within 5 times --duration")
	}
}

// trial returns its row, whether the runaway alone has failed, and whether all writes have resumed.
func (f *fullStore) trial(s system, title string, flags ...string) (row []string, isolated, resumed bool) {
	say("%s: starting three members and an API server", title)
	directory := f.directory(s)
	defer os.RemoveAll(directory)
	var members []*member
	var endpoints []string
	for _, name := range []string{"m1", "m2", "m3"} {
		m := newMember(s, directory, name, "http", f.quotaMB<<20)
		m.flags = append(m.flags, flags...)
		members, endpoints = append(members, m), append(endpoints, m.endpoint)
	}
	for _, m := range members {
		m.start("new", members...)
		defer m.kill()
	}
	for _, m := range members {
		check(m.awaitServing())
	}
	k, arguments := newSmallAPIServer(filepath.Join(directory, apiServer), endpoints, f.compaction, ",coordination.k8s.io/v1=true")
	defer runAPIServer(f.programs, arguments)()
	check(members[0].await(2*time.Minute, k.isReady))
	all := k.controllers()
	f.storm(k, all)
	row = []string{title}
	for _, c := range all {
		row = append(row, fmt.Sprintf("%s of %s", thousands(float64(c.failed)), thousands(float64(c.all))))
	}
	isolated = all[0].failed+all[1].failed+all[2].failed == 0 && all[3].failed > 0
	cleaned := time.Now()
	err := members[0].await(4*f.compaction, func(context.Context) bool {
		return all[0].once() == nil && all[1].once() == nil && all[2].once() == nil && all[3].once() == nil
	})
	if err != nil {
		return append(row, err.Error()), isolated, false
	}
	return append(row, "after "+rounded(time.Since(cleaned).Seconds())+" s"), isolated, true
}

// storm runs all controllers, and then the first two during the deletion of the runaway's objects.
func (f *fullStore) storm(k kubernetes, all []*controller) {
	say("the controllers write for at least %v", f.duration)
	life, end := context.WithCancel(context.Background())
	storm, cancel := context.WithTimeout(life, 5*f.duration)
	defer cancel()
	var modest, heavy sync.WaitGroup
	for i := range 2 {
		modest.Go(func() { all[i].run(life) })
		heavy.Go(func() { all[i+2].run(storm) })
	}
	time.Sleep(f.duration)
	if runaway := all[3]; !runaway.hasFailed.Load() { // a slow machine has not filled the store yet
		for !runaway.hasFailed.Load() && storm.Err() == nil {
			time.Sleep(100 * time.Millisecond)
		}
		time.Sleep(f.duration / 2)
	}
	cancel()
	heavy.Wait()
	say("deleting the runaway's objects")
	for attempt := 1; ; attempt++ { // the API server ends a request after a minute
		if err := k.send(life, http.MethodDelete, runawayObjects, "", nil); err == nil || attempt == 10 {
			check(err)
			break
		}
	}
	end()
	modest.Wait()
}

const runawayObjects = "/api/v1/namespaces/kube-public/configmaps"

func randomObject(name string, bytes int) string {
	value := make([]byte, bytes*3/4)
	_, _ = rand.Read(value) // never fails
	return fmt.Sprintf(`{"metadata":{"name":%q},"data":{"value":%q}}`, name, base64.StdEncoding.EncodeToString(value))
}

// controllers returns the writers in the order of the table's columns.
func (k kubernetes) controllers() []*controller {
	const leases, objects = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases", "/api/v1/namespaces/default/"
	const nodes = 100
	for node := range nodes {
		check(k.send(context.Background(), http.MethodPost, leases, fmt.Sprintf(`{"metadata":{"name":"node%d"}}`, node), nil))
	}
	check(k.send(context.Background(), http.MethodPost, objects+"configmaps", randomObject("large", 4), nil))
	return []*controller{
		{name: "node leases", interval: 100 * time.Millisecond, write: func(ctx context.Context, n int) error {
			renewal := fmt.Sprintf(`{"spec":{"renewTime":%q}}`, time.Now().UTC().Format("2006-01-02T15:04:05.000000Z"))
			return k.send(ctx, http.MethodPatch, fmt.Sprint(leases, "/node", n%nodes), renewal, nil)
		}},
		{name: "other resources", interval: 100 * time.Millisecond, write: func(ctx context.Context, n int) error {
			return k.send(ctx, http.MethodPost, objects+[]string{"secrets", "configmaps"}[n%2], randomObject(fmt.Sprint("o", n), 1000), nil)
		}},
		{name: "the large object", interval: 100 * time.Millisecond, write: func(ctx context.Context, _ int) error {
			return k.send(ctx, http.MethodPut, objects+"configmaps/large", randomObject("large", 500_000), nil)
		}},
		{name: "the runaway", write: func(ctx context.Context, n int) error {
			return k.send(ctx, http.MethodPost, runawayObjects, randomObject(fmt.Sprint("r", n), 100_000), nil)
		}},
	}
}
