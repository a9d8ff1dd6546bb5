package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

const (
	readyWithin = 2 * time.Minute
	leadIn      = 2 * time.Second // of load before a fault
	settling    = 4 * time.Second // of load after all members are ready again
)

// A trial is one cluster whose clients live through all faults. It has a process and namespaces of its own.
type trial struct {
	plan
	*cluster
	password     string
	observers    []*clientv3.Client // one for each member; they are not measured
	ticks        ticks
	hosts        map[string]*host
	applications []*application
	children     []*os.Process
}

func trialProcess(arguments []string) {
	t := &trial{hosts: map[string]*host{}}
	check(json.Unmarshal([]byte(arguments[0]), &t.plan))
	t.startMembers(enterNetwork())
	go t.ticks.write(t.observers[1])
	t.startApplications()
	t.warmUp()
	rows, requests := json.NewEncoder(t.file(rowsFile)), t.file("requests.tsv")
	fmt.Fprintln(requests, "fault\tclient\ttime\tafter the fault, s\ttook, s\trequest\terror")
	for _, fault := range filtered(impairments, func(f impairment) bool { return slices.Contains(t.Rows, f.name) }) {
		awaitOtherTrials()
		found := t.measure(fault)
		check(rows.Encode(found))
		for _, a := range t.applications {
			for _, s := range a.samples {
				fmt.Fprintf(requests, "%s\t%s\t%s\t%.2f\t%.3f\t%s\t%s\n", fault.name, a.name(), s.began.UTC().Format("15:04:05.000"),
					s.began.Sub(found.Began).Seconds(), s.took.Seconds(), s.verb, s.failure)
			}
		}
		all := total(found.Cells)
		t.say("%s (%d of %d): %d of %d requests failed, %d leases expired, %d watches ended, %d silent, ready after %.1f s",
			fault.name, slices.Index(t.Rows, fault.name)+1, len(t.Rows), all.Failed, all.Requests, all.Expired, all.Ended, all.Silent, found.Ready)
		if found.wasOverloaded() {
			t.say("puts took %.0f ms before this fault: the machine is overloaded", *found.PutBefore)
		}
	}
	for _, child := range t.children {
		_ = child.Kill()
		_, _ = child.Wait()
	}
	killAll(t.members)
}

func (t *trial) say(format string, arguments ...any) {
	say("%s, %s: %s", t.Pass, t.Store, fmt.Sprintf(format, arguments...))
}

// file creates a file among the results.
func (t *trial) file(name string) *os.File {
	check(os.MkdirAll(t.Results, 0o700))
	file, err := os.Create(filepath.Join(t.Results, name))
	check(err)
	return file
}

func (t *trial) startMembers(n *network) {
	// A name that the hosts file lacks must not be resolved elsewhere.
	shell(`echo 'hosts: files' >/run/nsswitch; [ ! -e %[1]s ] || mount --bind /run/nsswitch %[1]s`, "/etc/nsswitch.conf")
	flags := []string{"--bcrypt-cost=4"} // logins of all clients at once would take the CPUs
	if t.Store == automationOff {
		flags = append(flags, "--withdraw-when-impaired=false")
	}
	if t.Store != etcdStore && strings.Contains(t.Pass, "priorities") {
		flags = append(flags, "--leader-priority=m1=2,m3=0")
	}
	t.cluster = n.newCluster(system{t.Store, t.Program}, t.Data, flags...)
	for _, m := range t.members {
		log, err := filepath.Abs(t.file(m.name + ".log").Name())
		check(err)
		check(os.Symlink(log, m.dataDir+".log"))
	}
	check(t.start())
	awaitOtherTrials()
	if strings.Contains(t.Pass, "password") {
		t.requirePassword()
	}
	for _, m := range t.members {
		check(m.await(readyWithin, func(context.Context) bool {
			observer, err := t.dial(m.endpoint)
			if err == nil {
				t.observers = append(t.observers, observer)
			}
			return err == nil
		}))
	}
}

func (t *trial) requirePassword() {
	t.password = "password-of-the-benchmark"
	client := connect(t.members[0].endpoint)
	defer client.Close()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	succeeds := func(_ any, err error) { check(err) }
	succeeds(client.RoleAdd(ctx, "root"))
	succeeds(client.UserAdd(ctx, "root", t.password))
	succeeds(client.UserGrantRole(ctx, "root", "root"))
	succeeds(client.AuthEnable(ctx))
}

