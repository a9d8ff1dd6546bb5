package main

import (
	"flag"
	"fmt"
	"maps"
	"math/rand"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"
)

// pairing is what the flags of ops/bench --against ask for.
type pairing struct {
	options
	other          string
	variants       []string
	equal, threads bool
	// warmLoads stay the same when only some loads are repeated.
	loads, warmLoads []pairedLoad
	warmUp, duration time.Duration
	rounds, repeats  int
	// starts is 0 if the cold start is not among the loads.
	starts, puts int
}

func parsePairing(arguments []string) (p pairing) {
	flags := flag.NewFlagSet("ops/bench --against COMMIT|PROGRAM", flag.ExitOnError)
	flags.StringVar(&p.sampo, "sampo", "", "the path of ops/bin/etcd; ops/bench sets it")
	flags.StringVar(&p.data, "data", "", "the directory for the members' data, which is deleted afterwards")
	flags.StringVar(&p.other, "other", "", "the path of ops/bin/etcd of the other build; ops/bench sets it")
	flags.Func("with", "`settings` of a cluster in place of this build's defaults: flags, options of the JVM, and the path of "+
		"another program; repeat it for more clusters", func(text string) error {
		if slices.Contains(p.variants, text) {
			return fmt.Errorf("%q is given twice; --equal shows what equal clusters differ by", text)
		}
		p.variants = append(p.variants, text)
		return checkPrograms(text)
	})
	flags.BoolVar(&p.equal, "equal", true, "run the other build twice, to show the precision")
	only := flags.String("load", "", "measure only the loads whose names contain this text, such as \"lone\"")
	flags.DurationVar(&p.warmUp, "warm", 5*time.Minute, "of all loads together; with 0, the rounds show the warm-up")
	flags.DurationVar(&p.duration, "duration", 20*time.Second, "of each load in a round, such as 20s or 2m")
	flags.IntVar(&p.rounds, "rounds", 5, "the table has the sums of all rounds, and the range of their ratios")
	flags.IntVar(&p.repeats, "repeats", 2, "how often an undecided load gets further rounds, on new clusters")
	flags.IntVar(&p.starts, "starts", 5, "of each build, for the "+coldStartLabel)
	flags.IntVar(&p.puts, "puts", 100_000, "in each of the three parts of the "+coldStartLabel)
	flags.BoolVar(&p.threads, "threads", false, "also print the CPU time by thread")
	parse(flags, arguments)
	p.loads = slices.DeleteFunc(pairedLoads(), func(load pairedLoad) bool { return !strings.Contains(load.label, *only) })
	p.warmLoads = p.loads
	if p.rounds < 1 || p.duration <= 0 || p.starts < 1 || p.puts < 1 {
		fail("--rounds, --duration, --starts and --puts must be positive")
	}
	if p.repeats < 0 {
		fail("--repeats must not be negative")
	}
	if !strings.Contains(coldStartLabel, *only) {
		p.starts = 0
	}
	if len(p.loads) == 0 && p.starts == 0 {
		fail("no load has %q in its name. The loads are:\n  %s\n  %s", *only, coldStartLabel,
			strings.Join(mapped(pairedLoads(), func(load pairedLoad) string { return load.label }), "\n  "))
	}
	return p
}

// checkPrograms rejects a word of a variant that is neither a setting nor a program.
func checkPrograms(variant string) error {
	for _, word := range strings.Fields(variant) {
		if _, err := exec.LookPath(word); err != nil && !strings.HasPrefix(word, "-") {
			return fmt.Errorf("%q is no program; write a flag with its value as --name=value", word)
		}
	}
	return nil
}

// against compares several builds or settings, and exits with its verdict.
func against(arguments []string) {
	p := parsePairing(arguments)
	exitWithVerdict(p.measureUntilClear(pairing.measure))
}

