package kubernetes

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const memberSelector = "--selector=app.kubernetes.io/instance=sampo,app.kubernetes.io/component=member"

var (
	archivedRevision = regexp.MustCompile(`(?m)^sampo_archive_revision (\S+)`)
	survivorAdvice   = regexp.MustCompile(`recovery[.]continueFrom=sampo-2@([0-9a-f]+)`)
)

// TestDisasters follows docs/guides/disasters.md, with TLS and encrypted backups. Each loss begins as a real one does: claims and
// pods vanish, and the release stays.
func TestDisasters(t *testing.T) {
	if testing.Short() {
		t.Skip("only in the full run")
	}
	r, files := newRelease(t, "SAMPO_CHART"), t.TempDir()
	bucket := serveBucket(r, files)
	createSecrets(r, files)
	identity := filepath.Join(files, "cluster/admin/backup-key")

	r.step("install", 3, func() {
		r.valuesFile = filepath.Join(r.chart, "values-production.yaml")
		r.helm("install", "backups.url=s3://backups/sampo", "backups.endpoint=http://node-s3:9000",
			"hostAliases[0].ip="+nodeAddress(r), "hostAliases[0].hostnames[0]=node-s3",
			"backups.recipient="+r.run("age-keygen", "-y", identity), "backups.interval=1h",
			"extraEnvVars[1].name=ETCD_LOG_LEVEL", "extraEnvVars[1].value=info")
	})
	r.step("lose all volumes, and bring the key", 3, func() {
		awaitArchive(r, bucket)
		admin(r, "sampo-0", "doctor", "--production", "--wait=5m")
		r.kubectl("delete", "secret", "sampo-identity")
		lose(r, 0, 1, 2)
		awaitLog(r, "sampo-0", regexp.MustCompile("/secrets/identity/identity does not exist"))
		for pod := range 3 {
			r.kubectl("wait", fmt.Sprint("pod/sampo-", pod), "--for=jsonpath={.status.containerStatuses[0].started}=true", "--timeout=2m")
		}
		require.Equal(t, "false false false", r.kubectl("get", "pods", memberSelector, "-o", "jsonpath={..containerStatuses[0].ready}"))
		r.kubectl("create", "secret", "generic", "sampo-identity", "--from-file=identity="+identity)
		r.kubectl("annotate", "pod", "sampo-0", "key=brought") // makes the kubelet update the volume now
	})
	r.step("lose two volumes, and continue from the third", 3, func() {
		awaitArchive(r, bucket)
		r.checkData(2)
		lose(r, 0, 1)
		cluster := awaitLog(r, "sampo-0", survivorAdvice)
		require.Contains(t, admin(r, "sampo-2", "status", "-w", "fields", "--hex"), `"ClusterID" : `+cluster+"\n")
		r.helm("upgrade", "recovery.continueFrom=sampo-2@"+cluster)
		r.kubectl("delete", "pod", memberSelector)
	})
	r.step("lose all volumes again", 3, func() {
		awaitArchive(r, bucket)
		lose(r, 0, 1, 2)
	})
	r.step("go back to a time, without the password", 3, func() {
		r.stopWriter()
		wanted := time.Now().Add(2 * time.Second).Truncate(time.Second)
		time.Sleep(time.Until(wanted) + time.Second) // the times of revisions are exact to a second
		admin(r, "sampo-0", "del", "--prefix", "written/")
		awaitArchive(r, bucket)
		r.kubectl("delete", "secret", "sampo")
		r.password = ""
		r.helm("upgrade", "recovery.restoreTo="+wanted.UTC().Format(time.RFC3339), "recovery.resetRootPassword=true",
			"recovery.declaredAt="+time.Now().Format(time.RFC3339))
		lose(r, 0, 1, 2)
	})
}

func admin(r *release, pod string, words ...string) string {
	return r.kubectl(append([]string{"exec", pod, "--", "sampo-admin", "--command-timeout=1m", "--dial-timeout=1m"}, words...)...)
}

