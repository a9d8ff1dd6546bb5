package main

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// A condition is a row of the table.
type condition struct {
	name, label string
	measure     func(*siteRun) string
}

// A stage is a list of conditions that use one cluster, one after the other.
type stage struct {
	// waits says that the conditions need little CPU time, so that the systems can run side by side.
	waits      bool
	warms      bool
	flags      []string
	container  container
	conditions []condition
}

type siteOptions struct {
	options
	load, warmUp, partition, timeout time.Duration
	joinMB                           int
	logs                             string
}

// A siteRun is one stage on one system.
type siteRun struct {
	*cluster
	*siteOptions
	system    system
	directory string
}

func siteStages(o *siteOptions) []stage {
	const near, far = 30 * time.Millisecond, 100 * time.Millisecond
	join := fmt.Sprintf("a member joins a store of %d MB, ", o.joinMB)
	return []stage{
		{waits: true, conditions: []condition{
			{"move", "first write at a member that starts at a new address (at its old one)", (*siteRun).returnElsewhere},
			{"partition", fmt.Sprintf("first write at a member after a silent partition of %.0f s", o.partition.Seconds()),
				(*siteRun).silentPartition},
			{"thin", "a put of 500 kB every 5 s, 30 ms and 2 Mbit/s", (*siteRun).thinLink},
			{"firewall", "first write after a firewall has forgotten a member's connections", (*siteRun).forgetfulFirewall}}},
		{waits: true, flags: []string{"--heartbeat-interval=600", "--election-timeout=6000"}, conditions: []condition{
			{"reads", "p50 of linearizable reads at a follower, 600 ms", (*siteRun).farReads}}},
		{warms: true, conditions: []condition{
			{"latency30", "p50 of a put and a read at the leader; at a follower, 30 ms", latencyAt(near)},
			{"latency100", "p50 of a put and a read at the leader; at a follower, 100 ms", latencyAt(far)},
			{"steady", "p50 of 200 puts a second at the leader, 100 ms", steadyPuts(far)},
			{"small30", "puts a second of 1,000 clients, 30 ms", throughput(near, 1000, 256)},
			{"small100", "puts a second of 1,000 clients, 100 ms", throughput(far, 1000, 256)},
			{"large30", "puts a second of 32 clients with 100 kB, 30 ms", throughput(near, 32, 100_000)},
			{"large100", "puts a second of 32 clients with 100 kB, 100 ms", throughput(far, 32, 100_000)}}},
		{conditions: []condition{
			{"join30", join + "30 ms and 100 Mbit/s", joinOver(near, 100_000_000)},
			{"join100", join + "100 ms", joinOver(far, 0)}}},
		{container: container{mebibytes: 256}, conditions: []condition{
			{"memory", "p99 of a light load in containers of 256 MiB", (*siteRun).lightLoad}}},
		{container: container{mebibytes: 512, cpus: 0.25}, conditions: []condition{
			{"cpu", "p99 of a light load with 512 MiB and 0.25 CPUs", (*siteRun).lightLoad}}},
	}
}

// sites measures three members on slow or failing networks, and in small containers.
func sites(arguments []string) {
	var o siteOptions
	flags := flag.NewFlagSet("ops/bench --sites", flag.ExitOnError)
	o.define(flags)
	rows := flags.String("rows", strings.Join(conditionNames(siteStages(&o)), ","), "the rows of the table")
	flags.DurationVar(&o.load, "duration", 10*time.Second, "of each load; three times as long on the thin link and in containers")
	flags.DurationVar(&o.warmUp, "warm", 30*time.Second, "of the load before the rows of latency and throughput")
	flags.DurationVar(&o.partition, "partition", 90*time.Second, "of the silent partition")
	flags.DurationVar(&o.timeout, "timeout", 5*time.Minute, "for a member to return or to join")
	flags.IntVar(&o.joinMB, "join", 300, "the size of the store for a join, in MB")
	flags.StringVar(&o.logs, "logs", "", "a directory in which to keep the logs of the members")
	parse(flags, arguments)
	stages, systems := chooseConditions(siteStages(&o), strings.Split(*rows, ",")), o.systems()
	n := enterNetwork()
	var table [][]string
	for _, stage := range stages {
		results := make([][]string, len(systems))
		run := func(i int) { results[i] = stage.run(n, &o, systems[i]) }
		if stage.waits {
			inParallel(len(systems), run)
		} else {
			for i := range systems {
				run(i)
			}
		}
		for i, condition := range stage.conditions {
			row := []string{condition.label}
			for _, ofSystem := range results {
				row = append(row, ofSystem[i])
			}
			table = append(table, row)
		}
	}
	header := []string{"condition; times are round trips between members"}
	for _, s := range systems {
		header = append(header, s.name)
	}
	printTable(header, table)
}

func conditionNames(stages []stage) (names []string) {
	for _, stage := range stages {
		for _, condition := range stage.conditions {
			names = append(names, condition.name)
		}
	}
	return names
}

func chooseConditions(stages []stage, names []string) []stage {
	known := conditionNames(stages)
	for _, name := range names {
		if !slices.Contains(known, name) {
			fail("--rows takes some of %s, not %q", strings.Join(known, ","), name)
		}
	}
	for i := range stages {
		stages[i].conditions = slices.DeleteFunc(stages[i].conditions,
			func(c condition) bool { return !slices.Contains(names, c.name) })
	}
	return slices.DeleteFunc(stages, func(s stage) bool { return len(s.conditions) == 0 })
}

// run returns a cell for each condition.
func (s stage) run(n *network, o *siteOptions, of system) (cells []string) {
	r := &siteRun{siteOptions: o, system: of, directory: o.directory(of)}
	r.cluster = n.newCluster(of, r.directory, s.flags...)
	defer r.removeFiles()
	for _, m := range r.members {
		leave, err := s.container.enclose(m)
		if err != nil {
			say("%v", err)
			return slices.Repeat([]string{"not measured"}, len(s.conditions))
		}
		defer leave()
	}
	defer killAll(r.members)
	if r.start() != nil {
		return slices.Repeat([]string{"**no start**"}, len(s.conditions))
	}
	if s.warms {
		warm(r.members, false, o.warmUp)
	}
	for _, condition := range s.conditions {
		r.connect(roundTrip(2 * time.Millisecond))
		check(r.awaitServing())
		cells = append(cells, condition.measure(r))
		say("%s, %s: %s (load average %.1f)", of.name, condition.name, cells[len(cells)-1], procField("/proc/loadavg", ""))
	}
	return cells
}

func (r *siteRun) removeFiles() {
	if r.logs != "" {
		check(os.MkdirAll(r.logs, 0o755))
		logs, _ := filepath.Glob(filepath.Join(r.directory, "*.log"))
		for _, log := range logs {
			text, err := os.ReadFile(log)
			check(err)
			check(os.WriteFile(filepath.Join(r.logs, r.system.name+"-"+filepath.Base(log)), text, 0o644))
		}
	}
	check(os.RemoveAll(r.directory))
}
