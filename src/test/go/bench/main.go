// Command bench compares Sampo with etcd on large stores, beside heavy clients and on bad networks, and with another
// commit of its own. ops/bench builds and runs it.
//
// It is written in Go so that the load comes from etcd's own client, and so that no JIT compiler of a load generator
// competes with the members for the CPUs.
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

// printTable prints a Markdown table.
func printTable(header []string, rows [][]string) {
	fmt.Println()
	for _, row := range slices.Concat([][]string{header, slices.Repeat([]string{"---"}, len(header))}, rows) {
		fmt.Println("| " + strings.Join(row, " | ") + " |")
	}
}

// thousands formats a whole number with commas.
func thousands(number float64) string {
	text := fmt.Sprintf("%.0f", number)
	for at := len(text) - 3; at > 0; at -= 3 {
		text = text[:at] + "," + text[at:]
	}
	return text
}

// rounded formats a figure with a decimal if it is small.
func rounded(number float64) string {
	if number < 9.95 {
		return fmt.Sprintf("%.1f", number)
	}
	return thousands(number)
}

// Linux sends the members their signal when the thread that started them ends, so main keeps its thread.
func init() { runtime.LockOSThread() }

func main() {
	commands := map[string]func([]string){"large": large, "neighbours": neighbours, "sites": sites, "against": against,
		"impaired": impaired, "age": age, "full": full, "kubernetes": everydayLoad, "counts": counts,
		"trial": trialProcess, "heavy": heavyProcess}
	if len(os.Args) < 2 || commands[os.Args[1]] == nil {
		fail("usage: ops/bench --large|--neighbours|--sites|--impaired|--age|--full|--kubernetes|--counts|--against COMMIT [--help]")
	}
	commands[os.Args[1]](os.Args[2:])
}
