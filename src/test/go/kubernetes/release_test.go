package kubernetes

import (
	"context"
	"crypto/tls"
	"encoding/base64"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"
	"sampo/test/members"
)

const stepTimeout = 5 * time.Minute

var backupName = regexp.MustCompile(`db-[0-9_-]+`)

// A release is the Helm release "sampo", and what its client knows about it.
type release struct {
	t        *testing.T
	chart    string
	password string
	tls      *tls.Config // nil without TLS

	valuesFile string // of the installation; empty for none

	clusterID uint64
	stop      func()

	lock         sync.Mutex
	acknowledged []string
	anonymous    int // writes that succeeded without a user
}

// newRelease removes what an earlier release has left. The variable names the chart.
func newRelease(t *testing.T, variable string) *release {
	r := &release{t: t, chart: os.Getenv(variable)}
	require.NotEmpty(t, r.chart, "src/test/sh/kubernetes runs this test")
	t.Cleanup(r.describeFailure)
	if r.run("helm", "list", "--short") != "" {
		r.uninstall()
		r.kubectl("delete", "pvc,secret", "--all")
	}
	return r
}

func (r *release) run(program string, arguments ...string) string {
	r.t.Helper()
	output, err := exec.Command(program, arguments...).CombinedOutput()
	require.NoError(r.t, err, "%s %v: %s", program, arguments, output)
	return strings.TrimSpace(string(output))
}

func (r *release) kubectl(arguments ...string) string { return r.run("kubectl", arguments...) }

// helm installs or upgrades. Only the image, the CPU request and the JIT compiler differ from the default values.
func (r *release) helm(command string, values ...string) {
	values = append(values, "image.registry=localhost", "image.tag=test", "image.pullPolicy=Never", "resources.requests.cpu=100m",
		"extraEnvVars[0].name=SAMPO_JAVA_OPTS", "extraEnvVars[0].value=-XX:TieredStopAtLevel=1")
	arguments := []string{command, "sampo", r.chart, "--set", strings.Join(values, ",")}
	if command == "upgrade" {
		arguments = append(arguments, "--reuse-values")
	} else if r.valuesFile != "" {
		arguments = append(arguments, "--values", r.valuesFile)
	}
	r.run("helm", arguments...)
}

func (r *release) uninstall() {
	r.stopWriter() // the Service gets another address
	r.run("helm", "uninstall", "sampo", "--wait")
	r.kubectl("wait", "--for=delete", "pod", "--selector=app.kubernetes.io/component=member", "--timeout=2m")
}

// step runs an action, waits until the release has settled with so many pods, and checks each of them.
func (r *release) step(name string, pods int, action func()) {
	begun := time.Now()
	action()
	if r.password == "" {
		encoded := r.kubectl("get", "secret", "sampo", "-o", "jsonpath={.data.etcd-root-password}")
		password, err := base64.StdEncoding.DecodeString(encoded)
		require.NoError(r.t, err)
		r.password = string(password)
	}
	if r.stop == nil {
		r.startWriter()
	}
	before := len(r.written())
	require.EventuallyWithT(r.t, func(c *assert.CollectT) {
		state, _ := exec.Command("kubectl", "get", "statefulset", "sampo", "-o", "jsonpath={.metadata.generation} "+
			"{.status.observedGeneration} {.status.replicas} {.status.readyReplicas} {.status.updatedReplicas}").Output()
		generation, rest, _ := strings.Cut(string(state), " ")
		require.Equal(c, fmt.Sprint(generation, " ", pods, pods, pods), rest)
		require.Greater(c, len(r.written()), before, "a write is acknowledged")
		for pod := range pods {
			r.awaitMember(c, pod, pods)
		}
	}, stepTimeout, time.Second, name)
	for pod := range pods {
		r.checkData(pod)
	}
	r.lock.Lock()
	defer r.lock.Unlock()
	require.Zero(r.t, r.anonymous, "writes without a user")
	r.t.Logf("%s: %.0f s, %d writes acknowledged so far", name, time.Since(begun).Seconds(), len(r.acknowledged))
}

func (r *release) connect(ctx context.Context, host, user string) (*clientv3.Client, error) {
	config := members.Config(host + ":2379")
	config.TLS = r.tls
	if config.Context = ctx; user != "" {
		config.Username, config.Password = user, r.password
	}
	return clientv3.New(config)
}

func podHost(pod int) string {
	return fmt.Sprintf("sampo-%d.sampo-headless.default.svc.cluster.local", pod)
}

func (r *release) awaitMember(c *assert.CollectT, pod, voters int) {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	client, err := r.connect(ctx, podHost(pod), "root")
	require.NoError(c, err)
	defer client.Close()
	list, err := client.MemberList(ctx)
	require.NoError(c, err)
	require.Len(c, list.Members, voters)
	for _, member := range list.Members {
		require.False(c, member.IsLearner)
	}
}

// checkData does not retry: a settled pod must have the data.
func (r *release) checkData(pod int) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	client, err := r.connect(ctx, podHost(pod), "root")
	require.NoError(r.t, err)
	defer client.Close()
	acknowledged := r.written()
	stored, err := client.Get(ctx, "written/", clientv3.WithPrefix(), clientv3.WithKeysOnly())
	require.NoError(r.t, err)
	if r.clusterID == 0 {
		r.clusterID = stored.Header.ClusterId
	}
	require.Equal(r.t, r.clusterID, stored.Header.ClusterId, "the cluster of pod %d", pod)
	keys := map[string]bool{}
	for _, kv := range stored.Kvs {
		keys[string(kv.Key)] = true
	}
	for _, key := range acknowledged {
		require.True(r.t, keys[key], "pod %d has lost %s", pod, key)
	}
}

func (r *release) written() []string {
	r.lock.Lock()
	defer r.lock.Unlock()
	return r.acknowledged[:len(r.acknowledged):len(r.acknowledged)]
}

// startWriter writes through the Service, as root and without a user. New connections reach every pod that is ready.
func (r *release) startWriter() {
	service := r.kubectl("get", "service", "sampo", "-o", "jsonpath={.spec.clusterIP}")
	ctx, cancel := context.WithCancel(context.Background())
	var writers sync.WaitGroup
	for _, user := range []string{"root", ""} {
		writers.Go(func() {
			for ; ctx.Err() == nil; time.Sleep(200 * time.Millisecond) {
				r.write(ctx, service, user)
			}
		})
	}
	r.stop = func() { cancel(); writers.Wait() }
	r.t.Cleanup(r.stop)
}

func (r *release) write(ctx context.Context, host, user string) {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	client, err := r.connect(ctx, host, user)
	if err != nil {
		return
	}
	defer client.Close()
	key := fmt.Sprint("written/", time.Now().UnixNano())
	if _, err := client.Put(ctx, key, ""); err == nil {
		r.lock.Lock()
		defer r.lock.Unlock()
		if r.acknowledged = append(r.acknowledged, key); user == "" {
			r.anonymous++
		}
	}
}

func (r *release) stopWriter() {
	if r.stop != nil {
		r.stop()
		r.stop = nil
	}
}

func (r *release) describeFailure() {
	if r.t.Failed() {
		describe := exec.Command("kubectl", "get", "pods,pvc,events", "-o", "wide")
		describe.Stdout = os.Stdout
		_ = describe.Run()
	}
}
