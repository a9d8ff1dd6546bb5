package main

import (
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"sampo/test/members"
)

func TestAVariantHasSettingsAndMayNameAnotherProgram(t *testing.T) {
	describe := func(c *contestant) []string { return append([]string{c.system.name, c.system.program}, c.settings...) }
	require.Equal(t, [][]string{{"other", "old"}, {"other, again", "old"}, {"this", "new"}},
		mapped(contestants("old", true, "new", nil), describe))
	require.Equal(t, [][]string{{"other", "old"}, {"this -Xint --a=b", "new", "-Xint", "--a=b"}, {"--a=b /etcd", "/etcd", "--a=b"}},
		mapped(contestants("old", false, "new", []string{"-Xint --a=b", "--a=b /etcd"}), describe))
}

func TestSettingsAreFlagsOrFollowTheUsersOptions(t *testing.T) {
	t.Setenv("SAMPO_JAVA_OPTS", "-Xmx1g")
	var m member
	m.configure([]string{"--a=b", "-Xint", "-Dc=d"})
	require.Equal(t, member{flags: []string{"--a=b"}, wrapper: []string{"env", "SAMPO_JAVA_OPTS=-Xmx1g -Xint -Dc=d"}}, m)
}

func TestTheCostLeavesOutTheCompilerAndThenTheCollector(t *testing.T) {
	u := usage{2, map[string]float64{"raft": 2000, "G1 Conc": 20_000, "GC Thread": 200_000, "C2 CompilerThre": 2_000_000}}
	require.Equal(t, []float64{111, 1}, []float64{u.micros(), u.steadyMicros()})
}

func TestOnlyAJVMCanLackAnAOTCache(t *testing.T) {
	const jvm = "r-xp /jdk/lib/server/libjvm.so\n"
	require.Equal(t, []bool{true, false, false},
		mapped([]string{jvm + "rw-p /jdk/lib/server/classes.jsa\n", jvm + "rw-p /target/sampo.aot\n", "r-xp /bin/etcd\n"}, lacksAOTCache))
}

func TestAnEventTellsTheTimeSinceItsWrite(t *testing.T) {
	var delays eventDelays
	written := time.Now()
	value := withTime("0123456789", written)
	require.Len(t, value, 10)
	delays.note([]byte(value), written.Add(250*time.Millisecond))
	require.Equal(t, []float64{250}, delays.take())
	require.Empty(t, delays.take())
}

func TestAMistakeIsRejectedBeforeACommitIsBuilt(t *testing.T) {
	for line, message := range map[string]string{
		"HEAD --load nothing":      "lone requests of Kubernetes",
		"HEAD --rounds 0":          "must be positive",
		"HEAD --starts 0":          "must be positive",
		"HEAD --repeats -1":        "must not be negative",
		"HEAD --with -a --with -a": "given twice",
		"HEAD --unknown":           "not defined",
		"HEAD --with 200":          "is no program",
		"against_test.go":          "needs a commit",
	} {
		text, code := runScript(t, "bench --against "+line)
		require.NotZero(t, code, text)
		require.Contains(t, text, message)
		require.NotContains(t, text, "preparing commit")
	}
}

func TestAShortComparisonOfSettingsHasARatioButDecidesNothing(t *testing.T) {
	if testing.Short() {
		t.Skip("only in the full run")
	}
	text, code := runScript(t, "bench --against "+members.Program(t, "bin/etcd")+
		" --equal=false --with -Xss2m --load lone --warm 0 --rounds 1 --duration 2s")
	require.Equal(t, undecided.exitCode(), code, text)
	require.Regexp(t, `lone requests of Kubernetes: CPU time \| this -Xss2m.*\| unknown \| 1.05 \| \*\*undecided`, text)
	ratio, err := strconv.ParseFloat(captured(`\| this -Xss2m[^|]*\| [\d,]+ \| ([\d.]+) \|`, text), 64)
	require.NoError(t, err, text)
	require.Positive(t, ratio, text)
	// A value without the time of its write would tell the age of the benchmark, which has started two clusters.
	delay, err := strconv.ParseFloat(captured(`\| this -Xss2m.*\| ([\d.]+) \([\d.]+\) \|`, text), 64)
	require.NoError(t, err, text)
	require.Less(t, delay, 1000*checked(strconv.ParseFloat(captured(`serving after ([\d.]+) s`, text), 64)), text)
}

