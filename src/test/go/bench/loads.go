package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"strings"
)

// keySpace is the number of keys of the small loads, as an argument of either generator.
const keySpace = " --key-space-size 100000"

// A standardLoad is a row of the first table of ops/bench. It comes from etcd's load generator if that has such a load.
type standardLoad struct {
	name, arguments string
	// guess is a rate from which the total of requests for etcd's generator follows. With 0, the generator is Sampo's.
	guess int
}

func standardLoads() (loads []standardLoad) {
	const small = keySpace + " --val-size 256"
	for _, group := range []struct {
		name           string
		clients, guess int
	}{{"1 client", 1, 300}, {"4 clients", 4, 800}, {"16 clients", 16, 2000}, {"1,000 clients", 1000, 8000}} {
		by := fmt.Sprintf(" --clients %d --conns %d", group.clients, min(group.clients, 100))
		loads = append(loads,
			standardLoad{"put of 256 B, " + group.name, "put" + by + small, group.guess},
			standardLoad{"linearizable read, " + group.name, "range k" + by, group.guess},
			standardLoad{"serializable read, " + group.name, "range k --consistency s" + by, group.guess})
	}
	const large = "put --clients 32 --conns 8 --key-space-size 1000 --val-size "
	return append(loads, []standardLoad{
		// Linux counts CPU time in steps of 10 ms, so this slow load runs three times as long.
		{"100 puts a second, 4 clients", "put --clients 4 --conns 4 --rate 100" + small, 3 * 100},
		{"txn of one put, 1,000 clients", "txn-put --clients 1000 --conns 100" + small, 8000},
		{"lease keep-alive, 1,000 clients", "lease-keepalive --clients 1000 --conns 100", 8000},
		{"range of 10,000 keys, 4 clients", "range 0 : --limit 10000 --clients 4 --conns 4", 0},
		{"events to 1,000 watchers", "watch --clients 1000 --conns 10 --puts 16", 0},
		{"events to 10,000 watchers", "watch --clients 10000 --conns 100 --puts 16", 0},
		{"10 puts a second to 1,000 watchers", "watch --clients 1000 --conns 10 --rate 10", 0},
		{"10 puts a second to 10,000 watchers", "watch --clients 10000 --conns 100 --rate 10", 0},
		{"put of 20 kB, 32 clients", large + "20000", 800},
		{"put of 1 MB, 32 clients", large + "1000000", 30},
	}...)
}

// needsKeys reports whether the load reads the keys that are written after the first minute.
func (l standardLoad) needsKeys() bool { return strings.HasPrefix(l.name, "range of ") }

// loadOptions are the flags of ops/bench without a mode. usageText describes them.
type loadOptions struct {
	rounds, seconds, warmMinutes, keys int
	only                               string
}

func parseLoads(arguments []string) (o loadOptions, err error) {
	flags := flag.NewFlagSet("ops/bench", flag.ContinueOnError)
	flags.SetOutput(io.Discard)
	flags.IntVar(&o.rounds, "rounds", 3, "")
	flags.IntVar(&o.seconds, "seconds", 4, "")
	flags.IntVar(&o.warmMinutes, "warm", 10, "")
	flags.IntVar(&o.keys, "keys", 1_000_000, "")
	flags.StringVar(&o.only, "only", "", "")
	flags.BoolFunc("quick", "", func(string) error { o = loadOptions{1, 2, 0, 100_000, o.only}; return nil })
	switch err = flags.Parse(arguments); {
	case err != nil:
	case flags.NArg() > 0:
		err = fmt.Errorf("unexpected argument %q", flags.Arg(0))
	case min(o.rounds, o.seconds, o.keys) < 1 || o.warmMinutes < 0:
		err = errors.New("--rounds, --seconds and --keys must be positive, and --warm not negative")
	}
	return o, err
}

func (o loadOptions) loads() []standardLoad {
	return filtered(standardLoads(), func(l standardLoad) bool { return strings.Contains(l.name, o.only) })
}

// fills reports whether the run ends with a store of many keys.
func (o loadOptions) fills() bool { return o.only == "" || o.only == "keys" }

func prepareLoads(w *workspace, arguments []string) []string {
	o, err := parseLoads(arguments)
	if err != nil {
		fmt.Print(usageText)
		fail("%v", err)
	} else if len(o.loads()) == 0 {
		fail("no load has %q in its name", o.only)
	}
	w.lock("loads")
	w.buildSampo()
	w.buildEtcd()
	w.EtcdGenerator = w.buildTool("benchmark", "go.etcd.io/etcd/v3/tools/benchmark")
	return w.handOver(arguments)
}
