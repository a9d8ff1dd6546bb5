package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"math/rand"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// A store is the size of one run, and the puts a second during its compaction and its join.
type store struct{ keys, valueBytes, rate int }

// bytes includes the key and its metadata.
func (s store) bytes() int64 { return int64(s.keys) * int64(s.valueBytes+100) }

// large measures each system with each store, one after the other.
func large(arguments []string) {
	var o options
	var chosen store
	flags := flag.NewFlagSet("ops/bench --large", flag.ExitOnError)
	o.define(flags)
	flags.IntVar(&chosen.keys, "keys", 0, "one store with this many keys, instead of those of 2 GB and 6 GB")
	flags.IntVar(&chosen.valueBytes, "value", 1000, "with --keys: the bytes of a value")
	flags.IntVar(&chosen.rate, "rate", 1000, "with --keys: the puts a second during the compaction and the join")
	restore := flags.Bool("restore", false, "also restore etcd's backup with Sampo, and start a member from it")
	parse(flags, arguments)
	stores := []store{{2_000_000, 1000, 1000}, {300_000, 20_000, 100}}
	if chosen.keys < 0 || chosen.valueBytes < 0 || chosen.rate < 1 {
		fail("--keys, --value and --rate take positive numbers")
	} else if chosen.keys > 0 {
		stores = []store{chosen}
	}
	for _, size := range stores {
		requireDisk(o.data, 3*size.bytes())
		header := []string{fmt.Sprintf("%s values of %s bytes", thousands(float64(size.keys)), thousands(float64(size.valueBytes)))}
		var runs []*largeRun
		for _, s := range o.systems() {
			run := &largeRun{store: size, system: s, directory: o.directory(s), cells: map[string]string{}}
			if *restore && s.name == "etcd" {
				run.restoringSystem = &system{"Sampo", o.sampo}
			}
			run.measure()
			header, runs = append(header, s.name), append(runs, run)
		}
		printTable(header, largeRows(runs))
	}
}

func requireDisk(directory string, bytes int64) {
	check(os.MkdirAll(directory, 0o700))
	if free := freeBytes(directory); free < bytes {
		fail("%s has %d GB free, and this store needs %d GB; set SAMPO_BENCH_DATA", directory, free/1e9, bytes/1e9+1)
	}
}

func freeBytes(directory string) int64 {
	var disk syscall.Statfs_t
	check(syscall.Statfs(directory, &disk))
	return int64(disk.Bavail) * disk.Bsize
}

func largeRows(runs []*largeRun) (rows [][]string) {
	var labels []string
	for _, run := range runs {
		for _, label := range run.labels {
			if !slices.Contains(labels, label) {
				labels = append(labels, label)
			}
		}
	}
	for _, label := range labels {
		row := []string{label}
		for _, run := range runs {
			row = append(row, run.cells[label])
		}
		rows = append(rows, row)
	}
	return rows
}

// A largeRun is one system with one store: a single member, which a learner joins at the end.
type largeRun struct {
	store
	system          system
	restoringSystem *system // restores the backup; may be nil
	directory       string
	first           *member
	client          *clientv3.Client
	labels          []string
	cells           map[string]string
}

// measure runs the steps until one fails, so a system gets as far as it can.
func (r *largeRun) measure() {
	defer os.RemoveAll(r.directory)
	r.first = r.newMember(r.system, "m1")
	r.first.start("new", r.first)
	defer r.first.kill()
	check(r.first.awaitServing())
	r.client = connect(r.first.endpoint)
	defer r.client.Close()
	for _, step := range []func() error{r.write, r.page, r.backup, r.restart, r.compact, r.join} {
		if step() != nil {
			return
		}
	}
}

func (r *largeRun) newMember(s system, name string) *member {
	return newMember(s, r.directory, name, "http", max(8<<30, 2*r.bytes()))
}

func (r *largeRun) note(label, format string, arguments ...any) {
	r.labels = append(r.labels, label)
	r.cells[label] = fmt.Sprintf(format, arguments...)
	say("%s: %s: %s", r.system.name, label, r.cells[label])
}

// timed notes the elapsed time of an action, and the CPU time that a member needs meanwhile.
func (r *largeRun) timed(label string, m *member, action func() error) error {
	begun, cpu := time.Now(), m.cpuSeconds()
	err := action()
	if err != nil {
		r.note(label, "**failed** after %s s: %.100v", rounded(time.Since(begun).Seconds()), err)
	} else {
		r.note(label, "%s s (%s)", rounded(time.Since(begun).Seconds()), rounded(m.cpuSeconds()-cpu))
	}
	return err
}

// roomForCopy reports whether the disk can hold the store once more. If not, it notes that the step is left out.
func (r *largeRun) roomForCopy(label string) bool {
	const reserve = 4e9
	needed, free := r.first.diskMB()*1e6+reserve, float64(freeBytes(r.directory))
	if free < needed {
		r.note(label, "not run: needs %.0f GB of disk, %.0f are free", needed/1e9, free/1e9)
	}
	return free >= needed
}

func (r *largeRun) write() error {
	err := r.timed("writing them", r.first, func() error { return fill(r.client, r.keys, r.valueBytes) })
	if err == nil {
		r.note("written to disk; size on disk", "%s MB; %s MB", thousands(r.first.writtenMB()), thousands(r.first.diskMB()))
		r.note("memory afterwards", "%s MB", thousands(r.first.memoryMB()))
	}
	return err
}

