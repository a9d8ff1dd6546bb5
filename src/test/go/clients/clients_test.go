// Package clients drives three members through each package of etcd's client for Go, kills the leader in the middle,
// and checks that the history is linearizable. smoke_test.go has a short run without elections.
package clients

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/mirror"
	"go.etcd.io/etcd/client/v3/snapshot"
	"go.uber.org/zap"
	"sampo/test/members"
	"sampo/test/verdict"
)

const (
	workers = 4
	// The operations of each worker before the leader is killed, and after it.
	before = 20
	after  = 30

	operationTimeout = 15 * time.Second
	checkTimeout     = time.Minute
)

// errLost says that the owner of a lock was no longer its owner.
var errLost = errors.New("the lock is lost")

func errorOr(err, other error) error {
	if err != nil {
		return err
	}
	return other
}

// output is what an operation has returned. An increment after an error is unknown: it may take effect at any later
// time, or never.
type output struct {
	value   int
	unknown bool
}

// model is a counter. The input of an operation says whether it increments.
var model = porcupine.Model{
	Init: func() any { return 0 },
	Step: func(state, increments, result any) (bool, any) {
		value, out := state.(int), result.(output)
		if increments.(bool) {
			value++
		}
		return out.unknown || out.value == value, value
	},
}

func TestALostIncrementIsNotLinearizable(t *testing.T) {
	history := func(second int) []porcupine.Operation {
		return []porcupine.Operation{
			{Input: true, Output: output{value: 1}, Call: 0, Return: 2},
			{Input: true, Output: output{value: second}, Call: 1, Return: 3},
			{Input: true, Output: output{unknown: true}, Call: 4, Return: math.MaxInt64},
			{Input: false, Output: output{value: 2}, Call: 5, Return: 6},
		}
	}
	if !porcupine.CheckOperations(model, history(2)) || porcupine.CheckOperations(model, history(1)) {
		t.Fatal("the model is wrong")
	}
}

func TestAHistoryWithoutAKnownIncrementIsInconclusiveUnlessItIsWrong(t *testing.T) {
	history := func(increment output, read int) []porcupine.Operation {
		return []porcupine.Operation{
			{Input: true, Output: increment, Call: 0, Return: 1},
			{Input: false, Output: output{value: read}, Call: 2, Return: 3},
		}
	}
	unknown := output{unknown: true}
	equal(t, "the verdict", check("a", history(output{value: 1}, 1)), verdict.Pass("a: 2 operations"))
	equal(t, "the verdict", check("a", history(unknown, 1)), verdict.Inconclusive("a: 2 operations: no increment succeeded"))
	equal(t, "the verdict", check("a", history(unknown, 2)), verdict.Violation("a: 2 operations: not linearizable"))
}

func TestEachPackageKeepsItsHistoryLinearizableWhileALeaderIsKilled(t *testing.T) {
	verdict.Run(t, func(t *testing.T) verdict.Verdict {
		c := members.Start(t, 3)
		workloads := map[string]*workload{}
		for name, open := range packages {
			workloads[name] = newWorkload(func() counter { return open(t, c.Endpoints(), "counter/"+name) })
		}
		drive(t, c, slices.Collect(maps.Values(workloads))...)
		all := verdict.Pass("linearizable")
		for name, w := range workloads {
			all = all.And(check(name, w.history))
		}
		return all
	})
}

// check returns the verdict on the history of one package.
func check(name string, history []porcupine.Operation) verdict.Verdict {
	subject := fmt.Sprintf("%s: %d operations", name, len(history))
	incremented := func(op porcupine.Operation) bool { return op.Input.(bool) && !op.Output.(output).unknown }
	switch result := porcupine.CheckOperationsTimeout(model, history, checkTimeout); {
	case result == porcupine.Unknown:
		return verdict.Inconclusive(subject + ": the checker timed out")
	case result != porcupine.Ok:
		return verdict.Violation(subject + ": not linearizable")
	case !slices.ContainsFunc(history, incremented):
		return verdict.Inconclusive(subject + ": no increment succeeded")
	}
	return verdict.Pass(subject)
}

// A workload has one counter for each worker, all for the same key, and records what they return.
type workload struct {
	counters []counter
	began    time.Time
	lock     sync.Mutex
	history  []porcupine.Operation
}

func newWorkload(open func() counter) *workload {
	w := &workload{began: time.Now()}
	for range workers {
		w.counters = append(w.counters, open())
	}
	return w
}

