package main

import (
	"context"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// modestRequests names the results of runModestClient. Watch progress is measured at the member of both clients, and
// at another one.
var modestRequests = []string{"put", "read", "keep-alive", "watch progress", "watch progress elsewhere"}

// runModestClient sends 20 requests a second of each kind. Its lease expires after 3 s without a keep-alive, and all
// later ones fail then.
func runModestClient(at, other *member, duration time.Duration) []latencies {
	client, otherClient := connect(at.endpoint), connect(other.endpoint)
	defer client.Close()
	defer otherClient.Close()
	granting, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	lease, err := client.Grant(granting, 3)
	if err != nil {
		say("the modest client gets no lease: %v", err)
		lease = &clientv3.LeaseGrantResponse{}
	}
	var written atomic.Int64
	requests := []func(context.Context) error{
		func(ctx context.Context) error {
			put, err := client.Put(ctx, "/modest/key", "value")
			if err == nil {
				written.Store(put.Header.Revision)
			}
			return err
		},
		func(ctx context.Context) error { _, err := client.Get(ctx, "/modest/key"); return err },
		func(ctx context.Context) error { _, err := client.KeepAliveOnce(ctx, lease.ID); return err },
		progressWaiter(client, &written),
		progressWaiter(otherClient, &written),
	}
	ctx, stop := context.WithTimeout(context.Background(), duration)
	defer stop()
	results := make([]latencies, len(requests))
	inParallel(len(requests), func(i int) { results[i] = atRate(ctx, 20, requests[i]) })
	return results
}

// progressWaiter returns a request that waits as a read from the watch cache of kube-apiserver does: until a watcher of
// idle keys has been told the last written revision, for which it requests progress every 100 ms.
func progressWaiter(client *clientv3.Client, written *atomic.Int64) func(context.Context) error {
	type progress struct {
		revision int64
		next     chan struct{}
	}
	var last atomic.Pointer[progress]
	last.Store(&progress{next: make(chan struct{})})
	go func() {
		for response := range client.Watch(client.Ctx(), "/modest/idle") {
			close(last.Swap(&progress{response.Header.GetRevision(), make(chan struct{})}).next)
		}
	}()
	return func(ctx context.Context) error {
		wanted, retry := written.Load(), time.NewTicker(100*time.Millisecond)
		defer retry.Stop()
		seen := last.Load()
		err := client.RequestProgress(ctx)
		for err == nil {
			select {
			case <-seen.next:
				if seen = last.Load(); seen.revision >= wanted {
					return nil
				}
			case <-retry.C:
				err = client.RequestProgress(ctx)
			case <-ctx.Done():
				err = ctx.Err()
			}
		}
		return err
	}
}
