package main

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOnlyTheLastLineOfCheckPerfIsItsVerdict(t *testing.T) {
	const fast, steady = "PASS: Throughput is 150 writes/s\nPASS: Slowest request took 0.041s\n", "PASS: Stddev is 0.002s\n"
	for output, expected := range map[string]perfVerdict{
		fast + steady + "PASS\n": {"150", "0.041s", "0.002s", "PASS"},
		"FAIL: too many errors\nFAIL: ERROR(timeout) -> 3\n" + fast + steady + "FAIL\n": {"150", "0.041s", "0.002s", "FAIL"},
		"FAIL: Throughput too low: 90 writes/s\nSlowest request took too long: 0.7s\nStddev too high: 0.2s\nFAIL\n": {
			"90", "0.7s", "0.2s", "FAIL"},
	} {
		require.Equal(t, expected, checked(readPerfVerdict(output)))
	}
	for _, output := range []string{"", "PASS\n", fast + steady} {
		require.Error(t, errorOf(readPerfVerdict(output)), output)
	}
}
