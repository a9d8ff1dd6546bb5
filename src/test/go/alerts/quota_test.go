package alerts

import (
	"fmt"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"sampo/test/members"
)

func TestAlertsNameFullPrefixes(t *testing.T) {
	m := newMonitor(t, members.Start(t, 1, fmt.Sprint("--quota-backend-bytes=", 64*valueBytes), "--protect-quota", "--prefix-quota=tenant/=2.1MiB"))
	for _, key := range []string{"tenant/1", "tenant/2"} {
		if _, err := m.put(key); err != nil {
			t.Fatal(err)
		}
	}
	m.fill()
	// The runaway stops near the levels of these alerts. The last one extrapolates the size of the files, which lags behind writes.
	m.undecided = append(m.undecided, "SampoQuotaLow", "etcdDatabaseQuotaLowSpace", "etcdExcessiveDatabaseGrowth")
	m.expect("beside a runaway", long, "SampoRunawayPrefix", "SampoPrefixQuotaLow")
	var texts string
	for _, rule := range m.rules {
		for _, alert := range rule.ActiveAlerts() {
			texts += alert.Labels.String()
		}
	}
	if !strings.Contains(texts, `prefix="more/"`) || !strings.Contains(texts, `writer="127.0.0.1"`) {
		t.Errorf("no alert names the prefix and its writer: %s", texts)
	}

	if _, err := m.client.Delete(t.Context(), "more/", clientv3.WithFromKey()); err != nil {
		t.Fatal(err)
	}
	m.expect("after the cleanup", long)
}
