package sample

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const (
	stepTimeout = 5 * time.Minute
	nodes       = 5
)

// The lines that Pekko logs when a node forms a cluster, and when one is downed. The members have actor systems of another name.
var (
	formation = regexp.MustCompile(`shop@\S+ is JOINING itself .* and forming new cluster`)
	downing   = regexp.MustCompile(`Marking (?:unreachable )?node \[pekko://(shop@\S+)] as \[Down]`)
)

// The effects of steps on the whole cluster.
type effects struct {
	formed    int // Pekko clusters
	restarted int // containers
	downed    int // nodes
}

// A shop is the installed sample, and what its callers know about it.
type shop struct {
	t        *testing.T
	counters []*counter
	tally    tally
	expected effects
	oldest   pod // that of the singleton, after the last step
}

type pod struct {
	Metadata struct{ Name, UID, DeletionTimestamp string }
	Status   struct {
		PodIP             string
		ContainerStatuses []struct {
			ContainerID string
			Ready       bool
			LastState   struct{ Terminated struct{ ExitCode int } }
		}
	}
}

func (p pod) isTerminating() bool { return p.Metadata.DeletionTimestamp != "" }

func (p pod) isReady() bool {
	return !p.isTerminating() && len(p.Status.ContainerStatuses) == 1 && p.Status.ContainerStatuses[0].Ready
}

func (p pod) container() string {
	return strings.TrimPrefix(p.Status.ContainerStatuses[0].ContainerID, "containerd://")
}

// node is the pod's address in the Pekko cluster.
func (p pod) node() string { return "pekko://shop@" + p.Status.PodIP + ":17355" }

// A view is the Pekko cluster as one node sees it.
type view struct {
	Oldest      string
	Members     []struct{ Node, Status string }
	Unreachable []struct{ Node string }
}

func (p pod) view(t require.TestingT) (seen view) {
	body, err := call(http.MethodGet, "http://"+p.Status.PodIP+":7626/cluster/members")
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal([]byte(body), &seen))
	return seen
}

func newShop(t *testing.T) *shop {
	s := &shop{t: t}
	for i := range counters {
		s.counters = append(s.counters, &counter{name: fmt.Sprint("counter-", i), acknowledged: map[int]bool{}})
	}
	t.Cleanup(func() {
		if t.Failed() {
			state, _ := exec.Command("kubectl", "get", "pods,pvc", "-o", "wide").CombinedOutput()
			events, _ := exec.Command("kubectl", "events", "--types=Warning").CombinedOutput()
			t.Logf("%s\n%s\n%s", s.tally.take(), state, events)
		}
	})
	return s
}

func (s *shop) run(program string, arguments ...string) string {
	s.t.Helper()
	output, err := exec.Command(program, arguments...).CombinedOutput()
	require.NoError(s.t, err, "%s %v: %s", program, arguments, output)
	return strings.TrimSpace(string(output))
}

func (s *shop) kubectl(arguments ...string) string { return s.run("kubectl", arguments...) }

// task acts on the process of a container, without Kubernetes.
func (s *shop) task(arguments ...string) {
	s.run("ctr", append([]string{"--address=containerd.sock", "--namespace=k8s.io", "tasks"}, arguments...)...)
}

// evict sends the request of kubectl drain.
func evict(pod string) (string, error) {
	command := exec.Command("kubectl", "create", "--raw", "/api/v1/namespaces/default/pods/"+pod+"/eviction", "-f", "-")
	command.Stdin = strings.NewReader(`{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "` + pod + `"}}`)
	output, err := command.CombinedOutput()
	return string(output), err
}

func listPods(t require.TestingT) []pod {
	output, err := exec.Command("kubectl", "get", "pods", "--selector=app=shop", "-o", "json").Output()
	require.NoError(t, err)
	var list struct{ Items []pod }
	require.NoError(t, json.Unmarshal(output, &list))
	return list.Items
}

func (s *shop) pods() []pod { return listPods(s.t) }

func findPod(t require.TestingT, name string) pod {
	pods := listPods(t)
	found := slices.IndexFunc(pods, func(p pod) bool { return p.Metadata.Name == name })
	require.NotEqual(t, -1, found, "the pod %s exists", name)
	return pods[found]
}

