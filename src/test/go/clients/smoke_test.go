package clients

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"sampo/test/members"
)

// Only a hung test reaches this limit.
const smokeTimeout = 3 * time.Minute

// TestSmoke is the shortest run of etcd's client. Its cluster has one voter, which cannot lose its leadership
// however slow the machine is. The member that withdraws is a learner that serves.
func TestSmoke(t *testing.T) {
	c := members.New(t)
	var isCut atomic.Bool
	// This gives requests 15 s. A longer timeout would delay the first election.
	voter := addBehindProxy(t, c, &isCut, "voter", "--election-timeout=5000")
	voter.Start(t)
	voter.AwaitServing(t)
	client := connectWithoutTimeouts(t, c)

	t.Run("KeysAndWatches", func(t *testing.T) { useKeysAndWatches(t, client) })
	t.Run("LeasesAndLocks", func(t *testing.T) { useLeasesAndLocks(t, client) })
	t.Run("WritesSucceedBesideAWithdrawnMember", func(t *testing.T) {
		learner := addBehindProxy(t, c, &isCut, "learner", "--serve-as-learner", "--initial-cluster-state=existing")
		learner.InitialCluster += "," + voter.InitialCluster
		_, err := client.MemberAddAsLearner(limited(t), []string{learner.PeerURL})
		noError(t, err)
		learner.Start(t)
		learner.AwaitServing(t)
		isCut.Store(true)
		awaitWithdrawal(t, learner)
		writeUntilDiverted(t, c)
		useOnly(t, learner)
	})
}

func useKeysAndWatches(t *testing.T, client *clientv3.Client) {
	ctx := limited(t)
	put, err := client.Put(ctx, "key", "1")
	noError(t, err)
	first := put.Header.Revision
	updates := client.Watch(ctx, "key", clientv3.WithRev(first))
	unchanged := clientv3.Compare(clientv3.ModRevision("key"), "=", first)
	for _, succeeds := range []bool{true, false} {
		done, err := keyValues{client, "key"}.putIf(ctx, unchanged, 2)
		noError(t, err)
		equal(t, "the success of the transaction", done, succeeds)
	}
	equal(t, "the revision of the second event", mirrored(t, updates, 2)[2], first+1)

	deleted, err := client.Delete(ctx, "key")
	noError(t, err)
	equal(t, "the number of deleted keys", deleted.Deleted, 1)
	old, _, err := keyValues{client, "key"}.get(ctx, clientv3.WithRev(first))
	noError(t, err)
	equal(t, "the old value", old, 1)
	_, err = client.Compact(ctx, deleted.Header.Revision)
	noError(t, err)
	_, err = client.Get(ctx, "key", clientv3.WithRev(first))
	equal(t, "the error of a compacted revision", err, rpctypes.ErrCompacted)
}

func useLeasesAndLocks(t *testing.T, client *clientv3.Client) {
	const ttl = 3600
	ctx := limited(t)
	newMutex := func() (*concurrency.Mutex, clientv3.LeaseID) {
		session, err := concurrency.NewSession(client, concurrency.WithTTL(ttl), concurrency.WithContext(ctx))
		noError(t, err)
		return concurrency.NewMutex(session, "lock"), session.Lease()
	}
	owner, lease := newMutex()
	next, _ := newMutex()
	noError(t, owner.Lock(ctx))
	equal(t, "the error of a second owner", next.TryLock(ctx), concurrency.ErrLocked)
	renewed, err := client.KeepAliveOnce(ctx, lease)
	noError(t, err)
	equal(t, "the TTL", renewed.TTL, ttl)
	_, err = client.Revoke(ctx, lease)
	noError(t, err)
	noError(t, next.TryLock(ctx))
}