// operate lets a worker read or increment its counter, and reports whether that is part of the history.
func (w *workload) operate(t *testing.T, id int, increments bool) bool {
	op := porcupine.Operation{ClientId: id, Input: increments, Call: time.Since(w.began).Nanoseconds()}
	ctx, cancel := context.WithTimeout(t.Context(), operationTimeout)
	defer cancel()
	use := w.counters[id].read
	if increments {
		use = w.counters[id].add
	}
	value, err := use(ctx)
	op.Return = time.Since(w.began).Nanoseconds()
	if err != nil && !increments {
		return false // A read without a result has no effect.
	}
	if err != nil {
		op.Return = math.MaxInt64
	}
	op.Output = output{value, err != nil}
	w.lock.Lock()
	defer w.lock.Unlock()
	w.history = append(w.history, op)
	return true
}

// drive runs all workloads at once, so that they share one restart, and kills the leader in the middle. The fast ones
// wait for the others before that, and all have operations in flight when it happens.
func drive(t *testing.T, c *members.Cluster, workloads ...*workload) {
	var warm, resumed, all sync.WaitGroup
	var killed atomic.Bool
	for _, w := range workloads {
		warm.Add(workers)
		resumed.Add(workers)
		for id := range workers {
			all.Go(func() {
				i := 0
				run := func(count int) {
					for ; count > 0 && t.Context().Err() == nil; i++ {
						if w.operate(t, id, i%2 == 0) {
							count--
						}
					}
				}
				run(before)
				warm.Done()
				warm.Wait()
				resumed.Done()
				for !killed.Load() && t.Context().Err() == nil {
					run(1)
				}
				run(after)
			})
		}
	}
	resumed.Wait()
	leader := c.Leader(t)
	leader.Kill()
	killed.Store(true)
	all.Wait()
	leader.Start(t)
	leader.AwaitServing(t)
}

func TestAMirrorGetsEachRevisionOnceAndASnapshotIsOneOfThem(t *testing.T) {
	const key = "counter/mirror"
	c := members.Start(t, 3)
	updates := startMirror(t, c, key)
	drive(t, c, newWorkload(func() counter { return packages["client"](t, c.Endpoints(), key) }))

	file := filepath.Join(c.Folder, "snapshot.db")
	saved := make(chan error, 1)
	go func() {
		_, err := snapshot.SaveWithVersion(t.Context(), zap.NewNop(), members.Config(c.Members[0].Endpoint), file)
		saved <- err
	}()
	written := keyValues{members.Connect(t, c.Endpoints()...).KV, key}
	last := 0
	for isSaved := false; !isSaved; {
		var err error
		if last, err = written.add(t.Context()); err != nil {
			t.Fatal(err)
		}
		select {
		case err := <-saved:
			if err != nil {
				t.Fatal(err)
			}
			isSaved = true
		default:
		}
	}

	revisions := mirrored(t, updates, last)
	restored := keyValues{members.Connect(t, restore(t, c, file).Endpoint).KV, key}
	value, revision, err := restored.get(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if value == 0 || value > last || revision != revisions[value] {
		t.Fatalf("the snapshot has %d at revision %d; the last is %d, and the mirror saw %v", value, revision, last, revisions)
	}
}

// startMirror returns the updates of a key that does not exist yet.
func startMirror(t *testing.T, c *members.Cluster, key string) clientv3.WatchChan {
	syncer := mirror.NewSyncer(members.Connect(t, c.Endpoints()...), key, 0)
	base, failures := syncer.SyncBase(t.Context())
	for found := range base {
		if len(found.Kvs) > 0 {
			t.Fatalf("the base has %v", found.Kvs)
		}
	}
	if err := <-failures; err != nil {
		t.Fatal(err)
	}
	return syncer.SyncUpdates(t.Context())
}

// mirrored reads the updates of a counter up to a number, and returns the revision of each number.
func mirrored(t *testing.T, updates clientv3.WatchChan, last int) []int64 {
	revisions := []int64{0}
	for len(revisions) <= last {
		update, isOpen := <-updates
		if !isOpen || update.Err() != nil {
			t.Fatalf("the mirror ended after %d of %d: %v", len(revisions)-1, last, update.Err())
		}
		for _, event := range update.Events {
			if value, err := number(event.Kv.Value); err != nil || value != len(revisions) {
				t.Fatalf("the mirror got %q after %d", event.Kv.Value, len(revisions)-1)
			}
			revisions = append(revisions, event.Kv.ModRevision)
		}
	}
	return revisions
}

// restore starts a member of its own from a snapshot.
func restore(t *testing.T, c *members.Cluster, file string) *members.Member {
	ports := members.FreePorts(t, 2)
	m := c.Member("restored", ports[0], ports[1], fmt.Sprintf("restored=http://127.0.0.1:%d", ports[0]))
	c.Members = append(c.Members, m)
	restoring := exec.Command(members.Program(t, "sampo"), "snapshot", "restore", file,
		"--name", m.Name,
		"--data-dir", m.DataDir(),
		"--initial-cluster", m.InitialCluster,
		"--initial-advertise-peer-urls", m.PeerURL,
	)
	if out, err := restoring.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	m.Start(t)
	m.AwaitServing(t)
	return m
}
