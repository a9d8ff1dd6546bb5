package main

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// A member is a process of either system. Both get the same flags, and no other settings.
type member struct {
	system        system
	name, dataDir string
	endpoint      string
	peerURL       string
	listenPeerURL string   // if it differs from peerURL
	wrapper       []string // a command that executes the program
	command       []string // the words between the program and its flags
	flags         []string
	tls           *tls.Config // of a client; nil without TLS
	process       *os.Process
	exited        chan struct{}
}

// newMember returns a member that is not started. With the scheme https, members connect to each other by TLS.
func newMember(s system, directory, name, peerScheme string, quota int64) *member {
	m := &member{system: s, name: name, dataDir: filepath.Join(directory, name),
		endpoint: "http://" + freeAddress(), peerURL: peerScheme + "://" + freeAddress(),
		flags: []string{fmt.Sprint("--quota-backend-bytes=", quota)}}
	if peerScheme == "https" {
		m.flags = append(m.flags, "--peer-auto-tls")
	}
	return m
}

// configure adds flags, and options of the JVM after those of SAMPO_JAVA_OPTS.
func (m *member) configure(settings []string) {
	var options []string
	for _, setting := range settings {
		if strings.HasPrefix(setting, "--") {
			m.flags = append(m.flags, setting)
		} else {
			options = append(options, setting)
		}
	}
	if len(options) > 0 {
		m.wrapper = []string{"env", "SAMPO_JAVA_OPTS=" + os.Getenv("SAMPO_JAVA_OPTS") + " " + strings.Join(options, " ")}
	}
}

// Unless the user chooses others, the ports are below the range from which Linux takes the ports of clients.
var lastPort = 6000

func freeAddress() string {
	for lastPort++; lastPort < 1<<16; lastPort++ {
		if listener, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", lastPort)); err == nil {
			check(listener.Close())
			return listener.Addr().String()
		}
	}
	fail("no port is free")
	return ""
}

func initialCluster(members ...*member) string {
	var peers []string
	for _, m := range members {
		peers = append(peers, m.name+"="+m.peerURL)
	}
	return strings.Join(peers, ",")
}

// start starts the process. The state is "new" or "existing".
func (m *member) start(state string, cluster ...*member) {
	log, err := os.OpenFile(m.dataDir+".log", os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	check(err)
	defer log.Close()
	words := slices.Concat(m.wrapper, []string{m.system.program}, m.command, []string{"--name=" + m.name,
		"--data-dir=" + m.dataDir, "--listen-client-urls=" + m.endpoint, "--advertise-client-urls=" + m.endpoint,
		"--listen-peer-urls=" + cmp.Or(m.listenPeerURL, m.peerURL), "--initial-advertise-peer-urls=" + m.peerURL,
		"--initial-cluster-state=" + state, "--initial-cluster=" + initialCluster(cluster...)}, m.flags)
	command := exec.Command(words[0], words[1:]...)
	command.Stdout, command.Stderr = log, log
	command.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	check(command.Start())
	m.process, m.exited = command.Process, make(chan struct{})
	go func(exited chan struct{}) { _ = command.Wait(); close(exited) }(m.exited)
	go killBeforeMemoryRunsOut(m.name, m.process, m.exited)
}

// killBeforeMemoryRunsOut keeps a store that is too large for the machine from taking other processes with it.
func killBeforeMemoryRunsOut(name string, process *os.Process, exited chan struct{}) {
	const reserveKB = 1 << 20
	for {
		select {
		case <-exited:
			return
		case <-time.After(200 * time.Millisecond):
			if procField("/proc/meminfo", "MemAvailable:") < reserveKB {
				say("less than 1 GB of memory is left: killing %s", name)
				_ = process.Kill()
			}
		}
	}
}

func (m *member) kill() {
	if m.process != nil {
		_ = m.process.Kill()
		<-m.exited
	}
}

// running returns an error with the end of the log if the process has exited.
func (m *member) running() error {
	select {
	case <-m.exited:
		log, _ := os.ReadFile(m.dataDir + ".log")
		say("the log of %s ends with: %s", m.name, log[max(0, len(log)-1000):])
		return errors.New("the member has exited")
	default:
		return nil
	}
}

// await polls a condition about the member.
func (m *member) await(timeout time.Duration, holds func(context.Context) bool) error {
	for deadline := time.Now().Add(timeout); time.Now().Before(deadline); time.Sleep(50 * time.Millisecond) {
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
		done := holds(ctx)
		cancel()
		if done {
			return nil
		}
		if err := m.running(); err != nil {
			return err
		}
	}
	return fmt.Errorf("not within %.0f s", timeout.Seconds())
}

func (m *member) connect() *clientv3.Client { return connectWith(m.tls, m.endpoint) }

// awaitServing waits for a linearizable read.
func (m *member) awaitServing() error {
	client := m.connect()
	defer client.Close()
	return m.await(10*time.Minute, func(ctx context.Context) bool {
		_, err := client.Get(ctx, "serving")
		return err == nil
	})
}

func (m *member) status() *pb.StatusResponse {
	client := m.connect()
	defer client.Close()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	status, err := pb.NewMaintenanceClient(client.ActiveConnection()).Status(ctx, &pb.StatusRequest{})
	if err != nil {
		fail("%s of %s reports no status: %v; %v", m.name, m.system.name, err, m.running())
	}
	return status
}

func (m *member) proc(file string) string { return fmt.Sprintf("/proc/%d/%s", m.process.Pid, file) }

// memoryMB is the resident memory without file pages, which Linux can reclaim.
func (m *member) memoryMB() float64 { return procField(m.proc("status"), "RssAnon:") / 1000 }

// residentMiB sums fields of the process's status, such as "RssAnon:", in whole MiB.
func (m *member) residentMiB(fields ...string) float64 {
	return math.Floor(sumOf(mapped(fields, func(field string) float64 { return procField(m.proc("status"), field) })) / 1024)
}

func (m *member) writtenMB() float64 { return procField(m.proc("io"), "write_bytes:") / 1e6 }

func (m *member) cpuSeconds() float64 {
	text, _ := os.ReadFile(m.proc("stat"))
	_, afterName, found := strings.Cut(string(text), ") ")
	if !found {
		return 0
	}
	fields := strings.Fields(afterName)
	user, _ := strconv.ParseFloat(fields[11], 64)
	kernel, _ := strconv.ParseFloat(fields[12], 64)
	return (user + kernel) / 100 // USER_HZ
}

func (m *member) diskMB() float64 {
	var bytes int64
	_ = filepath.WalkDir(m.dataDir, func(_ string, entry fs.DirEntry, err error) error {
		if err == nil {
			if info, err := entry.Info(); err == nil { // else a compaction has deleted the file
				bytes += info.Sys().(*syscall.Stat_t).Blocks * 512
			}
		}
		return nil
	})
	return float64(bytes) / 1e6
}

// procField returns the number after a name in a file of /proc, or 0 if the process has exited.
func procField(file, name string) float64 {
	text, _ := os.ReadFile(file)
	var number float64
	if _, rest, found := strings.Cut("\n"+string(text), "\n"+name); found {
		_, _ = fmt.Sscan(rest, &number)
	}
	return number
}
