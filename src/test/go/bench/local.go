package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A localCluster runs on the loopback interface, under the load of a generator that is a process of its own. Members
// of Sampo have the settings that ops/cluster gives them, and follow its variables.
type localCluster struct {
	*workspace
	system        system
	directory     string
	members       []*member
	flags         []string // of each member
	nextPort      int
	healthyWithin time.Duration
}

// newSampo returns a cluster without members. Its flags have the syntax of SAMPO_FLAGS.
func (w *workspace) newSampo(name, flags string) *localCluster {
	c := &localCluster{workspace: w, system: system{"sampo", w.file("ops/sampo")}, directory: filepath.Join(w.Data, name),
		flags: []string{"--initial-cluster-token=sampo-cluster"}, nextPort: numberIn("SAMPO_CLIENT_PORT", 2579),
		healthyWithin: time.Duration(numberIn("SAMPO_HEALTHY_WITHIN", 60)) * time.Second}
	check(os.Mkdir(c.directory, 0o700))
	if os.Getenv("SAMPO_PEER_SECRET") != "off" { // the secret also gives the members TLS
		secret := filepath.Join(c.directory, "peer-secret")
		check(os.WriteFile(secret, []byte(rand.Text()+rand.Text()), 0o600))
		c.flags = append(c.flags, "--peer-secret-file="+secret)
	}
	c.flags = append(c.flags, strings.Fields(flags)...)
	return c
}

func (w *workspace) newEtcd(flags ...string) *localCluster {
	s := system{"etcd", w.Etcd}
	return &localCluster{workspace: w, system: s, directory: (&options{data: w.Data}).directory(s),
		flags: append(flags, "--peer-auto-tls"), nextPort: 5379, healthyWithin: time.Minute}
}

// numberIn returns the number in a variable of the environment.
func numberIn(variable string, otherwise int) int {
	number, err := strconv.Atoi(cmp.Or(os.Getenv(variable), fmt.Sprint(otherwise)))
	if err != nil || number < 1 {
		fail("%s is a positive number, not %q", variable, os.Getenv(variable))
	}
	return number
}

func (c *localCluster) isSampo() bool { return c.system.name == "sampo" }

// grow adds a member that is not started. It has the first free ports of the next ten.
func (c *localCluster) grow() *member {
	lastPort, c.nextPort = c.nextPort-1, c.nextPort+10
	peerScheme := "https"
	if c.isSampo() {
		peerScheme = "http"
	}
	m := newMember(c.system, c.directory, fmt.Sprint("m", len(c.members)+1), peerScheme, 0)
	m.flags = c.flags
	c.members = append(c.members, m)
	return m
}

// start starts a member, also again.
func (c *localCluster) start(m *member) {
	if c.isSampo() {
		// Linux may share CPU time among sessions, so the session is a part of the method.
		m.command, m.wrapper = []string{"server"}, []string{"setsid", "env",
			fmt.Sprint("SAMPO_LOCAL_MEMBERS=", len(c.members))}
	}
	m.start("new", c.members...)
}

func (c *localCluster) awaitHealthy(m *member) {
	if err := m.await(c.healthyWithin, func(ctx context.Context) bool { return m.passes(ctx, "/health") }); err != nil {
		fail("%s of %s is not healthy: %v", m.name, c.system.name, err)
	}
}

// startAll starts some members, and returns the milliseconds until they are healthy.
func (c *localCluster) startAll(members ...*member) float64 {
	begun := time.Now()
	for _, m := range members {
		c.start(m)
	}
	for _, m := range members {
		c.awaitHealthy(m)
	}
	return float64(time.Since(begun).Milliseconds())
}

// up starts a new cluster, and returns the milliseconds until it was healthy. As with ops/cluster up, a key is then
// written to Sampo and read.
func (c *localCluster) up(size int) float64 {
	for range size {
		c.grow()
	}
	millis := c.startAll(c.members...)
	if c.isSampo() {
		c.sampo(c.members, "put", "--command-timeout=30s", "sampo/hello", "it works")
		c.sampo(c.members[size-1:], "get", "--command-timeout=30s", "sampo/hello")
	}
	return millis
}

// leadFirst makes the first member the leader, so that a client with one connection is connected to the leader.
func (c *localCluster) leadFirst() {
	if leader := leaderOf(c.members); leader != 0 {
		client := c.members[leader].connect()
		defer client.Close()
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		checked(client.MoveLeader(ctx, c.members[0].status().Header.MemberId))
	}
}

// cpuMicros is the CPU time that all members have used.
func (c *localCluster) cpuMicros() float64 {
	for _, m := range c.members {
		check(m.running())
	}
	return sumOf(mapped(c.members, (*member).cpuSeconds)) * 1e6
}

// sampo runs a command of Sampo's client.
func (w *workspace) sampo(at []*member, words ...string) {
	printed(slices.Concat([]string{w.file("ops/sampo")}, words, []string{endpointsFlag(at)})...)
}

func endpointsFlag(at []*member) string {
	return "--endpoints=" + strings.Join(mapped(at, func(m *member) string { return strings.TrimPrefix(m.endpoint, "http://") }), ",")
}
