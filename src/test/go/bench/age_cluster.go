package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

const (
	chartMebibytes = 1024 // resources.limits.memory
	agePassword    = "password"
	liveKeys       = 5000
	liveValueBytes = 2000
	crossedBy      = 30 // a restore ends so many revisions below a power of two
	trackMemory    = "-XX:NativeMemoryTracking=summary"
)

func output(words ...string) (string, error) {
	text, err := exec.Command(words[0], words[1:]...).CombinedOutput()
	if err != nil {
		err = fmt.Errorf("%w: %s", err, text)
	}
	return string(text), err
}

func (l *life) execute(words ...string) string {
	text, err := output(words...)
	l.must(strings.Join(words, " "), err)
	return text
}

func errorOf[T any](_ T, err error) error { return err }

func (l *life) file(name string) string { return filepath.Join(l.directory, name) }

func (l *life) cluster() []*member { return []*member{l.elders[0], l.elders[1], l.third} }

func backupsOf(m *member) string { return m.dataDir + "-backups" }

// newMember shortens the periods that would otherwise be longer than an age, or would fill it with waiting.
func (l *life) newMember() *member {
	m := newMember(system{"Sampo", l.root + "/ops/bin/etcd"}, l.directory, fmt.Sprint("m", l.members.Add(1)), "http", 2<<30)
	m.endpoint = strings.Replace(m.endpoint, "http:", "https:", 1)
	m.flags = append(m.flags, "--peer-secret-file="+l.file("secret"), "--client-cert-auth", "--trusted-ca-file="+l.file("ca.pem"),
		"--cert-file="+l.file("member.pem"), "--key-file="+l.file("key.pem"), "--bcrypt-cost=4", "--auth-token-ttl=20",
		"--backup-dir="+backupsOf(m), "--backup-continuous", "--backup-keep=2")
	m.wrapper = []string{"env", "SAMPO_ROOT_PASSWORD=" + agePassword,
		"SAMPO_JAVA_OPTS=" + trackMemory + " -Dsampo.tls.look-interval=1s -Dsampo.integrity.walk-share=1 " + os.Getenv("SAMPO_JAVA_OPTS")}
	remove, err := container{mebibytes: chartMebibytes}.enclose(m)
	l.must("limiting the memory", err)
	l.atEnd(func() { m.kill(); remove() })
	return m
}

// supervise ends the run if a process exits before stop is called for it.
func (l *life) supervise(m *member) {
	exited := m.exited
	go func() {
		<-exited
		if _, expected := l.stopped.Load(exited); !expected {
			l.end(func() { _ = m.running(); l.keepLogs() })
			fail("%s has exited; if its log names no cause, look for the memory limit in dmesg", m.name)
		}
	}()
}

func (l *life) stop(processes ...*member) {
	for _, m := range processes {
		l.stopped.Store(m.exited, true)
		m.kill()
	}
}

// connect returns a client of the user root, by its certificate.
func (l *life) connect(m *member) *clientv3.Client {
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{m.endpoint}, Logger: zap.NewNop(), TLS: l.authority.root})
	l.must("connecting", err)
	return client
}

// start starts some members of a cluster, and waits until they serve.
func (l *life) start(state string, cluster []*member, starting ...*member) {
	for _, m := range starting {
		m.start(state, cluster...)
		l.supervise(m)
	}
	for _, m := range starting {
		l.eventually("the startup of "+m.name, func(ctx context.Context) error { return l.web(ctx, "GET", m.endpoint+"/readyz", "", "") })
	}
}

// found writes the live data, and takes them across 2^31 and 2^32 with a restore for each.
func (l *life) found() {
	l.authority = newAuthority(l.directory, ecdsaKey)
	l.must("the peer secret", os.WriteFile(l.file("secret"), []byte(rand.Text()+rand.Text()), 0o600))
	l.execute(l.jdk+"/bin/javac", "-proc:none", "-d", l.file("classes"), "-cp", l.root+"/target/sampo.jar",
		l.root+"/src/test/java/torture/AgingClient.java")
	l.elders, l.third = [2]*member{l.newMember(), l.newMember()}, l.newMember()
	say("writing the live data")
	l.start("new", l.elders[:1], l.elders[0])
	l.clients = [2]*clientv3.Client{l.connect(l.elders[0]), l.connect(l.elders[1])}
	l.must("writing the live data", fill(l.clients[0], liveKeys, liveValueBytes))
	say("crossing revision 2^31")
	l.restoreAt(1<<31-crossedBy, l.elders[:1])
	l.must("crossing revision 2^31", l.cross(1<<31, l.clients[0]))
	say("crossing revision 2^32")
	l.restoreAt(1<<32-crossedBy, l.cluster())
	l.applications = []javaProcess{l.startJava("gRPC"), l.startJava("remoting")}
	inParallel(2, func(i int) { l.applications[i].call = l.openJava(l.applications[i], i) })
	l.must("crossing revision 2^32", l.cross(1<<32, l.clients[1]))
	for _, client := range l.clients {
		go follow(client)
	}
}

// follow watches a few live keys for ever. Without a watcher, a member keeps fewer events.
func follow(client *clientv3.Client) {
	for ; ; time.Sleep(time.Second) {
		for range client.Watch(context.Background(), podsBegin+"namespace-000", clientv3.WithPrefix()) {
		}
	}
}

