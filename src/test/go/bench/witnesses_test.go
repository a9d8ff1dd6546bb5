package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

// A witness creates one name after the other while a guide runs, and sees them through a watch that it never opens again.
type witness struct {
	g    *guide
	list func() []string // the stored names

	sync.Mutex
	acknowledged, events []string
	watchEnd             error
	pause                time.Duration // the longest between two acknowledgements
}

func (g *guide) startWitness(create func(context.Context, string) error, watch func(emit func(string)) error, list func() []string) *witness {
	w := &witness{g: g, list: list}
	go func() {
		err := watch(func(name string) { w.locked(func() { w.events = append(w.events, name) }) })
		w.locked(func() { w.watchEnd = errors.Join(errors.New("the watch has ended"), err) })
	}()
	go func() {
		turns, last := time.Tick(50*time.Millisecond), time.Now()
		for i := 0; g.t.Context().Err() == nil; i++ {
			name := fmt.Sprintf("w%06d", i)
			ctx, cancel := context.WithTimeout(g.t.Context(), 5*time.Second)
			if create(ctx, name) == nil {
				w.locked(func() { w.acknowledged, w.pause = append(w.acknowledged, name), max(w.pause, time.Since(last)) })
				last = time.Now()
			}
			cancel()
			<-turns
		}
	}()
	w.verify()
	return w
}

func (w *witness) locked(action func()) {
	w.Lock()
	defer w.Unlock()
	action()
}

// verify awaits new writes, and checks that none is lost and that each stored one had one event. It returns the longest
// pause since its last call.
func (w *witness) verify() (pause time.Duration) {
	var before int
	var acknowledged, events []string
	var watchEnd error
	w.locked(func() { before = len(w.acknowledged) })
	w.g.await("writes succeed", func() bool {
		w.locked(func() { acknowledged = w.acknowledged })
		return len(acknowledged) > before+2
	})
	stored := w.list()
	require.Empty(w.g.t, missingFrom(stored, acknowledged), "acknowledged writes are lost")
	w.g.await("the watch catches up", func() bool {
		w.locked(func() { events, watchEnd = w.events, w.watchEnd })
		return watchEnd != nil || len(events) >= len(stored)
	})
	require.NoError(w.g.t, watchEnd)
	require.Empty(w.g.t, missingFrom(events[:len(stored)], stored), "events are lost or repeated")
	w.locked(func() { pause, w.pause = w.pause, 0 })
	return pause
}

func missingFrom(found, expected []string) []string {
	found = slices.Sorted(slices.Values(found))
	return filtered(expected, func(name string) bool {
		_, isFound := slices.BinarySearch(found, name)
		return !isFound
	})
}

func (g *guide) witnessKeys(client *clientv3.Client) *witness {
	changes := client.Watch(g.t.Context(), "w", clientv3.WithPrefix(), clientv3.WithRev(1))
	return g.startWitness(func(ctx context.Context, name string) error {
		return errorOf(client.Put(ctx, name, ""))
	}, func(emit func(string)) (err error) {
		for response := range changes {
			for _, event := range response.Events {
				emit(string(event.Kv.Key))
			}
			err = response.Err()
		}
		return err
	}, func() (names []string) {
		for _, each := range checked(client.Get(g.t.Context(), "w", clientv3.WithPrefix())).Kvs {
			names = append(names, string(each.Key))
		}
		return names
	})
}

// queueAtLock lets sessions queue at a lock, the newest session first. The result checks that the holder
// still has the lock alone, and passes it to the next in the queue.
func (g *guide) queueAtLock(client *clientv3.Client, sessions int) (pass func()) {
	t, ctx := g.t, g.t.Context()
	var queue []*concurrency.Mutex
	var results []chan error
	for range sessions {
		session := checked(concurrency.NewSession(client, concurrency.WithTTL(int(guideTimeout.Seconds()))))
		queue, results = slices.Insert(queue, 0, concurrency.NewMutex(session, "lock")), append(results, make(chan error, 1))
	}
	for i, mutex := range queue {
		go func(result chan<- error) { result <- mutex.Lock(ctx) }(results[i])
		g.await("the session is in the queue", func() bool {
			return checked(client.Get(ctx, "lock/", clientv3.WithPrefix())).Count > int64(i)
		})
	}
	require.NoError(t, <-results[0])
	return func() {
		require.True(t, checked(client.Txn(ctx).If(queue[0].IsOwner()).Commit()).Succeeded, "the holder has lost its lock")
		for _, result := range results {
			if len(result) > 0 {
				t.Fatalf("a session no longer waits: %v", <-result)
			}
		}
		require.NoError(t, queue[0].Unlock(ctx))
		queue, results = queue[1:], results[1:]
		g.await("the next session gets the lock", func() bool { return len(results[0]) > 0 })
		require.NoError(t, <-results[0])
	}
}
