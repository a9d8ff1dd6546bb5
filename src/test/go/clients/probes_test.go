package clients

import (
	"bytes"
	"context"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"

	"sampo/test/members"
)

// frameCounts has the HTTP/2 frames by which grpc-go probes its bandwidth, and by which it enlarges its window.
type frameCounts struct{ probes, enlargements atomic.Int64 }

type countingConnection struct {
	net.Conn
	*frameCounts
}

func (c countingConnection) Write(frames []byte) (int, error) {
	const ping, newWindow = "\x00\x00\x08\x06\x00\x00\x00\x00\x00", "\x00\x00\x06\x04\x00\x00\x00\x00\x00\x00\x04"
	c.probes.Add(int64(bytes.Count(frames, []byte(ping))))
	c.enlargements.Add(int64(bytes.Count(frames, []byte(newWindow))))
	return c.Conn.Write(frames)
}

// Only the real client shows that a member recognizes its probes, and that a late acknowledgement does no harm.
func TestSmallResponsesCauseFewProbesAndLargeOnesStillEnlargeTheWindow(t *testing.T) {
	var counts frameCounts
	config := members.Config(members.Start(t, 1).Endpoints()...)
	config.DialKeepAliveTime, config.DialKeepAliveTimeout = 0, 0
	config.DialOptions = []grpc.DialOption{grpc.WithContextDialer(func(ctx context.Context, address string) (net.Conn, error) {
		connection, err := new(net.Dialer).DialContext(ctx, "tcp", address)
		return countingConnection{connection, &counts}, err
	})}
	client, err := clientv3.New(config)
	require.NoError(t, err)
	defer client.Close()
	get := func() {
		_, err := client.Get(t.Context(), "key")
		require.NoError(t, err)
	}

	begun := time.Now()
	for range 100 {
		get()
	}
	require.Positive(t, counts.probes.Load())
	require.LessOrEqual(t, float64(counts.probes.Load()), 13+time.Since(begun).Seconds()/2, "ten probes, then one in 2 s")
	require.Zero(t, counts.enlargements.Load())

	_, err = client.Put(t.Context(), "key", strings.Repeat("v", 1<<20))
	require.NoError(t, err)
	for attempt := 0; counts.enlargements.Load() == 0; attempt++ {
		require.Less(t, attempt, 100, "the window has not grown")
		get()
	}
}
