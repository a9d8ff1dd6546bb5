package main

import (
	"fmt"
	"math"
	"os"
	"slices"
)

// An outcome says whether a figure is worse than that of the other build. A later one is graver.
type outcome int

const (
	passes outcome = iota
	undecided
	worse
)

func (o outcome) String() string { return [...]string{"passes", "**undecided**", "**worse**"}[o] }

func (o outcome) exitCode() int { return [...]int{0, 3, 1}[o] }

// The shares by which a figure may exceed that of the other build. Times include waits for a CPU and for the disk, so
// they vary more.
const (
	cpuLimit  = 0.05
	timeLimit = 0.10
)

// A comparedFigure is one of which less is better, as each round has measured it.
type comparedFigure struct {
	load, name, cluster string
	limit               float64
	own, other          []float64
	// again is from a second cluster of the other build; nil without one. A cluster can be slower than an equal one for
	// its whole life, which its rounds do not show.
	again []float64
	// unequal says that only one side has an AOT cache, which outweighs any difference of their code.
	unequal bool
}

// ratio returns the geometric mean of the rounds' ratios, and the share of it that may be noise: two standard errors
// (more for few rounds), or the difference of the equal clusters if that is more. One round tells nothing about the noise.
func (f comparedFigure) ratio() (ratio, noise float64) {
	var logs, gaps []float64
	for round, own := range f.own {
		other := f.other[round]
		if f.again != nil {
			gaps = append(gaps, math.Log(f.again[round]/other))
			other = math.Sqrt(other * f.again[round])
		}
		logs = append(logs, math.Log(own/other))
	}
	average, rounds := mean(logs), float64(len(logs))
	if rounds < 2 {
		return math.Exp(average), math.Inf(1)
	}
	variance := sumOf(mapped(logs, func(log float64) float64 { return (log - average) * (log - average) })) / (rounds - 1)
	spread := max(standardErrors(len(logs))*math.Sqrt(variance/rounds), math.Abs(sumOf(gaps))/rounds)
	return math.Exp(average), math.Expm1(spread)
}

// standardErrors is Student's t for 95 % on one side, but at least 2.
func standardErrors(rounds int) float64 {
	return []float64{6.31, 2.92, 2.35, 2.13, 2}[min(rounds-2, 4)]
}

// outcome lets a figure pass only if even the noise cannot hide twice its limit. A figure that is no number is undecided.
func (f comparedFigure) outcome() outcome {
	ratio, noise := f.ratio()
	switch {
	case f.unequal:
		return undecided
	case ratio <= 1+f.limit && ratio*(1+noise) <= 1+2*f.limit:
		return passes
	case ratio > 1+max(f.limit, noise):
		return worse
	default:
		return undecided
	}
}

// needsMoreRounds is false for a trial of one round, and if more rounds cannot help.
func (f comparedFigure) needsMoreRounds() bool {
	return f.outcome() == undecided && !f.unequal && len(f.own) > 1
}

func (f *comparedFigure) addRounds(more comparedFigure) {
	f.own, f.other, f.again = append(f.own, more.own...), append(f.other, more.other...), append(f.again, more.again...)
}

func gravest(figures []comparedFigure) outcome {
	return slices.Max(mapped(figures, comparedFigure.outcome))
}

// exitWithVerdict prints the outcome of each figure, and ends this process with that of all.
func exitWithVerdict(figures []comparedFigure) {
	printTable([]string{"figure", "cluster", "ratio", "noise", "limit", "verdict"}, mapped(figures, func(f comparedFigure) []string {
		ratio, noise := f.ratio()
		shown := decimals(100*noise, 1) + " %"
		if f.unequal {
			shown = "only one side has an AOT cache: run ops/dev/aot there"
		} else if math.IsInf(noise, 0) {
			shown = "unknown"
		}
		return []string{f.load + ": " + f.name, f.cluster, decimals(ratio, 3), shown, decimals(1+f.limit, 2), f.outcome().String()}
	}))
	all := gravest(figures)
	fmt.Printf("\nVerdict: %s.\n", all)
	if all == undecided {
		fmt.Println("The noise could hide a regression. Repeat those loads (--load) on an idle machine, with more --rounds or --starts.")
	}
	os.Exit(all.exitCode())
}
