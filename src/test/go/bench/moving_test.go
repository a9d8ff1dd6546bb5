package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"sampo/test/members"
)

var movedKeys = flag.Int("moved-keys", 20_000, "the number of keys of 1 kB that the test of the move stores")

// startEtcd returns the guide to the move with a running etcd, and the commands that prepare its shell.
func startEtcd(t *testing.T) (*guide, *clientv3.Client, string) {
	g := newGuide(t, "start/moving.md")
	for name, tool := range map[string]string{"etcd": "go.etcd.io/etcd/server/v3", "etcdutl": "etcdutl"} {
		g.link("bin/"+name, strings.TrimSpace(string(checked(exec.Command("go", "tool", "-n", tool).Output()))))
	}
	settings := g.block("Prepare", "yaml")
	for n := 1; n <= 3; n++ {
		g.configure(n, "sampo", settings)
		g.configure(n, "etcd", strings.Replace(settings, "/var/lib/sampo/data", "/var/lib/etcd", 1))
	}
	prepare := g.block("Prepare", "")
	prepared := withoutLastLine(prepare)
	g.run(prepared + "each 'systemctl enable --now etcd'")
	client := g.connect(1, 2, 3)
	g.enableAuthentication(client)
	g.run(prepare)
	return g, client, prepared
}

func withoutLastLine(commands string) string {
	return commands[:strings.LastIndex(strings.TrimSpace(commands), "\n")+1]
}

// The move by backup goes from etcd to Sampo and back, while etcd's Go client and kube-apiserver write and watch. The test logs
// the longest pause of writes. It stands in for ssh and systemctl, so that time includes no network. To measure it:
//
//	ops/sampo version && ops/dev/aot
//	go -C src/test/go/bench test -count=1 -v -run TestAMove . -moved-keys=20000
func TestAMoveThereAndBackLosesNoWriteEventOrLock(t *testing.T) {
	install := exec.Command(members.Program(t, "dev/test-clients"))
	install.Env = append(os.Environ(), "SAMPO_CLIENTS="+apiServer)
	if output, err := install.CombinedOutput(); err != nil {
		t.Skipf("%s", output)
	}
	g, client, prepared := startEtcd(t)
	random := rand.New(rand.NewSource(1))
	for first := 0; first < *movedKeys; first += 100 {
		var puts []clientv3.Op
		for i := first; i < min(first+100, *movedKeys); i++ {
			puts = append(puts, clientv3.OpPut(fmt.Sprint("stored/", i), newValue(random, 1000)))
		}
		checked(client.Txn(t.Context()).Then(puts...).Commit())
	}
	// One endpoint, because another member of etcd may reject a token that it has not applied yet, which ends a watch.
	withPassword := checked(clientv3.New(clientv3.Config{
		Endpoints: []string{g.endpoint(1)}, TLS: g.root, Username: "root", Password: "secret", Logger: zap.NewNop()}))
	defer withPassword.Close()
	objects, keys, passLock := g.witnessObjects(), g.witnessKeys(client), g.queueAtLock(withPassword, 4)
	for _, heading := range []string{"Switch", "Back to etcd"} {
		g.run(prepared + g.block(heading, ""))
		t.Logf("%s, with %d keys: writes paused for %.1f s, through kube-apiserver for %.1f s",
			heading, *movedKeys, keys.verify().Seconds(), objects.verify().Seconds())
		passLock()
		require.EqualValues(t, *movedKeys, checked(client.Get(t.Context(), "stored/", clientv3.WithPrefix(), clientv3.WithCountOnly())).Count)
		require.True(t, checked(client.AuthStatus(t.Context())).Enabled)
		require.NoError(t, errorOf(client.Authenticate(t.Context(), "root", "secret")))
	}
}

