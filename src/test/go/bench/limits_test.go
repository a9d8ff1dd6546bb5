package main

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestOnlyAFigureBeyondItsLimitOrAMissingOneFailsTheRun(t *testing.T) {
	for _, each := range []struct {
		figure, side string
		exceeded     bool
	}{{"1.50", "most", false}, {"1.51", "most", true}, {"1.50", "least", false}, {"1.49", "least", true}, {"-", "most", true}} {
		var r limitedRun
		verdict := map[bool]string{false: "kept", true: "**exceeded**"}[each.exceeded]
		require.Equal(t, []string{"p99", each.figure + " x", "at " + each.side + " 1.5 x", verdict},
			r.verdict("p99", each.figure, each.side, 1.5, "x"))
		r.verdict("a later limit that is kept", "0", "most", 1, "x")
		require.Equal(t, each.exceeded, r.exceeded)
	}
}

func TestGrowthLeavesOutTheFirstTenth(t *testing.T) {
	require.Equal(t, []string{"disks: 100 MB, then 110 MB", "10.0 %", "at most 10 %", "kept"},
		new(limitedRun).growth("disks", []float64{1, 90, 100, 100, 110, 100, 110, 110, 110, 120}))
}

func TestATransferLastsFromItsFirstLineInTheLog(t *testing.T) {
	const begun = "2026-01-01T23:59:59.500Z INFO  a.s.SnapshotReceiver - the store is fetched from member 1\n" +
		"2026-01-02T00:00:00.000Z INFO  a.s.FileFetch - the store is fetched from member 1\n"
	const ended = "2026-01-02T00:00:01.750Z INFO  a.s.SnapshotReceiver - the store is fetched: 412 MB in 2 s\n"
	require.Equal(t, transfer{412, 2250 * time.Millisecond}, checked(parseTransfer(begun+ended)))
	require.Error(t, errorOf(parseTransfer(begun)))
}

func TestTheHeapInUseIsNotTheMetaspace(t *testing.T) {
	const info = "garbage-first heap   total reserved 524288K, committed 65536K, used 21503K [0x0, 0x1)\n Metaspace used 90000K\n"
	require.Equal(t, 20.0, checked(usedHeapMiB(info)))
	require.Error(t, errorOf(usedHeapMiB("no such process")))
}
