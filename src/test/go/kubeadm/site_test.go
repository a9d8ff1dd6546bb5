package kubeadm

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const (
	stepTimeout = 10 * time.Minute
	configMaps  = "https://$(hostname):6443/api/v1/namespaces/default/configmaps"
	curl        = "cd /etc/kubernetes/pki && curl -fsS --max-time 10 --cacert ca.crt --cert apiserver-kubelet-client.crt " +
		"--key apiserver-kubelet-client.key "
)

var fenced = regexp.MustCompile("(?s)\n```[a-z]*\n(.*?\n)```")

// A site has the machines m1, m2 and so on, and knows what a client has written to their API servers.
type site struct {
	t         *testing.T
	checkout  string
	directory string
	process   *exec.Cmd
	nodes     []string // the machines that are in the cluster

	lock         sync.Mutex
	acknowledged []string
}

// newSite starts machines that have containerd, and the Kubernetes in the directory that a variable names.
func newSite(t *testing.T, machines int, kubernetes string) *site {
	s := &site{t: t, checkout: os.Getenv("SAMPO_CHECKOUT")}
	require.NotEmpty(t, s.checkout, "src/test/sh/kubernetes runs this test")
	run, err := os.Getwd()
	require.NoError(t, err)
	s.directory = filepath.Join(run, t.Name())
	require.NoError(t, os.Mkdir(s.directory, 0o755))
	t.Setenv("SITE", s.directory)
	s.install(kubernetes)
	s.process = exec.Command("unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc",
		filepath.Join(s.checkout, "src/test/sh/kubernetes"), "--site", run, strconv.Itoa(machines))
	s.process.Stdout, s.process.Stderr = os.Stdout, os.Stdout
	require.NoError(t, s.process.Start())
	t.Cleanup(s.close)
	for i := 1; i <= machines; i++ {
		require.EventuallyWithT(t, func(c *assert.CollectT) {
			require.FileExists(c, filepath.Join(s.directory, fmt.Sprint("m", i), "pid"))
		}, time.Minute, 100*time.Millisecond)
	}
	return s
}

// close ends all processes of the site, and keeps the logs of its machines.
func (s *site) close() {
	_ = s.process.Process.Signal(syscall.SIGKILL)
	_ = s.process.Wait()
	keep := exec.Command("sh", "-c", `cp -r --parents "$1"/m*/*.log "$1"/m*/root/var/log/pods "$0/target/kubernetes"`,
		s.checkout, s.t.Name())
	_ = keep.Run()
}

// install gives all machines another kubeadm and, from its next startup, another kubelet.
func (s *site) install(variable string) {
	link := filepath.Join(s.directory, "kubernetes")
	_ = os.Remove(link)
	require.NoError(s.t, os.Symlink(os.Getenv(variable), link))
}

// try runs a script on a machine, and returns all that it prints.
func (s *site) try(machine, script string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), stepTimeout)
	defer cancel()
	namespaces := fmt.Sprintf("/proc/%d/ns/", s.process.Process.Pid)
	command := exec.CommandContext(ctx, "nsenter", "--pid="+namespaces+"pid_for_children", "--mount="+namespaces+"mnt",
		"ssh", "root@"+machine, script)
	command.WaitDelay = time.Second
	var output bytes.Buffer
	command.Stdout, command.Stderr = &output, &output
	err := command.Run()
	return strings.TrimSpace(output.String()), err
}

func (s *site) run(machine, script string) string {
	s.t.Helper()
	output, err := s.try(machine, script)
	require.NoError(s.t, err, "on %s:\n%s\n%s", machine, script, output)
	return output
}

// blocks returns the fenced blocks of a section of the guide.
func (s *site) blocks(heading string) (blocks []string) {
	guide, err := os.ReadFile(filepath.Join(s.checkout, "docs/start/kubeadm.md"))
	require.NoError(s.t, err)
	_, section, found := strings.Cut(string(guide), "# "+heading+"\n")
	require.True(s.t, found, heading)
	section, _, _ = strings.Cut(section, "\n##")
	for _, match := range fenced.FindAllStringSubmatch(section, -1) {
		blocks = append(blocks, match[1])
	}
	require.NotEmpty(s.t, blocks, heading)
	return blocks
}

// prepared returns a script that runs lines in the shell that the guide prepares.
func (s *site) prepared(lines string) string {
	return strings.TrimSpace(s.blocks("The shell for the other procedures")[0]) + " || exit\n" + lines
}

