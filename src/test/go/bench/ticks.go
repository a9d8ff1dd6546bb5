package main

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	tickKey       = "tick"
	watchesWithin = 10 * time.Second // watches are checked so long after a fault, and after its repair
	eventWithin   = 2 * time.Second
)

// ticks are the numbered writes that all watches follow.
type ticks struct {
	// due is a tick that was acknowledged so long ago that a watch without it is silent.
	due atomic.Int64
}

// write writes one tick a second for ever, also as a ConfigMap, which kube-apiserver reads in JSON too.
func (t *ticks) write(client *clientv3.Client) {
	const object = `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"tick","namespace":"default"},"data":{"tick":"%d"}}`
	for tick := int64(1); ; tick++ {
		ctx, cancel := context.WithTimeout(context.Background(), eventWithin)
		_, err := client.Txn(ctx).Then(clientv3.OpPut(tickKey, fmt.Sprint(tick)),
			clientv3.OpPut("/registry/configmaps/default/tick", fmt.Sprintf(object, tick))).Commit()
		cancel()
		if err == nil {
			time.AfterFunc(eventWithin, func() { t.due.Store(tick) })
		}
		time.Sleep(time.Second)
	}
}
