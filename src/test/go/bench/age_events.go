package main

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"math/rand"
	"net/http"
	"strings"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/types/known/emptypb"
)

// An eventKind is something that happens to a cluster again and again, and leaves its live data as they were.
type eventKind struct {
	name  string
	aDay  float64 // in an ordinary cluster
	inAge int
	run   func(name string, count int) // nil if the events are a part of others
}

const (
	ageWrites       = "writes of 2 kB"
	ageCompactions  = "compactions"
	ageBackups      = "backups"
	ageReplacements = "replaced members"
	ageRequests     = "small puts, each with a read"
	ageJavaRequests = "Java clients: puts, each with a read"
	passingPrefix   = "/passing/" // of keys that are deleted again
	javaPrefix      = "/java/"    // the same, unless an attempt fails
)

func (l *life) eventKinds() []eventKind {
	by := func(workers int, step func(context.Context, int) error) func(string, int) {
		return func(name string, count int) { l.repeat(name, count, workers, step) }
	}
	java := func(verb string) func(string, int) {
		return by(8, func(ctx context.Context, n int) error {
			return l.applications[n%2].call(ctx, verb, fmt.Sprint(javaPrefix, rand.Int()), nil)
		})
	}
	const minutes, fillingWrites = 24 * 60, 60_000
	return []eventKind{
		{ageWrites, 5 * 60 * minutes, fillingWrites, func(name string, count int) {
			l.repeat(name, max(count, l.filling(fillingWrites)), 128, l.write)
		}},
		{ageRequests, 5 * 60 * minutes, 30_000, by(64, l.putAndRead)},
		{ageCompactions, minutes / 5, 0, nil},
		{"connections", minutes, 500, by(2, l.openConnection)},
		{"abandoned calls", 240, 1000, by(4, l.abandonCall)},
		{"abandoned streams", minutes, 4000, by(8, func(ctx context.Context, n int) error { return openStream(ctx, l.clients[n%2], n) })},
		{"watchers", 10 * minutes, 15_000, by(8, func(ctx context.Context, n int) error { return watchBriefly(ctx, l.clients[n%2], n) })},
		{"leases", minutes, 5000, by(32, l.useLease)},
		{"logins", minutes, 2000, by(8, func(ctx context.Context, n int) error { return errorOf(l.login(ctx, n, "root")) })},
		{"users, each with a role", 1, 100, by(2, l.addAndDeleteUser)},
		{"elections", 1, 210, l.changeLeaders},
		{ageReplacements, 1.0 / 90, 0, nil},
		{ageBackups, 12, 10, by(1, l.saveBackup)},
		{"renewed certificates", 1.0 / 60, 10, by(1, l.renewCertificate)},
		{"killed Java clients", 1, 20, l.killJavaClients},
		{ageJavaRequests, 10 * minutes, 0, nil},
		{"Java clients: watches", minutes, 1000, java("watch")},
		{"Java clients: sessions with locks", minutes, 400, java("recipes")},
	}
}

func passingKey(n int) string { return fmt.Sprintf("%s%x/key", passingPrefix, n) }

// ignoring is for the failure of a retry whose first attempt has had its effect.
func ignoring(harmless, err error) error {
	if errors.Is(err, harmless) {
		return nil
	}
	return err
}

var liveValues = sync.OnceValue(func() (values []string) {
	random := rand.New(rand.NewSource(1))
	for range liveKeys {
		values = append(values, newValue(random, liveValueBytes))
	}
	return values
})

func (l *life) write(ctx context.Context, n int) error {
	const history = 2000
	response, err := l.clients[n%2].Put(ctx, podKey(n%liveKeys), liveValues()[n%liveKeys])
	if err != nil || n%history != 0 {
		return err
	}
	return l.compact(ctx, response.Header.Revision-history)
}

func (l *life) compact(ctx context.Context, revision int64, options ...clientv3.CompactOption) error {
	_, err := l.clients[0].Compact(ctx, revision, options...)
	if err == nil {
		l.count(ageCompactions, 1)
	}
	return ignoring(rpctypes.ErrCompacted, err)
}

