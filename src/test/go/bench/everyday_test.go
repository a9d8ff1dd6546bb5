package main

import (
	"os"
	"os/exec"
	"testing"

	"github.com/stretchr/testify/require"

	"sampo/test/members"
)

func TestASumOfSeriesHasAllLabelsAndNoOtherMetric(t *testing.T) {
	const metrics = "# HELP took_sum 7\ntook_sum{type=\"a b\"} 1.5\ntook_sum_more 100\ntook_sum{type=\"c\"} 2e+00\n"
	require.Equal(t, 3.5, sumOfSeries(metrics, "took_sum"))
}

// The store that serves fewer requests must not look cheaper for it.
func TestTheRatioOfCPUTimeIsThatOfARequest(t *testing.T) {
	sampo := reading{seconds: 10, cpuSeconds: 3, requests: 500, latencySeconds: 5, failed: 2, memoryMB: 200}
	etcd := reading{seconds: 10, cpuSeconds: 3, requests: 1000, latencySeconds: 4, memoryMB: 50}
	require.Equal(t, []string{"busy", "50 : 100", "10 : 10", "2.00", "10 : 4.0", "2.50", "200 : 50", "2 : 0"},
		rowOfReadings("busy", 3, []reading{sampo, etcd}))
}

func TestShortRunsOfKubernetesAndOfTheCountsHaveEveryFigure(t *testing.T) {
	if testing.Short() {
		t.Skip("only in the full run")
	}
	run := func(arguments ...string) string {
		command := exec.Command(members.Program(t, "bench"), arguments...)
		command.Env = append(os.Environ(), "SAMPO_BENCH_DATA="+t.TempDir())
		printed, err := command.CombinedOutput()
		require.NoError(t, err, "%s", printed)
		return string(printed)
	}
	require.Regexp(t, `(?s)\| write at a follower \| [1-9].*\| read at a follower \| `, run("--counts", "--requests=20"))
	if _, err := exec.LookPath(apiServer); err != nil {
		t.Skip("there is no " + apiServer)
	}
	printed := run("--kubernetes", "--members=1", "--minutes=1", "--minute=5s", "--busy=3s")
	for _, load := range []string{"minute 1", "highest rate"} {
		require.Regexp(t, `\| `+load+` \| [1-9]\d* : [1-9].* \| 0 : 0 \|`, printed)
	}
}