// measureUntilClear repeats the undecided loads, because one of many figures is often too noisy by chance. Their earlier
// rounds still count, so that a regression cannot pass by one lucky attempt. A worse figure ends the repeats, because new
// clusters may lack the state that caused it.
func (p pairing) measureUntilClear(measure func(pairing) []comparedFigure) []comparedFigure {
	figures := measure(p)
	for range p.repeats {
		isClear := func(load string) bool {
			return !slices.ContainsFunc(figures, func(f comparedFigure) bool {
				return f.load == load && f.needsMoreRounds()
			})
		}
		p.loads = slices.DeleteFunc(slices.Clone(p.loads), func(load pairedLoad) bool { return isClear(load.label) })
		if isClear(coldStartLabel) {
			p.starts = 0
		}
		if gravest(figures) == worse || len(p.loads) == 0 && p.starts == 0 {
			break
		}
		say("repeating the undecided loads, on new clusters")
		for _, more := range measure(p) {
			first := slices.IndexFunc(figures, func(f comparedFigure) bool {
				return f.load == more.load && f.name == more.name && f.cluster == more.cluster
			})
			figures[first].addRounds(more)
		}
	}
	return figures
}

func (p pairing) measure() (figures []comparedFigure) {
	if p.starts > 0 {
		figures = p.compareColdStarts()
	}
	if len(p.loads) > 0 {
		figures = append(figures, p.compareRequests()...)
	}
	return figures
}

// compareRequests measures the cost of requests.
//
// The speed of a shared machine changes by more than the difference that matters. So all clusters run all the time, and
// get a load in short turns, in a random order. Work that a turn leaves, such as a collection, still counts. The other
// build runs twice: what its two clusters differ by is no result.
func (p pairing) compareRequests() []comparedFigure {
	all := contestants(p.other, p.equal, p.sampo, p.variants)
	// The cluster that starts first is mostly a little dearer, which must not always favour this build.
	for _, i := range rand.Perm(len(all)) {
		directory := p.directory(system{name: "cluster"})
		defer os.RemoveAll(directory)
		stop := all[i].start(directory)
		defer stop()
	}
	for end := time.Now().Add(p.warmUp); time.Now().Before(end); {
		say("warming up for another %.0f s", time.Until(end).Seconds())
		for _, load := range p.warmLoads {
			takeTurns(all, load, min(10*time.Second, p.warmUp))
		}
	}
	results := make([][][]cost, len(p.loads)) // by load, round and contestant
	for round := range p.rounds {
		for i, load := range p.loads {
			costs := takeTurns(all, load, p.duration)
			results[i] = append(results[i], costs)
			sayRound(round+1, load, all, costs)
		}
	}
	printComparison(all, p.loads, results)
	if p.threads {
		printThreads(all, p.loads, results)
	}
	return p.figuresOfRequests(all, results)
}

// figuresOfRequests has the CPU time and the latency of each load, for each cluster that is not of the other build.
func (p pairing) figuresOfRequests(all []*contestant, results [][][]cost) (figures []comparedFigure) {
	firstOwn := len(all) - max(1, len(p.variants))
	for l, load := range p.loads {
		for i := firstOwn; i < len(all); i++ {
			add := func(name string, limit float64, figure func(cost) float64) {
				of := func(contestant int) []float64 {
					return mapped(results[l], func(round []cost) float64 { return figure(round[contestant]) })
				}
				compared := comparedFigure{load: load.label, name: name, cluster: all[i].name(), limit: limit, own: of(i), other: of(0),
					unequal: all[i].lacksCache != all[0].lacksCache}
				if p.equal {
					compared.again = of(1)
				}
				figures = append(figures, compared)
			}
			add("CPU time", cpuLimit, cost.micros)
			add("mean latency", timeLimit, func(c cost) float64 { return mean(c.latencies) })
		}
	}
	return figures
}

// contestants returns the clusters that are not started yet. The first one is the base of the ratios.
func contestants(other string, equal bool, own string, variants []string) []*contestant {
	all := []*contestant{{system: system{"other", other}}}
	if equal {
		all = append(all, &contestant{system: system{"other, again", other}})
	}
	if len(variants) == 0 {
		variants = []string{""}
	}
	for _, variant := range variants {
		c := &contestant{system: system{strings.TrimSpace("this " + variant), own}}
		for _, word := range strings.Fields(variant) {
			if strings.HasPrefix(word, "-") {
				c.settings = append(c.settings, word)
			} else {
				c.system = system{variant, word}
			}
		}
		all = append(all, c)
	}
	return all
}

