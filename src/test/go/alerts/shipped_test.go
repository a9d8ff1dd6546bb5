package alerts

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"log/slog"
	"math/big"
	"os"
	"path/filepath"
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

// The other alerts fire in alerts_test.go and in torture.DiagnosisMatrixTest.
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
	// Whether the member has looked at its directory since is a matter of time.
	m.undecided = append(m.undecided, "SampoBackupDeletionFails", "SampoBackupNotRestorable")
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