// dial returns etcd's client with its default settings.
func (t *trial) dial(endpoints ...string) (*clientv3.Client, error) {
	config := clientv3.Config{Endpoints: endpoints, DialTimeout: requestTimeout, Logger: zap.NewNop()}
	if t.password != "" {
		config.Username, config.Password = "root", t.password
	}
	return clientv3.New(config)
}

func (t *trial) statusOf(ctx context.Context, member int) (*clientv3.StatusResponse, error) {
	observer := t.observers[member]
	direct := clientv3.RetryMaintenanceClient(observer, observer.ActiveConnection())
	return clientv3.NewMaintenanceFromMaintenanceClient(direct, observer).Status(ctx, "")
}

// leader returns the index of the leader, or -1.
func (t *trial) leader() int {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	for member := range t.members {
		if status, err := t.statusOf(ctx, member); err == nil && status.Leader == status.Header.MemberId {
			return member
		}
	}
	return -1
}

func (t *trial) assignRoles(fault impairment) {
	wanted := 1
	if fault.leads {
		wanted = 0
	}
	err := t.members[wanted].await(readyWithin, func(ctx context.Context) bool {
		leader := t.leader()
		if status, err := t.statusOf(ctx, wanted); err == nil && leader >= 0 && leader != wanted {
			_, _ = t.observers[leader].MoveLeader(ctx, status.Header.MemberId) // the next round checks it
			time.Sleep(300 * time.Millisecond)
		}
		return leader == wanted
	})
	if err != nil {
		fail("%s, before %s: m%d does not become the leader: %v", t.Store, fault.name, wanted+1, err)
	}
}

// eachApplication works on all that run, in parallel.
func (t *trial) eachApplication(work func(*application)) {
	running := filtered(t.applications, func(a *application) bool { return a.unavailable == "" })
	inParallel(len(running), func(index int) { work(running[index]) })
}

// warmUp keeps the first fault from hitting JVMs that still load their classes.
func (t *trial) warmUp() {
	t.say("warming up")
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	t.eachApplication(func(a *application) { a.load(ctx) })
}

// measure runs one fault under load, from a state in which all clients work.
func (t *trial) measure(fault impairment) row {
	t.assignRoles(fault)
	t.eachApplication(func(a *application) { a.prepare(2) })
	awaitOtherTrials()
	ctx, stop := context.WithCancel(context.Background())
	var load sync.WaitGroup
	load.Go(func() { t.eachApplication(func(a *application) { a.load(ctx) }) })
	time.Sleep(leadIn)
	t.assignRoles(fault) // a priority may have moved the leadership
	found := row{Pass: t.Pass, Store: t.Store, Fault: fault.name, Began: time.Now()}
	load.Go(func() {
		select {
		case <-time.After(fault.outage + watchesWithin):
			t.eachApplication((*application).noteSilence)
		case <-ctx.Done():
		}
	})
	fault.run(t)
	repaired := time.Now()
	inParallel(len(t.members), func(member int) {
		if err := t.members[member].await(readyWithin, t.members[member].isReady); err != nil {
			fail("%s, after %s: m%d is not ready: %v", t.Store, fault.name, member+1, err)
		}
	})
	found.Ready = time.Since(repaired).Seconds()
	late := lateWindow(found.Began.Add(fault.outage), repaired)
	time.Sleep(max(settling, time.Until(late.to)))
	stop()
	load.Wait()
	t.eachApplication((*application).inspect)
	t.countSamples(&found, late)
	return found
}

// countSamples adds the cells of all applications to a row, and the medians of their puts.
func (t *trial) countSamples(found *row, late window) {
	var timed []sample
	for _, a := range t.applications {
		a.cell.count(a.samples, found.Began, late)
		found.Cells = append(found.Cells, a.cell)
		if a.cell.hasGoal() {
			timed = append(timed, a.samples...)
		}
	}
	found.PutBefore = medianPut(timed, window{to: found.Began})
	found.PutLate = medianPut(timed, window{late.to.Add(-reactionTime), late.to})
}