// cost is what one cluster has needed for a load.
type cost struct {
	usage
	latencies []float64 // in milliseconds
	events    []float64 // the milliseconds from a write to its event
	memoryMB  float64   // of a member, at the end
}

func takeTurns(all []*contestant, load pairedLoad, duration time.Duration) []cost {
	for _, c := range all {
		load.prepare(c)
		c.events.take() // a late event of the load before
	}
	costs := make([]cost, len(all))
	before := mapped(all, func(c *contestant) threadTimes { return readThreadTimes(c.cluster) })
	for end := time.Now().Add(duration); time.Now().Before(end) || costs[0].latencies == nil; {
		for _, i := range rand.Perm(len(all)) {
			costs[i].latencies = append(costs[i].latencies, load.turn(all[i])...)
		}
	}
	for i, c := range all {
		costs[i].usage = usage{float64(len(costs[i].latencies)), readThreadTimes(c.cluster).since(before[i])}
		costs[i].events = c.events.take()
		costs[i].memoryMB = mean(mapped(c.cluster, (*member).memoryMB))
	}
	return costs
}

func sayRound(round int, load pairedLoad, all []*contestant, costs []cost) {
	say("round %d, %s, %s requests", round, load.label, thousands(costs[0].requests))
	for i, c := range costs {
		say("  CPU time %6.0f µs (%.3f) + %5.0f compiling, mean latency %6.2f ms (%.2f), %3.0f MB: %s", c.micros(),
			c.micros()/costs[0].micros(), c.microsOf(isCompiler), mean(c.latencies), mean(c.latencies)/mean(costs[0].latencies),
			c.memoryMB, all[i].name())
	}
}

// sumOfRounds returns the cost of one contestant.
func sumOfRounds(rounds [][]cost, contestant int) (sum cost) {
	for _, round := range rounds {
		sum.add(round[contestant].usage)
		sum.latencies = append(sum.latencies, round[contestant].latencies...)
		sum.events = append(sum.events, round[contestant].events...)
		sum.memoryMB = round[contestant].memoryMB
	}
	return sum
}

func printComparison(all []*contestant, loads []pairedLoad, results [][][]cost) {
	var rows [][]string
	for l, load := range loads {
		base := sumOfRounds(results[l], 0)
		for i, c := range all {
			sum := sumOfRounds(results[l], i)
			ratios := mapped(results[l], func(round []cost) float64 { return round[i].micros() / round[0].micros() })
			rows = append(rows, []string{load.label, c.name(), rounded(sum.micros()), decimals(sum.micros()/base.micros(), 3),
				fmt.Sprintf("%.3f to %.3f", slices.Min(ratios), slices.Max(ratios)),
				decimals(sum.steadyMicros()/base.steadyMicros(), 3), rounded(sum.microsOf(isCompiler)),
				decimals(mean(sum.latencies)/mean(base.latencies), 2), decimals(sum.requests/base.requests, 2), meanAndP99(sum.events),
				rounded(sum.memoryMB)})
		}
	}
	printTable([]string{"load", "cluster", "CPU time of a request, µs", "ratio", "in the rounds", "ratio without the collector",
		"the JIT compiler's, µs", "ratio of mean latency", "ratio of throughput", "from a write to its event, ms: mean (p99)",
		"anonymous memory of a member, MB"}, rows)
}

func meanAndP99(millis []float64) string {
	if len(millis) == 0 {
		return "-"
	}
	return fmt.Sprintf("%.2f (%.1f)", mean(millis), p99(millis))
}

func printThreads(all []*contestant, loads []pairedLoad, results [][][]cost) {
	var rows [][]string
	for l, load := range loads {
		var sums []cost
		names := map[string]float64{}
		for i := range all {
			sums = append(sums, sumOfRounds(results[l], i))
			maps.Copy(names, sums[i].nanos)
		}
		for _, name := range slices.Sorted(maps.Keys(names)) {
			micros := mapped(sums, func(sum cost) float64 { return sum.nanos[name] / sum.requests / 1000 })
			if slices.Max(micros) > sums[0].micros()/500 {
				rows = append(rows, []string{load.label, name, pairOf(micros)})
			}
		}
	}
	printTable([]string{"load", "threads", "CPU time of a request in each cluster, µs"}, rows)
}