func nodeAddress(r *release) string {
	return r.kubectl("get", "node", "node", "-o", `jsonpath={.status.addresses[?(@.type=="InternalIP")].address}`)
}

// serveBucket starts an S3 server on the node, and returns the directory of the release's files.
func serveBucket(r *release, files string) string {
	require.NoError(r.t, os.MkdirAll(filepath.Join(files, "s3", "backups"), 0o700))
	server := exec.Command("rclone", "serve", "s3", filepath.Join(files, "s3"), "--config=/dev/null", "--auth-key=KEY_ID,SECRET",
		"--addr="+nodeAddress(r)+":9000")
	require.NoError(r.t, server.Start())
	r.t.Cleanup(func() { _ = server.Process.Kill(); _ = server.Wait() })
	return filepath.Join(files, "s3", "backups", "sampo")
}

// createSecrets runs the first commands for production in the guide.
func createSecrets(r *release, files string) {
	guide, err := os.ReadFile(filepath.Join(r.chart, "../../../docs/guides/kubernetes.md"))
	require.NoError(r.t, err)
	r.run("sh", "-ec", `PATH=$PWD/store/bin:$PATH; cd "$0"`+regexp.MustCompile("\nsampo init [^`]*").FindString(string(guide)), files)
	client := filepath.Join(files, "cluster/admin/browser")
	pair, err := tls.LoadX509KeyPair(client+"/cert.pem", client+"/key.pem")
	require.NoError(r.t, err)
	r.tls = &tls.Config{Certificates: []tls.Certificate{pair}, InsecureSkipVerify: true} // the writer uses the Service's address
}

// lose deletes the claims of pods, and then the pods. The cluster that comes back has another id.
func lose(r *release, pods ...int) {
	claims, names := []string{"delete", "pvc", "--wait=false"}, []string{"delete", "pod", "--ignore-not-found"}
	for _, pod := range pods {
		claims, names = append(claims, fmt.Sprint("data-sampo-", pod)), append(names, fmt.Sprint("sampo-", pod))
	}
	r.kubectl(claims...)
	r.kubectl(names...)
	r.clusterID = 0
}

// awaitArchive stops the writer, and waits until the bucket has all writes: a loss may cost those of the last seconds.
func awaitArchive(r *release, bucket string) {
	r.stopWriter()
	require.EventuallyWithT(r.t, func(c *assert.CollectT) {
		ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
		defer cancel()
		client, err := r.connect(ctx, podHost(0), "root")
		require.NoError(c, err)
		defer client.Close()
		now, err := client.Get(ctx, "any")
		require.NoError(c, err)
		backups, _ := filepath.Glob(fmt.Sprintf("%s/sampo-0-%016x-*.db.age", bucket, now.Header.ClusterId))
		require.NotEmpty(c, backups)
		response, err := http.Get("http://" + podHost(0) + ":9090/metrics")
		require.NoError(c, err)
		defer response.Body.Close()
		metrics, _ := io.ReadAll(response.Body)
		require.Regexp(c, archivedRevision, string(metrics))
		archived, _ := strconv.ParseFloat(string(archivedRevision.FindSubmatch(metrics)[1]), 64)
		require.GreaterOrEqual(c, int64(archived), now.Header.Revision)
	}, stepTimeout, time.Second, "the archive has all writes")
}

// awaitLog returns the last group of the first match in the log of a pod.
func awaitLog(r *release, pod string, line *regexp.Regexp) (found string) {
	require.EventuallyWithT(r.t, func(c *assert.CollectT) {
		log, _ := exec.Command("kubectl", "logs", pod).Output()
		match := line.FindStringSubmatch(string(log))
		require.NotEmpty(c, match, "%s", log)
		found = match[len(match)-1]
	}, stepTimeout, time.Second)
	return found
}