// writeUntilDiverted writes with all endpoints until some attempts were rejected. The client retries a write only
// after the exact text of Diversion.GO_RETRIES.
func writeUntilDiverted(t *testing.T, c *members.Cluster) {
	var writes, rejected int64
	client := connectWithoutTimeouts(t, c, grpc.WithChainUnaryInterceptor(func(ctx context.Context, method string,
		request, response any, connection *grpc.ClientConn, invoke grpc.UnaryInvoker, options ...grpc.CallOption,
	) error {
		err := invoke(ctx, method, request, response, connection, options...)
		if err != nil {
			rejected++
		}
		return err
	}))
	ctx := limited(t)
	for ; rejected < 3; writes++ {
		if _, err := client.Put(ctx, "diverted", fmt.Sprint(writes)); err != nil {
			t.Fatalf("write %d failed, with %d rejected attempts so far: %v", writes+1, rejected, err)
		}
	}
	found, err := client.Get(ctx, "diverted")
	noError(t, err)
	equal(t, "the number of keys", len(found.Kvs), 1)
	equal(t, "the number of writes that took effect", found.Kvs[0].Version, writes)
}

// useOnly checks that a client with no other endpoint gets etcd's error for a write, and its serializable reads.
func useOnly(t *testing.T, withdrawn *members.Member) {
	client := connectWithoutTimeouts(t, &members.Cluster{Members: []*members.Member{withdrawn}})
	_, err := client.Put(clientv3.WithRequireLeader(limited(t)), "key", "")
	equal(t, "the error of a write", err, rpctypes.ErrNoLeader)
	_, err = client.Get(limited(t), "key", clientv3.WithSerializable())
	noError(t, err)
}

// limited returns a context that is canceled after smokeTimeout. It has no deadline, by which a member could tell a retry.
func limited(t *testing.T) context.Context {
	ctx, cancel := context.WithCancel(t.Context())
	time.AfterFunc(smokeTimeout, cancel)
	return ctx
}

func connectWithoutTimeouts(t *testing.T, c *members.Cluster, options ...grpc.DialOption) *clientv3.Client {
	client, err := clientv3.New(clientv3.Config{Endpoints: c.Endpoints(), Logger: zap.NewNop(), DialOptions: options})
	noError(t, err)
	t.Cleanup(func() { _ = client.Close() })
	return client
}

// awaitWithdrawal waits until a member has no leader, and is withdrawn.
func awaitWithdrawal(t *testing.T, m *members.Member) {
	both := regexp.MustCompile(`(?m)^(etcd_server_has_leader 0|sampo_withdrawn\{.*\} 1)`)
	request, err := http.NewRequestWithContext(limited(t), http.MethodGet, m.Endpoint+"/metrics", nil)
	noError(t, err)
	for range time.Tick(250 * time.Millisecond) {
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatalf("waiting for the withdrawal: %v", err)
		}
		metrics, err := io.ReadAll(response.Body)
		noError(t, errors.Join(err, response.Body.Close()))
		if len(both.FindAll(metrics, -1)) == 2 {
			return
		}
	}
}

// addBehindProxy adds a member whose peer port gets nothing once isCut is set. The proxy still accepts connections,
// because no member withdraws if its peers are known to be down.
func addBehindProxy(t *testing.T, c *members.Cluster, isCut *atomic.Bool, name string, flags ...string) *members.Member {
	ports := members.FreePorts(t, 3)
	m := c.Member(name, ports[0], ports[1], "")
	target := fmt.Sprint("127.0.0.1:", ports[2])
	m.InitialCluster, m.ListenPeerURL, m.Flags = name+"="+m.PeerURL, "http://"+target, flags
	c.Members = append(c.Members, m)

	listener, err := net.Listen("tcp", strings.TrimPrefix(m.PeerURL, "http://"))
	noError(t, err)
	t.Cleanup(func() { _ = listener.Close() })
	pass := func(in, out net.Conn) {
		_, _ = io.Copy(link{out, isCut}, in)
		_ = out.Close()
	}
	go func() {
		for {
			accepted, err := listener.Accept()
			if err != nil {
				return
			}
			if opened, err := net.Dial("tcp", target); err != nil {
				_ = accepted.Close()
			} else {
				go pass(accepted, opened)
				go pass(opened, accepted)
			}
		}
	}()
	return m
}

// A link drops all data once it is cut.
type link struct {
	to    io.Writer
	isCut *atomic.Bool
}

func (l link) Write(data []byte) (int, error) {
	if l.isCut.Load() {
		return len(data), nil
	}
	return l.to.Write(data)
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func equal[V comparable](t *testing.T, what string, actual, expected V) {
	t.Helper()
	if actual != expected {
		t.Fatalf("%s is %v instead of %v", what, actual, expected)
	}
}
