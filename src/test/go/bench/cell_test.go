package main

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func second(number int64) time.Time { return time.Unix(number, 0) }

func TestRequestsCountFromTheFaultAndAreLateFromItsFifthSecondToTheRepair(t *testing.T) {
	samples := mapped([]int64{-3, -1, 4, 5, 11, 12}, func(began int64) sample {
		return sample{began: second(began), took: 2 * time.Second, failure: "timeout after 1.99s"}
	})
	var c cell
	c.count(append(samples, sample{began: second(6)}), second(0), lateWindow(second(0), second(12)))
	assert.Equal(t, cell{Requests: 6, Failed: 5, LateRequests: 3, LateFailed: 2, Errors: map[string]int{"timeout after N": 5}}, c)
	assert.Equal(t, window{second(5), second(10)}, lateWindow(second(0), second(4)), "a short fault")
}

func TestACellIsWorseOnlyBeyondTheSpreadOrTheTolerance(t *testing.T) {
	runs := func(failed ...int) []cell {
		return mapped(failed, func(each int) cell { return cell{Client: "go", Route: oneEndpoint, Rate: 2, Failed: each} })
	}
	assert.Empty(t, worseFigures(runs(14), runs(10)))
	assert.Equal(t, []string{"failed 15 : 10"}, worseFigures(runs(15), runs(10)))
	assert.Equal(t, []string{"failed 2 : 0"}, worseFigures(runs(2), runs(0)))
	assert.Empty(t, worseFigures(runs(20, 20), runs(5, 15)))
	assert.Equal(t, []string{"failed 12 : 10"}, worseFigures(runs(12, 12), runs(10, 10)))
}

func TestAnEndedWatchIsWorseThanASilentOne(t *testing.T) {
	ended, silent := []cell{{Client: "go", Ended: 1}}, []cell{{Client: "go", Silent: 1}}
	assert.Equal(t, []string{"watch ended 1 : 0"}, worseFigures(ended, silent))
	assert.Empty(t, worseFigures(silent, ended))
}

func TestAClientThatHasNotRunIsNeitherZeroNorCompared(t *testing.T) {
	ran := cell{Client: "jetcd", Route: allEndpoints, Failed: 9, LateFailed: 1, LateRequests: 100, Expired: 1}
	m := matrix{stores: []string{defaults, etcdStore}, rows: []row{{Store: defaults, Cells: []cell{ran}},
		{Store: etcdStore, Cells: []cell{{Client: "jetcd", Route: allEndpoints, NotRun: "it is not installed"}}}}}
	assert.Equal(t, "9/1L : not run", m.sideBySide(ran.variant(), cell.brief))
	worse, compared := m.worseThan(etcdStore)
	assert.Empty(t, worse)
	assert.Zero(t, compared)
	missed, _ := m.missedGoals()
	assert.Len(t, missed, 1)
}
