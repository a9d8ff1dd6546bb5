package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

const usageText = `Compares Sampo with etcd under the same loads, in turn, and prints Markdown tables.

  ops/bench [--quick] [--rounds N] [--seconds S] [--warm MINUTES] [--keys N] [--only TEXT]
  ops/bench --kubernetes [--help]   the everyday load of Kubernetes; needs kube-apiserver or micromamba
  ops/bench --counts [--help]       what one lone request costs, in counts; two of them need iproute2 and perf
  ops/bench --check-perf [--help]   the verdict of etcdctl check perf after a warm-up; exits with 1 if Sampo fails it
  ops/bench --large [--help]        stores of 2 GB and 6 GB, or of any size
  ops/bench --neighbours [--help]   a modest client beside heavy ones
  ops/bench --sites [--help]        slow and failing networks, and small containers; needs iproute2
  ops/bench --impaired [--help]     client libraries under faults of members and networks; needs iproute2 and strace
  ops/bench --java-clients [--help] SampoClient beside jetcd: the first response, puts and a lock
  ops/bench --full [--help]         controllers of Kubernetes that fill the quota
  ops/bench --against COMMIT|PROGRAM [--help]   a cold start and the cost of requests beside other builds or settings;
                                    exits with 1 if a figure is worse, and with 3 if noise could hide that
  ops/bench --age [--help]          whether anything grows in a long life of a cluster; needs root

  --rounds N       how often each load runs on each system; the table has medians (default 3)
  --seconds S      about how long a load runs (default 4)
  --warm MINUTES   of load between the first minute and the rounds (default 10)
  --keys N         the size of the store in the last table (default 1000000)
  --only TEXT      run only the loads whose names contain TEXT, and fill N keys only if TEXT is "keys"
  --quick          --rounds 1 --seconds 2 --warm 0 --keys 100000, for testing this program

src/test/go/bench/README.md has the methods.

SAMPO_BENCH_DATA   directory for the data (default data/bench)
SAMPO_JAVA_OPTS    more options for the members
`

// A mode is one benchmark. Its name is a flag of ops/bench, and the command of the process that measures.
type mode struct {
	name string
	run  func(arguments []string)
	// prepare builds what else the benchmark needs, prints its heading, and returns the arguments of run.
	prepare func(w *workspace, arguments []string) []string
}

// help prints the usage. It builds nothing.
func (m mode) help() {
	if m.name == "loads" {
		fmt.Print(usageText)
	} else {
		m.run([]string{"--help"})
	}
}

const (
	pairs        = " Pairs are Sampo : etcd."
	pairsWithCPU = " Pairs are Sampo : etcd; CPU time in seconds is in parentheses."
)

var (
	loadsMode = mode{"loads", compareLoads, prepareLoads}
	modes     = []mode{loadsMode,
		{"large", large, besideEtcd(pairsWithCPU)},
		{"neighbours", neighbours, besideEtcd(pairsWithCPU)},
		{"sites", sites, besideEtcd("")},
		{"counts", counts, besideEtcd(pairs)},
		{"check-perf", checkPerf, prepareCheckPerf},
		{"full", full, withAPIServer("")},
		{"kubernetes", everydayLoad, withAPIServer(pairs)},
		{"impaired", impaired, prepareImpaired},
		{"java-clients", javaClients, prepareJavaClients},
		{"against", against, prepareAgainst},
		{"age", age, prepareAge},
	}
)

// chooseMode returns the mode that the first such flag names, and its arguments. Flags of the default mode before it
// have no effect.
func chooseMode(arguments []string) (mode, []string) {
	for i, argument := range arguments {
		name, isFlag := strings.CutPrefix(argument, "--")
		if _, err := parseLoads(arguments[:i]); !isFlag || err != nil {
			continue
		}
		if at := slices.IndexFunc(modes, func(m mode) bool { return m.name == name }); at >= 0 {
			return modes[at], arguments[i+1:]
		}
	}
	return loadsMode, arguments
}

func besideEtcd(remark string) func(*workspace, []string) []string {
	return func(w *workspace, arguments []string) []string {
		w.buildSampo()
		w.buildEtcd()
		w.printHeading(", " + w.etcdVersion() + "." + remark)
		return append([]string{"--sampo=" + w.file("ops/bin/etcd"), "--etcd=" + w.Etcd, "--data=" + w.Data}, arguments...)
	}
}

func withAPIServer(remark string) func(*workspace, []string) []string {
	return func(w *workspace, arguments []string) []string {
		arguments = besideEtcd(remark)(w, arguments)
		return append(w.installClients("SAMPO_CLIENTS="+apiServer), arguments...)
	}
}

func prepareImpaired(w *workspace, arguments []string) []string {
	arguments = besideEtcd("")(w, arguments)
	return slices.Concat(w.installClients(), []string{"--results=" + w.file("target/impaired")}, arguments)
}

func prepareAge(w *workspace, arguments []string) []string {
	w.buildSampo()
	w.printHeading(".")
	return append([]string{"--root=" + w.Root, "--jdk=" + w.JDK, "--data=" + w.Data}, arguments...)
}

// prepareAgainst takes a commit, or the path of a program that takes etcd's flags. It rejects a mistake before the
// builds, which take many minutes.
func prepareAgainst(w *workspace, arguments []string) []string {
	name := slices.Concat(arguments, []string{""})[0]
	program, commit := name, ""
	if file, err := os.Stat(name); err != nil || file.IsDir() || file.Mode()&0o111 == 0 {
		commit = w.findCommit(name)
	}
	parsePairing(arguments[1:])
	if commit != "" {
		program = w.buildCommit(commit)
	}
	w.buildSampo()
	w.printHeading(". The ratios are to " + name + ".")
	return append([]string{"--sampo=" + w.file("ops/bin/etcd"), "--other=" + program, "--data=" + w.Data}, arguments[1:]...)
}

func (w *workspace) findCommit(name string) string {
	found, err := exec.Command("git", "-C", w.Root, "rev-parse", "--quiet", "--verify", "--short=8", "--end-of-options",
		name+"^{commit}").Output()
	if err != nil {
		fail("--against needs a commit of this repository, such as a release in CHANGELOG.md, or the path of a program, "+
			"such as ops/bin/etcd, not %q", name)
	}
	return strings.TrimSpace(string(found))
}

// buildCommit lets a commit build itself, with its own scripts and JVM options, and keeps it for the next run.
func (w *workspace) buildCommit(commit string) string {
	other := w.file("target/against/" + commit)
	w.script(`[[ -d $2 ]] || { mkdir -p "$2.new"; git -C "$root" archive "$1" | tar -x -C "$2.new"; mv "$2.new" "$2"; }`,
		commit, other)
	program := filepath.Join(other, "ops/bin/etcd")
	if _, err := os.Stat(program); err != nil {
		fail("commit %s has no ops/bin/etcd", commit)
	}
	say("preparing commit %s; a build and a training take several minutes each", commit)
	printed(filepath.Join(other, "ops/sampo"), "server", "--help")
	// That trains only after a build, and an earlier run may have ended between the two.
	printed("bash", "-euc", `source "${0%/*}/lib.sh"; if declare -F train_if_needed >/dev/null; then train_if_needed; fi`,
		filepath.Join(other, "ops/sampo"))
	say("preparing this checkout")
	return program
}
