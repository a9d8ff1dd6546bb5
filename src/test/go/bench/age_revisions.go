package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

const crossingKey = "/watched"

// cross writes each revision around a boundary as the value of one key, and checks reads, watches and compactions.
func (l *life) cross(boundary int64, reader *clientv3.Client) error {
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Minute)
	defer cancel()
	writer := l.clients[0]
	first, last := l.header().Revision+1, boundary+crossedBy
	if first > boundary-10 || first < boundary-2*crossedBy {
		return fmt.Errorf("the restored cluster continues at revision %d", first)
	}
	synced := reader.Watch(ctx, crossingKey, clientv3.WithRev(first))
	for revision := first; revision <= last; revision++ {
		l.eventually("a put", func(ctx context.Context) error { // a retry has no second effect
			return errorOf(writer.Txn(ctx).If(clientv3.Compare(clientv3.ModRevision(crossingKey), "<", revision)).
				Then(clientv3.OpPut(crossingKey, fmt.Sprint(revision))).Commit())
		})
	}
	err := expectEvents(synced, first, last)
	for _, from := range []int64{first, boundary - 1, boundary, boundary + 1} {
		err = errors.Join(err, errorOf(writer.Compact(ctx, from, clientv3.WithCompactPhysical())), expectHistory(ctx, reader, from, last))
	}
	return err
}

func expectHistory(ctx context.Context, client *clientv3.Client, from, to int64) error {
	if _, err := client.Get(ctx, crossingKey, clientv3.WithRev(from-1)); !errors.Is(err, rpctypes.ErrCompacted) {
		return fmt.Errorf("a read below the compaction at %d returns %v", from, err)
	}
	if response := <-client.Watch(ctx, crossingKey, clientv3.WithRev(from-1)); response.CompactRevision != from {
		return fmt.Errorf("a watch below the compaction at %d gets %v", from, response)
	}
	for revision := from; revision <= to; revision++ {
		read, err := client.Get(ctx, crossingKey, clientv3.WithRev(revision))
		if err != nil || len(read.Kvs) != 1 || read.Kvs[0].ModRevision != revision || string(read.Kvs[0].Value) != fmt.Sprint(revision) {
			return fmt.Errorf("a read at %d returns %v, %v", revision, read, err)
		}
	}
	return expectEvents(client.Watch(ctx, crossingKey, clientv3.WithRev(from)), from, to)
}

func expectEvents(watch clientv3.WatchChan, next, last int64) error {
	for response := range watch {
		for _, event := range response.Events {
			if event.Kv.ModRevision != next || string(event.Kv.Value) != fmt.Sprint(next) {
				return fmt.Errorf("a watch gets %v instead of revision %d", event, next)
			}
			if next++; next > last {
				return nil
			}
		}
	}
	return fmt.Errorf("a watch ends before revision %d", next)
}