func (s *shop) pod(name string) pod { return findPod(s.t, name) }

func (s *shop) await(what string, condition func(c *assert.CollectT)) {
	s.t.Helper()
	require.EventuallyWithT(s.t, condition, stepTimeout, 2*time.Second, what)
}

// awaitRestart waits until the same pod has another container.
func (s *shop) awaitRestart(old pod) {
	s.await("a new container", func(c *assert.CollectT) {
		now := findPod(c, old.Metadata.Name)
		require.Equal(c, old.Metadata.UID, now.Metadata.UID)
		require.NotEqual(c, old.container(), now.container())
	})
}

// awaitRemoval waits until the other nodes have removed that of the pod from their cluster.
func (s *shop) awaitRemoval(gone pod) {
	s.await("the removal of a node", func(c *assert.CollectT) {
		for _, p := range listPods(c) {
			if p.Metadata.UID != gone.Metadata.UID {
				require.Len(c, p.view(c).Members, nodes-1)
			}
		}
	})
}

// awaitCluster waits until all pods are ready, and each sees exactly these as its Pekko cluster.
func (s *shop) awaitCluster() (pods []pod) {
	s.await("one cluster of all pods", func(c *assert.CollectT) {
		pods = listPods(c)
		require.Len(c, pods, nodes)
		var members []struct{ Node, Status string }
		for _, p := range pods {
			require.True(c, p.isReady(), "%s is ready", p.Metadata.Name)
			members = append(members, struct{ Node, Status string }{p.node(), "Up"})
		}
		for _, p := range pods {
			seen := p.view(c)
			require.ElementsMatch(c, members, seen.Members, p.Metadata.Name)
			require.Empty(c, seen.Unreachable, p.Metadata.Name)
			if seen.Oldest == p.node() {
				s.oldest = p
			}
		}
	})
	return pods
}

// step runs an action, waits until the cluster is whole, and checks it. It does not retry a request: a settled pod must serve.
func (s *shop) step(name string, expected effects, action func()) {
	begun := time.Now()
	action()
	for _, p := range s.awaitCluster() {
		address := p.Status.PodIP + ":8080"
		for _, c := range s.counters {
			require.NoError(s.t, c.increment(s.t, address), "%s: through %s", name, p.Metadata.Name)
		}
		reporter, err := call(http.MethodGet, "http://"+address+"/reporter")
		require.NoError(s.t, err, "%s: through %s", name, p.Metadata.Name)
		require.Equal(s.t, s.oldest.node(), "pekko://"+reporter, "%s: the singleton through %s", name, p.Metadata.Name)
	}
	s.expected.formed += expected.formed
	s.expected.restarted += expected.restarted
	s.expected.downed += expected.downed
	require.Equal(s.t, s.expected, s.loggedEffects(), "%s: the effects of all steps so far", name)
	require.False(s.t, s.t.Failed(), "%s: a caller has got a wrong value", name)
	s.t.Logf("%s: %.0f s, %s", name, time.Since(begun).Seconds(), s.tally.take())
}

// loggedEffects reads the logs of all containers that have run. The node keeps those of deleted pods in its directory "pods".
func (s *shop) loggedEffects() (logged effects) {
	logs := map[string][]byte{}
	for _, directory := range []string{"pods", "/var/log/pods"} {
		files, err := filepath.Glob(directory + "/default_shop-*/shop/*.log")
		require.NoError(s.t, err)
		for _, file := range files {
			if text, err := os.ReadFile(file); !os.IsNotExist(err) {
				require.NoError(s.t, err)
				logs[strings.TrimPrefix(file, directory)] = text
			}
		}
	}
	downed := map[string]bool{}
	for file, text := range logs {
		// The name of a log is the number of restarts before it.
		if filepath.Base(file) != "0.log" {
			logged.restarted++
		}
		logged.formed += len(formation.FindAll(text, -1))
		for _, found := range downing.FindAllSubmatch(text, -1) {
			downed[string(found[1])] = true
		}
	}
	logged.downed = len(downed)
	return logged
}
