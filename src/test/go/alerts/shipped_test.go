package alerts

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"log/slog"
	"math/big"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/rulefmt"
	"github.com/prometheus/prometheus/promql/parser"
	"github.com/prometheus/prometheus/rules"
	"sampo/test/members"
)

const monitoring = "../../../../ops/monitoring/"

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// shippedRules returns the rules of ops/monitoring.
func shippedRules(t *testing.T) []*rules.AlertingRule {
	groups, problems := rulefmt.Parse(must(os.ReadFile(monitoring+"alerts.yaml")), false, model.UTF8Validation,
		parser.NewParser(parser.Options{}), slog.New(slog.DiscardHandler))
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	var all []*rules.AlertingRule
	for _, rule := range groups.Groups[0].Rules {
		all = append(all, newRule(t, rule.Alert, rule.Expr, rule.For))
	}
	return all
}

// The other alerts fire in alerts_test.go.
func TestAlertsNameAnExpiringCertificateAndMissingBackups(t *testing.T) {
	c, ports := members.New(t), members.FreePorts(t, 2)
	peer, backups := fmt.Sprintf("https://127.0.0.1:%d", ports[0]), filepath.Join(c.Folder, "backups")
	member := c.Member("m1", ports[0], ports[1], "m1="+peer)
	certificate := certificateForADay(c.Folder)
	member.PeerURL = peer
	member.Flags = []string{"--peer-cert-file=" + certificate, "--peer-key-file=" + certificate,
		"--backup-dir=" + backups, "--backup-interval=1s"}
	c.Members = append(c.Members, member)
	member.Start(t)
	member.AwaitServing(t)
	m := newMonitor(t, c)

	// A file takes the place of the directory. A backup may be in progress.
	for os.RemoveAll(backups) != nil || os.WriteFile(backups, nil, 0o600) != nil {
	}
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(100 * time.Millisecond) {
		m.scrape()
		if len(must(m.query(t.Context(), "sampo_backup_age_seconds > 10", m.now))) > 0 {
			break
		}
	}
	m.expect("without backups", long, "SampoBackupIsOld", "SampoCertificateExpires")
}

// certificateForADay returns a file with a self-signed certificate and its key.
func certificateForADay(directory string) string {
	key := must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotAfter: time.Now().Add(24 * time.Hour), NotBefore: time.Now()}
	template.Subject.CommonName = "m1"
	text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE",
		Bytes: must(x509.CreateCertificate(rand.Reader, template, template, key.Public(), key))})
	text = append(text, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: must(x509.MarshalPKCS8PrivateKey(key))})...)
	path := filepath.Join(directory, "peer.pem")
	return must(path, os.WriteFile(path, text, 0o600))
}

// expectDashboard checks that each query of the Grafana dashboard has a result, and that real members have each metric
// in it, with the labels by which it is grouped.
func (m *monitor) expectDashboard() {
	var dashboard struct {
		Panels []struct {
			Title   string
			Targets []struct{ Expr string }
		}
	}
	if err := json.Unmarshal(must(os.ReadFile(monitoring+"dashboard.json")), &dashboard); err != nil || len(dashboard.Panels) == 0 {
		m.t.Fatalf("the dashboard has no panels: %v", err)
	}
	variables := strings.NewReplacer("$job", "etcd", "$__rate_interval", "1h", " > 0", "")
	for _, panel := range dashboard.Panels {
		for _, target := range panel.Targets {
			series, err := m.query(m.t.Context(), variables.Replace(target.Expr), m.now)
			if err != nil || len(series) == 0 {
				m.t.Errorf("%s: %s has no result: %v", panel.Title, target.Expr, err)
			} else if strings.HasPrefix(target.Expr, "sum by") && series[0].Metric.IsEmpty() {
				m.t.Errorf("%s: no series has the label of %s", panel.Title, target.Expr)
			}
		}
	}
}
