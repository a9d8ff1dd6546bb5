package main

import (
	"os"
	"os/exec"
	"testing"

	"github.com/stretchr/testify/require"

	"sampo/test/members"
)

func examinationWith(figure *ageFigure, samples ...float64) *examination {
	e := newExamination()
	for _, sample := range samples {
		e.add(&member{name: "m1"}, figure, sample)
	}
	return e
}

func TestOnlyGrowthBeyondTheLimitFailsAnAge(t *testing.T) {
	for name, each := range map[string]struct {
		figure *ageFigure
		old    []float64
		fails  bool
	}{
		"at the limit":              {threadsFigure, []float64{33}, false},
		"beyond the limit":          {threadsFigure, []float64{34}, true},
		"a decrease":                {heapFigure, []float64{10}, false},
		"one slow restart":          {restartTimeFigure, []float64{30, 90, 31}, false},
		"mostly slow restarts":      {restartTimeFigure, []float64{30, 90, 40}, true},
		"higher peaks of the files": {diskFigure, []float64{30, 90, 31}, true},
		"compiled code":             {codeFigure, []float64{60}, false},
		"a leak of classes":         {classesFigure, []float64{34}, true},
		"fuller memtables":          {nativeFigure, []float64{20, 35, 35}, false},
		"a native leak":             {nativeFigure, []float64{24, 39, 39}, true},
		"a failed measurement":      {nativeFigure, []float64{0}, true},
	} {
		_, grown := compareAges(examinationWith(each.figure, 30), examinationWith(each.figure, each.old...), 10)
		require.Equal(t, each.fails, len(grown) > 0, name)
	}
}

func TestTheClassThatGrewMostComesFirst(t *testing.T) {
	of := func(histogram string) *examination {
		e := newExamination()
		e.itemize(&member{name: "m1"}, "classes", kilobytesByName(classLine, histogram))
		return e
	}
	young := of("   1:  10  900000  [B (java.base@25)\n   2:  5  8000  Same\nTotal 15 908000")
	old := of("   1:  11  902000  [B (java.base@25)\n   2:  90  50000  Leak\n   3:  5  8000  Same\n")
	require.Equal(t, [][]string{{"m1", "classes", "Leak", "0", "50"}, {"m1", "classes", "[B", "900", "902"}}, largestGrowth(young, old))
}

func TestNativeMemoryHasNeitherHeapNorCodeNorFiles(t *testing.T) {
	native, code := anonymousMB(`e0000000-e4000000 rw-p 00000000 00:00 0
Anonymous: 64000 kB
100000000-100400000 rw-p 00000000 00:00 0
Anonymous: 3000 kB
7f0000000000-7f0000800000 rwxp 00000000 00:00 0
Anonymous: 5000 kB
7f1000000000-7f1000200000 r--s 00000000 fe:00 12 /data/000005.sst
Rss: 2000 kB
Anonymous: 0 kB
`, 0xe0000000, 0x100000000)
	require.Equal(t, []float64{3, 5}, []float64{native, code})
}

func TestTheCompilerHasNeitherBuffersNorItsCodeCacheTwice(t *testing.T) {
	require.InDelta(t, 14+12+2+3, compilerMB(`
-                      Code (reserved=264000000, committed=47000000)
                            (malloc=14000000 tag=Code #78766) (peak=14445000 #78735)
-                     Other (reserved=17000000, committed=17000000)
                            (malloc=17000000 tag=Other #71) (peak=18383000 #72)
-    Native Memory Tracking (reserved=3000000, committed=3000000)
-           Synchronization (reserved=2000000, committed=2000000)
-                 Metaspace (reserved=65000000, committed=12000000)`), 0.01)
}

// Caches and the journal still fill in so short a life, so this has no limit for growth.
func TestAShortLifeHasEveryEventAndEveryFigure(t *testing.T) {
	if testing.Short() {
		t.Skip("only in the full run")
	}
	remove, err := container{mebibytes: chartMebibytes}.enclose(&member{name: "test"})
	if err != nil {
		t.Skip(err)
	}
	remove()
	command := exec.Command(members.Program(t, "bench"), "--age", "--scale=0.02", "--ages=2", "--limit=Inf")
	command.Env = append(os.Environ(), "SAMPO_BENCH_DATA="+t.TempDir())
	printed, err := command.CombinedOutput()
	require.NoError(t, err, "%s", printed)
	for _, kind := range new(life).eventKinds() {
		require.Regexp(t, `\| `+kind.name+` \| [1-9]`, string(printed))
	}
	for _, figure := range ageFigures {
		require.Contains(t, string(printed), "| m2 | "+figure.name)
	}
}
