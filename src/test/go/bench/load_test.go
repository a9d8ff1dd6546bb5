package main

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAShortStallShowsInTheWorstGroupButNotInTheWhole(t *testing.T) {
	millis := slices.Repeat([]float64{1}, 1030)
	copy(millis[1025:], []float64{90, 90, 90})
	assert.Equal(t, 1.0, p99(millis))
	assert.Equal(t, 90.0, worstP99(millis, 100))
	assert.Equal(t, 1.0, worstP99(millis[:40], 100))
}
