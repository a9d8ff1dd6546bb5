package main

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// An ageFigure is something that is measured at each age.
type ageFigure struct {
	name    string
	combine func(samples []float64) float64
	limited bool
}

var (
	heapFigure          = &ageFigure{"live heap, MB", median, true}
	nativeFigure        = &ageFigure{"native memory without the JIT compiler's data, MB", mean, true}
	allNativeFigure     = &ageFigure{"native memory, MB", mean, true}
	codeFigure          = &ageFigure{"compiled code, MB", median, false}
	classesFigure       = &ageFigure{"loaded classes", median, true}
	threadsFigure       = &ageFigure{"threads", median, true}
	descriptorsFigure   = &ageFigure{"descriptors", median, true}
	diskFigure          = &ageFigure{"data directory, MB", mean, true}
	backupsFigure       = &ageFigure{"backups, MB", median, true}
	cpuFigure           = &ageFigure{"CPU time of a request, µs", median, false}
	relativeCPUFigure   = &ageFigure{"CPU time of a request, % of the load generator's", median, true}
	restartTimeFigure   = &ageFigure{"restart, ms", median, true}
	restartMemoryFigure = &ageFigure{"memory of a restart, MB", median, true}

	trendFigures = []*ageFigure{heapFigure, allNativeFigure, nativeFigure, codeFigure, classesFigure, threadsFigure, descriptorsFigure, diskFigure, backupsFigure, cpuFigure}
	ageFigures   = slices.Concat(trendFigures, []*ageFigure{relativeCPUFigure, restartTimeFigure, restartMemoryFigure})
)

type figureOf struct {
	process string
	figure  *ageFigure
}

func (f figureOf) String() string { return "(" + f.process + ": " + f.figure.name + ")" }

// An examination has the measurements of one age.
type examination struct {
	processes []string
	samples   map[figureOf][]float64
	items     map[[2]string]map[string]float64 // of the last sample, by process and subject
	copies    []string                         // of a data directory
}

func newExamination() *examination {
	return &examination{samples: map[figureOf][]float64{}, items: map[[2]string]map[string]float64{}}
}

func (e *examination) add(m *member, figure *ageFigure, sample float64) {
	if !slices.Contains(e.processes, m.name) {
		e.processes = append(e.processes, m.name)
	}
	key := figureOf{m.name, figure}
	e.samples[key] = append(e.samples[key], sample)
}

// itemize keeps what a figure consists of, and returns the sum.
func (e *examination) itemize(m *member, subject string, items map[string]float64) (sum float64) {
	e.items[[2]string{m.name, subject}] = items
	for _, size := range items {
		sum += size
	}
	return sum
}

func (e *examination) value(of figureOf) float64 { return of.figure.combine(e.samples[of]) }

// measured returns those of some figures that the processes have.
func (e *examination) measured(figures []*ageFigure, processes ...string) (found []figureOf) {
	for _, process := range processes {
		found = append(found, mapped(figures, func(figure *ageFigure) figureOf { return figureOf{process, figure} })...)
	}
	return filtered(found, func(of figureOf) bool { return len(e.samples[of]) > 0 })
}

func (e *examination) summary(process string) string {
	return strings.Join(mapped(e.measured(trendFigures, process), func(of figureOf) string {
		return of.figure.name + " " + significant(e.value(of))
	}), "; ")
}

func significant(value float64) string {
	if value < 100 {
		return fmt.Sprintf("%.3g", value)
	}
	return thousands(value)
}

// printTrend tells a leak from a cache that has filled.
func printTrend(history []*examination) {
	header := []string{"process", "at the age of"}
	for age := range history {
		header = append(header, fmt.Sprint(age+1))
	}
	printTable(header, mapped(history[0].measured(trendFigures, history[0].processes...), func(of figureOf) []string {
		return append([]string{of.process, of.figure.name}, mapped(history, func(e *examination) string { return significant(e.value(of)) })...)
	}))
}

// compareAges returns the rows of a table, and the figures that grew by more than a limit in percent. A figure of zero
// is a failed measurement, and counts as one of them.
func compareAges(first, last *examination, limit float64) (rows [][]string, grown []figureOf) {
	for _, of := range first.measured(ageFigures, first.processes...) {
		young, old := first.value(of), last.value(of)
		change := fmt.Sprintf("%+.1f %%", 100*(old-young)/young)
		if within := old > 0 && 100*(old-young) <= limit*young; !of.figure.limited {
			change += " (no limit)"
		} else if !within {
			change, grown = "**"+change+"**", append(grown, of)
		}
		rows = append(rows, []string{of.process, of.figure.name, significant(young), significant(old), change})
	}
	return rows, grown
}

// largestGrowth returns rows with the items of each process and subject that grew most.
func largestGrowth(first, last *examination) (rows [][]string) {
	for _, of := range slices.SortedFunc(maps.Keys(last.items), func(a, b [2]string) int { return slices.Compare(a[:], b[:]) }) {
		young, old := first.items[of], last.items[of]
		names := filtered(slices.Sorted(maps.Keys(old)), func(name string) bool { return old[name] >= young[name]+1 })
		slices.SortStableFunc(names, func(a, b string) int { return cmp.Compare(old[b]-young[b], old[a]-young[a]) })
		for _, name := range names[:min(12, len(names))] {
			rows = append(rows, []string{of[0], of[1], name, thousands(young[name]), thousands(old[name])})
		}
	}
	return rows
}
