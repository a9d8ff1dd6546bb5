package main

import (
	"context"
	"flag"
	"fmt"
	"maps"
	"math"
	"os"
	"os/signal"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// A life is one run of ops/bench --age: a cluster and two Java applications that go through equal ages.
// README.md has the method.
type life struct {
	root, jdk, directory string
	scale                float64
	authority            *authority
	elders               [2]*member          // the members that run from the first age to the last
	clients              [2]*clientv3.Client // of the elders
	third                *member             // the member that is replaced
	applications         []javaProcess
	members, numbers     atomic.Int64 // give each member and each event a name of its own
	stopped              sync.Map     // has the channel "exited" of each process that was killed on purpose

	lock     sync.Mutex
	counts   map[string]float64
	retried  cell
	cleanups []func()
	ending   sync.Mutex // is never unlocked
}

func age(arguments []string) {
	var o options
	l := &life{counts: map[string]float64{}}
	flags := flag.NewFlagSet("ops/bench --age", flag.ExitOnError)
	flags.StringVar(&l.root, "root", "", "the built checkout")
	flags.StringVar(&l.jdk, "jdk", "", "the directory of the JDK")
	flags.StringVar(&o.data, "data", "", "the directory for the members' data, which is deleted afterwards")
	flags.Float64Var(&l.scale, "scale", 1, "multiplies the events of an age; below 0.5, caches that still fill count as growth")
	ages := flags.Int("ages", 10, "the last age, which is compared with the first")
	limit := flags.Float64("limit", 10, "the growth in percent above which the run fails")
	explain := flags.Bool("explain", false, "print the classes, memory, threads and files that grew, also within the limit")
	parse(flags, arguments)
	if !(l.scale > 0) || *ages < 2 {
		fail("--scale must be positive, and --ages at least 2")
	}
	l.directory = o.directory(system{name: "age"})
	l.atEnd(func() { _ = os.RemoveAll(l.directory) })
	interrupted, _ := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(interrupted, func() { l.must("stopping", context.Cause(interrupted)) })

	l.found()
	var history []*examination
	for number := 1; number <= *ages; number++ {
		say("age %d of %d", number, *ages)
		begun := time.Now()
		l.live()
		history = append(history, l.examine(number, number == 1 || number == *ages))
		say("  at this speed, the other ages take %.0f minutes", time.Since(begun).Minutes()*float64(*ages-number))
	}
	l.report(history, *limit, *explain)
	l.end(func() {})
}

// report prints the tables of a life, and fails if a figure has grown by more than the limit in percent.
func (l *life) report(history []*examination, limit float64, explain bool) {
	first, last := history[0], history[len(history)-1]
	l.printEvents()
	printTrend(history)
	l.measureRestarts(first, last)
	rows, grown := compareAges(first, last, limit)
	printTable([]string{"process", "figure", "age 1", fmt.Sprint("age ", len(history)), "change"}, rows)
	if len(grown) > 0 || explain {
		printTable([]string{"process", "of", "item", "age 1", fmt.Sprint("age ", len(history))}, largestGrowth(first, last))
	}
	if len(grown) > 0 {
		l.must("the verdict", fmt.Errorf("these grew by more than %g %%: %v", limit, grown))
	}
	fmt.Printf("\nNothing grew by more than %g %%.\n", limit)
}

func (l *life) atEnd(cleanup func()) {
	l.lock.Lock()
	defer l.lock.Unlock()
	l.cleanups = append(l.cleanups, cleanup)
}

// end removes the processes and their control groups. Later callers, whose failures it has caused, block.
func (l *life) end(report func()) {
	l.ending.Lock()
	report()
	l.lock.Lock()
	for _, cleanup := range slices.Backward(l.cleanups) {
		cleanup()
	}
}

func (l *life) must(what string, err error) {
	if err != nil {
		l.end(l.keepLogs)
		fail("%s: %v", what, err)
	}
}

func (l *life) keepLogs() {
	kept := l.root + "/target/age"
	if _, err := output("sh", "-ec", `rm -rf "$1"; mkdir "$1"; cp "$0"/*.log "$1"`, l.directory, kept); err == nil {
		say("the logs are in %s", kept)
	}
}

func (l *life) scaled(count int) int { return int(math.Ceil(float64(count) * l.scale)) }

// filling scales what fills the caches and the journal, which takes the same from a scale of 0.5 on.
func (l *life) filling(count int) int { return min(count, l.scaled(2*count)) }

func (l *life) count(kind string, more int) {
	l.lock.Lock()
	defer l.lock.Unlock()
	l.counts[kind] += float64(more)
}

// eventually retries a step, because elections and changes of users fail some requests. It returns the first failure.
func (l *life) eventually(what string, step request) (first error) {
	for begun, said := time.Now(), false; ; time.Sleep(100 * time.Millisecond) {
		ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
		err := step(ctx)
		cancel()
		if err == nil {
			return first
		}
		if first == nil {
			first = err
		}
		if !said && time.Since(begun) > 30*time.Second {
			say("  %s: still retrying after %v", what, err)
			said = true
		}
		if time.Since(begun) > 3*time.Minute {
			l.must(what, fmt.Errorf("%w; three minutes earlier: %w", err, first))
		}
	}
}

// repeat runs and counts events of one kind. Each gets a number that no other has.
func (l *life) repeat(kind string, count, workers int, step func(context.Context, int) error) {
	last := l.numbers.Add(int64(count))
	var begun atomic.Int64
	inParallel(workers, func(int) {
		for i := begun.Add(1); i <= int64(count); i = begun.Add(1) {
			if err := l.eventually(kind, func(ctx context.Context) error { return step(ctx, int(last-i)) }); err != nil {
				l.lock.Lock()
				l.retried.note(kind+": "+err.Error(), 1)
				l.lock.Unlock()
			}
		}
	})
	l.count(kind, count)
}

// live runs the events of one age, all kinds at the same time.
func (l *life) live() {
	kinds := filtered(l.eventKinds(), func(kind eventKind) bool { return kind.run != nil })
	inParallel(len(kinds), func(i int) {
		kinds[i].run(kinds[i].name, l.scaled(kinds[i].inAge))
		say("  %s: done", kinds[i].name)
	})
}

func (l *life) printEvents() {
	printTable([]string{"event", "count", "a day in an ordinary cluster (assumed)", "stands for"},
		mapped(l.eventKinds(), func(kind eventKind) []string {
			rate := thousands(kind.aDay)
			if kind.aDay < 1 {
				rate = fmt.Sprintf("1/%.0f", 1/kind.aDay)
			}
			return []string{kind.name, thousands(l.counts[kind.name]), rate, span(l.counts[kind.name] / kind.aDay)}
		}))
	fmt.Println("\nReads, watches and compactions were correct across the revisions 2^31 and 2^32.")
	if failures := l.retried.Errors; len(failures) > 0 {
		common := slices.SortedFunc(maps.Keys(failures), func(a, b string) int { return failures[b] - failures[a] })
		printTable([]string{"most frequent causes of a retry", "count"},
			mapped(common[:min(10, len(common))], func(text string) []string { return []string{text, fmt.Sprint(failures[text])} }))
	}
}

func span(days float64) string {
	switch {
	case days < 2:
		return rounded(days*24) + " hours"
	case days < 730:
		return rounded(days) + " days"
	}
	return rounded(days/365) + " years"
}
