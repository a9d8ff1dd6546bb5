// Package alerts evaluates alert rules for Prometheus with the metrics of real members: those of etcd, and those of
// ops/monitoring. Each alert must fire when what it says is true, and only then. Alerts about speed are left out.
//
// The module is one of its own, so that the versions that Prometheus needs do not change those of etcd.
package alerts

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/google/go-jsonnet"
	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/model/textparse"
	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/promql/parser"
	"github.com/prometheus/prometheus/rules"
	"github.com/prometheus/prometheus/tsdb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"sampo/test/members"
)

const (
	// The time between two scrapes, for the rules. The members are scraped much faster, so that an hour passes in
	// seconds. Only rates become smaller by that.
	interval = 30 * time.Second

	// More than a new leader needs.
	patience = 20 * time.Second

	// The alert that waits longest waits for 20 minutes.
	long = 50

	// The rule for garbage ignores stores below 100 MB.
	dataBytes  = 110 << 20
	quotaBytes = 4 * dataBytes
	valueBytes = 1 << 20

	// A key takes little more memory than its name, if that is long.
	keyMemory = 16 << 20
	nameBytes = 64 << 10
)

// A monitor is a Prometheus that scrapes a cluster and evaluates rules, with a clock of its own.
type monitor struct {
	t       *testing.T
	cluster *members.Cluster
	client  *clientv3.Client
	samples *tsdb.DB
	rules   []*rules.AlertingRule
	query   rules.QueryFunc
	now     time.Time

	// The time for the requests between two scrapes. A request that takes longer counts as failed.
	patience time.Duration

	// The alerts that may fire or not.
	undecided []string
}

func TestAlertsNameAFullStoreButNoGarbage(t *testing.T) {
	if testing.Short() {
		t.Skip("writes more than 600 MB")
	}
	c := members.Start(t, 1, fmt.Sprintf("--quota-backend-bytes=%d", quotaBytes))
	m := newMonitor(t, c)
	m.overwrite()
	m.expect("after three times more writes than data", long)

	m.fill()
	// The size stays within some bytes of the quota, so the forecast is above or below it by chance.
	m.undecided = append(m.undecided, "etcdExcessiveDatabaseGrowth")
	m.expect("at the quota", long, "etcdDatabaseQuotaLowSpace", "SampoQuotaLow", "SampoNoSpace",
		"etcdHighNumberOfFailedGRPCRequests")
}

func TestAlertsNameMembersThatAreDown(t *testing.T) {
	c := members.Start(t, 3)
	m := newMonitor(t, c)
	m.expect("all members are up", long)
	c.Members[0].Kill()
	m.expect("a minority is down", long, "etcdMembersDown", "SampoMemberDown")
	c.Members[1].Kill()
	m.patience = 100 * time.Millisecond
	m.expect("a majority is down", long, "etcdMembersDown", "etcdInsufficientMembers", "etcdNoLeader",
		"etcdHighNumberOfFailedGRPCRequests", "SampoMemberDown", "SampoNoLeader")
	if testing.Short() {
		return
	}
	c.Members[0].Start(t)
	c.Members[1].Start(t)
	c.Members[0].AwaitServing(t)
	c.Members[1].AwaitServing(t)
	m.patience = patience
	m.expect("all members are back", long)
}

func TestAnAlertNamesAFullMemoryForKeys(t *testing.T) {
	t.Setenv("SAMPO_JAVA_OPTS", fmt.Sprintf("%s -Dsampo.store.index-memory=%d", os.Getenv("SAMPO_JAVA_OPTS"), keyMemory))
	m := newMonitor(t, members.Start(t, 1))
	names := keyMemory / nameBytes
	m.name(0, names*8/10)
	m.expect("at 80 % of the memory", long)
	m.name(names*8/10, names*95/100)
	m.expect("at 95 % of the memory", long, "SampoKeyMemoryLow")
	if _, err := m.client.Delete(t.Context(), "name/", clientv3.WithPrefix()); err != nil {
		t.Fatal(err)
	}
	// A compaction keeps the deletions of its own revision.
	next, err := m.client.Put(t.Context(), "next", "")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := m.client.Compact(t.Context(), next.Header.Revision, clientv3.WithCompactPhysical()); err != nil {
		t.Fatal(err)
	}
	m.expect("after a compaction", long)
}

