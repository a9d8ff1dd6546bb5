package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"sampo/test/members"
)

func TestTheFirstFlagThatNamesAModeChoosesIt(t *testing.T) {
	for line, expected := range map[string]string{
		"":                         "loads: ",
		"--quick --only large":     "loads: --quick --only large",
		"--only --large":           "loads: --only --large",
		"--unknown --large":        "loads: --unknown --large",
		"--quick --large --keys 5": "large: --keys 5",
		"--kubernetes --members 1": "kubernetes: --members 1",
	} {
		chosen, rest := chooseMode(strings.Fields(line))
		require.Equal(t, expected, chosen.name+": "+strings.Join(rest, " "))
	}
}

func TestQuickReplacesEarlierFlagsButNotLaterOnes(t *testing.T) {
	require.Equal(t, loadOptions{3, 4, 10, 1_000_000, ""}, checked(parseLoads(nil)))
	require.Equal(t, loadOptions{1, 2, 0, 7, "put"}, checked(parseLoads(strings.Fields("--only put --rounds 9 --quick --keys 7"))))
	for _, wrong := range []string{"--rounds 0", "--seconds", "--warm -1", "--keys many", "put"} {
		require.Error(t, errorOf(parseLoads(strings.Fields(wrong))), wrong)
	}
}

func TestOnlyChoosesLoadsByNameAndFillsOnlyForKeys(t *testing.T) {
	require.Len(t, loadOptions{}.loads(), 22)
	require.True(t, loadOptions{}.fills())
	require.True(t, loadOptions{only: "keys"}.fills())
	o := loadOptions{only: "20 kB"}
	require.Equal(t, []string{"put of 20 kB, 32 clients"}, mapped(o.loads(), func(l standardLoad) string { return l.name }))
	require.False(t, o.fills())
}

// runScript returns the output and the exit code of a script in ops, which must leave no data.
func runScript(t *testing.T, line string) (string, int) {
	words, data := strings.Fields(line), t.TempDir()
	command := exec.Command(members.Program(t, words[0]), words[1:]...)
	command.Env = append(os.Environ(), "SAMPO_BENCH_DATA="+data)
	text, _ := command.CombinedOutput()
	require.Empty(t, checked(filepath.Glob(data+"/*/*")))
	return string(text), command.ProcessState.ExitCode()
}

func TestHelpExitsWith0AndAMistakeWith1(t *testing.T) {
	for _, each := range []struct {
		line, text string
		code       int
	}{
		{"bench --help", "--warm MINUTES", 0},
		{"bench --against --help", "-threads", 0},
		{"bench --unknown", "--warm MINUTES", 1},
		{"bench --only nothing", `no load has "nothing"`, 1},
		{"bench --against", "needs a commit", 1},
	} {
		text, code := runScript(t, each.line)
		require.Contains(t, text, each.text, each.line)
		require.Equal(t, each.code, code, each.line)
	}
}

func TestAShortComparisonHasAllThreeTables(t *testing.T) {
	if testing.Short() {
		t.Skip("only in the full run")
	}
	text, code := runScript(t, "bench --quick --seconds 1 --only keys --keys 1000")
	require.Zero(t, code, text)
	require.Regexp(t, `(?s)\| range of 10,000 keys, 4 clients \| - \| - \| - \| - \| [1-9]\d* : [1-9]\d* us \|`+
		`.*\| three new members are healthy after, ms \| [1-9].*\| 1,000 keys: its shared pages \| [1-9]`, text)
}
