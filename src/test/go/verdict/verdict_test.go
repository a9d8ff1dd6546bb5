package verdict

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

var steps = map[string]func(t *testing.T) Verdict{
	"pass":    func(*testing.T) Verdict { return Pass("holds") },
	"slow":    func(*testing.T) Verdict { return Inconclusive("too\n\tslow") },
	"lost":    func(*testing.T) Verdict { return Violation("lost") },
	"error":   func(t *testing.T) Verdict { t.Fail(); return Inconclusive("") },
	"fatal":   func(t *testing.T) Verdict { t.FailNow(); return Pass("") },
	"cleanup": func(t *testing.T) Verdict { t.Cleanup(t.Fail); return Inconclusive("") },
	"skip":    func(t *testing.T) Verdict { t.SkipNow(); return Pass("") },
}

// Each script runs in a process of its own, because most of them fail their test.
func TestOnlyAnInconclusiveAttemptIsRepeated(t *testing.T) {
	if script := strings.Fields(os.Getenv("VERDICT_SCRIPT")); len(script) > 0 {
		next := -1
		Run(t, func(t *testing.T) Verdict { next++; return steps[script[next]](t) })
		return
	}
	line := func(kind, reason string) string { return kind + "\t" + t.Name() + "\t" + reason + "\n" }
	passed, slow := line("PASS", "holds"), line("INCONCLUSIVE", "too slow")
	failed := line("VIOLATION", "the run failed; see its output")
	for _, c := range []struct{ script, lines, failure string }{
		{"pass lost", passed, ""},
		{"slow slow pass", slow + slow + passed, ""},
		{"slow slow slow pass", slow + slow + slow, "inconclusive in all 3 attempts"},
		{"slow lost pass", slow + line("VIOLATION", "lost"), "lost"},
		{"error pass", failed, "FAIL"},
		{"slow slow error", slow + slow + failed, "FAIL"},
		{"fatal pass", failed, "FAIL"},
		{"cleanup pass", failed, "FAIL"},
		{"skip lost", "", ""},
	} {
		file := filepath.Join(t.TempDir(), "verdicts")
		test := exec.Command(os.Args[0], "-test.run="+t.Name())
		test.Env = append(os.Environ(), "VERDICT_SCRIPT="+c.script, "SAMPO_VERDICTS="+file)
		out, err := test.CombinedOutput()
		if (err == nil) != (c.failure == "") || !strings.Contains(string(out), c.failure) {
			t.Errorf("%s: %v: %s", c.script, err, out)
		}
		if lines, _ := os.ReadFile(file); string(lines) != c.lines {
			t.Errorf("%s: recorded %q instead of %q", c.script, lines, c.lines)
		}
	}
}

func TestTheWorseVerdictWins(t *testing.T) {
	all := []Verdict{Pass("a"), Inconclusive("b"), Violation("c")}
	for i, worse := range all {
		for _, better := range all[:i] {
			if worse.And(better) != worse || better.And(worse) != worse {
				t.Errorf("%v does not win against %v", worse, better)
			}
		}
	}
}
