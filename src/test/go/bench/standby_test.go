package main

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	productionSettings = `name: m$N
data-dir: /var/lib/sampo/data
initial-cluster: m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380,m3=http://10.0.0.3:2380
initial-cluster-state: auto
initial-advertise-peer-urls: http://10.0.0.$N:2380
listen-peer-urls: http://10.0.0.$N:2380
peer-secret-file: ../peer-secret
advertise-client-urls: https://10.0.0.$N:2379
listen-client-urls: https://10.0.0.$N:2379
client-transport-security:
  cert-file: /etc/sampo/cert.pem
  key-file: /etc/sampo/key.pem
  trusted-ca-file: /etc/sampo/ca.pem
  client-cert-auth: true
backup-dir: /var/lib/sampo/backups
backup-continuous: true
auto-restore: true
`
	administrator = "export ETCDCTL_ENDPOINTS=https://10.0.0.1:2379 ETCDCTL_CACERT=ca.pem ETCDCTL_CERT=root.pem ETCDCTL_KEY=key.pem\n"
	atFirstSite   = "seq 3 | xargs -P 3 -I % ssh root@10.0.0.% "
)

// startStandby returns the guide with its four members, and a client of the standby.
func startStandby(t *testing.T) (*guide, *clientv3.Client) {
	g := newGuide(t, "guides/standby.md")
	check(os.WriteFile(g.file("peer-secret"), []byte(strings.Repeat("0123456789abcdef", 4)), 0o600))
	for n := 1; n <= 3; n++ {
		g.configure(n, "sampo", productionSettings)
	}
	g.configure(4, "sampo", strings.Replace(productionSettings, "m1=", "m4=http://10.0.0.4:2380,m1=", 1)+g.block("Adding the standby", "yaml"))
	g.run(atFirstSite + "systemctl enable --now sampo")
	g.enableAuthentication(g.connect(1))
	g.run(administrator + g.block("Adding the standby", "") + "ssh root@10.0.0.4 systemctl enable --now sampo")
	standby := g.connect(4)
	checked(standby.Put(t.Context(), "early", ""))
	require.True(t, checked(standby.Status(t.Context(), g.endpoint(4))).IsLearner)
	return g, standby
}

func TestASwitchoverToTheStandbyLosesNoWriteEventOrLock(t *testing.T) {
	g, standby := startStandby(t)
	client := g.connect(1, 2, 3, 4)
	keys, passLock := g.witnessKeys(client), g.queueAtLock(client, 3)
	g.run(administrator + g.block("A planned switchover", ""))
	keys.verify()
	passLock()
	require.Len(t, checked(standby.MemberList(t.Context())).Members, 1)
}

func TestAStandbyThatLagsContinuesAboveTheRevisionsOfTheLostSite(t *testing.T) {
	g, standby := startStandby(t)
	ctx, first := t.Context(), g.connect(1)
	g.run("ssh root@10.0.0.4 systemctl disable --now sampo")
	lost := checked(first.Put(ctx, "lost", "")).Header.Revision
	g.run(atFirstSite + "systemctl kill --signal=KILL sampo")
	// Without a leader, it never reports that it is ready.
	go func() { _ = g.systemctl(g.address(4), "enable --now", "sampo") }()
	g.await("the standby has no leader", func() bool {
		status, err := standby.Status(ctx, g.endpoint(4))
		return err == nil && status.Leader == 0
	})
	g.run(administrator + g.block("The first site is lost", ""))
	standby = g.connect(4)
	require.Greater(t, checked(standby.Put(ctx, "late", "")).Header.Revision, lost)
	require.EqualValues(t, 1, checked(standby.Get(ctx, "early")).Count)
	require.Zero(t, checked(standby.Get(ctx, "lost")).Count)
	resumed := <-standby.Watch(ctx, "late", clientv3.WithRev(lost+1))
	require.ErrorIs(t, resumed.Err(), rpctypes.ErrCompacted)
}