func newMonitor(t *testing.T, cluster *members.Cluster) *monitor {
	samples, err := tsdb.Open(filepath.Join(cluster.Folder, "prometheus"), nil, nil, tsdb.DefaultOptions(), nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = samples.Close() })
	engine := promql.NewEngine(promql.EngineOpts{
		MaxSamples: 1 << 20, Timeout: time.Minute, LookbackDelta: 5 * time.Minute, Parser: parser.NewParser(parser.Options{}),
	})
	return &monitor{
		t:        t,
		cluster:  cluster,
		client:   members.Connect(t, cluster.Endpoints()...),
		samples:  samples,
		rules:    append(etcdRules(t), shippedRules(t)...),
		query:    rules.EngineQueryFunc(engine, samples),
		now:      time.Now().Truncate(time.Minute),
		patience: patience,
		// They can be true on a busy machine.
		undecided: []string{
			"etcdGRPCRequestsSlow", "etcdMemberCommunicationSlow", "etcdHighFsyncDurations", "etcdHighCommitDurations",
			"SampoDiskSlow", "SampoDiskStalls", "SampoDiskLow", "SampoPeerUnreachable",
		},
	}
}

// etcdRules returns the rules that the module of etcd contains.
func etcdRules(t *testing.T) []*rules.AlertingRule {
	download := exec.Command("go", "mod", "download", "-json", "go.etcd.io/etcd/v3")
	download.Dir = ".."
	out, err := download.Output()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	var module struct{ Dir string }
	if err := json.Unmarshal(out, &module); err != nil {
		t.Fatal(err)
	}
	vm := jsonnet.MakeVM()
	vm.Importer(&jsonnet.FileImporter{JPaths: []string{filepath.Join(module.Dir, "contrib/mixin")}})
	text, err := vm.EvaluateAnonymousSnippet("rules",
		"((import 'config.libsonnet') + (import 'alerts/alerts.libsonnet')).prometheusAlerts.groups[0].rules")
	if err != nil {
		t.Fatal(err)
	}
	var found []struct {
		Alert, Expr, For string
	}
	if err := json.Unmarshal([]byte(text), &found); err != nil {
		t.Fatal(err)
	}
	var all []*rules.AlertingRule
	for _, rule := range found {
		hold, err := model.ParseDuration(rule.For)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, newRule(t, rule.Alert, rule.Expr, hold))
	}
	return all
}

func newRule(t *testing.T, name, text string, hold model.Duration) *rules.AlertingRule {
	expr, err := parser.NewParser(parser.Options{}).ParseExpr(text)
	if err != nil {
		t.Fatal(err)
	}
	return rules.NewAlertingRule(name, expr, time.Duration(hold), 0,
		labels.EmptyLabels(), labels.EmptyLabels(), labels.EmptyLabels(), "", true, slog.New(slog.DiscardHandler))
}

// expect uses the cluster for some scrapes, and compares the alerts that fire after them.
func (m *monitor) expect(situation string, scrapes int, alerts ...string) {
	m.t.Helper()
	// No rule looks further back.
	m.now = m.now.Add(5 * time.Hour)
	for range scrapes {
		m.use()
		m.scrape()
	}
	var firing []string
	for _, rule := range m.rules {
		rule.ForEachActiveAlert(func(alert *rules.Alert) {
			if alert.State == rules.StateFiring && !slices.Contains(m.undecided, rule.Name()) && !slices.Contains(firing, rule.Name()) {
				firing = append(firing, rule.Name())
				m.t.Logf("%s: %s: %v", situation, alert.Labels, alert.Value)
			}
		})
	}
	slices.Sort(firing)
	slices.Sort(alerts)
	if !slices.Equal(firing, alerts) {
		m.t.Errorf("%s: %v fire instead of %v", situation, firing, alerts)
	}
}

