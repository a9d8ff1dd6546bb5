package main

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"os"
	"regexp"
	"strconv"
	"strings"
)

const limitsText = `Measures Sampo alone: the compaction of its log, snapshots for followers, starts, new members, and the cost of insight.
Ends with 1 if a limit is exceeded. Three members run on this machine, beside the load generator.

  ops/bench --soak [PUTS]        disk and memory during many small puts with auto-compaction, 100 in each
                                 transaction (default 50000000; a tenth of them fills the journal)
  ops/bench --install [GB]       a follower without data takes the whole store of the leader (default 2)
  ops/bench --deletion [ROUNDS]  puts while the journal deletes old entries, and puts on a cluster that
                                 keeps them, in turn (default 5)
  ops/bench --start [KEYS]       the start of a member with two versions of each key (default 1000000)
  ops/bench --members [CLIENTS]  puts while a cluster grows from one member to five, and shrinks to one by
                                 losing its leader four times (default 1000)
  ops/bench --insight [ROUNDS]   puts of 1,000 clients on clusters that observe nothing, that count requests, and
                                 that also have an audit log, at the same time (default 5)
` + variablesText

// limitedBenchmarks are those of Sampo alone, with their default sizes.
var limitedBenchmarks = map[string]struct {
	run  func(*limitedRun)
	size string
}{
	"soak": {(*limitedRun).soak, "50000000"}, "install": {(*limitedRun).install, "2"},
	"deletion": {(*limitedRun).deletion, "5"}, "start": {(*limitedRun).startup, "1000000"},
	"members": {(*limitedRun).membership, "1000"}, "insight": {(*limitedRun).insight, "5"},
}

// A limitedRun is one run of a benchmark with limits.
type limitedRun struct {
	*workspace
	name     string
	size     float64 // a whole number, except for the gigabytes of "install"
	exceeded bool
}

// parseLimits takes the name of a benchmark, with or without dashes, and perhaps its size.
func parseLimits(arguments []string) (*limitedRun, error) {
	if len(arguments) < 1 || len(arguments) > 2 {
		return nil, errors.New("the arguments are one benchmark, and perhaps its size")
	}
	name := strings.TrimPrefix(arguments[0], "--")
	benchmark, found := limitedBenchmarks[name]
	if !found {
		return nil, fmt.Errorf("%q is no benchmark with limits", arguments[0])
	}
	text := cmp.Or(strings.Join(arguments[1:], ""), benchmark.size)
	size, _ := strconv.ParseFloat(regexp.MustCompile(`^[0-9.]+$`).FindString(text), 64)
	if size == 0 || name != "install" && size != math.Floor(size) {
		return nil, fmt.Errorf("%q is no size for --%s", text, name)
	}
	return &limitedRun{name: name, size: size}, nil
}

func prepareLimits(w *workspace, arguments []string) []string {
	if _, err := parseLimits(arguments); err != nil {
		fmt.Print(limitsText)
		fail("%v", err)
	}
	w.lock("limits")
	w.buildSampo()
	return w.handOver(arguments)
}

func measureLimits(arguments []string) {
	r := checked(parseLimits(arguments[1:]))
	r.workspace = takeOver(arguments[0])
	// Otherwise the use of a heap would look like growth. A startup is measured as users see it.
	if r.name != "start" {
		check(os.Setenv("SAMPO_JAVA_OPTS", "-XX:+AlwaysPreTouch "+os.Getenv("SAMPO_JAVA_OPTS")))
	}
	limitedBenchmarks[r.name].run(r)
	if r.exceeded {
		os.Exit(1)
	}
}

// header begins a table.
func (r *limitedRun) header(columns ...string) {
	fmt.Println()
	r.printHeading(". Three members and the load generator on this machine, fsync on.")
	printTable(columns, nil)
}

// verdict returns the row of a limit, whose side is "most" or "least". The figure counts as it is printed, and one that
// is missing exceeds every limit.
func (r *limitedRun) verdict(what, figure, side string, limit float64, unit string) []string {
	verdict := "kept"
	number, err := strconv.ParseFloat(figure, 64)
	if err != nil || !(side == "most" && number <= limit || side == "least" && number >= limit) {
		verdict, r.exceeded = "**exceeded**", true
	}
	return []string{what, figure + " " + unit, fmt.Sprint("at ", side, " ", limit, " ", unit), verdict}
}

func (r *limitedRun) atMost(what, figure string, limit float64, unit string) {
	printRow(r.verdict(what, figure, "most", limit, unit)...)
}

// heapMiB is the heap that is in use after a full collection. One jcmd runs both commands, because a busy member would
// fill the heap again while another one starts.
func (r *limitedRun) heapMiB(m *member) float64 {
	return checked(usedHeapMiB(printed(r.JDK+"/bin/jcmd", fmt.Sprint(m.process.Pid), "GC.class_histogram\nGC.heap_info")))
}

func usedHeapMiB(heapInfo string) (float64, error) {
	kibibytes, err := strconv.Atoi(captured(` used (\d+)K`, heapInfo))
	return float64(kibibytes / 1024), err
}

// directoryMiB is the size of a directory of a member. It uses du, which counts the hard links of a store's image once.
func (m *member) directoryMiB(name string) float64 {
	text, _ := output("du", "-sm", m.dataDir+"/member/"+name) // it fails if LevelDB deletes a file meanwhile
	return checked(strconv.ParseFloat(captured(`(?m)^(\d+)\t`, text), 64))
}
