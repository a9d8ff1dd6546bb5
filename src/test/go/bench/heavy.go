package main

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand"
	"os"
	"os/exec"
	"sync"
	"syscall"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
)

// A heavyClient asks for more than a cluster can do, on one connection.
type heavyClient struct {
	name, label string
	inFlight    int
	request     func(context.Context, *clientv3.Client, *byteCounter) error
}

var megabyte = []byte(newValue(rand.New(rand.NewSource(1)), 1_000_000))

func pods(limit int64) *pb.RangeRequest {
	return &pb.RangeRequest{Key: []byte(podsBegin), RangeEnd: []byte(podsEnd), Limit: limit}
}

func heavyPut(keys, bytes int) *pb.PutRequest {
	return &pb.PutRequest{Key: fmt.Append(nil, "/heavy/", rand.Intn(keys)), Value: megabyte[:bytes]}
}

// heavyClients assume a store with 100,000 values of 1 kB.
var heavyClients = []heavyClient{
	{"none", "none", 0, nil},
	{"list", "50 lists of 10 MB", 50, func(ctx context.Context, c *clientv3.Client, codec *byteCounter) error {
		return codec.call(ctx, c, "Range", pods(10_000))
	}},
	{"sort", "20 sorts of 100 MB", 20, func(ctx context.Context, c *clientv3.Client, codec *byteCounter) error {
		largest := pods(1)
		largest.SortTarget, largest.SortOrder = pb.RangeRequest_VALUE, pb.RangeRequest_DESCEND
		return codec.call(ctx, c, "Range", largest)
	}},
	{"txn", "20 transactions that write and list", 20, func(ctx context.Context, c *clientv3.Client, codec *byteCounter) error {
		return codec.call(ctx, c, "Txn", &pb.TxnRequest{Success: []*pb.RequestOp{
			{Request: &pb.RequestOp_RequestPut{RequestPut: heavyPut(1, 0)}},
			{Request: &pb.RequestOp_RequestRange{RequestRange: pods(10_000)}}}})
	}},
	{"put", "5,000 small puts in flight", 5000, func(ctx context.Context, c *clientv3.Client, codec *byteCounter) error {
		return codec.call(ctx, c, "Put", heavyPut(1000, 256))
	}},
	{"big", "50 puts of 1 MB", 50, func(ctx context.Context, c *clientv3.Client, codec *byteCounter) error {
		return codec.call(ctx, c, "Put", heavyPut(10, len(megabyte)))
	}},
	{"watch", "50 watches from the first revision", 50, watchHistory},
}

// watchHistory reads the history for 2 s and gives up, like a controller that restarts again and again.
func watchHistory(ctx context.Context, client *clientv3.Client, codec *byteCounter) error {
	ctx, cancel := context.WithCancel(ctx)
	defer time.AfterFunc(2*time.Second, cancel).Stop()
	defer cancel()
	stream, err := client.ActiveConnection().NewStream(ctx, &grpc.StreamDesc{ServerStreams: true, ClientStreams: true},
		"/etcdserverpb.Watch/Watch", codec.options()...)
	if err == nil {
		create := &pb.WatchCreateRequest{Key: []byte(podsBegin), RangeEnd: []byte(podsEnd), StartRevision: 1}
		err = stream.SendMsg(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: create}})
	}
	for err == nil {
		err = stream.RecvMsg(nil)
	}
	if ctx.Err() != nil {
		return nil
	}
	return err
}

// heavyResult counts the requests that ended in time, and the bytes of all responses.
type heavyResult struct {
	Done, Failed int
	Bytes        int64
	LastError    string
}

func heavyClientNamed(name string) heavyClient {
	for _, heavy := range heavyClients {
		if heavy.name == name {
			return heavy
		}
	}
	fail("no heavy client is named %q; there are none, list, sort, txn, put, big and watch", name)
	return heavyClient{}
}

// start runs the client as a process of its own with a lower priority, so that its goroutines and its garbage
// collector do not delay the modest client. The result waits for it to end.
func (h heavyClient) start(endpoint string, duration time.Duration) func() heavyResult {
	self, err := os.Executable()
	check(err)
	command := exec.Command("nice", self, "heavy", h.name, endpoint, duration.String())
	command.Stderr, command.SysProcAttr = os.Stderr, &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	output, err := command.StdoutPipe()
	check(err)
	check(command.Start())
	return func() (result heavyResult) {
		check(json.NewDecoder(output).Decode(&result))
		check(command.Wait())
		return result
	}
}

// heavyProcess is the process that heavyClient.start runs.
func heavyProcess(arguments []string) {
	heavy, client := heavyClientNamed(arguments[0]), connect(arguments[1])
	duration, err := time.ParseDuration(arguments[2])
	check(err)
	ctx, cancel := context.WithCancel(context.Background())
	time.AfterFunc(duration, cancel)
	var result heavyResult
	var lock sync.Mutex
	var codec byteCounter
	inParallel(heavy.inFlight, func(int) {
		for {
			err := heavy.request(ctx, client, &codec)
			if ctx.Err() != nil {
				return
			}
			lock.Lock()
			if err == nil {
				result.Done++
			} else {
				result.Failed, result.LastError = result.Failed+1, err.Error()
			}
			lock.Unlock()
			if err != nil {
				time.Sleep(50 * time.Millisecond)
			}
		}
	})
	result.Bytes = codec.bytes.Load()
	check(json.NewEncoder(os.Stdout).Encode(result))
}