// page reads a page as kube-apiserver does when it lists.
func (r *largeRun) page() error {
	request := &pb.RangeRequest{Key: []byte(podsBegin + "namespace-05"), RangeEnd: []byte(podsEnd), Limit: 10_000}
	return r.timed("a page of 10,000", r.first, func() error {
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
		defer cancel()
		return new(byteCounter).call(ctx, r.client, "Range", request)
	})
}

func (r *largeRun) backup() error {
	if !r.roomForCopy("backup") {
		return nil
	}
	path := filepath.Join(r.directory, "backup.db")
	defer os.Remove(path)
	err := r.timed("backup", r.first, func() error { return save(r.client, path) })
	if err == nil && r.restoringSystem != nil {
		r.restore(path)
	}
	return err
}

// save does what etcdctl snapshot save does.
func save(client *clientv3.Client, path string) error {
	snapshot, err := client.SnapshotWithVersion(context.Background())
	if err != nil {
		return err
	}
	defer snapshot.Snapshot.Close()
	file, err := os.Create(path)
	check(err)
	defer file.Close()
	if _, err = io.Copy(file, snapshot.Snapshot); err != nil {
		return err
	}
	return file.Sync()
}

func (r *largeRun) restore(backup string) {
	const label = "Sampo restores this backup, and serves all keys"
	m, begun := r.newMember(*r.restoringSystem, "restored"), time.Now()
	defer os.RemoveAll(m.dataDir)
	sampo := filepath.Join(filepath.Dir(m.system.program), "..", "sampo")
	output, err := exec.Command(sampo, "snapshot", "restore", backup, "--name="+m.name, "--data-dir="+m.dataDir,
		"--initial-cluster="+initialCluster(m), "--initial-advertise-peer-urls="+m.peerURL).CombinedOutput()
	if err != nil {
		r.note(label, "**failed**: %.200q", output)
		return
	}
	m.start("new", m)
	defer m.kill()
	if err = r.awaitAllKeys(m); err != nil {
		r.note(label, "**failed**: %v", err)
		return
	}
	r.note(label, "%s s", rounded(time.Since(begun).Seconds()))
}

func (r *largeRun) awaitAllKeys(m *member) error {
	if err := m.awaitServing(); err != nil {
		return err
	}
	client := connect(m.endpoint)
	defer client.Close()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	all, err := client.Get(ctx, podsBegin, clientv3.WithPrefix(), clientv3.WithCountOnly())
	if err == nil && all.Count != int64(r.keys) {
		err = fmt.Errorf("it has %d keys", all.Count)
	}
	return err
}

func (r *largeRun) restart() error {
	r.first.kill()
	r.first.start("new", r.first)
	if err := r.timed("startup after kill -9", r.first, r.first.awaitServing); err != nil {
		return err
	}
	r.note("memory after the startup", "%s MB", thousands(r.first.memoryMB()))
	err := r.awaitAllKeys(r.first)
	if err != nil {
		r.note("keys after the startup", "**failed**: %v", err)
	}
	return err
}

// duringPuts runs an action while a client updates random keys, and notes the p99 of the worst 10 s.
func (r *largeRun) duringPuts(label string, action func() error) error {
	ctx, stop := context.WithCancel(context.Background())
	done := make(chan latencies)
	value := newValue(rand.New(rand.NewSource(1)), r.valueBytes)
	go func() {
		done <- atRate(ctx, r.rate, func(ctx context.Context) error {
			_, err := r.client.Put(ctx, podKey(rand.Intn(r.keys)), value)
			return err
		})
	}()
	err := action()
	stop()
	puts := <-done
	text := rounded(worstP99(puts.millis, 10*r.rate)) + " ms"
	if puts.failed > 0 {
		text += fmt.Sprintf(", **%s failed**", thousands(float64(puts.failed)))
	}
	r.note(label, "%s", text)
	return err
}

// compact replaces a tenth of the values, and discards the old ones. The puts also warm a JVM up for the join.
func (r *largeRun) compact() error {
	if err := r.timed("replacing a tenth", r.first, func() error { return fill(r.client, r.keys/10, r.valueBytes) }); err != nil {
		return err
	}
	revision := r.first.status().Header.Revision
	return r.duringPuts("p99 of puts meanwhile and for 10 s more", func() error {
		defer time.Sleep(10 * time.Second)
		return r.timed("physical compaction", r.first, func() error {
			ctx, cancel := context.WithTimeout(context.Background(), 10*time.Minute)
			defer cancel()
			_, err := r.client.Compact(ctx, revision, clientv3.WithCompactPhysical())
			return err
		})
	})
}

// join ends when the learner has the revision that the first member had a moment before.
func (r *largeRun) join() error {
	label := fmt.Sprintf("a learner joins during %s puts a second", thousands(float64(r.rate)))
	if !r.roomForCopy(label) {
		return nil
	}
	learner := r.newMember(r.system, "m2")
	if _, err := r.client.MemberAddAsLearner(context.Background(), []string{learner.peerURL}); err != nil {
		r.note("member add", "**failed**: %v", err)
		return err
	}
	client := connect(learner.endpoint)
	defer client.Close()
	revision := func(ctx context.Context, of *clientv3.Client) int64 {
		status, _ := pb.NewMaintenanceClient(of.ActiveConnection()).Status(ctx, &pb.StatusRequest{})
		return status.GetHeader().GetRevision()
	}
	learner.start("existing", r.first, learner)
	defer learner.kill()
	return r.duringPuts("p99 of puts during the join, worst 10 s", func() error {
		return r.timed(label, learner, func() error {
			return learner.await(15*time.Minute, func(ctx context.Context) bool {
				wanted := revision(ctx, r.client)
				time.Sleep(100 * time.Millisecond)
				return wanted > 0 && revision(ctx, client) >= wanted
			})
		})
	})
}