func (l *life) putAndRead(ctx context.Context, n int) error {
	return errors.Join(errorOf(l.clients[n%2].Put(ctx, "/small", "value")), errorOf(l.clients[n%2].Get(ctx, podKey(n/2%liveKeys))))
}

// web sends a request on a connection of its own, and closes that after the head of the response.
func (l *life) web(ctx context.Context, method, url, token, body string) error {
	request := checked(http.NewRequestWithContext(ctx, method, url, strings.NewReader(body)))
	if token != "" {
		request.Header.Set("Authorization", token)
	}
	response, err := (&http.Transport{TLSClientConfig: l.authority.anonymous, DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", url, response.Status)
	}
	return nil
}

// openConnection opens a connection of HTTP or gRPC, and closes it with its streams still open.
func (l *life) openConnection(ctx context.Context, n int) error {
	m := l.elders[n%2]
	switch n / 2 % 8 {
	case 0:
		return l.web(ctx, "GET", m.endpoint+"/metrics", "", "")
	case 1:
		token, err := l.login(ctx, n, "root")
		if err != nil {
			return err
		}
		return l.web(ctx, "POST", m.endpoint+"/v3/watch", token, `{"create_request":{"key":"a2V5"}}`)
	}
	client := l.connect(m)
	defer client.Close()
	return errors.Join(openStream(ctx, client, n), openStream(ctx, client, n+2))
}

// openStream leaves a stream of watchers or of keep-alives open until the context ends.
func openStream(ctx context.Context, client *clientv3.Client, n int) error {
	if n/2%2 == 0 {
		return watchBriefly(ownStream(ctx, n), client, n)
	}
	renewals, err := pb.NewLeaseClient(client.ActiveConnection()).LeaseKeepAlive(ctx)
	if err != nil {
		return err
	}
	return errors.Join(renewals.Send(&pb.LeaseKeepAliveRequest{ID: int64(n)}), errorOf(renewals.Recv()))
}

// ownStream relies on etcd's client, which shares a stream among the watchers with equal metadata.
func ownStream(ctx context.Context, n int) context.Context {
	return metadata.AppendToOutgoingContext(ctx, "stream", fmt.Sprint(n))
}

// watchBriefly creates a watcher of a key or a prefix, which is cancelled when the context ends.
func watchBriefly(ctx context.Context, client *clientv3.Client, n int) error {
	options := []clientv3.OpOption{clientv3.WithCreatedNotify(), clientv3.WithPrefix()}
	response := <-client.Watch(ctx, passingKey(n), options[:1+n/4%2]...)
	if !response.Created {
		return fmt.Errorf("no watcher was created: %v", response.Err())
	}
	return response.Err()
}

// abandonCall gives up a large call at a random moment.
func (l *life) abandonCall(ctx context.Context, n int) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	time.AfterFunc(time.Duration(rand.Intn(20_000))*time.Microsecond, cancel)
	client, list := l.clients[n%2], clientv3.OpGet(podsBegin, clientv3.WithPrefix(), clientv3.WithLimit(500))
	switch kind := n / 2 % 10; {
	case kind == 0:
		_, _ = pb.NewMaintenanceClient(client.ActiveConnection()).Snapshot(ctx, &pb.SnapshotRequest{})
		<-ctx.Done()
	case kind < 4:
		_, _ = client.Do(ctx, list)
	case kind < 7:
		_, _ = client.Txn(ctx).Then(clientv3.OpPut("/small", "value"), list).Commit()
	default:
		_, _ = client.Put(ctx, "/small", string(megabyte[:100_000]), clientv3.WithPrevKV())
	}
	return nil
}

// useLease revokes half of the leases, and lets the others expire.
func (l *life) useLease(ctx context.Context, n int) error {
	client := l.clients[n%2]
	lease, err := client.Grant(ctx, 5)
	if err != nil {
		return err
	}
	err = errors.Join(errorOf(client.Put(ctx, passingKey(n), "", clientv3.WithLease(lease.ID))), errorOf(client.KeepAliveOnce(ctx, lease.ID)))
	if err != nil || n/2%2 == 0 {
		return err
	}
	return errorOf(client.Revoke(ctx, lease.ID))
}

