package main

import (
	"fmt"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A comparison is one run of ops/bench without a mode. README.md has the method.
//
//  1. Each system starts, and runs each load once, so that these figures show its first minute.
//  2. Both get their keys, and load in turn, so that the JVM compiles its code.
//  3. Each load runs in rounds.
//  4. Both are idle.
//  5. Each is filled with many keys, killed, and started again.
type comparison struct {
	loadOptions
	sampo, etcd *side
	raw         *os.File // has every run, for those who want more than medians
}

// A side is one system with its figures.
type side struct {
	*localCluster
	runs  map[phase][]loadRun
	costs map[string]string // the rows of the other tables, by their labels
}

// A phase is a load in the "first" minute, or "later".
type phase struct{ load, when string }

type loadRun struct {
	report
	micros float64 // the CPU time of all members for a request
}

func compareLoads(arguments []string) {
	w := takeOver(arguments[0])
	quota := fmt.Sprint("--quota-backend-bytes=", 8<<30) // for the large values
	newSide := func(c *localCluster) *side { return &side{c, map[phase][]loadRun{}, map[string]string{}} }
	c := comparison{checked(parseLoads(arguments[1:])), newSide(w.newSampo("sampo", os.Getenv("SAMPO_FLAGS")+" "+quota)),
		newSide(w.newEtcd(quota)), checked(os.Create(w.file("target/bench.jsonl")))}
	c.inTurn(c.firstMinute)
	c.warmUp()
	for _, load := range c.loads() {
		for range c.rounds {
			c.inTurn(func(s *side) { s.leadFirst(); c.measure(s, load, "later") })
		}
	}
	c.idle()
	c.inTurn(func(s *side) { s.noteMemory(afterLoads) })
	if c.fills() {
		c.inTurn(c.fill)
	}
	fmt.Println()
	w.printHeading(fmt.Sprintf(", %s. Three members each, fsync on, all members and the load generator on this machine; "+
		"%d rounds of %d s in turn, medians. TLS between members. CPU time is that of all members for a request.",
		w.etcdVersion(), c.rounds, c.seconds))
	c.printTables()
}

func (c *comparison) inTurn(step func(*side)) {
	step(c.etcd)
	step(c.sampo)
}

func (c *comparison) firstMinute(s *side) {
	s.costs[healthyCost] = exact(s.up(3))
	s.costs[startupCost] = exact(math.Floor(math.Round(s.cpuMicros()) / 3000))
	s.noteMemory(beforeLoads)
	s.sampo(s.members, "put", "k", strings.Repeat("0", 256))
	s.leadFirst()
	for _, load := range c.loads() {
		if !load.needsKeys() {
			c.measure(s, load, "first")
		}
	}
}

// requests is the total of a load for etcd's generator. Both systems get the same: the guess, and later what etcd has
// served in that time in its first minute, if that is more.
func (c *comparison) requests(load standardLoad, when string) int {
	rate := load.guess
	if when == "later" {
		rate = max(rate, int(c.etcd.runs[phase{load.name, "first"}][0].PerSecond))
	}
	return rate * c.seconds
}

func (c *comparison) measure(s *side, load standardLoad, when string) {
	var r report
	before := s.cpuMicros()
	if load.guess > 0 {
		r = s.loadWithEtcd(load.arguments, c.requests(load, when))
	} else {
		r = s.load("%s --seconds %d", load.arguments, c.seconds)
	}
	if r.Ops == 0 {
		fail("%s has served no request of: %s", s.system.name, load.name)
	}
	run := loadRun{r, math.Round((s.cpuMicros()-before)/r.Ops*10) / 10}
	s.runs[phase{load.name, when}] = append(s.runs[phase{load.name, when}], run)
	checked(fmt.Fprintf(c.raw, `{"system":%q,"load":%q,"when":%q,"us":%.1f,%s`+"\n", s.system.name, load.name, when,
		run.micros, r.line[1:]))
	say("%-36s %s %-5s %9.0f/s", load.name, when, s.system.name, r.PerSecond)
}

func (c *comparison) warmUp() {
	c.inTurn(func(s *side) {
		s.load("txn --txn-ops 100 --sequential-keys --total 1000 --clients 10 --conns 10" + keySpace)
	})
	for end := time.Now().Add(time.Duration(c.warmMinutes) * time.Minute); time.Now().Before(end); {
		say("both have load for another %.0f s", time.Until(end).Seconds())
		c.inTurn(func(s *side) {
			for _, load := range []string{"put --clients 100", "put --clients 1", "range --clients 100", "txn --clients 100"} {
				s.load("%s --conns 1 --seconds 4"+keySpace, load)
			}
		})
	}
}

func (c *comparison) idle() {
	say("both are idle")
	span := time.Duration(5*c.seconds) * time.Second
	time.Sleep(span) // for the work that the loads have left, such as compactions
	before := map[*side]float64{}
	c.inTurn(func(s *side) { before[s] = s.cpuMicros() })
	time.Sleep(span)
	c.inTurn(func(s *side) {
		s.costs[idleCost] = decimals(100*(s.cpuMicros()-before[s])/3/float64(span.Microseconds()), 2)
	})
}

func (c *comparison) fill(s *side) {
	say("%s: %d keys", s.system.name, c.keys)
	many := c.manyKeys()
	filled := s.load("put --sequential-keys --key-space-size %d --total %[1]d --clients 1000 --conns 100", c.keys)
	s.costs[many+fillCost] = decimals(filled.Seconds, 3)
	s.costs[many+countCost] = decimals(s.load("range 0 : --count-only --total 20").P50, 3)
	s.costs[many+pageCost] = decimals(s.load("range 0 : --limit 500 --total 50").P50, 3)
	s.noteMemory(many)
	killAll(s.members)
	s.costs[many+restartCost] = exact(s.startAll(s.members...))
}

func (c *comparison) manyKeys() string { return thousands(float64(c.keys)) + " keys" }

// noteMemory notes the anonymous pages of the largest member, and those of files, which it shares with the page cache.
func (s *side) noteMemory(when string) {
	own := mapped(s.members, func(m *member) float64 { return m.residentMiB("RssAnon:") })
	largest := s.members[slices.Index(own, slices.Max(own))]
	s.costs[when+ownCost] = exact(slices.Max(own)) + " MB"
	s.costs[when+sharedCost] = exact(largest.residentMiB("RssFile:", "RssShmem:")) + " MB"
}

// The labels of the costs, and their beginnings and ends.
const (
	healthyCost = "three new members are healthy after, ms"
	startupCost = "CPU time of a member until then, ms"
	idleCost    = "an idle member, % of a core"
	beforeLoads = "before the loads"
	afterLoads  = "after these loads"
	ownCost     = ": anonymous pages of the largest member"
	sharedCost  = ": its shared pages"
	fillCost    = ": fill, s"
	countCost   = ": count all, ms"
	pageCost    = ": a page of 500, ms"
	restartCost = ": kill -9 of all three to healthy, ms"
)

func (c *comparison) printTables() {
	header := []string{"load"}
	for _, when := range []string{"first minute: ", fmt.Sprintf("after %d minutes: ", c.warmMinutes)} {
		header = append(header, when+"CPU time", when+"ratio", when+"p50", when+"a second")
	}
	printTable(header, mapped(c.loads(), c.loadRow))
	printTable([]string{"cost", "Sampo", "etcd", "ratio"},
		mapped([]string{healthyCost, startupCost, idleCost, beforeLoads + ownCost, beforeLoads + sharedCost}, c.costRow))
	sizes := []string{afterLoads + ownCost, afterLoads + sharedCost}
	if c.fills() {
		for _, cost := range []string{fillCost, countCost, pageCost, restartCost, ownCost, sharedCost} {
			sizes = append(sizes, c.manyKeys()+cost)
		}
	}
	printTable([]string{"size", "Sampo", "etcd", "ratio"}, mapped(sizes, c.costRow))
}

func (c *comparison) loadRow(load standardLoad) []string {
	return slices.Concat([]string{load.name}, c.cells(phase{load.name, "first"}), c.cells(phase{load.name, "later"}))
}

// cells has medians. The ratio of CPU time is bold where Sampo needs more.
func (c *comparison) cells(of phase) []string {
	if len(c.sampo.runs[of]) == 0 {
		return []string{"-", "-", "-", "-"}
	}
	both := func(figure func(loadRun) float64) []float64 {
		return []float64{medianOfRounds(mapped(c.sampo.runs[of], figure)), medianOfRounds(mapped(c.etcd.runs[of], figure))}
	}
	micros, p50 := both(func(r loadRun) float64 { return r.micros }), both(func(r loadRun) float64 { return r.P50 })
	ratio := ratioOf(micros)
	if !strings.HasPrefix(ratio, "0.") && ratio != "1.00" {
		ratio = "**" + ratio + "**"
	}
	return []string{fmt.Sprintf("%.0f : %.0f us", micros[0], micros[1]), ratio, fmt.Sprintf("%.1f : %.1f ms", p50[0], p50[1]),
		strings.Join(mapped(both(func(r loadRun) float64 { return r.PerSecond }), thousands), " : ")}
}

func (c *comparison) costRow(label string) []string {
	cells := []string{c.sampo.costs[label], c.etcd.costs[label]}
	ratio := ratioOf(mapped(cells, func(cell string) float64 { return checked(strconv.ParseFloat(strings.Fields(cell)[0], 64)) }))
	return []string{label, cells[0], cells[1], ratio + " x"}
}