// restoreAt replaces the first member, which runs alone, by a cluster with its data.
func (l *life) restoreAt(revision int64, cluster []*member) {
	var saved int64
	l.eventually("saving a snapshot", func(ctx context.Context) error {
		stream, err := l.clients[0].Snapshot(ctx)
		if err != nil {
			return err
		}
		defer stream.Close()
		bytes, err := io.ReadAll(stream)
		saved = l.header().Revision
		return errors.Join(err, os.WriteFile(l.file("snapshot.db"), bytes, 0o600))
	})
	l.stop(l.elders[0])
	inParallel(len(cluster), func(i int) {
		m := cluster[i]
		l.execute("rm", "-rf", m.dataDir, backupsOf(m))
		l.execute(l.root+"/ops/sampo", "snapshot", "restore", l.file("snapshot.db"), "--data-dir="+m.dataDir, "--name="+m.name,
			"--initial-cluster="+initialCluster(cluster...), "--initial-advertise-peer-urls="+m.peerURL,
			fmt.Sprint("--bump-revision=", revision-saved), "--mark-compacted")
	})
	l.start("new", cluster, cluster...)
	for _, client := range l.clients {
		client.ActiveConnection().ResetConnectBackoff()
	}
}

func (l *life) header() (header *pb.ResponseHeader) {
	l.eventually("reading the revision", func(ctx context.Context) error {
		response, err := l.clients[0].Get(ctx, "revision")
		if err == nil {
			header = response.Header
		}
		return err
	})
	return header
}

// lead makes a member the leader.
func (l *life) lead(ctx context.Context, target *member) error {
	listed, err := l.clients[0].MemberList(ctx)
	if err != nil {
		return err
	}
	status, err := pb.NewMaintenanceClient(l.clients[0].ActiveConnection()).Status(ctx, &pb.StatusRequest{})
	if err != nil {
		return err
	}
	ids := map[string]uint64{}
	for _, m := range listed.Members {
		ids[m.Name] = m.ID
	}
	leader := slices.IndexFunc(l.cluster(), func(m *member) bool { return ids[m.name] == status.Leader })
	if leader < 0 {
		return errors.New("no leader")
	}
	if leader < len(l.clients) {
		return errorOf(l.clients[leader].MoveLeader(ctx, ids[target.name]))
	}
	client := l.connect(l.third)
	defer client.Close()
	return errorOf(client.MoveLeader(ctx, ids[target.name]))
}

// replaceThird kills the third member while it leads, and adds one with another name and other ports.
func (l *life) replaceThird() {
	old, client := l.third, l.clients[0]
	l.eventually("moving the leader", func(ctx context.Context) error { return l.lead(ctx, old) })
	l.stop(old)
	l.execute("rm", "-rf", old.dataDir, backupsOf(old))
	l.third = l.newMember()
	l.eventually("replacing a member", func(ctx context.Context) error {
		listed, err := client.MemberList(ctx)
		if err != nil {
			return err
		}
		for _, m := range listed.Members {
			switch m.PeerURLs[0] {
			case l.third.peerURL:
				return nil
			case old.peerURL:
				if _, err := client.MemberRemove(ctx, m.ID); err != nil {
					return err
				}
			}
		}
		return errorOf(client.MemberAdd(ctx, []string{l.third.peerURL}))
	})
	l.start("existing", l.cluster(), l.third)
}

// A javaProcess runs torture.AgingClient. Of its member it has only the name, the log and the process.
type javaProcess struct {
	*member
	host *host
	call caller
}

// startJava leaves out the optimizing compiler, so that the code is the same at all ages.
func (l *life) startJava(name string) javaProcess {
	m := &member{name: "client (" + name + ")", dataDir: l.file(name), exited: make(chan struct{})}
	log, err := os.Create(m.dataDir + ".log")
	l.must("the log of a client", err)
	defer log.Close()
	command := exec.Command(l.jdk+"/bin/java", "@"+l.root+"/ops/jvm/required.options", trackMemory, "-XX:TieredStopAtLevel=1",
		"-XX:+UseSerialGC", "-XX:MarkSweepDeadRatio=0", "-Xmx512m", "-XX:+ExitOnOutOfMemoryError",
		"-cp", l.file("classes")+":"+l.root+"/target/sampo.jar", "torture.AgingClient", l.directory)
	command.Stderr = log
	h := newHost(startPiped(command))
	m.process = command.Process
	go func() { <-h.exited; _ = command.Wait(); close(m.exited) }()
	l.supervise(m)
	return javaProcess{member: m, host: h}
}

// openJava opens a SampoClient: over gRPC for an even number, and otherwise over remoting.
func (l *life) openJava(in javaProcess, number int) (call caller) {
	addresses := mapped(l.elders[:], func(m *member) string {
		return []string{m.endpoint, strings.TrimPrefix(m.peerURL, "http://")}[number%2]
	})
	l.eventually("opening a Java client", func(ctx context.Context) (err error) {
		if call, err = in.host.connector(fmt.Sprint(number), addresses, agePassword)(ctx); err != nil {
			return err
		}
		return call(ctx, "request", "/watched", nil)
	})
	return call
}