// login returns a token that it has used once.
func (l *life) login(ctx context.Context, n int, user string) (string, error) {
	response, err := l.clients[n%2].Authenticate(ctx, user, agePassword)
	if err != nil {
		return "", err
	}
	ctx = metadata.AppendToOutgoingContext(ctx, rpctypes.TokenFieldNameGRPC, response.Token)
	return response.Token, errorOf(l.clients[n%2].Get(ctx, passingKey(n)))
}

func (l *life) addAndDeleteUser(ctx context.Context, n int) error {
	client, name := l.clients[n%2], fmt.Sprint("tenant-", n)
	return cmp.Or(
		ignoring(rpctypes.ErrRoleAlreadyExist, errorOf(client.RoleAdd(ctx, name))),
		errorOf(client.RoleGrantPermission(ctx, name, passingKey(n), "", clientv3.PermissionType(clientv3.PermRead))),
		ignoring(rpctypes.ErrUserAlreadyExist, errorOf(client.UserAdd(ctx, name, agePassword))),
		errorOf(client.UserGrantRole(ctx, name, name)),
		errorOf(l.login(ctx, n, name)),
		errorOf(client.UserDelete(ctx, name)),
		errorOf(client.RoleDelete(ctx, name)))
}

// changeLeaders replaces a member, and then transfers the leadership between the elders.
func (l *life) changeLeaders(name string, count int) {
	before := l.header().RaftTerm
	l.replaceThird()
	l.count(ageReplacements, 1)
	l.repeat("leadership transfers", count, 1, func(ctx context.Context, n int) error { return l.lead(ctx, l.elders[n%2]) })
	l.count(name, int(l.header().RaftTerm-before))
}

// saveBackup does what "sampo snapshot now" does. The numbers are fields of SaveBackupRequest and SaveBackupResponse.
func (l *life) saveBackup(ctx context.Context, n int) error {
	const askedTicket, ticket, file, failure = 1, 2, 4, 5
	for request := new(emptypb.Empty); ; time.Sleep(50 * time.Millisecond) {
		var response emptypb.Empty
		if err := l.clients[n%2].ActiveConnection().Invoke(ctx, "/sampo.history.History/SaveBackup", request, &response); err != nil {
			return err
		}
		for rest := response.ProtoReflect().GetUnknown(); len(rest) > 0; {
			field, kind, length := protowire.ConsumeField(rest)
			switch value := rest[protowire.SizeTag(field):length]; field {
			case ticket:
				request.ProtoReflect().SetUnknown(append(protowire.AppendTag(nil, askedTicket, kind), value...))
			case file:
				return nil
			case failure:
				text, _ := protowire.ConsumeString(value)
				return errors.New(text)
			}
			rest = rest[length:]
		}
	}
}

// renewCertificate waits until the elders present a new certificate.
func (l *life) renewCertificate(ctx context.Context, _ int) error {
	certificate := l.authority.renew()
	for _, m := range l.elders {
		for presented := []byte(nil); !bytes.Equal(presented, certificate); time.Sleep(500 * time.Millisecond) {
			connection, err := (&tls.Dialer{Config: l.authority.root}).DialContext(ctx, "tcp", strings.TrimPrefix(m.endpoint, "https://"))
			if err != nil {
				return err
			}
			presented = connection.(*tls.Conn).ConnectionState().PeerCertificates[0].Raw
			_ = connection.Close()
		}
	}
	return nil
}

// killJavaClients kills processes with up to 20 clients, each of which has a watch, a session and a lock.
func (l *life) killJavaClients(name string, count int) {
	for ; count > 0; count -= 20 {
		process := l.startJava("killed")
		l.repeat(name, min(count, 20), 2, func(ctx context.Context, n int) error {
			return l.openJava(process, n)(ctx, "hold", passingKey(rand.Int()), nil)
		})
		l.stop(process.member)
	}
}
