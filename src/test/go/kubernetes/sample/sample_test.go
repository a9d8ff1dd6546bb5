// Package sample runs samples/cluster on a real node, and operates it while callers use its Service. src/test/sh/kubernetes starts
// the node and runs it. After each step:
//
//   - Every pod increments every counter and reaches the singleton, and no increment was lost or repeated.
//   - All pods are one Pekko cluster, and no other has formed meanwhile.
//   - Only the containers that the step has harmed were restarted, and only such nodes were downed.
//
// The test has no partitions. With -test.short, as in "ops/test --stage kubernetes", it has only the first startup and the
// rollout. A release runs all steps.
package sample

import (
	"fmt"
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSample(t *testing.T) {
	manifest := os.Getenv("SAMPO_MANIFEST")
	require.NotEmpty(t, manifest, "src/test/sh/kubernetes runs this test")
	s := newShop(t)
	s.step("first startup", effects{formed: 1}, func() {
		s.kubectl("create", "secret", "generic", "shop", "--from-literal=peer-secret="+s.run("openssl", "rand", "-hex", "32"))
		s.kubectl("apply", "-f", manifest)
	})
	s.startCallers()
	s.step("roll out", effects{}, func() {
		before := s.pods()
		s.kubectl("rollout", "restart", "statefulset/shop", "deployment/shop-clients")
		s.kubectl("rollout", "status", "statefulset/shop", "--timeout=10m")
		s.kubectl("rollout", "status", "deployment/shop-clients", "--timeout=10m")
		for _, old := range before {
			for _, pod := range s.pods() {
				require.True(t, pod.Metadata.UID != old.Metadata.UID || pod.isTerminating(), "%s is replaced", pod.Metadata.Name)
			}
		}
		// Pekko drops a few messages while shards and singletons move. A rollout that costs the quorum fails many more.
		require.Less(t, s.tally.failedShare(), 0.01, "the share of failed requests")
	})
	if testing.Short() {
		return
	}
	s.step("delete the pod of the singleton", effects{}, func() { s.kubectl("delete", "pod", s.oldest.Metadata.Name) })
	s.step("evict two members", effects{}, func() {
		s.kubectl("wait", "pdb/shop-members", "--for=jsonpath={.status.disruptionsAllowed}=1", "--timeout=5m")
		output, err := evict("shop-0")
		require.NoError(t, err, output)
		output, err = evict("shop-1")
		require.Error(t, err, "the budget rejects the second eviction")
		require.Contains(t, output, "disruption budget")
	})
	// At the end, no volume of the first startup is left, so each new member must have taken the data.
	for member := range 3 {
		s.step(fmt.Sprint("lose the volume of shop-", member), effects{}, func() {
			claim := fmt.Sprint("data-shop-", member)
			volume := func() string { return s.kubectl("get", "pvc", claim, "-o", "jsonpath={.spec.volumeName}") }
			lost := volume()
			s.kubectl("delete", "pvc", claim, "--wait=false")
			s.kubectl("delete", "pod", fmt.Sprint("shop-", member))
			s.awaitCluster()
			require.NotEqual(t, lost, volume())
		})
	}
	s.step("kill a member's JVM", effects{restarted: 1, downed: 1}, func() {
		killed := s.pod("shop-1")
		s.task("kill", "--signal=SIGKILL", killed.container())
		s.awaitRestart(killed)
	})
	s.step("pause the singleton's JVM until it is downed", effects{restarted: 1, downed: 1}, func() {
		paused := s.oldest
		s.task("pause", paused.container())
		s.awaitRemoval(paused)
		s.task("resume", paused.container())
		s.awaitRestart(paused)
		code := s.pod(paused.Metadata.Name).Status.ContainerStatuses[0].LastState.Terminated.ExitCode
		require.NotContains(t, []int{137, 143}, code, "the node exits before its liveness probe ends it")
	})
	s.step("delete all pods", effects{formed: 1}, func() { s.kubectl("delete", "pod", "--selector=app=shop") })
}
