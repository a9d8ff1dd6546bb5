package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"
)

// The stores of the matrix.
const defaults, automationOff, etcdStore = "defaults", "off", "etcd"

// A plan is what one trial measures. It is the argument of the trial's process.
type plan struct {
	Store, Pass                      string
	Program, Programs, Data, Results string
	Rows, Clients, Routes            []string
	Duration                         time.Duration
	Rate                             int
	CloseSessions                    bool
}

// listFlag defines a flag that takes some of the known names, by default all. They keep the order of the known ones.
func listFlag(flags *flag.FlagSet, chosen *[]string, name, usage string, known ...string) {
	*chosen = known
	flags.Func(name, usage+"; some of `"+strings.Join(known, ",")+"`", func(text string) error {
		names := strings.Split(text, ",")
		if slices.ContainsFunc(names, func(name string) bool { return !slices.Contains(known, name) }) {
			fail("--%s takes some of %s, not %q", name, strings.Join(known, ","), text)
		}
		*chosen = filtered(known, func(name string) bool { return slices.Contains(names, name) })
		return nil
	})
}

func mapped[T, R any](all []T, to func(T) R) (results []R) {
	for _, each := range all {
		results = append(results, to(each))
	}
	return results
}

func filtered[T any](all []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(each T) bool { return !keep(each) })
}

type impairedOptions struct {
	options
	plan
	stores, passes []string
	runs           int
	together       bool
	printOnly      string
}

func parseImpaired(arguments []string) (o impairedOptions) {
	flags := flag.NewFlagSet("ops/bench --impaired", flag.ExitOnError)
	o.define(flags)
	listFlag(flags, &o.Rows, "rows", "the faults", mapped(impairments, func(f impairment) string { return f.name })...)
	listFlag(flags, &o.Clients, "clients", "the client libraries", mapped(libraries, func(l library) string { return l.name })...)
	listFlag(flags, &o.Routes, "routes", "the endpoints of the clients", oneEndpoint, allEndpoints, behindProxy, newClient)
	listFlag(flags, &o.stores, "stores", "Sampo, Sampo with --withdraw-when-impaired=false, and etcd", defaults, automationOff, etcdStore)
	listFlag(flags, &o.passes, "passes", "the settings of the clusters, by default the first and the last",
		"plain", "password", "priorities", "password+priorities")
	o.passes = []string{"plain", "password+priorities"}
	flags.DurationVar(&o.Duration, "duration", 25*time.Second, "how long a fault lasts, unless it is a short one; at least 12s")
	flags.IntVar(&o.Rate, "rate", 1, "the requests a second of each client; Go and jetcd with all endpoints make three times as many")
	flags.IntVar(&o.runs, "runs", 1, "how often each pass runs, for the spread")
	flags.BoolVar(&o.together, "together", false, "run the stores side by side, in a third of the time")
	flags.BoolVar(&o.CloseSessions, "close-sessions", false, "let HAProxy close the connections of a member that fails its probe")
	flags.StringVar(&o.Programs, "programs", "", "the directory with the programs of ops/dev/test-clients")
	flags.StringVar(&o.Results, "results", os.TempDir(), "the directory below which all requests and logs are kept")
	flags.StringVar(&o.printOnly, "print", "", "measure nothing, and print the matrix of these directories of results, with commas")
	parse(flags, arguments)
	if o.Duration < (leaseSeconds+2)*time.Second || o.runs < 1 || o.Rate < 1 {
		fail("--duration must be at least %ds, so that a lease can expire, and --runs and --rate at least 1", leaseSeconds+2)
	}
	o.stores = filtered(o.stores, func(store string) bool { return slices.Contains(o.systems(), o.systemOf(store)) })
	if len(o.stores) == 0 {
		fail("--only and --stores have no store in common")
	}
	return o
}

func (o *options) systemOf(store string) system {
	if store == etcdStore {
		return system{"etcd", o.etcd}
	}
	return system{"Sampo", o.sampo}
}

// impaired measures what real clients notice of a series of faults. README.md has the method.
func impaired(arguments []string) {
	o := parseImpaired(arguments)
	if o.printOnly != "" {
		readMatrix(strings.Split(o.printOnly, ",")...).print()
		return
	}
	if _, err := exec.LookPath("strace"); err != nil {
		fail("ops/bench --impaired needs strace, to delay the syncs of a member: install it")
	}
	check(os.MkdirAll(o.Results, 0o700))
	results, err := os.MkdirTemp(o.Results, time.Now().Format("20060102-150405-"))
	check(err)
	say("requests and logs: %s", results)
	atOnce, complete := 1, true
	if o.together {
		atOnce = len(o.stores)
	}
	for run := range o.runs {
		for _, pass := range o.passes {
			for stores := range slices.Chunk(o.stores, atOnce) {
				complete = runInStep(mapped(stores, func(store string) plan {
					p, s := o.plan, o.systemOf(store)
					p.Store, p.Pass, p.Program, p.Data = store, pass, s.program, o.directory(s)
					p.Results = filepath.Join(results, fmt.Sprint(pass, "-", store, "-", run+1))
					return p
				})) && complete
			}
		}
	}
	readMatrix(results).print()
	fmt.Println("\nRequests and logs:", results)
	if !complete {
		fail("the matrix is incomplete, because a trial has ended early")
	}
}

// runInStep runs trials, and says whether all were completed. They begin each fault together, so that they have the same
// share of the machine: each writes a byte when it is ready, and goes on when it reads one.
func runInStep(plans []plan) (complete bool) {
	var processes []*exec.Cmd
	var ready []io.Reader
	var proceed []io.Writer
	for _, p := range plans {
		defer os.RemoveAll(p.Data)
		text, err := json.Marshal(p)
		check(err)
		process := exec.Command(os.Args[0], "trial", string(text))
		process.Stderr = os.Stderr
		process.Env = filtered(os.Environ(), func(entry string) bool { return !strings.Contains(strings.ToLower(entry), "_proxy=") })
		in, out := startPiped(process)
		processes, ready, proceed = append(processes, process), append(ready, out), append(proceed, in)
	}
	for len(ready) > 0 {
		ready = filtered(ready, func(out io.Reader) bool { _, err := out.Read([]byte{0}); return err == nil })
		for _, in := range proceed {
			_, _ = in.Write([]byte{0}) // else Wait reports its end
		}
	}
	return len(filtered(processes, func(process *exec.Cmd) bool { return process.Wait() != nil })) == 0
}

// awaitOtherTrials is a trial's side of runInStep.
func awaitOtherTrials() {
	_, err := os.Stdout.Write([]byte{0})
	check(err)
	_, err = os.Stdin.Read([]byte{0})
	check(err)
}

// startPiped starts a process that ends with this one.
func startPiped(process *exec.Cmd) (io.Writer, io.Reader) {
	process.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	in, err := process.StdinPipe()
	check(err)
	out, err := process.StdoutPipe()
	check(err)
	check(process.Start())
	return in, out
}
