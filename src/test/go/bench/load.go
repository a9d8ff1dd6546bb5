package main

import (
	"context"
	"crypto/tls"
	"fmt"
	"math"
	"math/rand"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/protobuf/proto"
)

// The range of the keys that fill a store.
const podsBegin, podsEnd = "/registry/pods/", "/registry/pods0"

func connect(endpoints ...string) *clientv3.Client { return connectWith(nil, endpoints...) }

func connectWith(security *tls.Config, endpoints ...string) *clientv3.Client {
	// With gRPC's own backoff, a startup would seem to take up to a second longer.
	retry := grpc.ConnectParams{MinConnectTimeout: 20 * time.Second,
		Backoff: backoff.Config{BaseDelay: 50 * time.Millisecond, Multiplier: 1, MaxDelay: 50 * time.Millisecond}}
	client, err := clientv3.New(clientv3.Config{Endpoints: endpoints, TLS: security, Logger: zap.NewNop(),
		MaxCallSendMsgSize: math.MaxInt32, DialOptions: []grpc.DialOption{grpc.WithConnectParams(retry)}})
	check(err)
	return client
}

// podKey returns a key of 57 bytes as Kubernetes has them. Consecutive numbers give keys that are far apart.
func podKey(number int) string {
	hash := uint64(number) * 0x9E3779B97F4A7C15
	return fmt.Sprintf("%snamespace-%04d/deployment-%016x", podsBegin, hash%1000, hash)
}

// newValue returns a value of which one half is random.
func newValue(random *rand.Rand, bytes int) string {
	value := make([]byte, bytes)
	random.Read(value[:bytes/2])
	return string(value)
}

func inParallel(workers int, work func(worker int)) {
	var all sync.WaitGroup
	for worker := range workers {
		all.Go(func() { work(worker) })
	}
	all.Wait()
}

// fill puts the first keys, in transactions of at most 100 keys and 1 MB, 8 at a time.
func fill(client *clientv3.Client, keys, valueBytes int) error {
	batch := max(1, min(100, 1_000_000/(valueBytes+100)))
	ctx, stop := context.WithCancelCause(context.Background())
	defer stop(nil)
	var next atomic.Int64
	inParallel(8, func(worker int) {
		random := rand.New(rand.NewSource(int64(worker)))
		for ctx.Err() == nil {
			first := int(next.Add(int64(batch))) - batch
			if first >= keys {
				return
			}
			if tenth := max(keys/10, 200_000_000/(valueBytes+100)); first > 0 && first%tenth < batch {
				say("%s keys", thousands(float64(first)))
			}
			var puts []clientv3.Op
			for number := first; number < min(first+batch, keys); number++ {
				puts = append(puts, clientv3.OpPut(podKey(number), newValue(random, valueBytes)))
			}
			if err := commitWithRetries(ctx, client, puts); err != nil {
				stop(fmt.Errorf("at %s keys: %w", thousands(float64(first)), err))
			}
		}
	})
	return context.Cause(ctx)
}

func commitWithRetries(ctx context.Context, client *clientv3.Client, puts []clientv3.Op) (err error) {
	for range 5 {
		attempt, cancel := context.WithTimeout(ctx, 30*time.Second)
		_, err = client.Txn(attempt).Then(puts...).Commit()
		cancel()
		if err == nil || ctx.Err() != nil {
			break
		}
		time.Sleep(time.Second)
	}
	return err
}

// requestTimeout limits each request whose latency is measured.
const requestTimeout = 5 * time.Second

// latencies are those of one kind of request, in the order in which the requests were sent.
type latencies struct {
	millis []float64
	failed int
}

// atRate sends requests until the context ends. It does not wait for responses, so a stall delays all that follow it.
func atRate(ctx context.Context, perSecond int, request func(context.Context) error) latencies {
	var result latencies
	var lock sync.Mutex
	var inFlight sync.WaitGroup
	begun := time.Now()
	for number := 0; ctx.Err() == nil; number++ {
		lock.Lock()
		result.millis = append(result.millis, 0)
		lock.Unlock()
		inFlight.Go(func() {
			attempt, cancel := context.WithTimeout(context.Background(), requestTimeout)
			defer cancel()
			sent := time.Now()
			err := request(attempt)
			took := time.Since(sent)
			lock.Lock()
			defer lock.Unlock()
			result.millis[number] = took.Seconds() * 1000
			if err != nil {
				result.failed++
			}
		})
		time.Sleep(time.Until(begun.Add(time.Duration(number+1) * time.Second / time.Duration(perSecond))))
	}
	inFlight.Wait()
	return result
}

func p99(millis []float64) float64 {
	if len(millis) == 0 {
		return 0
	}
	return slices.Sorted(slices.Values(millis))[(len(millis)-1)*99/100]
}

// worstP99 returns the highest p99 of consecutive groups of requests. The last group is filled up with earlier ones.
func worstP99(millis []float64, group int) float64 {
	worst := 0.0
	for end := group; end < len(millis)+group; end += group {
		last := min(end, len(millis))
		worst = max(worst, p99(millis[max(0, last-group):last]))
	}
	return worst
}

// byteCounter is a codec that counts the bytes of responses instead of decoding them, which would take CPU time from
// the members. Its zero value is ready.
type byteCounter struct{ bytes atomic.Int64 }

func (*byteCounter) Name() string { return "proto" }
func (*byteCounter) Marshal(request any) ([]byte, error) {
	return proto.Marshal(request.(proto.Message))
}
func (c *byteCounter) Unmarshal(response []byte, _ any) error {
	c.bytes.Add(int64(len(response)))
	return nil
}

func (c *byteCounter) options() []grpc.CallOption {
	return []grpc.CallOption{grpc.ForceCodec(c), grpc.MaxCallRecvMsgSize(math.MaxInt32)}
}

// call sends a request of the KV service, without the retries of etcd's client.
func (c *byteCounter) call(ctx context.Context, client *clientv3.Client, method string, request proto.Message) error {
	return client.ActiveConnection().Invoke(ctx, "/etcdserverpb.KV/"+method, request, nil, c.options()...)
}
