package main

import (
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"sampo/test/links"
)

// A network gives each member a machine of its own: a network namespace with one address for clients, and one for peers
// under a host name. This process is the router between them. Packets between peers pass its links, and those of
// clients do not. The kernel removes all of it with the last process.
type network struct {
	device   *links.Device
	lock     sync.Mutex
	machines map[*member]*machine
}

type machine struct {
	number int
	peer   netip.Addr
}

const (
	peerNetwork = "10.90.0.0/16"
	hostsFile   = "/run/hosts"
	insideMark  = "SAMPO_BENCH_NAMESPACES"
)

// enterNetwork starts this program again in namespaces of its own, and returns there.
func enterNetwork() *network {
	if os.Getenv(insideMark) != fmt.Sprint(os.Getpid()) {
		unshare, err := exec.LookPath("unshare")
		check(err)
		words := []string{"unshare", "--net", "--mount"}
		if os.Geteuid() != 0 {
			words = append(words, "--user", "--map-root-user")
		}
		check(os.Setenv(insideMark, fmt.Sprint(os.Getpid())))
		check(syscall.Exec(unshare, append(words, os.Args...), os.Environ()))
	}
	device, err := links.Open("links")
	check(err)
	shell(`mount -t tmpfs tmpfs /run; cp /etc/hosts %[1]s; mount --bind %[1]s /etc/hosts
		echo 1 >/proc/sys/net/ipv4/ip_forward
		for device in all links; do echo 0 >/proc/sys/net/ipv4/conf/$device/rp_filter; done
		ip link set lo up; ip link set links up txqueuelen 10000
		ip route add default dev links table 100
		ip rule add priority 1 iif links lookup main
		ip rule add priority 2 from %[2]s to %[2]s lookup 100`, hostsFile, peerNetwork)
	return &network{device: device, machines: map[*member]*machine{}}
}

func shell(format string, arguments ...any) {
	script := fmt.Sprintf(format, arguments...)
	if output, err := exec.Command("sh", "-ec", script).CombinedOutput(); err != nil {
		fail("%v: %s in: %s", err, output, script)
	}
}

// newMember returns a member on a new machine. It is not started.
func (n *network) newMember(s system, directory string, flags []string) *member {
	n.lock.Lock()
	number := len(n.machines) + 1
	name := fmt.Sprint("m", number)
	m := &member{system: s, name: name, dataDir: directory + "/" + name, flags: flags,
		endpoint: fmt.Sprintf("http://10.89.%d.2:2379", number), peerURL: "http://" + name + ":2380",
		listenPeerURL: "http://0.0.0.0:2380", wrapper: []string{"nsenter", "--net=/run/netns/" + name}}
	n.machines[m] = &machine{number: number, peer: netip.AddrFrom4([4]byte{10, 90, byte(number), 1})}
	n.lock.Unlock()
	shell(`ip netns add %[1]s; ip link add name %[1]s type veth peer name eth0 netns %[1]s
		ip address add 10.89.%[2]d.1/24 dev %[1]s; ip link set dev %[1]s up
		ip route add 10.90.%[2]d.0/24 via 10.89.%[2]d.2
		ip -n %[1]s address add 10.89.%[2]d.2/24 dev eth0; ip -n %[1]s link set eth0 up; ip -n %[1]s link set lo up`,
		name, number)
	n.move(m)
	return m
}

// move gives a member the next address for its peers. Nothing responds at the former one.
func (n *network) move(m *member) {
	n.lock.Lock()
	defer n.lock.Unlock()
	at := n.machines[m]
	at.peer = at.peer.Next()
	// CUBIC is the default of most distributions, whatever this machine has.
	shell(`ip -n %[1]s address flush dev eth0 to %[2]s 2>/dev/null; ip -n %[1]s address add %[3]s/32 dev eth0
		ip -n %[1]s route replace %[2]s via 10.89.%[4]d.1 src %[3]s congctl cubic`, m.name, peerNetwork, at.peer, at.number)
	var hosts strings.Builder
	own, _ := os.Hostname()
	fmt.Fprintln(&hosts, "127.0.0.1 localhost", own)
	for each, at := range n.machines {
		fmt.Fprintln(&hosts, at.peer, each.name)
	}
	// The text only grows, and a reader must never find the file empty.
	file, err := os.OpenFile(hostsFile, os.O_WRONLY, 0)
	check(err)
	defer file.Close()
	_, err = file.WriteString(hosts.String())
	check(err)
	check(file.Truncate(int64(hosts.Len())))
}

// between sets the links in both directions between one member and others.
func (n *network) between(link links.Link, one *member, others ...*member) {
	n.lock.Lock()
	defer n.lock.Unlock()
	for _, other := range others {
		n.device.Set(n.machines[one].peer, n.machines[other].peer, link)
		n.device.Set(n.machines[other].peer, n.machines[one].peer, link)
	}
}

func roundTrip(time time.Duration) links.Link { return links.Link{Delay: time / 2} }

// A cluster is three members of one system in a network.
type cluster struct {
	*network
	members []*member
}

// newCluster returns a cluster that is not started.
func (n *network) newCluster(s system, directory string, flags ...string) *cluster {
	c := &cluster{network: n}
	for range 3 {
		c.members = append(c.members, n.newMember(s, directory, slices.Clone(flags)))
	}
	return c
}

func (n *network) startCluster(s system, directory string, flags ...string) *cluster {
	c := n.newCluster(s, directory, flags...)
	check(c.start())
	return c
}

func (c *cluster) start() error {
	for _, m := range c.members {
		m.start("new", c.members...)
	}
	return c.awaitServing()
}

func (c *cluster) awaitServing() error {
	for _, m := range c.members {
		if err := m.awaitServing(); err != nil {
			return err
		}
	}
	return nil
}

// connect sets all links of the cluster.
func (c *cluster) connect(link links.Link) {
	for _, m := range c.members {
		c.between(link, m, c.members...)
	}
}

func (c *cluster) roles() (leader, follower, other *member) {
	leader, other = choose(c.members, false)
	return leader, c.members[(slices.Index(c.members, leader)+1)%3], other
}

func (c *cluster) term() (term uint64) {
	for _, m := range c.members {
		term = max(term, m.status().RaftTerm)
	}
	return term
}
