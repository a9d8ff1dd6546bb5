package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

// A controlPlane is a kube-apiserver on a cluster of one system, with mutual TLS everywhere, and its clients.
type controlPlane struct {
	cluster    []*member
	api        kubernetes
	nodes      int
	readyAfter time.Duration // since the start of the API server
	stop       func()
	// The numbers of the next renewal and the next pod.
	renewals, pods atomic.Int64
	failed         atomic.Int64
}

func startControlPlane(s system, directory, programs string, size, nodes int) *controlPlane {
	say("%s: starting the members and an API server", s.name)
	ca := newAuthority(directory, rsaKey)
	p := &controlPlane{cluster: ca.startSecureCluster(s, size), nodes: nodes}
	api, arguments := newAPIServer(ca.file(apiServer), mapped(p.cluster, func(m *member) string { return m.endpoint }))
	begun := time.Now()
	killServer := runAPIServer(programs, append(arguments, "--authorization-mode=RBAC",
		"--disable-admission-plugins=ServiceAccount", "--etcd-cafile="+ca.file("ca.pem"),
		"--etcd-certfile="+ca.file("member.pem"), "--etcd-keyfile="+ca.file("key.pem")))
	check(p.cluster[0].await(2*time.Minute, api.isReady))
	p.api, p.readyAfter = api, time.Since(begun)
	say("%s: the API server is ready after %.1f s", s.name, p.readyAfter.Seconds())
	p.stop = func() {
		killServer()
		killAll(p.cluster)
		check(os.RemoveAll(directory))
	}
	return p
}

// send gives a request the timeout of a kubelet's renewal, and counts its failure.
func (p *controlPlane) send(method, path, body string) {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	if err := p.api.send(ctx, method, path, body, nil); err != nil && p.failed.Add(1) == 1 {
		say("%s: %s %s: %v", p.cluster[0].system.name, method, path, err)
	}
}

// renewLease renews the lease of the next node. Its first request creates the lease.
func (p *controlPlane) renewLease() {
	const leases = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"
	number := int(p.renewals.Add(1)) - 1
	name := fmt.Sprint("node-", number%p.nodes)
	lease := fmt.Sprintf(`{"metadata":{"name":%q},"spec":{"holderIdentity":%[1]q,"leaseTransitions":%d}}`, name, number)
	if number < p.nodes {
		p.send(http.MethodPost, leases, lease)
	} else {
		p.send(http.MethodPatch, leases+"/"+name, lease)
	}
}

// runPod creates a pod of about 3 kB, changes its status twice and records an event. It deletes an earlier pod.
func (p *controlPlane) runPod() {
	const namespace, livePods = "/api/v1/namespaces/default", 100
	number := p.pods.Add(1) - 1
	name := fmt.Sprint("pod-", number)
	var settings []string
	for i := range 30 {
		settings = append(settings, fmt.Sprintf(`{"name":"SETTING_%d","value":%q}`, i, (rand.Text() + rand.Text())[:40]))
	}
	p.send(http.MethodPost, namespace+"/pods", fmt.Sprintf(
		`{"metadata":{"name":%q},"spec":{"containers":[{"name":"a","image":"a","env":[%s]}]}}`, name, strings.Join(settings, ",")))
	for _, step := range []string{"starting", "running"} {
		p.send(http.MethodPatch, namespace+"/pods/"+name+"/status", fmt.Sprintf(`{"status":{"message":%q}}`, step))
	}
	p.send(http.MethodPost, namespace+"/events",
		fmt.Sprintf(`{"metadata":{"name":%q},"involvedObject":{"namespace":"default","name":%[1]q}}`, name))
	if number >= livePods {
		p.send(http.MethodDelete, fmt.Sprint(namespace, "/pods/pod-", number-livePods), "")
	}
}

// A reading has the counters of a control plane since its start, or their growth in some time.
type reading struct {
	seconds, cpuSeconds float64
	// The requests to the store, and the sum of their latencies, as the API server measures them.
	requests, latencySeconds float64
	failed                   float64
	memoryMB                 float64 // of the largest member, at the end
}

func (p *controlPlane) read() reading {
	r := reading{seconds: time.Since(started).Seconds(), failed: float64(p.failed.Load())}
	for _, m := range p.cluster {
		check(m.running())
		r.cpuSeconds += m.cpuSeconds()
		r.memoryMB = max(r.memoryMB, m.memoryMB())
	}
	metrics := p.api.text("/metrics")
	r.requests = sumOfSeries(metrics, "etcd_request_duration_seconds_count")
	r.latencySeconds = sumOfSeries(metrics, "etcd_request_duration_seconds_sum")
	return r
}

func (now reading) since(before reading) reading {
	return reading{now.seconds - before.seconds, now.cpuSeconds - before.cpuSeconds, now.requests - before.requests,
		now.latencySeconds - before.latencySeconds, now.failed - before.failed, now.memoryMB}
}

func (r reading) plus(later reading) reading {
	return reading{r.seconds + later.seconds, r.cpuSeconds + later.cpuSeconds, r.requests + later.requests,
		r.latencySeconds + later.latencySeconds, r.failed + later.failed, later.memoryMB}
}

// sumOfSeries adds the values of a metric over all its labels. It fails if there is none, which is not 0.
func sumOfSeries(metrics, name string) (sum float64) {
	found := false
	for line := range strings.Lines(metrics) {
		if strings.HasPrefix(line, name+"{") || strings.HasPrefix(line, name+" ") {
			sum += checked(strconv.ParseFloat(strings.TrimSpace(line[strings.LastIndexByte(line, ' '):]), 64))
			found = true
		}
	}
	if !found {
		fail("there is no metric %s", name)
	}
	return sum
}
