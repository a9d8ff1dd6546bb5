package robustness

import (
	"io"
	"net"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/tests/v3/robustness/traffic"
	"go.etcd.io/etcd/tests/v3/robustness/validate"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/emptypb"
)

// The bugs are in a gRPC proxy in front of a member, so clients, journal and validators work as in any other run.

func TestStaleReadsAreNotLinearizable(t *testing.T) {
	result, _ := runWithBug(t, "Range", requests, func(request *pb.RangeRequest) {
		if request.Revision == 0 {
			request.Revision = 1
		}
	})
	require.Equal(t, validate.Failure, result.Linearization.Status)
	require.ErrorContains(t, requireAllPassed(result), "linearization")
}

func TestLostEventsBreakWatches(t *testing.T) {
	result, withoutJournal := runWithBug(t, "Watch", responses, func(response *pb.WatchResponse) {
		response.Events = slices.DeleteFunc(response.Events, func(event *mvccpb.Event) bool {
			return event.Kv.ModRevision == someWrites/2
		})
	})
	require.ErrorContains(t, requireAllPassed(result), "watch: Failure: broke")

	// Without persisted requests, etcd's own verdict misses this bug.
	skipped := withoutJournal()
	require.NoError(t, skipped.Error())
	require.ErrorIs(t, requireAllPassed(skipped), errSkipped)
}

func TestAnIgnoredRevisionIsNotSerializable(t *testing.T) {
	result, _ := runWithBug(t, "Range", requests, func(request *pb.RangeRequest) { request.Revision = 0 })
	require.ErrorContains(t, requireAllPassed(result), "serializable: Failure")
}

type direction bool

const requests, responses direction = true, false

// runWithBug sends traffic through a proxy that changes the requests or the responses of a method.
func runWithBug[M proto.Message](t *testing.T, method string, of direction, bug func(M)) (
	result validate.RobustnessResult, withoutJournal func() validate.RobustnessResult,
) {
	c := startCluster(t, 1)
	member, err := grpc.NewClient(strings.TrimPrefix(c.Members[0].Endpoint, "http://"),
		grpc.WithTransportCredentials(insecure.NewCredentials()))
	require.NoError(t, err)
	defer member.Close()

	proxy := grpc.NewServer(grpc.UnknownServiceHandler(func(_ any, client grpc.ServerStream) error {
		called, _ := grpc.MethodFromServerStream(client)
		server, err := member.NewStream(client.Context(), &grpc.StreamDesc{ServerStreams: true, ClientStreams: true}, called)
		if err != nil {
			return err
		}
		pass := func(passed direction, receive, send func(any) error) error {
			for {
				// Empty keeps all fields as unknown ones.
				var message proto.Message = &emptypb.Empty{}
				isBuggy := passed == of && path.Base(called) == method
				if isBuggy {
					var none M
					message = none.ProtoReflect().New().Interface()
				}
				if err := receive(message); err != nil {
					return except(err, io.EOF)
				}
				if isBuggy {
					bug(message.(M))
				}
				if err := send(message); err != nil {
					return err
				}
			}
		}
		go func() {
			_ = pass(requests, client.RecvMsg, server.SendMsg)
			_ = server.CloseSend()
		}()
		return pass(responses, server.RecvMsg, client.SendMsg)
	}))
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	go proxy.Serve(listener)
	defer proxy.Stop()

	recorded := record(t, traffic.EtcdPut, []string{listener.Addr().String()}, withoutCompactions, func() {
		for range 4 {
			c.awaitWrites(t)
		}
	})
	persisted := c.stopAndReadRequests(t)
	return recorded.validate(t, persisted), func() validate.RobustnessResult { return recorded.validate(t, nil) }
}
