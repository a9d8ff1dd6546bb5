package robustness

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/tests/v3/robustness/model"
	"sampo/test/members"
)

// The revisions that the traffic must write before the first fault, during most faults, and after each.
const someWrites = 30

// Each fault is over when it returns. It lasts until the other members have written, not for a fixed time, so it takes
// effect on a slow machine too.
var faults = []struct {
	name   string
	inject func(t *testing.T, c *cluster)
}{
	{"kill", func(t *testing.T, c *cluster) {
		m := c.victim(t)
		m.Kill()
		c.awaitWrites(t, m)
		c.start(t, m)
	}},
	{"kill of all", func(t *testing.T, c *cluster) {
		for _, m := range c.Members {
			require.NoError(t, m.Process().Kill())
		}
		for _, m := range c.Members {
			m.Kill()
			c.start(t, m)
		}
	}},
	{"pause", func(t *testing.T, c *cluster) {
		m := c.victim(t)
		require.NoError(t, m.Process().Signal(syscall.SIGSTOP))
		c.awaitWrites(t, m)
		require.NoError(t, m.Process().Signal(syscall.SIGCONT))
	}},
	{"partition", func(t *testing.T, c *cluster) {
		m := c.victim(t)
		c.network.isolate(m)
		c.awaitWrites(t, m)
		// Otherwise the proxies would let something pass.
		require.Less(t, c.revision(t, m), c.revision(t, c.others(m)[0]), "the revision of the isolated member")
		c.network.isolate(nil)
	}},
	{"lost store", func(t *testing.T, c *cluster) {
		m := c.victim(t)
		m.Kill()
		c.journals.read(t, m.DataDir())
		require.NoError(t, os.RemoveAll(filepath.Join(m.DataDir(), "member", "store")))
		c.awaitWrites(t, m)
		c.start(t, m)
	}},
	{"member replacement", func(t *testing.T, c *cluster) { c.replace(t, c.victim(t)) }},
}

// A cluster has members behind proxies, and a client for each whose requests are not recorded and write no keys.
type cluster struct {
	*members.Cluster
	network  *network
	journals journals
	clients  map[*members.Member]*clientv3.Client
}

// startCluster takes a loopback address of its own. On 127.0.0.1, a client could take the port of a member that is
// down as its source port.
func startCluster(t *testing.T, size int) *cluster {
	c := &cluster{
		Cluster:  members.New(t, "--watch-progress-notify-interval=100ms"),
		network:  newNetwork(t),
		journals: journals{},
		clients:  map[*members.Member]*clientv3.Client{},
	}
	host := fmt.Sprintf("127.%d.%d.1", 1+rand.IntN(250), rand.IntN(250))
	var peers []string
	for i := range size {
		m := c.Member(fmt.Sprint("m", i+1), 0, 0, "")
		address := func(offset int) string { return fmt.Sprint(host, ":", 21370+10*i+offset) }
		m.Endpoint, m.PeerURL, m.ListenPeerURL = "http://"+address(0), "http://"+address(1), "http://"+address(2)
		c.network.proxy(t, m, address(1), address(2))
		c.Members = append(c.Members, m)
		c.clients[m] = members.Connect(t, m.Endpoint)
		peers = append(peers, m.Name+"="+m.PeerURL)
	}
	for _, m := range c.Members {
		m.InitialCluster = strings.Join(peers, ",")
		c.start(t, m)
	}
	for _, m := range c.Members {
		m.AwaitServing(t)
	}
	return c
}

func (c *cluster) start(t *testing.T, m *members.Member) {
	m.Start(t)
	c.network.started(m)
}

// victim returns the leader in two of three cases.
func (c *cluster) victim(t *testing.T) *members.Member {
	if rand.IntN(2) == 0 {
		return c.Leader(t)
	}
	return c.Members[rand.IntN(len(c.Members))]
}

func (c *cluster) others(but ...*members.Member) []*members.Member {
	return slices.DeleteFunc(slices.Clone(c.Members), func(m *members.Member) bool { return slices.Contains(but, m) })
}

func (c *cluster) status(t *testing.T, m *members.Member) (status *clientv3.StatusResponse) {
	await(t, "the status of "+m.Name, func(ctx context.Context) (err error) {
		status, err = c.clients[m].Status(ctx, m.Endpoint)
		return err
	})
	return status
}

// revision returns the revision of a member's own store, which needs no leader.
func (c *cluster) revision(t *testing.T, m *members.Member) int64 {
	return c.status(t, m).Header.Revision
}

// awaitWrites waits until the members, but for the given ones, have applied some writes that are newer than this call.
func (c *cluster) awaitWrites(t *testing.T, but ...*members.Member) {
	var goal int64
	for _, m := range c.others(but...) {
		goal = max(goal, c.revision(t, m)+someWrites)
	}
	for _, m := range c.others(but...) {
		await(t, "writes at "+m.Name, func(context.Context) error {
			if revision := c.revision(t, m); revision < goal {
				return fmt.Errorf("revision %d of %d", revision, goal)
			}
			return nil
		})
	}
}

// replace removes a member, adds a learner without data at its URLs, and promotes that. A change that times out may
// have taken effect, so each step accepts the error that says so.
func (c *cluster) replace(t *testing.T, m *members.Member) {
	other := c.clients[c.others(m)[0]]
	id := c.status(t, m).Header.MemberId
	await(t, "the removal", func(ctx context.Context) error {
		_, err := other.MemberRemove(ctx, id)
		return except(err, rpctypes.ErrMemberNotFound)
	})
	c.awaitWrites(t, m)
	m.Kill()
	c.journals.read(t, m.DataDir())
	require.NoError(t, os.Rename(m.DataDir(), m.DataDir()+"-removed"))

	await(t, "the learner", func(ctx context.Context) error {
		_, err := other.MemberAddAsLearner(ctx, []string{m.PeerURL})
		list, listErr := other.MemberList(ctx)
		if listErr != nil {
			return listErr
		}
		i := slices.IndexFunc(list.Members, (*etcdserverpb.Member).GetIsLearner)
		if i < 0 {
			return fmt.Errorf("it is not in the list: %w", err)
		}
		id = list.Members[i].ID
		return nil
	})
	m.Flags = []string{"--initial-cluster-state=existing"}
	c.start(t, m)
	await(t, "the promotion", func(ctx context.Context) error {
		_, err := other.MemberPromote(ctx, id)
		return except(err, rpctypes.ErrMemberNotLearner)
	})
}

func except(err, accepted error) error {
	if errors.Is(err, accepted) {
		return nil
	}
	return err
}

// requireEqualHashes compares the stores once all members have applied the same entries.
func (c *cluster) requireEqualHashes(t *testing.T) {
	type position struct{ revision, compactRevision int64 }
	var hashes map[position][]uint32
	await(t, "one revision at all members", func(ctx context.Context) error {
		hashes = map[position][]uint32{}
		for _, m := range c.Members {
			response, err := c.clients[m].HashKV(ctx, m.Endpoint, 0)
			if err != nil {
				return err
			}
			at := position{response.Header.Revision, response.CompactRevision}
			hashes[at] = append(hashes[at], response.Hash)
		}
		if len(hashes) > 1 {
			return fmt.Errorf("hashes by revision: %v", hashes)
		}
		return nil
	})
	for _, all := range hashes {
		require.Len(t, slices.Compact(all), 1, "different hashes of the members' stores")
	}
}

func (c *cluster) stopAndReadRequests(t *testing.T) []model.EtcdRequest {
	for _, m := range c.Members {
		m.Kill()
		c.journals.read(t, m.DataDir())
	}
	return c.journals.requests(t)
}
