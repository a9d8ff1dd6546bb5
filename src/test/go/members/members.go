// Package members starts members as processes, for the tests that need libraries for Go. They cannot call the fixture
// in src/test/java/process/fixture, which lives in the JVM of a test. They run ops/bin/etcd, as users of Go do.
package members

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

// The first start after a build may have to create the AOT cache.
const startTimeout = 4 * time.Minute

// A Member is a process of ops/bin/etcd, which can be killed and started again.
type Member struct {
	Name           string
	Endpoint       string
	PeerURL        string
	InitialCluster string
	// ListenPeerURL differs from PeerURL if a proxy is in front of the member.
	ListenPeerURL string
	// Flags are added to those of the cluster.
	Flags   []string
	folder  string
	flags   []string
	process *exec.Cmd
}

// A Cluster has members whose files are in one folder below target.
type Cluster struct {
	Folder  string
	Members []*Member
	flags   []string
}

// Program returns the path of a script in ops.
func Program(t *testing.T, name string) string {
	path, err := filepath.Abs(filepath.Join("../../../../ops", name))
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// New returns a cluster without members. Those that are added to Members are killed at the end of the test. Their
// files are kept if the test has failed.
//
// The flags are those of each member besides its name, URLs and cluster.
func New(t *testing.T, flags ...string) *Cluster {
	folder, err := os.MkdirTemp("../../../../target", "cluster-")
	if err != nil {
		t.Fatal(err)
	}
	folder, _ = filepath.Abs(folder)
	c := &Cluster{Folder: folder, flags: flags}
	t.Cleanup(func() {
		for _, m := range c.Members {
			m.Kill()
		}
		if t.Failed() {
			t.Logf("the logs and data of the members are in %s", folder)
		} else if err := os.RemoveAll(folder); err != nil {
			t.Error(err)
		}
	})
	return c
}

// Start starts the members of a new cluster, and waits until each of them serves.
func Start(t *testing.T, size int, flags ...string) *Cluster {
	c := New(t, flags...)
	ports := FreePorts(t, 2*size)
	var peers []string
	for i := range size {
		peers = append(peers, fmt.Sprintf("m%d=http://127.0.0.1:%d", i+1, ports[2*i]))
	}
	for i := range size {
		c.Members = append(c.Members, c.Member(fmt.Sprintf("m%d", i+1), ports[2*i], ports[2*i+1], strings.Join(peers, ",")))
	}
	for _, m := range c.Members {
		m.Start(t)
	}
	for _, m := range c.Members {
		m.AwaitServing(t)
	}
	return c
}

// Member returns a member that has its files beside those of the cluster. It is not started.
func (c *Cluster) Member(name string, peerPort, clientPort int, initialCluster string) *Member {
	return &Member{
		Name:           name,
		folder:         c.Folder,
		flags:          c.flags,
		Endpoint:       fmt.Sprintf("http://127.0.0.1:%d", clientPort),
		PeerURL:        fmt.Sprintf("http://127.0.0.1:%d", peerPort),
		InitialCluster: initialCluster,
	}
}

// DataDir returns the value of --data-dir.
func (m *Member) DataDir() string { return filepath.Join(m.folder, m.Name) }

// The blocks of process.fixture.Ports. They are below the ports of outgoing connections, so that a port stays free
// while its member is down.
const firstBlock, blockSize, blocks = 10_000, 500, 40

// The listeners at the first ports of the blocks that this process has reserved, and the last port that it has tried.
var (
	reservations []net.Listener
	lastPort     = firstBlock - 1
)

// FreePorts returns ports that no other test gets.
func FreePorts(t *testing.T, count int) []int {
	var ports []int
	for len(ports) < count {
		if lastPort++; lastPort == firstBlock+blocks*blockSize {
			t.Fatal("all blocks of ports are in use")
		}
		listener, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", lastPort))
		switch isFirst := lastPort%blockSize == 0; {
		case isFirst && err != nil:
			lastPort += blockSize - 1 // Another process has this block.
		case isFirst:
			reservations = append(reservations, listener)
		case err == nil:
			_ = listener.Close()
			ports = append(ports, lastPort)
		}
	}
	return ports
}

// Start starts the process, also again after Kill.
func (m *Member) Start(t *testing.T) {
	log, err := os.OpenFile(m.DataDir()+".log", os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	m.process = exec.Command(Program(t, "bin/etcd"), append([]string{
		"--name", m.Name,
		"--data-dir", m.DataDir(),
		"--listen-peer-urls", cmp.Or(m.ListenPeerURL, m.PeerURL),
		"--initial-advertise-peer-urls", m.PeerURL,
		"--listen-client-urls", m.Endpoint,
		"--advertise-client-urls", m.Endpoint,
		"--initial-cluster", m.InitialCluster,
	}, slices.Concat(m.flags, m.Flags)...)...)
	m.process.Stdout, m.process.Stderr = log, log
	m.process.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := m.process.Start(); err != nil {
		t.Fatal(err)
	}
}

// Process returns the process that Start has started.
func (m *Member) Process() *os.Process { return m.process.Process }

// Kill ends the process as a crash would.
func (m *Member) Kill() {
	if m.process != nil {
		_ = m.process.Process.Kill()
		_ = m.process.Wait()
		m.process = nil
	}
}

// AwaitServing waits until the member answers a linearizable read.
func (m *Member) AwaitServing(t *testing.T) {
	client := Connect(t, m.Endpoint)
	ctx, cancel := context.WithTimeout(t.Context(), startTimeout)
	defer cancel()
	for {
		attempt, cancel := context.WithTimeout(ctx, time.Second)
		_, err := client.Get(attempt, "serving")
		cancel()
		if err == nil {
			return
		}
		if ctx.Err() != nil {
			t.Fatalf("%s does not serve: %v", m.Name, err)
		}
		// gRPC's growing backoff would add up to 60 % to a slow startup.
		client.ActiveConnection().ResetConnectBackoff()
	}
}

// Endpoints returns the client URLs of all members.
func (c *Cluster) Endpoints() []string {
	var all []string
	for _, m := range c.Members {
		all = append(all, m.Endpoint)
	}
	return all
}

// Leader returns the member that the members take for their leader.
func (c *Cluster) Leader(t *testing.T) *Member {
	client := Connect(t, c.Endpoints()...)
	ctx, cancel := context.WithTimeout(t.Context(), startTimeout)
	defer cancel()
	for ctx.Err() == nil {
		for _, m := range c.Members {
			if status, err := client.Status(ctx, m.Endpoint); err == nil && status.Leader == status.Header.MemberId {
				return m
			}
		}
	}
	t.Fatal("there is no leader")
	return nil
}

// Connect returns a client that is closed at the end of the test.
func Connect(t *testing.T, endpoints ...string) *clientv3.Client {
	client, err := clientv3.New(Config(endpoints...))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = client.Close() })
	return client
}

// Config returns the settings of a client that notices soon when a member has ended.
func Config(endpoints ...string) clientv3.Config {
	return clientv3.Config{
		// By default, a line is written for each attempt while a member is down.
		Logger:               zap.NewNop(),
		Endpoints:            endpoints,
		DialTimeout:          5 * time.Second,
		DialKeepAliveTime:    time.Second,
		DialKeepAliveTimeout: time.Second,
	}
}