// create runs kubeadm init with a ClusterConfiguration that ends within etcd.local.
func (s *site) create(configuration string) {
	settings, err := os.ReadFile(filepath.Join(s.checkout, "src/test/resources/kubeadm-node/settings.yaml"))
	require.NoError(s.t, err)
	configuration += "    extraEnvs: [{name: SAMPO_JAVA_OPTS, value: '-XX:TieredStopAtLevel=1'}]\n" +
		"kubernetesVersion: " + s.run("m1", "kubeadm version -o short") + "\n" +
		strings.ReplaceAll(string(settings), "@FILES@", s.run("m1", "ulimit -Hn"))
	require.NoError(s.t, os.WriteFile(filepath.Join(s.directory, "m1/kubeadm.yaml"), []byte(configuration), 0o600))
	s.run("m1", s.blocks("A new cluster")[1])
	s.nodes = []string{"m1"}
	s.startWriter()
}

func (s *site) join(machine string) {
	printed := s.run("m1", s.blocks("Adding a control-plane node")[0])
	s.run(machine, printed[strings.LastIndex(printed, "kubeadm join "):])
	s.nodes = append(s.nodes, machine)
}

// startWriter creates objects through the API server of m1 until the test ends.
func (s *site) startWriter() {
	ctx, cancel := context.WithCancel(context.Background())
	var writer sync.WaitGroup
	writer.Go(func() {
		for i := 0; ctx.Err() == nil; i++ {
			name := fmt.Sprint("written-", i)
			body := `'{"metadata": {"name": "` + name + `"}}'`
			if _, err := s.try("m1", curl+configMaps+" -H 'Content-Type: application/json' -d "+body); err == nil {
				s.lock.Lock()
				s.acknowledged = append(s.acknowledged, name)
				s.lock.Unlock()
			}
			time.Sleep(500 * time.Millisecond)
		}
	})
	s.t.Cleanup(func() { cancel(); writer.Wait() })
}

func (s *site) written() []string {
	s.lock.Lock()
	defer s.lock.Unlock()
	return slices.Clone(s.acknowledged)
}

// A store is what the static pods must run.
type store struct {
	image     string // the beginning of its name
	directory string
	isSampo   bool
}

// step runs an action, and waits until a write succeeds and each node runs the store. Each must then have all writes.
func (s *site) step(name string, wanted store, action func()) {
	begun := time.Now()
	action()
	before := len(s.written())
	require.EventuallyWithT(s.t, func(c *assert.CollectT) {
		require.Greater(c, len(s.written()), before, "a write is acknowledged")
		for _, node := range s.nodes {
			s.requireRuns(c, node, wanted)
		}
	}, stepTimeout, time.Second, name)
	acknowledged := s.written()
	for _, node := range s.nodes {
		stored := s.run(node, curl+configMaps+" --retry 10 --retry-all-errors")
		for _, object := range acknowledged {
			require.True(s.t, strings.Contains(stored, `"`+object+`"`), "%s: %s has lost %s", name, node, object)
		}
	}
	s.t.Logf("%s: %.0f s, %d writes acknowledged so far", name, time.Since(begun).Seconds(), len(acknowledged))
}

func (s *site) requireRuns(c *assert.CollectT, node string, wanted store) {
	ask := func(script string) string {
		output, err := s.try(node, script)
		require.NoError(c, err, "%s: %s", script, output)
		return output
	}
	manifest := ask("cat /etc/kubernetes/manifests/etcd.yaml")
	require.Contains(c, manifest, "image: "+wanted.image)
	require.Contains(c, manifest, "--data-dir="+wanted.directory+"\n")
	metrics := ask("curl -fsS --max-time 10 http://127.0.0.1:2381/{readyz,metrics}")
	require.Equal(c, wanted.isSampo, strings.Contains(metrics, "\nsampo_build_info"), "whether %s runs Sampo", node)
	members := ask("cd /etc/kubernetes/pki/etcd && $(command -v etcdctl || echo sampo) member list " +
		"--endpoints=https://127.0.0.1:2379 --cacert=ca.crt --cert=server.crt --key=server.key")
	require.Equal(c, len(s.nodes), strings.Count(members, ", started, "), members)
	require.Equal(c, len(s.nodes), strings.Count(members, ", false"), members)
	ask("test ! -e /var/lib/etcd/sampo/member/wal") // etcd has never run there
	// The API server's probe has its own connection to the store. Until it is back, the kubelet may restart the server.
	ask(curl + "https://$(hostname):6443/livez")
	require.Equal(c, "True", ask("kubectl --kubeconfig=/etc/kubernetes/admin.conf get node "+node+
		` -o 'jsonpath={.status.conditions[?(@.type=="Ready")].status}'`))
}