// use sends some requests, as any client does. Without a quorum or at the quota they fail.
func (m *monitor) use() {
	ctx, cancel := context.WithTimeout(m.t.Context(), m.patience)
	defer cancel()
	for i := range 3 {
		_, _ = m.client.Put(ctx, fmt.Sprintf("used/%d", i), "value")
		_, _ = m.client.Get(ctx, "used/", clientv3.WithPrefix())
	}
}

// overwrite writes the same keys three times, compacts the store, and waits until the members have freed the space. They
// do it by themselves, so the alert for garbage never fires.
func (m *monitor) overwrite() {
	var last int64
	for range 3 {
		for i := range dataBytes / valueBytes {
			put, err := m.put(fmt.Sprintf("data/%d", i))
			if err != nil {
				m.t.Fatal(err)
			}
			last = put.Header.Revision
		}
	}
	if _, err := m.client.Compact(m.t.Context(), last); err != nil {
		m.t.Fatal(err)
	}
	deadline := time.Now().Add(time.Minute)
	for _, member := range m.cluster.Members {
		for {
			status, err := m.client.Status(m.t.Context(), member.Endpoint)
			if err != nil {
				m.t.Fatal(err)
			}
			if status.DbSizeInUse > status.DbSize/2 {
				break
			}
			if time.Now().After(deadline) {
				m.t.Fatalf("%s uses %d of %d bytes", member.Name, status.DbSizeInUse, status.DbSize)
			}
			time.Sleep(100 * time.Millisecond)
		}
	}
}

// fill writes keys until the quota is reached.
func (m *monitor) fill() {
	for i := range quotaBytes / valueBytes {
		if _, err := m.put(fmt.Sprintf("more/%d", i)); err != nil {
			return
		}
	}
	m.t.Fatal("the quota was not reached")
}

// name writes keys with long names.
func (m *monitor) name(from, to int) {
	for i := from; i < to; i++ {
		if _, err := m.client.Put(m.t.Context(), fmt.Sprintf("name/%-*d", nameBytes, i), ""); err != nil {
			m.t.Fatal(err)
		}
	}
}

func (m *monitor) put(key string) (*clientv3.PutResponse, error) {
	return m.client.Put(m.t.Context(), key, string(make([]byte, valueBytes)))
}

// scrape stores the metrics of each member and evaluates the rules.
func (m *monitor) scrape() {
	m.now = m.now.Add(interval)
	appender := m.samples.Appender(m.t.Context())
	for _, member := range m.cluster.Members {
		text, err := metrics(member)
		up := 1.0
		if err != nil {
			up = 0
		}
		add := func(sample labels.Labels, value float64) {
			all := labels.NewBuilder(sample).Set("job", "etcd").Set("instance", member.Name).Labels()
			if _, err := appender.Append(0, all, m.now.UnixMilli(), value); err != nil {
				m.t.Fatal(err)
			}
		}
		add(labels.FromStrings(labels.MetricName, "up"), up)
		parse(m.t, text, add)
	}
	if err := appender.Commit(); err != nil {
		m.t.Fatal(err)
	}
	for _, rule := range m.rules {
		if _, err := rule.Eval(m.t.Context(), 0, m.now, m.query, nil, 0); err != nil {
			m.t.Fatal(err)
		}
	}
}

func metrics(member *members.Member) ([]byte, error) {
	response, err := http.Get(member.Endpoint + "/metrics")
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	return io.ReadAll(response.Body)
}

func parse(t *testing.T, text []byte, add func(labels.Labels, float64)) {
	parser := textparse.NewPromParser(text, labels.NewSymbolTable(), false)
	for {
		entry, err := parser.Next()
		if err == io.EOF {
			return
		}
		if err != nil {
			t.Fatal(err)
		}
		if entry == textparse.EntrySeries {
			var sample labels.Labels
			parser.Labels(&sample)
			_, _, value := parser.Series()
			add(sample, value)
		}
	}
}
