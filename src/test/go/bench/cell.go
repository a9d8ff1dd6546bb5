package main

import (
	"fmt"
	"regexp"
	"slices"
	"time"
)

const (
	reactionTime = 5 * time.Second // requests are late from this time after a fault
	// timingSpread is the time by which elections, probes and TCP's retransmissions differ from run to run.
	timingSpread = 2 * time.Second
)

// A sample is one request.
type sample struct {
	began         time.Time
	took          time.Duration
	verb, failure string
}

type window struct{ from, to time.Time }

func (w window) contains(s sample) bool { return !s.began.Before(w.from) && s.began.Before(w.to) }

// lateWindow is the time in which a store has had the time to react, and a quorum serves. It ends with the repair, so
// that a healthy cluster does not dilute its failures, but a short fault has one too.
func lateWindow(quorumFrom, repaired time.Time) window {
	from := quorumFrom.Add(reactionTime)
	return window{from, from.Add(max(reactionTime, repaired.Sub(from)))}
}

// medianPut is in milliseconds, or nil without a put.
func medianPut(samples []sample, in window) *float64 {
	puts := filtered(samples, func(s sample) bool { return s.verb == "put" && in.contains(s) })
	if len(puts) == 0 {
		return nil
	}
	return new(median(mapped(puts, func(s sample) float64 { return s.took.Seconds() * 1000 })))
}

// A cell is what one client has noticed of one fault, or a sum of these.
type cell struct {
	Client, Route                 string
	Rate                          int    // of --rate
	NotRun                        string // the reason, if the figures mean nothing
	Requests, Failed              int
	LateRequests, LateFailed      int
	Expired, Ended, Silent, Stuck int
	Demoted                       int
	Errors                        map[string]int
}

// hasGoal says whether less than 1 % of the late requests may fail.
func (c cell) hasGoal() bool {
	return (c.Client == "go" || c.Client == "jetcd") && (c.Route == allEndpoints || c.Route == newClient)
}

func (c cell) missesGoal() bool {
	return c.hasGoal() && c.LateFailed > 0 && 100*c.LateFailed >= c.LateRequests
}

func (c cell) library() library {
	return libraries[slices.IndexFunc(libraries, func(l library) bool { return l.name == c.Client })]
}

// interval is the time between two requests.
func (c cell) interval() time.Duration {
	switch {
	case c.library().cycles:
		return 6 * time.Second // loop_wait in patroni_host.py
	case c.hasGoal():
		return time.Second / time.Duration(3*c.Rate)
	}
	return time.Second / time.Duration(c.Rate)
}

var varyingNumber = regexp.MustCompile(`\d+\.\d+m?s|\d{5,}`)

func (c *cell) note(failure string, times int) {
	if c.Errors == nil {
		c.Errors = map[string]int{}
	}
	c.Errors[fmt.Sprintf("%.160s", varyingNumber.ReplaceAllString(failure, "N"))] += times
}

// count counts the requests that had not ended when the fault began.
func (c *cell) count(samples []sample, began time.Time, late window) {
	for _, s := range filtered(samples, func(s sample) bool { return s.began.Add(s.took).After(began) }) {
		failed := 0
		if s.failure != "" {
			failed = 1
			c.note(s.failure, 1)
		}
		c.Requests, c.Failed = c.Requests+1, c.Failed+failed
		if late.contains(s) {
			c.LateRequests, c.LateFailed = c.LateRequests+1, c.LateFailed+failed
		}
		if s.verb == "cycle" {
			c.Demoted = max(c.Demoted, failed)
		}
	}
}

func total(cells []cell) (sum cell) {
	for _, c := range filtered(cells, func(c cell) bool { return c.NotRun == "" }) {
		sum = cell{Client: c.Client, Route: c.Route, Requests: sum.Requests + c.Requests, Failed: sum.Failed + c.Failed,
			LateRequests: sum.LateRequests + c.LateRequests, LateFailed: sum.LateFailed + c.LateFailed,
			Expired: sum.Expired + c.Expired, Ended: sum.Ended + c.Ended, Silent: sum.Silent + c.Silent,
			Stuck: sum.Stuck + c.Stuck, Demoted: sum.Demoted + c.Demoted, Errors: sum.Errors}
		for failure, times := range c.Errors {
			sum.note(failure, times)
		}
	}
	return sum
}

// isWorse compares the runs of a figure of which less is better. With repeated runs, the means must differ by more than
// the runs of either side do. The tolerance stands in for the spread of a single run.
func isWorse(ours, theirs []float64, tolerance float64) bool {
	if len(ours) == 0 || len(theirs) == 0 {
		return false
	}
	if len(ours) > 1 && len(theirs) > 1 {
		tolerance = 0
	}
	return mean(ours)-mean(theirs) > max(tolerance, slices.Max(ours)-slices.Min(ours), slices.Max(theirs)-slices.Min(theirs))
}

// worseFigures describes the figures in which the runs of a cell are worse than those with another store.
func worseFigures(ours, theirs []cell) (found []string) {
	if len(ours) == 0 || len(theirs) == 0 {
		return nil
	}
	compare := func(name string, areRequests bool, figure func(cell) int) {
		of := func(c cell) float64 { return float64(figure(c)) }
		a, b, tolerance := mapped(ours, of), mapped(theirs, of), 0.0
		if areRequests {
			tolerance = 1
			if mean(b) > 0 { // only an outage that both have can differ in its length
				tolerance = float64(timingSpread / ours[0].interval())
			}
		}
		if isWorse(a, b, tolerance) {
			found = append(found, fmt.Sprintf("%s %.3g : %.3g", name, mean(a), mean(b)))
		}
	}
	if !ours[0].library().cycles { // a second failed cycle does no more harm
		compare("failed", true, func(c cell) int { return c.Failed })
		compare("failed late", true, func(c cell) int { return c.LateFailed })
	}
	compare("demoted", false, func(c cell) int { return c.Demoted })
	compare("lease expired", false, func(c cell) int { return c.Expired })
	compare("watch ended", false, func(c cell) int { return c.Ended })
	if total(ours).Silent > 0 {
		compare("watch silent or ended", false, func(c cell) int { return c.Silent + c.Ended })
	}
	compare("stuck", false, func(c cell) int { return c.Stuck })
	return found
}
