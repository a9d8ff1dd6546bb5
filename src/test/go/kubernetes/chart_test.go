// Package kubernetes installs the Helm chart on a real node, and operates it while a client writes. After each step
// all pods must have one cluster id and every acknowledged write. src/test/sh/kubernetes starts the node and runs it.
//
// The control plane of that node keeps its state in Sampo too. There is only one node, and its network plugin does not enforce
// the chart's NetworkPolicy. The upgrade from the released chart uses the current image.
//
// With -test.short, as in "ops/test --stage kubernetes", the test only installs the chart and deletes a volume. A release runs
// all steps.
package kubernetes

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestOperations(t *testing.T) {
	r := newRelease(t, "SAMPO_CHART")
	chart := r.chart
	r.step("install", 3, func() { r.helm("install") })
	r.step("lose the volume of the first pod", 3, func() {
		r.kubectl("delete", "pvc", "data-sampo-0", "--wait=false")
		r.kubectl("delete", "pod", "sampo-0")
	})
	if testing.Short() {
		return
	}
	r.step("delete the first pod", 3, func() { r.kubectl("delete", "pod", "sampo-0") })
	r.step("scale to 1 by Helm", 1, func() { r.helm("upgrade", "replicaCount=1") })
	r.step("scale to 3 by Helm", 3, func() { r.helm("upgrade", "replicaCount=3") })
	r.step("scale to 4 by kubectl, and upgrade", 4, func() {
		r.kubectl("scale", "statefulset", "sampo", "--replicas=4")
		r.helm("upgrade", "disasterRecovery.enabled=true", "leaderPriorities={0,2,1}", "serveAsLearner=true")
	})
	r.step("scale to 3 by kubectl", 3, func() { r.kubectl("scale", "statefulset", "sampo", "--replicas=3") })
	require.EventuallyWithT(t, func(c *assert.CollectT) { requireLeads(r, c, 1) }, stepTimeout, time.Second)
	r.step("uninstall and install", 3, func() {
		r.uninstall()
		// With a history of one job, a scheduled backup would make Kubernetes delete the job that restore reads.
		r.helm("install", "disasterRecovery.enabled=true", "disasterRecovery.cronjob.historyLimit=2")
	})
	r.step("lose all volumes, and restore", 3, func() { restore(r) })

	r.stopWriter()
	r = newRelease(t, "SAMPO_RELEASED_CHART")
	r.step("install the released chart", 3, func() { r.helm("install") })
	r.chart = chart
	r.step("upgrade from the released chart, and scale to 1 at once", 1, func() { r.helm("upgrade", "replicaCount=1") })
}

func requireLeads(r *release, c *assert.CollectT, pod int) {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	client, err := r.connect(ctx, podHost(pod), "root")
	require.NoError(c, err)
	defer client.Close()
	status, err := client.Status(ctx, client.Endpoints()[0])
	require.NoError(c, err)
	require.Equal(c, status.Header.MemberId, status.Leader)
}

func restore(r *release) {
	r.stopWriter() // later writes would not be in the backup
	r.kubectl("create", "job", "backup", "--from=cronjob/sampo-snapshotter")
	r.kubectl("wait", "--for=condition=Complete", "job/backup", "--timeout=3m")
	file := backupName.FindString(r.kubectl("logs", "job/backup"))
	require.NotEmpty(r.t, file)
	r.kubectl("delete", "job", "backup")
	r.uninstall()
	r.kubectl("delete", "pvc", "--selector=app.kubernetes.io/instance=sampo") // not the claim with the backups
	r.clusterID = 0
	r.helm("install", "startFromSnapshot.enabled=true", "startFromSnapshot.existingClaim=sampo-snapshotter",
		"startFromSnapshot.snapshotFilename="+file)
}