func TestAShortColdStartHasItsRatesButDecidesNothing(t *testing.T) {
	if testing.Short() {
		t.Skip("only in the full run")
	}
	text, code := runScript(t, "bench --against "+members.Program(t, "bin/etcd")+" --load cold --starts 1 --puts 1000")
	require.Equal(t, undecided.exitCode(), code, text)
	require.Regexp(t, `\| this[^|]*\| [\d.]+ \| [\d.]+( \| [1-9][\d,]*){3} \|`, text)
	require.Contains(t, text, "saturated cold start: time for the first 3,000 puts | this")
	require.NotContains(t, text, "lone requests")
}

func TestOnlyUndecidedLoadsAreRepeatedAndAllTheirRoundsCount(t *testing.T) {
	steady, unlucky, noisy := []float64{100, 100, 100, 100}, []float64{90, 112, 92, 110}, []float64{70, 150, 75, 160}
	attempts := map[string][][]float64{"equal": {steady}, "unlucky": {unlucky, steady}, "noisy": {noisy, steady, steady},
		coldStartLabel: {steady}}
	p := pairing{repeats: 2, starts: 1, loads: []pairedLoad{{label: "equal"}, {label: "unlucky"}, {label: "noisy"}}}
	figures := p.measureUntilClear(func(p pairing) []comparedFigure {
		loads := mapped(p.loads, func(load pairedLoad) string { return load.label })
		return mapped(append(loads, slices.Repeat([]string{coldStartLabel}, p.starts)...), func(load string) comparedFigure {
			require.NotEmpty(t, attempts[load], "a needless attempt at %s", load)
			own := attempts[load][0]
			attempts[load] = attempts[load][1:]
			return comparedFigure{load: load, limit: cpuLimit, own: own, other: steady}
		})
	})
	require.Equal(t, []outcome{passes, passes, undecided, passes}, mapped(figures, comparedFigure.outcome))
	require.Equal(t, []int{4, 8, 12, 4}, mapped(figures, func(f comparedFigure) int { return len(f.own) }))
}

func TestAWorseFigureIsNotDilutedByRepeatsOfItsLoad(t *testing.T) {
	steady := []float64{100, 100, 100, 100}
	cpu, latency := []float64{109, 109, 109, 109}, []float64{70, 150, 75, 160}
	p := pairing{repeats: 2, loads: []pairedLoad{{label: "put"}}}
	figures := p.measureUntilClear(func(pairing) []comparedFigure {
		defer func() { cpu, latency = steady, steady }()
		return []comparedFigure{{load: "put", name: "CPU time", limit: cpuLimit, own: cpu, other: steady},
			{load: "put", name: "latency", limit: timeLimit, own: latency, other: steady}}
	})
	require.Equal(t, worse, gravest(figures))
}

func TestTheVerdictComparesEachVariantWithBothClustersOfTheOtherBuild(t *testing.T) {
	p := pairing{equal: true, variants: []string{"-Da", "-Db"}, loads: []pairedLoad{{label: "put"}}}
	round := mapped([]float64{1, 2, 3, 4}, func(n float64) cost {
		return cost{usage: usage{1, map[string]float64{"raft": 1000 * n}}, latencies: []float64{10 * n}}
	})
	require.Equal(t, []comparedFigure{
		{"put", "CPU time", "this -Da", cpuLimit, []float64{3}, []float64{1}, []float64{2}, false},
		{"put", "mean latency", "this -Da", timeLimit, []float64{30}, []float64{10}, []float64{20}, false},
		{"put", "CPU time", "this -Db", cpuLimit, []float64{4}, []float64{1}, []float64{2}, false},
		{"put", "mean latency", "this -Db", timeLimit, []float64{40}, []float64{10}, []float64{20}, false},
	}, p.figuresOfRequests(contestants("old", p.equal, "new", p.variants), [][][]cost{{round}}))
}
