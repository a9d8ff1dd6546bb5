// Command bench has all benchmarks: it compares Sampo with etcd, and with another commit of its own.
// ops/bench builds and runs it, and modes.go lists the benchmarks.
//
// It is written in Go so that a load can come from etcd's own client, which has no JIT compiler that competes with the
// members for the CPUs.
package main

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"
)

// A system is a server program that takes etcd's flags.
type system struct{ name, program string }

// options are the flags that the comparisons with etcd have.
type options struct {
	sampo, etcd, only, data string
}

func (o *options) define(flags *flag.FlagSet) {
	flags.StringVar(&o.sampo, "sampo", "", "the path of ops/bin/etcd")
	flags.StringVar(&o.etcd, "etcd", "", "the path of etcd")
	flags.StringVar(&o.only, "only", "", "sampo or etcd: measure only this system")
	flags.StringVar(&o.data, "data", "", "the directory for the members' data, which is deleted afterwards")
}

// systems returns the systems in the order of the tables' columns.
func (o *options) systems() []system {
	all := []system{{"Sampo", o.sampo}, {"etcd", o.etcd}}
	chosen := slices.DeleteFunc(all, func(s system) bool { return o.only != "" && !strings.EqualFold(o.only, s.name) })
	if len(chosen) == 0 {
		fail("--only takes sampo or etcd, not %q", o.only)
	}
	return chosen
}

// directory creates an empty directory for one system. The caller deletes it.
func (o *options) directory(s system) string {
	check(os.MkdirAll(o.data, 0o700))
	path, err := os.MkdirTemp(o.data, s.name+"-")
	check(err)
	path, err = filepath.Abs(path)
	check(err)
	return path
}

func parse(flags *flag.FlagSet, arguments []string) {
	check(flags.Parse(arguments))
	if flags.NArg() > 0 {
		fail("unexpected argument %q", flags.Arg(0))
	}
}

var started = time.Now()

// say shows progress.
func say(format string, arguments ...any) {
	fmt.Fprintf(os.Stderr, "%4.0f s  %s\n", time.Since(started).Seconds(), fmt.Sprintf(format, arguments...))
}

// fail ends the benchmark. The members end with it (see member.start).
func fail(format string, arguments ...any) {
	fmt.Fprintf(os.Stderr, "bench: "+format+"\n", arguments...)
	os.Exit(1)
}

func check(err error) {
	if err != nil {
		fail("%v", err)
	}
}

// Linux sends the members their signal when the thread that started them ends, so main keeps its thread.
func init() { runtime.LockOSThread() }

// main runs "launch" for ops/bench. The other commands are processes that this program starts.
func main() {
	commands := map[string]func([]string){"launch": launch, "trial": trialProcess, "heavy": heavyProcess}
	for _, m := range modes {
		commands[m.name] = m.run
	}
	if len(os.Args) < 2 || commands[os.Args[1]] == nil {
		fail("ops/bench runs this program: see ops/bench --help")
	}
	commands[os.Args[1]](os.Args[2:])
}
