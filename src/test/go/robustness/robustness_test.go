// Package robustness runs etcd's robustness tests on Sampo: the traffic and the validators of
// go.etcd.io/etcd/tests/v3, with faults of our own.
//
//   - run_test.go records the traffic of a run and validates it
//   - faults_test.go has the faults, and network_test.go the proxies that partition the members
//   - journal_test.go reads the persisted requests, which the validators need, from the members' journals
//   - planted_test.go shows that each validator finds a bug
package robustness

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"go.etcd.io/etcd/tests/v3/robustness/traffic"
	"go.etcd.io/etcd/tests/v3/robustness/validate"
	"sampo/test/verdict"
)

var (
	faultsOfRun = flag.Int("faults", len(faults), "the number of different faults in a run")

	// Kubernetes' writes are unique. With etcd's traffic, the search for a linearization can time out on a machine that
	// is so overloaded that many deletes have an unknown outcome.
	anyTraffic = flag.Bool("any-traffic", false, "choose the traffic at random, instead of that of Kubernetes")
)

var traffics = []struct {
	name string
	traffic.Traffic
}{
	{"kubernetes", traffic.Kubernetes},
	{"etcd", traffic.EtcdPutDeleteLease},
}

// TestGuaranteesHoldUnderFaults is one run: a new cluster, and faults in a random order, each followed by writes.
// With -short it has two of them.
func TestGuaranteesHoldUnderFaults(t *testing.T) { verdict.Run(t, runUnderFaults) }

func runUnderFaults(t *testing.T) verdict.Verdict {
	kind := traffics[0]
	if *anyTraffic {
		kind = traffics[rand.IntN(len(traffics))]
	}
	count := *faultsOfRun
	if testing.Short() {
		count = min(count, 2)
	}
	c := startCluster(t, 3)
	var injected []string
	recorded := record(t, kind.Traffic, c.Endpoints(), withCompactions, func() {
		c.awaitWrites(t)
		for _, i := range rand.Perm(len(faults))[:count] {
			t.Logf("fault: %s", faults[i].name)
			injected = append(injected, faults[i].name)
			faults[i].inject(t, c)
			for _, m := range c.Members {
				m.AwaitServing(t)
			}
			c.awaitWrites(t)
		}
	})
	c.requireEqualHashes(t)
	persisted := c.stopAndReadRequests(t)

	result := recorded.validate(t, persisted)
	if err := requireAllPassed(result); err != nil {
		recorded.save(t, c.Folder, result)
		return notPassed(result, fmt.Sprintf("%s traffic under %v: %v", kind.name, injected, err))
	}
	summary := fmt.Sprintf("%s traffic, %s, %d persisted requests; faults: %s",
		kind.name, recorded.count(), len(persisted), strings.Join(injected, ", "))
	fmt.Println("passed:", summary)
	return verdict.Pass(summary)
}

// notPassed returns the verdict on a result that requireAllPassed has rejected. A run waits for its writes and events,
// so it cannot have done too little: validators that lack their input show a fault.
func notPassed(result validate.RobustnessResult, reason string) verdict.Verdict {
	search := result.Linearization.Status
	result.Linearization.Status = validate.Unknown // leaves the errors of the other validators
	if (search == validate.Timeout || search == validate.DeadlineExceeded) && result.Error() == nil {
		return verdict.Inconclusive(reason)
	}
	return verdict.Violation(reason)
}

func TestOnlyATimeoutOfTheSearchIsInconclusive(t *testing.T) {
	of := func(search, watch validate.ResultStatus) verdict.Verdict {
		var result validate.RobustnessResult
		result.Linearization.Status, result.Watch.Status = search, watch
		return notPassed(result, "")
	}
	require.Equal(t, verdict.Inconclusive(""), of(validate.Timeout, validate.Unknown))
	require.Equal(t, verdict.Inconclusive(""), of(validate.DeadlineExceeded, validate.Unknown))
	require.Equal(t, verdict.Violation(""), of(validate.Timeout, validate.Failure))
	require.Equal(t, verdict.Violation(""), of(validate.Failure, validate.Unknown))
	require.Equal(t, verdict.Violation(""), of(validate.Success, validate.Unknown))
}
