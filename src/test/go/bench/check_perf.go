package main

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
)

// A perfVerdict is the result of one run of etcdctl check perf.
type perfVerdict struct{ throughput, slowest, deviation, word string }

var perfVerdictLines = regexp.MustCompile(`Throughput .* (\d+) writes/s\n.*Slowest .* (\S+s)\n.*Stddev .* (\S+s)\n(PASS|FAIL)\n`)

// readPerfVerdict takes the output of etcdctl. Each figure has a PASS of its own, so only the word after them counts.
func readPerfVerdict(output string) (perfVerdict, error) {
	match := perfVerdictLines.FindStringSubmatch(output)
	if match == nil {
		return perfVerdict{}, fmt.Errorf("etcdctl check perf has printed no verdict: %s", output)
	}
	return perfVerdict{match[1], match[2], match[3], match[4]}, nil
}

func prepareCheckPerf(w *workspace, arguments []string) []string {
	return append([]string{"--etcdctl=" + w.buildTool("etcdctl", "go.etcd.io/etcd/etcdctl/v3")}, besideEtcd("")(w, arguments)...)
}

// checkPerf runs etcdctl check perf on each system, and fails if Sampo does not pass the last run. The runs before it
// are the warm-up, as for a user who repeats a check that has failed right after the startup.
func checkPerf(arguments []string) {
	var o options
	flags := flag.NewFlagSet("ops/bench --check-perf", flag.ExitOnError)
	o.define(flags)
	etcdctl := flags.String("etcdctl", "", "the path of etcdctl")
	warmRuns := flags.Uint("warm", 1, "the runs before the one that counts; each lasts a minute")
	parse(flags, arguments)
	printTable([]string{"etcdctl check perf", "run", "writes/s", "slowest request", "standard deviation", "verdict"}, nil)
	hasFailed := false
	for _, s := range o.systems() {
		last := lastPerfVerdict(s, o.directory(s), *etcdctl, *warmRuns+1)
		hasFailed = hasFailed || (s.name == "Sampo" && last.word != "PASS")
	}
	if hasFailed {
		fail("Sampo has failed etcdctl check perf after its warm-up")
	}
}

// lastPerfVerdict starts three members with their default settings, and prints a row for each run.
func lastPerfVerdict(s system, directory, etcdctl string, runs uint) (verdict perfVerdict) {
	defer os.RemoveAll(directory)
	cluster := mapped([]string{"m1", "m2", "m3"}, func(name string) *member { return newMember(s, directory, name, "http", 0) })
	defer killAll(cluster)
	for _, m := range cluster {
		m.flags = nil
		m.start("new", cluster...)
	}
	for _, m := range cluster {
		check(m.awaitServing())
	}
	endpoints := strings.Join(mapped(cluster, func(m *member) string { return m.endpoint }), ",")
	for run := range runs {
		command := exec.Command(etcdctl, "--endpoints="+endpoints, "check", "perf")
		command.Env, command.Stderr = []string{}, os.Stderr // no variable ETCDCTL_* applies
		output, _ := command.Output()                       // the exit code does not tell FAIL from an error
		fmt.Fprintln(os.Stderr)                             // its progress bar does not end its line
		verdict = checked(readPerfVerdict(string(output)))
		printRow(s.name, fmt.Sprint(run+1), verdict.throughput, verdict.slowest, verdict.deviation, verdict.word)
	}
	return verdict
}
