package robustness

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"
	"go.etcd.io/etcd/tests/v3/robustness/client"
	"go.etcd.io/etcd/tests/v3/robustness/identity"
	"go.etcd.io/etcd/tests/v3/robustness/model"
	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.etcd.io/etcd/tests/v3/robustness/traffic"
	"go.etcd.io/etcd/tests/v3/robustness/validate"
	"go.uber.org/zap"
	"go.uber.org/zap/zaptest"
	"golang.org/x/time/rate"
)

const (
	// The limit of each wait. Only a hung cluster reaches it, also on a loaded machine.
	timeout = 3 * time.Minute

	withCompactions    = true
	withoutCompactions = false
)

func init() {
	// With etcd's 200 ms, most requests to a cold JVM on a loaded machine would have an unknown outcome.
	traffic.RequestTimeout = 2 * time.Second
}

// A recording has what the clients of a run have sent and received.
type recording struct {
	traffic traffic.Traffic
	reports []report.ClientReport
}

// record sends traffic to a new cluster while the function runs. Besides the short watches of the traffic, one watch
// for each endpoint follows the whole run.
func record(t *testing.T, kind traffic.Traffic, endpoints []string, compact bool, during func()) recording {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	ids, began := identity.NewIDProvider(), time.Now()
	clients, watchers := client.NewSet(ids, began), client.NewSet(ids, began)
	defer clients.Close()
	defer watchers.Close()
	require.NoError(t, traffic.CheckEmptyDatabaseAtStart(ctx, zap.NewNop(), endpoints, clients))

	lastRevision, watched := make(chan int64, 1), make(chan error, 1)
	defer close(lastRevision)
	go func() {
		watched <- client.CollectClusterWatchEvents(ctx, client.CollectClusterWatchEventsParam{
			Lg: zap.NewNop(), Endpoints: endpoints, MaxRevisionChan: lastRevision, ClientSet: watchers,
		})
	}()

	var loops sync.WaitGroup
	finish := make(chan struct{})
	profile := traffic.KeyValueMedium
	limiter := rate.NewLimiter(rate.Limit(profile.MaximalQPS), profile.BurstableQPS)
	keys, objects := traffic.NewKeyStore(10, "key"), traffic.NewKubernetesStorage()
	require.NoError(t, traffic.SimulateKeyValueTraffic(ctx, &loops, &profile, endpoints, clients, kind,
		traffic.RunTrafficLoopParam{
			QPSLimiter:                         limiter,
			IDs:                                ids,
			LeaseIDStorage:                     identity.NewLeaseIDStorage(),
			NonUniqueRequestConcurrencyLimiter: traffic.NewConcurrencyLimiter(profile.MaxNonUniqueRequestConcurrency),
			KeyStore:                           keys,
			Storage:                            objects,
			Finish:                             finish,
		}))
	require.NoError(t, traffic.SimulateWatchTraffic(ctx, &loops, &traffic.WatchDefault, endpoints, clients, kind,
		traffic.RunWatchLoopParam{
			Config:     traffic.WatchDefault,
			QPSLimiter: limiter,
			KeyStore:   keys,
			Storage:    objects,
			Finish:     finish,
			Logger:     zap.NewNop(),
		}))
	if compact {
		// Always Kubernetes' compactions: those of etcd's traffic panic if the revision in Status decreases, which it does
		// at a member that rebuilds a lost store.
		require.NoError(t, traffic.SimulateCompactionTraffic(ctx, &loops, &traffic.CompactionDefault, endpoints, clients,
			traffic.Kubernetes, traffic.RunCompactLoopParam{Period: traffic.CompactionDefault.Period, Finish: finish}))
	}
	during()
	close(finish)
	loops.Wait()

	// The validators need a last write that has succeeded.
	last, err := clients.NewClient(endpoints)
	require.NoError(t, err)
	attempts := 0
	await(t, "the last write", func(ctx context.Context) error {
		attempts++
		_, err := last.Put(ctx, "tombstone", fmt.Sprint("last-", attempts))
		return err
	})
	lastRevision <- report.OperationsMaxRevision(clients.Reports())
	select {
	case err := <-watched:
		require.NoError(t, err)
	case <-time.After(timeout):
		t.Fatal("a watch has not received the last write")
	}
	return recording{kind, slices.Concat(clients.Reports(), watchers.Reports())}
}

// await retries until an attempt succeeds.
func await(t *testing.T, what string, attempt func(ctx context.Context) error) {
	t.Helper()
	for deadline := time.Now().Add(timeout); ; time.Sleep(50 * time.Millisecond) {
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		err := attempt(ctx)
		cancel()
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("waiting for %s: %v", what, err)
		}
	}
}

func (r recording) validate(t *testing.T, persisted []model.EtcdRequest) validate.RobustnessResult {
	require.Positive(t, r.count().events, "the watch validator would have nothing to check")
	config := validate.Config{ExpectRevisionUnique: r.traffic.ExpectUniqueRevision()}
	logger := zaptest.NewLogger(t, zaptest.Level(zap.ErrorLevel))
	// A search that does not finish takes 3 GB of memory in a minute.
	return validate.ValidateAndReturnVisualize(logger, config, r.reports, persisted, time.Minute)
}

// requireAllPassed is stricter than RobustnessResult.Error, for which a validator that was skipped has passed.
func requireAllPassed(result validate.RobustnessResult) error {
	if err := result.Error(); err != nil {
		return err
	}
	for _, each := range []validate.Result{result.Assumptions, result.Linearization.Result, result.Watch, result.Serializable} {
		if each.Status != validate.Success {
			return errSkipped
		}
	}
	return nil
}

var errSkipped = errors.New("a validator was skipped")

// save writes the histories in etcd's format, and Porcupine's view of them.
func (r recording) save(t *testing.T, directory string, result validate.RobustnessResult) {
	directory = filepath.Join(directory, "report")
	saved, err := report.NewTestReport(zap.NewNop(), directory, nil, nil)
	require.NoError(t, err)
	saved.SetClientReports(r.reports)
	require.NoError(t, saved.SaveEtcdData())
	if result.Linearization.Status == validate.Failure {
		require.NoError(t, porcupine.VisualizePath(
			result.Linearization.Model, result.Linearization.Info, filepath.Join(directory, "history.html")))
	}
}

type counts struct{ operations, failed, readsAtRevision, events int }

func (c counts) String() string {
	return fmt.Sprintf("%d operations, %d failed, %d reads at a revision, %d watch events",
		c.operations, c.failed, c.readsAtRevision, c.events)
}

func (r recording) count() (c counts) {
	for _, each := range r.reports {
		c.events += each.WatchEventCount()
		for _, operation := range each.KeyValue {
			c.operations++
			request := operation.Input.(model.EtcdRequest)
			if operation.Output.(model.MaybeEtcdResponse).Error != "" {
				c.failed++
			} else if request.Type == model.Range && request.Range.Revision != 0 {
				c.readsAtRevision++
			}
		}
	}
	return c
}
