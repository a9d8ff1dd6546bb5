// Package kubernetes installs the Helm chart on a real node, and operates it while a client writes. After each step
// all pods must have one cluster id and every acknowledged write. src/test/sh/kubernetes starts the node and runs it.
package kubernetes

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOperations(t *testing.T) {
	chart := os.Getenv("SAMPO_CHART")
	if chart == "" {
		t.Fatal("src/test/sh/kubernetes runs this test")
	}
	r := &release{t: t, chart: chart}
	t.Cleanup(r.describeFailure)
	r.step("install", 3, func() { r.helm("install") })
	r.step("delete the first pod", 3, func() { r.kubectl("delete", "pod", "sampo-0") })
	r.step("scale to 1 by Helm", 1, func() { r.helm("upgrade", "replicaCount=1") })
	r.step("scale to 3 by Helm", 3, func() { r.helm("upgrade", "replicaCount=3") })
	r.step("lose the volume of the first pod", 3, func() {
		r.kubectl("delete", "pvc", "data-sampo-0", "--wait=false")
		r.kubectl("delete", "pod", "sampo-0")
	})
	if testing.Short() {
		return
	}
	r.step("scale to 4 by kubectl, and upgrade", 4, func() {
		r.kubectl("scale", "statefulset", "sampo", "--replicas=4")
		r.helm("upgrade", "disasterRecovery.enabled=true")
	})
	r.step("scale to 3 by kubectl", 3, func() { r.kubectl("scale", "statefulset", "sampo", "--replicas=3") })
	r.step("uninstall and install", 3, func() {
		r.uninstall()
		r.helm("install", "disasterRecovery.enabled=true")
	})
	r.step("lose all volumes, and restore", 3, func() { restore(r) })

	r.uninstall()
	r.kubectl("delete", "pvc,secret", "--all")
	r = &release{t: t, chart: os.Getenv("SAMPO_RELEASED_CHART")}
	r.step("install the released chart", 3, func() { r.helm("install") })
	r.chart = chart
	r.step("upgrade from the released chart, and scale to 1 at once", 1, func() { r.helm("upgrade", "replicaCount=1") })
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
