package links

import (
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func tcpPacket(size int, port, flags byte) []byte {
	ip := make([]byte, size)
	ip[0], ip[9], ip[21], ip[33] = 0x45, syscall.IPPROTO_TCP, port, flags
	return ip
}

func TestALimitedLinkSendsOnePacketAfterTheOtherAndDropsWhatItCannotQueue(t *testing.T) {
	way, now := direction{Link: Link{Delay: time.Second, BitsPerSecond: 200_000}}, time.Now()
	var arrivals []time.Duration
	for range 5 {
		if due, passes := way.admit(tcpPacket(1000, 1, 0), now); passes {
			arrivals = append(arrivals, due.Sub(now)/time.Millisecond)
		}
	}
	assert.Equal(t, []time.Duration{1040, 1080, 1120}, arrivals)
}

func TestAFirewallWithoutStatePassesOnlyNewConnections(t *testing.T) {
	way := direction{Link: Link{OnlyNew: true}, opened: map[uint32]bool{}}
	passes := func(port, flags byte) bool {
		_, passes := way.admit(tcpPacket(40, port, flags), time.Now())
		return passes
	}
	assert.Equal(t, []bool{false, true, true, false}, []bool{passes(1, 0), passes(2, 0x02), passes(2, 0), passes(1, 0)})
}

func TestFiltersDropOnlyLargePacketsAndThoseToTheBlockedPort(t *testing.T) {
	way := direction{Link: Link{MaxBytes: 1400, BlockedPort: 80}}
	passes := func(size int, from, to byte) bool {
		ip := tcpPacket(size, from, 0)
		ip[23] = to
		_, passes := way.admit(ip, time.Now())
		return passes
	}
	assert.Equal(t, []bool{true, false, false}, []bool{passes(1400, 80, 1), passes(1401, 80, 1), passes(40, 1, 80)})
}
