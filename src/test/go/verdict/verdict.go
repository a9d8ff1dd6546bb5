// Package verdict repeats a run under faults while it is inconclusive, as torture.Attempts does in Java.
package verdict

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
)

var attempts = flag.Int("attempts", 3, "the number of inconclusive attempts after which a run fails")

type kind int

// The kinds are ordered from the worst to the best, so the zero Verdict does not pass.
const (
	violation kind = iota
	inconclusive
	pass
)

func (k kind) String() string { return [...]string{"VIOLATION", "INCONCLUSIVE", "PASS"}[k] }

// A Verdict is the result of one attempt.
type Verdict struct {
	kind   kind
	reason string
}

// Violation says that a guarantee is broken.
func Violation(reason string) Verdict { return Verdict{violation, reason} }

// Inconclusive says that too little was done, or that a checker timed out.
func Inconclusive(reason string) Verdict { return Verdict{inconclusive, reason} }

// Pass says that all guarantees were checked, and hold.
func Pass(reason string) Verdict { return Verdict{pass, reason} }

// And returns the worse verdict; of two of one kind, both reasons.
func (v Verdict) And(other Verdict) Verdict {
	if other.kind < v.kind {
		return other
	}
	if other.kind == v.kind {
		v.reason += "; " + other.reason
	}
	return v
}

// Run makes attempts until one is conclusive, and fails the test unless that one passes. Each attempt is a subtest, so
// its cluster ends before the next one starts. Any failure of the subtest counts as a violation.
//
// Each attempt appends "VERDICT<tab>test<tab>reason" to the file that SAMPO_VERDICTS names, if that is set.
func Run(t *testing.T, attempt func(t *testing.T) Verdict) {
	name := t.Name()
	failure := Violation("the run failed; see its output")
	for number, repeats := 1, true; repeats; number++ {
		repeats = false
		t.Run(fmt.Sprint("attempt-", number), func(t *testing.T) {
			v, isReported := failure, false
			// This runs after Fatal too, and after the cleanups of the attempt, which may fail.
			t.Cleanup(func() {
				if t.Failed() && !isReported {
					v = failure
				} else if t.Skipped() {
					return
				}
				if err := v.record(name); err != nil {
					t.Error(err)
				}
				repeats = v.kind == inconclusive && !t.Failed()
			})
			switch v = attempt(t); {
			case v.kind == violation:
				isReported = true
				t.Error(v.reason)
			case v.kind == inconclusive && number >= *attempts && !t.Failed():
				isReported = true
				t.Errorf("inconclusive in all %d attempts: %s", number, v.reason)
			default:
				t.Logf("%s: %s", v.kind, v.reason)
			}
		})
	}
}

func (v Verdict) record(name string) error {
	path := os.Getenv("SAMPO_VERDICTS")
	if path == "" {
		return nil
	}
	file, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(file, "%s\t%s\t%s\n", v.kind, name, strings.Join(strings.Fields(v.reason), " "))
	return errors.Join(err, file.Close())
}
