// Package kubeadm follows docs/start/kubeadm.md with the real kubeadm, kubelet and containerd, while a client writes to an API
// server. After each step every node must run the expected store, and have every acknowledged write. src/test/sh/kubernetes builds
// the images and runs it. src/test/resources/kubeadm-node has stand-ins for ssh, systemctl and crictl.
//
// The images are built from the programs, not pulled, and the next version of Sampo is the same image with another tag. The
// clusters have no add-ons, their controllers hold no elections, and kubeadm ignores its checks of the kernel and the hardware.
//
// With -test.short, as in "ops/test --stage kubernetes", the test only creates a cluster, upgrades Sampo, and adds and
// resets a node. A release runs all steps.
package kubeadm

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

var (
	sampo     = store{"registry.example/sampo/etcd:100.7.0\n", "/var/lib/etcd/sampo", true}
	nextSampo = store{"registry.example/sampo/etcd:100.8.0\n", "/var/lib/etcd/sampo", true}
	etcd      = store{"registry.k8s.io/etcd:", "/var/lib/etcd", false}
)

func TestANewClusterIsUpgradedAndGrows(t *testing.T) {
	s := newSite(t, 2, "CURRENT")
	s.step("init", sampo, func() { s.create(s.blocks("A new cluster")[0]) })
	s.step("upgrade Sampo", nextSampo, func() { upgradeSampo(s) })
	s.step("join", nextSampo, func() {
		addNextImage(s, "m2")
		s.join("m2")
	})
	require.Regexp(t, `etcd-peer .* etcd-ca .*\netcd-server .* etcd-ca`, s.run("m2", "kubeadm certs check-expiration"))
	s.run("m2", "kubeadm certs renew all")
	s.step("reset", nextSampo, func() {
		s.run("m2", "kubeadm reset --force")
		s.nodes = s.nodes[:1]
	})
}

func TestTheNextKubernetesKeepsSampo(t *testing.T) {
	needsFullRun(t)
	s := newSite(t, 2, "PREVIOUS")
	s.step("init", sampo, func() { s.create(s.blocks("A new cluster")[0]) })
	s.step("upgrade Kubernetes", sampo, func() {
		const certificate = "cat /etc/kubernetes/pki/etcd/server.crt"
		old := s.run("m1", certificate)
		s.install("CURRENT")
		s.run("m1", s.blocks("Upgrading Kubernetes")[0])
		require.Contains(t, s.run("m1", curl+"https://m1:6443/version"), `"minor": "34"`)
		require.NotEqual(t, old, s.run("m1", certificate))
	})
	s.step("join", sampo, func() { s.join("m2") })
}

func TestSampoOutlastsMistakes(t *testing.T) {
	needsFullRun(t)
	s := newSite(t, 1, "CURRENT")
	s.step("init", sampo, func() { s.create(s.blocks("A new cluster")[0]) })
	s.step("upgrade without the image in the settings", sampo, func() {
		said := s.run("m1", s.prepared(`configure '"imageRepository": null, "imageTag": null' &&`+"\n"+
			s.blocks("Upgrading Kubernetes")[0]))
		require.Contains(t, said, "Skipping etcd upgrade")
	})
	s.step("upgrade to an image that cannot start", sampo, func() {
		s.run("m1", s.prepared(`configure '"imageRepository": "registry.example/sampo", "imageTag": "100.9.0"' &&
			ctr --namespace k8s.io images tag localhost/pause:test registry.example/sampo/etcd:100.9.0 &&
			printf '%s\n' 'apiVersion: kubeadm.k8s.io/v1beta4' 'kind: UpgradeConfiguration' 'timeouts: {upgradeManifests: 30s}' >upgrade.yaml`))
		said, err := s.try("m1", "kubeadm upgrade node phase control-plane --config upgrade.yaml")
		require.Error(t, err, said)
		require.Contains(t, said, "Etcd was rolled back and is now available")
	})
	// kubeadm copies the data back only if the member stays away for minutes. This is its command for that.
	s.step("roll the data back, and upgrade Sampo", nextSampo, func() {
		s.run("m1", "cp -r /etc/kubernetes/tmp/kubeadm-backup-etcd-* /var/lib/etcd/sampo")
		upgradeSampo(s)
	})
}

func TestOneNodeMoves(t *testing.T) {
	s := siteWithEtcd(t, 1)
	s.step("abort a move", etcd, func() {
		untilSwitch, _, found := strings.Cut(s.blocks("Moving an existing cluster")[0], " &&\neach 'mv etcd.next")
		require.True(t, found)
		s.run("m1", s.prepared(untilSwitch+" &&\n"+s.blocks("Abort")[0]))
		s.run("m1", "rm -r /var/lib/etcd/sampo")
	})
	s.step("move", sampo, func() { s.run("m1", s.prepared(s.blocks("Moving an existing cluster")[0])) })
	s.step("upgrade Kubernetes", sampo, func() { s.run("m1", s.blocks("Upgrading Kubernetes")[0]) })
	s.step("back to etcd", etcd, func() { s.run("m1", s.prepared(s.blocks("Back to etcd")[0])) })
	s.step("upgrade Kubernetes with etcd", etcd, func() { s.run("m1", s.blocks("Upgrading Kubernetes")[0]) })
}

func TestThreeNodesMove(t *testing.T) {
	s := siteWithEtcd(t, 3)
	s.step("join two", etcd, func() { s.join("m2"); s.join("m3") })
	s.step("move", sampo, func() { s.run("m1", s.prepared(s.blocks("Moving an existing cluster")[0])) })
	s.step("upgrade Sampo", nextSampo, func() { upgradeSampo(s) })
	s.step("back to etcd", etcd, func() { s.run("m1", s.prepared(s.blocks("Back to etcd")[0])) })
}

// addNextImage gives Sampo's image the tag of the next version too.
func addNextImage(s *site, machine string) {
	s.run(machine, "ctr --namespace k8s.io images tag "+strings.TrimSpace(sampo.image)+" "+nextSampo.image)
}

func upgradeSampo(s *site) {
	for _, node := range s.nodes {
		addNextImage(s, node)
	}
	said := s.run("m1", s.prepared(s.blocks("Upgrading Sampo")[0]))
	require.Equal(s.t, len(s.nodes), strings.Count(said, `Component "etcd" upgraded successfully!`), said)
}

func siteWithEtcd(t *testing.T, machines int) *site {
	needsFullRun(t)
	if _, err := os.Stat("images/etcd-test.tar"); err != nil {
		t.Skip("needs etcd in target/test-tools, which the stage tools builds")
	}
	s := newSite(t, machines, "CURRENT")
	withoutSampo, _, found := strings.Cut(s.blocks("A new cluster")[0], "    imageRepository:")
	require.True(t, found)
	s.step("init with etcd", etcd, func() { s.create(withoutSampo) })
	return s
}

func needsFullRun(t *testing.T) {
	if testing.Short() {
		t.Skip("only in the full run")
	}
}