// Each direction stops before its last line, and the old members start again, as after a reboot.
func TestAFencedClusterChangesNothingUntilTheMoveIsAborted(t *testing.T) {
	g, client, prepared := startEtcd(t)
	ctx, keys := t.Context(), g.witnessKeys(client)
	abort := func(unit, heading, abortHeading string) {
		// Sampo reports no negative TTL, so a longer lease shows when the first one is overdue.
		lease, longer := checked(client.Grant(ctx, 5)).ID, checked(client.Grant(ctx, 10)).ID
		renewing, abandon := context.WithCancel(ctx)
		defer abandon()
		checked(client.KeepAlive(renewing, lease))
		checked(client.KeepAlive(renewing, longer))
		checked(client.Put(ctx, "leased", "", clientv3.WithLease(lease)))
		g.run(prepared + withoutLastLine(g.block(heading, "")) + "each 'systemctl enable --now " + unit + "'")
		abandon()
		g.await("the lease is overdue", func() bool {
			left, err := client.TimeToLive(ctx, longer)
			return err == nil && left.TTL <= 0
		})
		for n := 1; n <= 3; n++ {
			one := g.connect(n)
			require.ErrorIs(t, errorOf(one.Put(ctx, "late", "")), rpctypes.ErrCorrupt)
			require.ErrorIs(t, errorOf(one.Delete(ctx, "leased")), rpctypes.ErrCorrupt)
			require.ErrorIs(t, errorOf(one.Grant(ctx, 60)), rpctypes.ErrCorrupt)
		}
		revision := checked(client.Get(ctx, "leased")).Header.Revision
		g.run(fmt.Sprintf(`etcdutl snapshot status %s.db -w json | grep '"revision":%d,'`, unit, revision))
		g.run(prepared + g.block(abortHeading, ""))
		keys.verify()
		g.await("the lease expires", func() bool { return checked(client.Get(ctx, "leased")).Count == 0 })
	}
	abort("etcd", "Switch", "Abort")
	g.run(prepared + g.block("Switch", ""))
	keys.verify()
	abort("sampo", "Back to etcd", "Abort the way back")
}

// Each fault is on one machine, and would have failed the switch after the fence.
func TestASwitchThatCannotSucceedStopsBeforeItHarms(t *testing.T) {
	g, client, prepared := startEtcd(t)
	ctx, settings, switching := t.Context(), g.block("Prepare", "yaml"), g.block("Switch", "")
	stops := func(commands, said string) {
		t.Helper()
		output, err := g.try(prepared + commands)
		require.Error(t, err, output)
		require.Contains(t, output, said)
	}
	g.configure(2, "sampo", settings+"initial-cluster-token: other\n")
	stops(switching, "members and token")
	g.configure(2, "sampo", strings.Replace(settings, "/var/lib/sampo/data", "/var/lib/sampo/other", 1))
	stops(switching, "m2: PROBLEM disk")
	g.configure(2, "sampo", settings)
	checked(client.Put(ctx, "unfenced", ""))

	stops(strings.Replace(switching, "--fence &&", "--fence && sampo role add late &&", 1), "> AuthRevision")
	g.run(prepared + g.block("Abort", "") + switching)
	checked(client.RoleGet(ctx, "late"))

	check(os.Remove(g.file("bin/etcdutl")))
	g.link("bin/etcdutl", "/bin/false")
	stops(g.block("Back to etcd", ""), "Snapshot saved")
	checked(client.Put(ctx, "unfenced", ""))
}

// witnessObjects starts a kube-apiserver. It would end the watch of the witness if its cache had to list again.
func (g *guide) witnessObjects() *witness {
	const path = "/api/v1/namespaces/default/configmaps"
	ctx := g.t.Context()
	k, arguments := newSmallAPIServer(g.file(apiServer), mapped([]int{1, 2, 3}, g.endpoint), time.Hour, "")
	g.t.Cleanup(runAPIServer("../../../../target/clients/bin", append(arguments,
		"--etcd-cafile="+g.file("ca.pem"), "--etcd-certfile="+g.file("root.pem"), "--etcd-keyfile="+g.file("key.pem"))))
	g.await("kube-apiserver is ready", func() bool { return k.isReady(ctx) })
	return g.startWitness(func(ctx context.Context, name string) error {
		return k.send(ctx, http.MethodPost, path, fmt.Sprintf(`{"metadata":{"name":%q},"data":{%q:%[1]q}}`, name, tickKey), nil)
	}, func(emit func(string)) error {
		return k.call(ctx, "watch", "", emit)
	}, func() (names []string) {
		var list struct {
			Items []struct{ Data map[string]string }
		}
		g.await("kube-apiserver lists", func() bool { return json.Unmarshal([]byte(k.text(path)), &list) == nil && list.Items != nil })
		for _, item := range list.Items {
			names = append(names, item.Data[tickKey])
		}
		return names
	})
}
