package main

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAFigurePassesOnlyIfItsNoiseHidesNoRegression(t *testing.T) {
	steady := []float64{100, 100, 100, 100}
	for name, each := range map[string]struct {
		own, again []float64
		expected   outcome
	}{
		"equal":                             {[]float64{99, 102, 100, 101}, steady, passes},
		"within the limit":                  {[]float64{104, 104, 104, 104}, nil, passes},
		"beyond the limit":                  {[]float64{106, 106, 106, 106}, nil, worse},
		"a fifth slower, with noise":        {[]float64{110, 130, 115, 125}, steady, worse},
		"far better, with noise":            {[]float64{50, 80, 60, 70}, steady, passes},
		"equal, with too much noise":        {[]float64{80, 125, 85, 118}, steady, undecided},
		"beyond the limit, but noisier":     {[]float64{90, 130, 95, 125}, steady, undecided},
		"equal clusters that differ":        {[]float64{110, 110, 110, 110}, []float64{121, 121, 121, 121}, undecided},
		"one round, however good":           {[]float64{10}, nil, undecided},
		"a round without a single response": {[]float64{100, math.NaN(), 100, 100}, nil, undecided},
	} {
		figure := comparedFigure{limit: cpuLimit, own: each.own, other: steady, again: each.again}
		require.Equal(t, each.expected, figure.outcome(), name)
	}
}

func TestABuildWithoutAnAOTCacheIsNoMeasure(t *testing.T) {
	figure := comparedFigure{limit: cpuLimit, own: []float64{1, 1}, other: []float64{2, 2}, unequal: true}
	require.Equal(t, undecided, figure.outcome())
}

func TestTwoRoundsMustAgreeClosely(t *testing.T) {
	require.Equal(t, undecided, comparedFigure{limit: cpuLimit, own: []float64{98, 102}, other: []float64{100, 100}}.outcome())
}

func TestAChangeOfTheMachinesSpeedIsNoNoise(t *testing.T) {
	ratio, noise := comparedFigure{own: []float64{120, 240, 360}, other: []float64{100, 200, 300}}.ratio()
	require.InDeltaSlice(t, []float64{1.2, 0}, []float64{ratio, noise}, 1e-9)
}

func TestTheGravestFigureDecidesTheExitCode(t *testing.T) {
	of := func(own ...float64) comparedFigure {
		return comparedFigure{limit: cpuLimit, own: own, other: []float64{1, 1}}
	}
	good, unknown, bad := of(1, 1), of(1), of(2, 2)
	require.Equal(t, []int{0, 3, 1}, mapped([][]comparedFigure{{good, good}, {good, unknown}, {unknown, bad, good}},
		func(figures []comparedFigure) int { return gravest(figures).exitCode() }))
}
