package robustness

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
	"sampo/test/members"
)

// A network has a TCP proxy in front of each member's peer port, so a partition needs no privileges. As in a real
// partition, connections stay open, and what was sent arrives when it heals. Clients still reach every member.
type network struct {
	mutex    sync.Mutex
	changed  *sync.Cond
	isolated *members.Member
	pids     map[*members.Member]int
}

func newNetwork(t *testing.T) *network {
	n := &network{pids: map[*members.Member]int{}}
	n.changed = sync.NewCond(&n.mutex)
	t.Cleanup(func() { n.isolate(nil) })
	return n
}

func (n *network) started(m *members.Member) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.pids[m] = m.Process().Pid
}

// isolate cuts a member off from the others in both directions; nil heals the partition.
func (n *network) isolate(m *members.Member) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.isolated = m
	n.changed.Broadcast()
}

func (n *network) proxy(t *testing.T, m *members.Member, advertised, target string) {
	listener, err := net.Listen("tcp", advertised)
	require.NoError(t, err)
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			accepted, err := listener.Accept()
			if err != nil {
				return
			}
			go n.forward(accepted, m, target)
		}
	}()
}

func (n *network) forward(accepted net.Conn, to *members.Member, target string) {
	defer accepted.Close()
	from := n.origin(accepted)
	if from == nil {
		return // its process has ended, or has closed it
	}
	opened, err := net.Dial("tcp", target)
	if err != nil {
		return
	}
	defer opened.Close()
	pass := func(in, out net.Conn) {
		defer out.Close()
		buffer := make([]byte, 32<<10)
		for {
			size, err := in.Read(buffer)
			n.awaitLink(from, to)
			if _, failed := out.Write(buffer[:size]); err != nil || failed != nil {
				return
			}
		}
	}
	go pass(opened, accepted)
	pass(accepted, opened)
}

func (n *network) awaitLink(one, other *members.Member) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	for n.isolated == one || n.isolated == other {
		n.changed.Wait()
	}
}

// origin finds the member that has opened a connection, by the inode of its socket in /proc.
func (n *network) origin(accepted net.Conn) *members.Member {
	port := func(address net.Addr) string { return fmt.Sprintf(":%04X", address.(*net.TCPAddr).Port) }
	source, destination := port(accepted.RemoteAddr()), port(accepted.LocalAddr())
	sockets := map[string]bool{}
	for _, table := range []string{"/proc/net/tcp", "/proc/net/tcp6"} {
		rows, _ := os.ReadFile(table)
		for row := range strings.Lines(string(rows)) {
			if !strings.Contains(row, source) {
				continue
			}
			if cells := strings.Fields(row); strings.HasSuffix(cells[1], source) && strings.HasSuffix(cells[2], destination) {
				sockets["socket:["+cells[9]+"]"] = true
			}
		}
	}
	n.mutex.Lock()
	defer n.mutex.Unlock()
	for m, pid := range n.pids {
		descriptors, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", pid))
		for _, descriptor := range descriptors {
			if name, _ := os.Readlink(descriptor); sockets[name] {
				return m
			}
		}
	}
	return nil
}
