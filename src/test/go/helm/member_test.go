package helm

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	apps "k8s.io/api/apps/v1"
	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

const checkout = "../../../../"

// A process is a member of Sampo or etcd, with its log.
type process struct {
	*exec.Cmd
	t     *testing.T
	log   string
	ended chan error
}

func start(t *testing.T, command *exec.Cmd) process {
	t.Helper()
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	command.Stdout, command.Stderr = log, log
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- command.Wait() }()
	t.Cleanup(func() { _ = syscall.Kill(-command.Process.Pid, syscall.SIGKILL) })
	return process{command, t, log.Name(), ended}
}

func (p process) output() string {
	written, _ := os.ReadFile(p.log)
	return string(written)
}

func (p process) await(what string, condition func() bool) {
	p.t.Helper()
	for deadline := time.Now().Add(4 * time.Minute); ; time.Sleep(100 * time.Millisecond) {
		hasEnded := len(p.ended) > 0
		if condition() {
			return
		}
		if hasEnded || time.Now().After(deadline) {
			p.t.Fatalf("the process does not %s; its log:\n%s", what, p.output())
		}
	}
}

func (p process) stop() error {
	if err := p.Process.Signal(syscall.SIGTERM); err != nil {
		p.t.Fatal(err)
	}
	return <-p.ended
}

// Starts the member of the first pod with the variables of the chart. Each of its volumes is a directory in volumes.
func startPod(t *testing.T, objects map[string]runtime.Object, name, volumes string) process {
	t.Helper()
	pod := objects["StatefulSet/"+name].(*apps.StatefulSet).Spec.Template.Spec
	for _, volume := range pod.Volumes {
		if volume.Secret == nil {
			continue
		}
		_ = os.Mkdir(filepath.Join(volumes, volume.Name), 0o700)
		for key, value := range objects["Secret/"+volume.Secret.SecretName].(*core.Secret).Data {
			if err := os.WriteFile(filepath.Join(volumes, volume.Name, key), value, 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	host := "." + name + "-headless.space.svc.cluster.local"
	replacements := []string{"$(POD_NAME)" + host, "127.0.0.1", name + "-0" + host, "127.0.0.1", "$(POD_NAME)", name + "-0",
		"0.0.0.0", "127.0.0.1"}
	for _, mount := range pod.Containers[0].VolumeMounts {
		replacements = append(replacements, mount.MountPath+"/", filepath.Join(volumes, mount.Name)+"/")
	}
	command := exec.Command(checkout + "ops/container/etcd")
	command.Env = os.Environ()
	for _, variable := range pod.Containers[0].Env {
		command.Env = append(command.Env, variable.Name+"="+strings.NewReplacer(replacements...).Replace(variable.Value))
	}
	return start(t, command)
}

// Runs sampo-admin in the container of the member.
func (p process) admin(arguments ...string) string {
	p.t.Helper()
	command := exec.Command(checkout+"ops/container/admin", append(arguments, "--command-timeout=1m", "--dial-timeout=1m")...)
	command.Env = p.Env
	output, err := command.CombinedOutput()
	if err != nil {
		p.t.Fatalf("%v: %s", arguments, output)
	}
	return string(output)
}

// Runs a client at a port, and returns its output, and whether it has succeeded.
func client(program string, port int, arguments ...string) (string, bool) {
	output, err := exec.Command(checkout+program, append(arguments, fmt.Sprintf("--endpoints=127.0.0.1:%d", port))...).CombinedOutput()
	return string(output), err == nil
}

const etcdctl = "target/test-tools/etcdctl"

// The member of a pod starts with the variables of the chart, and lets nobody in without the password of the chart.
func TestAMemberStartsWithTheSettingsOfTheChart(t *testing.T) {
	ports := freePorts(t, 3)
	objects, err := render(t, fmt.Sprintf(`{replicaCount: 1, heap: 200m, auth: {token: {type: jwt}},
  containerPorts: {client: %d, peer: %d, metrics: %d}}`, ports[0], ports[1], ports[2]))
	if err != nil {
		t.Fatal(err)
	}
	member := startPod(t, objects, "my-sampo", t.TempDir())
	member.await("ask for a user", func() bool {
		output, served := client(etcdctl, ports[0], "get", "key")
		if served {
			t.Fatal("the member serves a client without a user")
		}
		return strings.Contains(output, "user name is empty")
	})
	member.admin("put", "key", "value")
	if err := member.stop(); err != nil {
		t.Errorf("the member ends with %v after SIGTERM", err)
	}
}

// Bitnami's chart has etcd's data in the directory "data" of the volume "data", as this chart has Sampo's.
func TestAPodRejectsTheVolumeOfEtcdAndRestoresItsBackup(t *testing.T) {
	volumes, ports := t.TempDir(), freePorts(t, 3)
	clients, peers := fmt.Sprintf("http://127.0.0.1:%d", ports[0]), fmt.Sprintf("http://127.0.0.1:%d", ports[1])
	etcd := start(t, exec.Command(checkout+"target/test-tools/etcd", "--data-dir="+volumes+"/data/data",
		"--listen-client-urls="+clients, "--advertise-client-urls="+clients, "--listen-peer-urls="+peers))
	etcd.await("accept a write", func() bool { _, done := client(etcdctl, ports[0], "put", "key", "of etcd"); return done })
	_ = os.Mkdir(volumes+"/snapshot", 0o700)
	if output, done := client("ops/sampo", ports[0], "snapshot", "save", volumes+"/snapshot/etcd.db", "--fence"); !done {
		t.Fatal(output)
	}
	_ = etcd.stop()

	values := fmt.Sprintf("replicaCount: 1, heap: 200m, service: {port: %d}, containerPorts: {peer: %d, metrics: %d}",
		ports[0], ports[1], ports[2])
	member := startPod(t, mustRenderParent(t, vectorStore, values), "my-etcd", volumes)
	member.await("end", func() bool { return len(member.ended) > 0 })
	if <-member.ended == nil || !strings.Contains(member.output(), "has the data of an etcd member") {
		t.Fatalf("the member does not reject the volume: %s", member.output())
	}

	if err := os.RemoveAll(volumes + "/data/data"); err != nil {
		t.Fatal(err)
	}
	values += ", startFromSnapshot: {enabled: true, existingClaim: move, snapshotFilename: etcd.db}"
	member = startPod(t, mustRenderParent(t, vectorStore, values), "my-etcd", volumes)
	member.await("accept a write", func() bool { _, done := client(etcdctl, ports[0], "put", "other", "value"); return done })
	if output, _ := client(etcdctl, ports[0], "get", "key"); !strings.Contains(output, "of etcd") {
		t.Errorf("the key of etcd is missing: %s", output)
	}
}

func freePorts(t *testing.T, count int) []int {
	var ports []int
	for range count {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		defer listener.Close()
		ports = append(ports, listener.Addr().(*net.TCPAddr).Port)
	}
	return ports
}
