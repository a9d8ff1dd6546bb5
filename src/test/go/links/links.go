// Package links delays, limits and drops IP packets, so that TCP's windows, retransmissions and timeouts are those of a
// real network. It needs no netem in the kernel: the caller routes packets into a TUN device, and they come back out of
// the same device when they are due.
package links

import (
	"encoding/binary"
	"fmt"
	"math/rand"
	"net/netip"
	"os"
	"slices"
	"sync"
	"syscall"
	"time"
	"unsafe"
)

// A Link is the condition of one direction between two IPv4 addresses. The zero value passes everything at once.
type Link struct {
	Delay time.Duration
	// BitsPerSecond is 0 for no limit.
	BitsPerSecond int
	// Loss is the share of packets that are dropped, from 0 to 1.
	Loss float64
	// OnlyNew drops the packets of all TCP connections that exist already, as a firewall does that has lost its state.
	OnlyNew bool
	// MaxBytes drops larger packets without an ICMP error, as a tunnel with a wrong MTU does. It is 0 for no limit.
	MaxBytes int
	// BlockedPort drops the TCP packets to this port, unless it is 0. Connections that the other side opens work.
	BlockedPort uint16
}

// Cut drops everything, without an error for the sender.
var Cut = Link{Loss: 1}

// needsSinglePackets says whether the result would differ for the batches of up to 64 KiB that TCP hands to a device.
func (l Link) needsSinglePackets() bool {
	return l.BitsPerSecond > 0 || l.MaxBytes > 0 || (l.Loss > 0 && l.Loss < 1)
}

func (l Link) filters(ip []byte) bool {
	if l.MaxBytes > 0 && len(ip) > l.MaxBytes {
		return true
	}
	return l.BlockedPort != 0 && ip[9] == syscall.IPPROTO_TCP && binary.BigEndian.Uint16(ip[4*(ip[0]&0x0f)+2:]) == l.BlockedPort
}

const (
	// maxQueueTime is the buffer of the router before a limited link. Packets beyond it are dropped.
	maxQueueTime = 100 * time.Millisecond
	maxPackets   = 1 << 15
	// virtioHeader is the size of what precedes each packet, and describes a batch.
	virtioHeader = 10
	// batches is TUN_F_CSUM | TUN_F_TSO4.
	batches = 0x01 | 0x02
)

type packet struct {
	due   time.Time
	bytes []byte
}

// A direction is a Link with its state.
type direction struct {
	Link
	busyUntil time.Time
	opened    map[uint32]bool // the ports of the connections that have begun since the Link was set
	inFlight  chan packet
}

// admit returns the time at which an IP packet arrives, or false if it is dropped.
func (d *direction) admit(ip []byte, now time.Time) (time.Time, bool) {
	if rand.Float64() < d.Loss || d.filters(ip) || (d.OnlyNew && !d.isOfNewConnection(ip)) {
		return now, false
	}
	if d.BitsPerSecond == 0 {
		return now.Add(d.Delay), true
	}
	queued := max(0, d.busyUntil.Sub(now))
	if queued > maxQueueTime {
		return now, false
	}
	d.busyUntil = now.Add(queued + time.Duration(len(ip)*8)*time.Second/time.Duration(d.BitsPerSecond))
	return d.busyUntil.Add(d.Delay), true
}

func (d *direction) isOfNewConnection(ip []byte) bool {
	const syn = 0x02
	if ip[9] != syscall.IPPROTO_TCP {
		return true
	}
	tcp := ip[4*(ip[0]&0x0f):]
	ports := binary.BigEndian.Uint32(tcp)
	if tcp[13]&syn != 0 {
		d.opened[ports] = true
	}
	return d.opened[ports]
}

// A Device is a TUN device with its links. It is safe for concurrent use, and lives as long as the process.
type Device struct {
	fd         int
	file       *os.File
	lock       sync.Mutex
	directions map[[2]netip.Addr]*direction
}

// Open creates the device. The caller sets it up, and routes packets into it.
func Open(name string) (*Device, error) {
	fd, err := syscall.Open("/dev/net/tun", syscall.O_RDWR|syscall.O_NONBLOCK|syscall.O_CLOEXEC, 0)
	if err != nil {
		return nil, fmt.Errorf("/dev/net/tun: %w", err)
	}
	var request struct {
		name  [syscall.IFNAMSIZ]byte
		flags uint16
		_     [22]byte
	}
	copy(request.name[:], name)
	request.flags = syscall.IFF_TUN | syscall.IFF_NO_PI | syscall.IFF_VNET_HDR
	_, _, errno := syscall.Syscall(syscall.SYS_IOCTL, uintptr(fd), syscall.TUNSETIFF, uintptr(unsafe.Pointer(&request)))
	if errno != 0 {
		return nil, fmt.Errorf("the TUN device %s cannot be created: %w", name, errno)
	}
	device := &Device{fd: fd, file: os.NewFile(uintptr(fd), name), directions: map[[2]netip.Addr]*direction{}}
	device.chooseBatches()
	go device.receive()
	return device, nil
}

// Set changes a link. Packets that are in flight still arrive.
func (d *Device) Set(from, to netip.Addr, link Link) {
	d.lock.Lock()
	defer d.lock.Unlock()
	changed := d.direction(from, to)
	changed.Link, changed.opened = link, map[uint32]bool{}
	d.chooseBatches()
}

// chooseBatches accepts batches if no link minds. They take a fraction of the CPU time.
func (d *Device) chooseBatches() {
	offloads := uintptr(batches)
	for _, each := range d.directions {
		if each.needsSinglePackets() {
			offloads = 0
		}
	}
	if _, _, errno := syscall.Syscall(syscall.SYS_IOCTL, uintptr(d.fd), syscall.TUNSETOFFLOAD, offloads); errno != 0 {
		panic(errno)
	}
}

func (d *Device) direction(from, to netip.Addr) *direction {
	key := [2]netip.Addr{from, to}
	if d.directions[key] == nil {
		d.directions[key] = &direction{inFlight: make(chan packet, maxPackets)}
		go d.deliver(d.directions[key].inFlight)
	}
	return d.directions[key]
}

func (d *Device) receive() {
	buffer := make([]byte, 1<<17)
	for {
		size, err := d.file.Read(buffer)
		if err != nil {
			panic(err)
		}
		ip := buffer[virtioHeader:size]
		if version := ip[0] >> 4; version != 4 {
			continue
		}
		d.lock.Lock()
		way := d.direction(netip.AddrFrom4([4]byte(ip[12:])), netip.AddrFrom4([4]byte(ip[16:])))
		due, passes := way.admit(ip, time.Now())
		d.lock.Unlock()
		if passes && len(way.inFlight) < maxPackets {
			way.inFlight <- packet{due, slices.Clone(buffer[:size])}
		}
	}
}

func (d *Device) deliver(inFlight <-chan packet) {
	for next := range inFlight {
		time.Sleep(time.Until(next.due))
		_, _ = d.file.Write(next.bytes) // else it is lost, as packets may be
	}
}
