package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	leaseSeconds = 10
	cycleTimeout = time.Minute // Patroni ends a cycle by its own timeouts
)

// An application uses one client: it makes requests, follows a watch and holds a lease.
type application struct {
	trial       *trial
	library     library
	route       string
	connect     connector
	unavailable string // the reason why it does not run at all

	call         caller
	life         context.Context
	close        context.CancelFunc
	watch, lease *stream

	// The results of the current fault.
	samples []sample
	cell    cell
}

// A stream is a running call with its last value: the tick of a watch, or the ID of a lease.
type stream struct {
	value atomic.Int64
	end   atomic.Pointer[string]
}

func (a *application) name() string { return a.library.name + "-" + a.route }

// request makes a put or a linearizable read, at random because clients take their endpoints in turn.
func (a *application) request() sample {
	one, timeout := sample{began: time.Now(), verb: []string{"put", "get"}[rand.IntN(2)]}, requestTimeout
	if a.library.cycles {
		one.verb, timeout = "cycle", cycleTimeout
	}
	ctx, cancel := context.WithTimeout(a.life, timeout)
	defer cancel()
	if err := a.call(ctx, one.verb, a.name(), nil); err != nil {
		one.failure = err.Error()
	}
	one.took = time.Since(one.began)
	return one
}

// open starts a stream, and waits for its first value.
func (a *application) open(verb, argument string) (*stream, error) {
	s, call, life := &stream{}, a.call, a.life
	go func() {
		err := call(life, verb, argument, func(value string) {
			number, err := strconv.ParseInt(value, 10, 64)
			check(err)
			s.value.Store(number)
		})
		s.end.Store(new(fmt.Sprintf("the %s ended: %v", verb, err)))
	}()
	for deadline := time.Now().Add(requestTimeout); s.value.Load() == 0; time.Sleep(50 * time.Millisecond) {
		if end := s.end.Load(); end != nil {
			return nil, errors.New(*end)
		}
		if time.Now().After(deadline) {
			return nil, fmt.Errorf("the %s did not begin", verb)
		}
	}
	return s, nil
}

// prepare replaces what the last fault has broken, so that no harm counts twice. A client that works is kept.
func (a *application) prepare(attempts int) {
	a.samples, a.cell = nil, cell{Client: a.library.name, Route: a.route, Rate: a.trial.Rate}
	if a.route == newClient {
		a.call = nil
	}
	for err := a.restore(); err != nil; err = a.restore() {
		a.trial.say("%s does not work, and is opened again: %.200v", a.name(), err)
		a.call = nil
		if attempts--; attempts == 0 {
			a.cell.NotRun = fmt.Sprintf("it did not work before the fault: %.200v", err)
			return
		}
	}
}

func (a *application) restore() (err error) {
	if a.call == nil {
		a.close()
		a.life, a.close = context.WithCancel(context.Background())
		a.watch, a.lease = nil, nil
		if a.call, err = a.connect(a.life); err != nil {
			return err
		}
		if err = a.probe(); err != nil {
			return err
		}
	}
	ctx, cancel := context.WithTimeout(a.life, 3*requestTimeout)
	defer cancel()
	if a.library.cycles {
		return a.call(ctx, "prefer", a.trial.endpoints(a.route)[0], nil)
	}
	if a.watch == nil || a.watch.end.Load() != nil || a.isSilent() {
		if a.watch, err = a.open("watch", tickKey); err != nil {
			return err
		}
	}
	if a.library.leases && (a.lease == nil || a.hasLostLease()) {
		offered, err := a.trial.observers[1].Grant(ctx, leaseSeconds)
		if err != nil {
			return err
		}
		if a.lease, err = a.open("lease", fmt.Sprint(int64(offered.ID))); err != nil {
			return err
		}
	}
	if a.library.name == "go" {
		return a.call(ctx, "spread", "", nil)
	}
	return nil
}

// probe fails if no request succeeds for the time of a timeout.
func (a *application) probe() error {
	for began := time.Now(); ; time.Sleep(500 * time.Millisecond) {
		if one := a.request(); one.failure == "" {
			return nil
		} else if time.Since(began) >= requestTimeout {
			return errors.New(one.failure)
		}
	}
}

// load makes requests at a fixed rate, however long they take. Only Patroni's cycles wait for each other.
func (a *application) load(ctx context.Context) {
	var lock sync.Mutex
	var requests sync.WaitGroup
	defer requests.Wait()
	interval := a.cell.interval()
	if !a.library.cycles { // these are so few that their phase would decide the result
		time.Sleep(rand.N(interval))
	}
	for pace := time.Tick(interval); ctx.Err() == nil && a.cell.NotRun == ""; {
		requests.Go(func() {
			one := a.request()
			lock.Lock()
			defer lock.Unlock()
			a.samples = append(a.samples, one)
		})
		if a.library.cycles {
			requests.Wait()
		}
		select {
		case <-pace:
		case <-ctx.Done():
		}
	}
}

func (a *application) isSilent() bool { return a.watch.value.Load() < a.trial.ticks.due.Load() }

func (a *application) noteSilence() {
	if a.watch != nil && a.isSilent() {
		a.cell.Silent = 1
	}
}

// hasLostLease says whether the lease has expired, or its client has given it up.
func (a *application) hasLostLease() (lost bool) {
	check(a.trial.members[1].await(readyWithin, func(ctx context.Context) bool {
		left, err := a.trial.observers[1].TimeToLive(ctx, clientv3.LeaseID(a.lease.value.Load()))
		lost = err == nil && left.TTL < 0
		return err == nil
	}))
	return lost || a.lease.end.Load() != nil
}

// inspect notes the harm that is left after the repair.
func (a *application) inspect() {
	if a.cell.NotRun != "" {
		return
	}
	a.noteSilence()
	if a.watch != nil && a.watch.end.Load() != nil {
		a.cell.Ended, a.cell.Silent = 1, 0
	}
	if a.lease != nil && a.hasLostLease() {
		a.cell.Expired, a.lease = 1, nil
	}
	if a.cell.Ended > 0 {
		a.cell.note(*a.watch.end.Load(), 1)
	}
	if a.probe() != nil {
		a.cell.Stuck, a.call = 1, nil
	}
}
