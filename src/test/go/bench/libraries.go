package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"sync"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// A caller makes a call with one client. The verbs are:
//
//	put KEY, get KEY  one request
//	watch KEY         emits each new value, until the library ends the watch
//	lease ID          emits the ID of the lease that it renews, this or its own, and runs until the library gives up
//	cycle             one cycle of Patroni's HA loop
//	prefer URL        makes Patroni, which chooses at random, use this endpoint next
//	spread            gives the Go client all endpoints, once its streams have begun at the first
type caller func(ctx context.Context, verb, argument string, emit func(value string)) error

// A connector opens a client, which is used until the context ends.
type connector func(life context.Context) (caller, error)

// A library is a kind of client.
type library struct {
	name    string
	program string // of ops/dev/test-clients; the Go client needs none
	leases  bool
	cycles  bool // it is Patroni, whose watch and lease are its own affair
}

var libraries = []library{
	{name: "go", leases: true},
	{name: apiServer, program: apiServer},
	{name: "jetcd", program: "java", leases: true},
	{name: "sampo", program: "java", leases: true},
	{name: "grpcio", program: "grpcio", leases: true},
	{name: "rust", program: "rust", leases: true},
	{name: "etcd3", program: "etcd3", leases: true},
	{name: "patroni3", program: "patroni3", cycles: true},
	{name: "patroni4", program: "patroni4", cycles: true},
}

// The routes from a client to the members.
const (
	oneEndpoint  = "one"
	allEndpoints = "all"
	behindProxy  = "haproxy"
	// newClient is a Go client with all endpoints for each fault, because the streams of an old one have left the first member.
	newClient = "new"
)

const proxyAddress = "127.0.0.1:2379"

func (t *trial) endpoints(route string) []string {
	switch route {
	case oneEndpoint:
		return []string{t.members[0].endpoint}
	case behindProxy:
		return []string{"http://" + proxyAddress}
	}
	return mapped(t.members, func(m *member) string { return m.endpoint })
}

func (t *trial) has(program string) bool {
	_, err := exec.LookPath(filepath.Join(t.Programs, program))
	return err == nil
}

func (t *trial) launch(program, log string, arguments ...string) (io.Writer, io.Reader) {
	process := exec.Command(filepath.Join(t.Programs, program), arguments...)
	process.Stderr = t.file(log + ".log")
	in, out := startPiped(process)
	t.children = append(t.children, process.Process)
	return in, out
}

// launchServer starts a program that logs to standard error.
func (t *trial) launchServer(program, log string, arguments ...string) {
	_, out := t.launch(program, log, arguments...)
	go func() { _, _ = io.Copy(io.Discard, out) }()
}

// startProxy starts HAProxy. It takes the first member while that is ready, so that each fault hits its clients.
func (t *trial) startProxy() {
	config := t.file("haproxy.cfg")
	fmt.Fprintf(config, `global
  maxconn 400
  nbthread 1
listen members
  bind %s
  mode tcp
  balance first
  timeout connect 2s
  timeout client 1h
  timeout server 1h
  option httpchk GET /readyz
  default-server maxconn 400 check inter 1s fall 2 rise 1
`, proxyAddress)
	if t.CloseSessions {
		fmt.Fprintln(config, "  default-server on-marked-down shutdown-sessions")
	}
	for _, m := range t.members {
		fmt.Fprintln(config, "  server", m.name, m.endpoint[len("http://"):])
	}
	check(config.Close())
	t.launchServer("haproxy", "haproxy", "-db", "-f", config.Name())
}

// startApplications starts one library after the other, because all at once would starve the members.
func (t *trial) startApplications() {
	if slices.Contains(t.Routes, behindProxy) && t.has("haproxy") {
		t.startProxy()
	}
	for _, l := range filtered(libraries, func(l library) bool { return slices.Contains(t.Clients, l.name) }) {
		t.say("starting %s", l.name)
		var starts sync.WaitGroup
		for _, route := range filtered(t.Routes, func(route string) bool { return route != newClient || l.name == "go" }) {
			a := t.newApplication(l, route)
			t.applications = append(t.applications, a)
			if a.unavailable == "" {
				starts.Go(func() { a.prepare(3); a.unavailable = a.cell.NotRun })
			}
		}
		starts.Wait()
	}
}

func (t *trial) newApplication(l library, route string) *application {
	a := &application{trial: t, library: l, route: route, close: func() {}}
	switch {
	case route == behindProxy && !t.has("haproxy"):
		a.unavailable = "HAProxy is not installed"
	case l.program == "":
		a.connect = t.goClient(t.endpoints(route))
	case !t.has(l.program):
		a.unavailable = "it is not installed"
	case l.name == apiServer && t.password != "":
		a.unavailable = "it cannot log in with a password"
	case l.name == "patroni3" && route == allEndpoints && t.password != "":
		a.unavailable = "with all endpoints it lists the members before it logs in, which etcd 3.7 rejects"
	case l.name == apiServer:
		a.connect = t.startAPIServer(a.name(), t.endpoints(route))
	default:
		if t.hosts[l.program] == nil {
			t.hosts[l.program] = newHost(t.launch(l.program, l.program))
		}
		a.connect = t.hosts[l.program].connector(a.name(), t.endpoints(route), t.password)
	}
	a.cell = cell{Client: l.name, Route: route, NotRun: a.unavailable}
	return a
}

func (t *trial) goClient(endpoints []string) connector {
	return func(life context.Context) (caller, error) {
		client, err := t.dial(endpoints[0])
		if err != nil {
			return nil, err
		}
		context.AfterFunc(life, func() { _ = client.Close() })
		spread := sync.OnceFunc(func() { client.SetEndpoints(endpoints...) })
		return func(ctx context.Context, verb, argument string, emit func(string)) (err error) {
			switch verb {
			case "put":
				_, err = client.Put(ctx, argument, "value")
			case "get":
				_, err = client.Get(ctx, argument)
			case "watch":
				for response := range client.Watch(ctx, argument) {
					err = response.Err()
					for _, event := range response.Events {
						emit(string(event.Kv.Value))
					}
				}
			case "lease":
				err = keepAlive(ctx, client, argument, emit)
			case "spread":
				spread()
			default:
				err = errors.ErrUnsupported
			}
			return err
		}, nil
	}
}

func keepAlive(ctx context.Context, client *clientv3.Client, lease string, emit func(string)) error {
	id, err := strconv.ParseInt(lease, 10, 64)
	check(err)
	renewals, err := client.KeepAlive(ctx, clientv3.LeaseID(id))
	for range renewals {
		emit(lease)
	}
	return err
}
