package main

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTheMedianOfTwoRoundsIsTheirMean(t *testing.T) {
	require.Equal(t, 2.0, medianOfRounds([]float64{3, 1}))
	require.Equal(t, 3.0, medianOfRounds([]float64{9, 1, 3}))
}

func TestEtcdsReportBecomesOneLikeSampos(t *testing.T) {
	const text = "Summary:\n  Requests/sec:\t1234.5678\n\nLatency distribution:\n  25% in 0.0007 secs.\n  50% in 0.0012 secs.\n" +
		"  99% in 0.0345 secs.\n  99.9% in 0.0999 secs.\n"
	require.Equal(t, report{Ops: 600, PerSecond: 1235, P50: 1.2, P99: 34.5,
		line: `{"ops":600,"ops_per_s":1235,"p50_ms":1.20,"p99_ms":34.50}`}, checked(parseEtcdReport(text, 600)))
	require.Error(t, errorOf(parseEtcdReport("Error distribution:\n  [600]\tcontext deadline exceeded\n", 600)))
}

func sideWith(of phase, runs ...loadRun) *side { return &side{runs: map[phase][]loadRun{of: runs}} }

func TestLaterRoundsHaveEtcdsFirstRateIfThatIsAboveTheGuess(t *testing.T) {
	c := comparison{loadOptions: loadOptions{seconds: 4}, etcd: sideWith(phase{"put", "first"}, loadRun{report: report{PerSecond: 500}})}
	require.Equal(t, 1200, c.requests(standardLoad{name: "put", guess: 300}, "first"))
	require.Equal(t, 2000, c.requests(standardLoad{name: "put", guess: 300}, "later"))
	require.Equal(t, 3200, c.requests(standardLoad{name: "put", guess: 800}, "later"))
}

func TestARatioIsBoldOnlyWhereSampoNeedsMore(t *testing.T) {
	later := phase{"put", "later"}
	row := func(etcdMicros float64) []string {
		c := comparison{
			sampo: sideWith(later, loadRun{report{P50: 1, PerSecond: 1000}, 90}, loadRun{report{P50: 2, PerSecond: 2000}, 110}),
			etcd:  sideWith(later, loadRun{report{P50: 3, PerSecond: 700}, etcdMicros})}
		return c.loadRow(standardLoad{name: "put"})
	}
	require.Equal(t, []string{"put", "-", "-", "-", "-", "100 : 80 us", "**1.25**", "1.5 : 3.0 ms", "1,500 : 700"}, row(80))
	require.Equal(t, "1.00", row(99.8)[6])
	require.Equal(t, "0.50", row(200)[6])
}

func TestACostHasNoRatioToZero(t *testing.T) {
	c := comparison{sampo: &side{costs: map[string]string{"memory": "135 MB", "idle": "1.20"}},
		etcd: &side{costs: map[string]string{"memory": "8 MB", "idle": "0.00"}}}
	require.Equal(t, []string{"memory", "135 MB", "8 MB", "16.88 x"}, c.costRow("memory"))
	require.Equal(t, "- x", c.costRow("idle")[3])
}
