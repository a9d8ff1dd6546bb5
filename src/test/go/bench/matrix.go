package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

const rowsFile = "rows.jsonl"

// A row is one fault in one trial.
type row struct {
	Pass, Store, Fault string
	Began              time.Time
	Ready              float64 // the seconds from the repair until all members had passed /readyz
	PutBefore, PutLate *float64
	Cells              []cell
}

// wasOverloaded says whether requests were so slow without a fault that the row's timeouts mean little.
func (r row) wasOverloaded() bool { return r.PutBefore != nil && *r.PutBefore > 200 }

// A matrix is some rows, with the stores that it shows side by side.
type matrix struct {
	rows   []row
	stores []string
}

type variant struct{ client, route string }

func readMatrix(directories ...string) (m matrix) {
	for _, directory := range directories {
		trials, err := os.ReadDir(directory)
		check(err)
		for _, each := range trials {
			text, _ := os.ReadFile(filepath.Join(directory, each.Name(), rowsFile)) // a trial may have ended before
			for line := range strings.Lines(string(text)) {
				var r row
				check(json.Unmarshal([]byte(line), &r))
				m.rows = append(m.rows, r)
			}
		}
	}
	if len(m.rows) == 0 {
		fail("no results in %s", strings.Join(directories, ", "))
	}
	slices.SortFunc(m.rows, func(a, b row) int { return a.Began.Compare(b.Began) })
	m.stores = filtered([]string{defaults, automationOff, etcdStore}, func(store string) bool { return len(m.of(store)) > 0 })
	return m
}

func distinct[T comparable](all []T) (found []T) {
	for _, each := range all {
		if !slices.Contains(found, each) {
			found = append(found, each)
		}
	}
	return found
}

func (m matrix) split(key func(row) string) []matrix {
	return mapped(distinct(mapped(m.rows, key)), func(value string) matrix {
		return matrix{filtered(m.rows, func(r row) bool { return key(r) == value }), m.stores}
	})
}

func (r row) name() string { return r.Pass + ", " + r.Fault }

func (m matrix) of(store string) []row {
	return filtered(m.rows, func(r row) bool { return r.Store == store })
}

func cellsOf(rows []row) []cell {
	return slices.Concat(mapped(rows, func(r row) []cell { return r.Cells })...)
}

func (c cell) variant() variant { return variant{c.Client, c.Route} }

func (m matrix) variants() []variant { return distinct(mapped(cellsOf(m.rows), cell.variant)) }

// cells returns those that have run.
func (m matrix) cells(store string, v variant) []cell {
	return filtered(cellsOf(m.of(store)), func(c cell) bool { return c.variant() == v && c.NotRun == "" })
}

// sideBySide formats the sum of a variant's cells for each store.
func (m matrix) sideBySide(v variant, format func(cell) string) string {
	return strings.Join(mapped(m.stores, func(store string) string {
		if cells := m.cells(store, v); len(cells) > 0 {
			return format(total(cells))
		}
		return "not run"
	}), " : ")
}

func (c cell) brief() string {
	text := "0"
	if c.Failed > 0 {
		text = fmt.Sprint(c.Failed, "/", c.LateFailed)
	}
	return text + strings.Repeat("L", c.Expired) + strings.Repeat("E", c.Ended) + strings.Repeat("S", c.Silent) +
		strings.Repeat("D", c.Demoted) + strings.Repeat("X", c.Stuck)
}

func percent(part, all int) string {
	if all == 0 {
		return "-"
	}
	return rounded(100 * float64(part) / float64(all))
}

func (m matrix) print() {
	fmt.Printf("\nFigures are %s. A cell has the failed requests of all runs: all/late, which is from 5 s after the fault while\n"+
		"a quorum serves. L: lease expired, E: watch ended, S: watch silent, D: primary demoted, X: stuck after the repair.\n",
		strings.Join(m.stores, " : "))
	for _, pass := range m.split(func(r row) string { return r.Pass }) {
		fmt.Printf("\n## Pass: %s\n", pass.rows[0].Pass)
		for _, route := range distinct(mapped(pass.variants(), func(v variant) string { return v.route })) {
			pass.printRoute(route)
		}
		pass.printFaults()
	}
	m.printSummary()
	m.printVerdict()
	m.printGaps()
}

func (m matrix) printRoute(route string) {
	variants := filtered(m.variants(), func(v variant) bool { return v.route == route })
	printTable(append([]string{"route: " + route}, mapped(variants, func(v variant) string { return v.client })...),
		mapped(m.split(row.name), func(fault matrix) []string {
			return append([]string{fault.rows[0].Fault}, mapped(variants, func(v variant) string { return fault.sideBySide(v, cell.brief) })...)
		}))
}

func (m matrix) printFaults() {
	printTable([]string{"row", "fault", "median put before, ms", "at the end, ms", "ready again after, s"},
		mapped(m.split(row.name), func(fault matrix) []string {
			means := func(figure func(row) *float64) string {
				return strings.Join(mapped(m.stores, func(store string) string {
					if known := filtered(fault.of(store), func(r row) bool { return figure(r) != nil }); len(known) > 0 {
						return rounded(mean(mapped(known, func(r row) float64 { return *figure(r) })))
					}
					return "not run"
				}), " : ")
			}
			f := filtered(impairments, func(f impairment) bool { return f.name == fault.rows[0].Fault })[0]
			return []string{f.name, f.label, means(func(r row) *float64 { return r.PutBefore }),
				means(func(r row) *float64 { return r.PutLate }), means(func(r row) *float64 { return &r.Ready })}
		}))
}

func (m matrix) printSummary() {
	fmt.Println("\n## All faults and passes")
	printTable([]string{"client", "route", "failed", "failed late, %", "expired leases", "ended watches", "silent watches", "demotions"},
		mapped(m.variants(), func(v variant) []string {
			l := cell{Client: v.client}.library()
			count := func(applies bool, figure func(cell) int) string {
				if !applies {
					return "-"
				}
				return m.sideBySide(v, func(c cell) string { return fmt.Sprint(figure(c)) })
			}
			return []string{v.client, v.route, count(true, func(c cell) int { return c.Failed }),
				m.sideBySide(v, func(c cell) string { return percent(c.LateFailed, c.LateRequests) }),
				count(l.leases, func(c cell) int { return c.Expired }), count(!l.cycles, func(c cell) int { return c.Ended }),
				count(!l.cycles, func(c cell) int { return c.Silent }), count(l.cycles, func(c cell) int { return c.Demoted })}
		}))
}

func (c cell) frequentErrors() (text string) {
	failures := slices.SortedFunc(maps.Keys(c.Errors), func(a, b string) int { return cmp.Or(c.Errors[b]-c.Errors[a], cmp.Compare(a, b)) })
	for _, failure := range failures[:min(2, len(failures))] {
		text += fmt.Sprintf("; %d x `%s`", c.Errors[failure], failure)
	}
	return text
}

// worseThan lists where the defaults are worse than another store, and counts the cells that both have run.
func (m matrix) worseThan(other string) (worse []string, compared int) {
	for _, fault := range m.split(row.name) {
		name, ready := fault.rows[0].name(), func(r row) float64 { return r.Ready }
		if a, b := mapped(fault.of(defaults), ready), mapped(fault.of(other), ready); isWorse(a, b, timingSpread.Seconds()) {
			worse = append(worse, fmt.Sprintf("%s: ready after %.1f : %.1f s", name, mean(a), mean(b)))
		}
		for _, v := range fault.variants() {
			ours, theirs := fault.cells(defaults, v), fault.cells(other, v)
			compared += min(1, len(ours), len(theirs))
			if figures := worseFigures(ours, theirs); len(figures) > 0 {
				worse = append(worse, fmt.Sprintf("%s, %s-%s: %s%s", name, v.client, v.route, strings.Join(figures, ", "), total(ours).frequentErrors()))
			}
		}
	}
	return worse, compared
}

func (m matrix) missedGoals() (missed []string, measured int) {
	for _, fault := range m.split(row.name) {
		for _, v := range fault.variants() {
			c := total(fault.cells(defaults, v))
			if c.hasGoal() {
				measured++
			}
			if c.missesGoal() {
				missed = append(missed, fmt.Sprintf("%s, %s-%s: %s %% of %d%s", fault.rows[0].name(), v.client, v.route,
					percent(c.LateFailed, c.LateRequests), c.LateRequests, c.frequentErrors()))
			}
		}
	}
	return missed, measured
}

func (m matrix) printVerdict() {
	list := func(title string, lines []string, cells int) {
		if cells == 0 {
			fmt.Printf("\n## %s: not measured\n", title)
			return
		}
		fmt.Printf("\n## %s: %d findings in %d cells\n\n", title, len(lines), cells)
		for _, line := range lines {
			fmt.Println("-", line)
		}
	}
	fmt.Println("\nWith repeated runs, a figure is worse if the means differ by more than the runs of either store. With one run, the\n" +
		"tolerance is 2 s of requests (one request if the other store fails none) and of readiness, and none for other figures.\n" +
		"With all endpoints, chance decides which member has a watch or a lease, so confirm such a finding with --runs.")
	for _, other := range []string{automationOff, etcdStore} {
		worse, compared := m.worseThan(other)
		list("The defaults are worse than "+other, worse, compared)
	}
	missed, measured := m.missedGoals()
	list("Go or jetcd with all endpoints fails 1 % of late requests or more", missed, measured)
}

// printGaps names what the verdict does not cover.
func (m matrix) printGaps() {
	if slow := filtered(m.rows, row.wasOverloaded); len(slow) > 0 {
		fmt.Printf("\n## Unreliable, because puts took over 200 ms before the fault\n\n- %s\n",
			strings.Join(distinct(mapped(slow, row.name)), "\n- "))
	}
	var absent []string
	for _, fault := range m.split(row.name) {
		if runs := mapped(m.stores, func(store string) int { return len(fault.of(store)) }); slices.Min(runs) != slices.Max(runs) {
			absent = append(absent, fmt.Sprintf("- %s: the stores have %v runs, so their sums differ\n", fault.rows[0].name(), runs))
		}
	}
	for _, r := range m.rows {
		for _, c := range filtered(r.Cells, func(c cell) bool { return c.NotRun != "" }) {
			absent = append(absent, fmt.Sprintf("- %s, %s: %s\n", r.Pass, c.Client, c.NotRun))
		}
	}
	if len(absent) > 0 {
		fmt.Print("\n## Not run\n\n", strings.Join(distinct(absent), ""))
	}
}
