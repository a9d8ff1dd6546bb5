package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// A host is a process with clients of another language. It runs concurrent calls, which it reads as lines:
//
//	CALL CLIENT open ENDPOINT,ENDPOINT [PASSWORD]
//	CALL CLIENT VERB ARGUMENT
//
// The verbs are those of a caller. For each call it writes any number of "CALL value TEXT", and then "CALL ok" or
// "CALL failed TEXT". The rates, the clock and the counting stay here, and so are the same for all libraries.
type host struct {
	in     io.Writer
	last   atomic.Int64
	calls  sync.Map // of hostedCall
	exited chan struct{}
}

type hostedCall struct {
	emit func(string)
	done chan error
}

func newHost(in io.Writer, out io.Reader) *host {
	h := &host{in: in, exited: make(chan struct{})}
	go func() {
		defer close(h.exited)
		for lines := bufio.NewScanner(out); lines.Scan(); {
			h.receive(lines.Text())
		}
	}()
	return h
}

func (h *host) receive(line string) {
	id, rest, _ := strings.Cut(line, " ")
	found, waits := h.calls.Load(id)
	if !waits { // the call has timed out, or a library has written to standard output
		return
	}
	switch kind, text, _ := strings.Cut(rest, " "); kind {
	case "value":
		found.(hostedCall).emit(text)
	case "ok":
		found.(hostedCall).done <- nil
	case "failed":
		found.(hostedCall).done <- errors.New(text)
	}
}

func (h *host) connector(name string, endpoints []string, password string) connector {
	call := func(ctx context.Context, verb, argument string, emit func(string)) error {
		id, done := fmt.Sprint(h.last.Add(1)), make(chan error, 1)
		h.calls.Store(id, hostedCall{emit, done})
		defer h.calls.Delete(id)
		if _, err := fmt.Fprintln(h.in, id, name, verb, argument); err != nil {
			return err
		}
		select {
		case err := <-done:
			return err
		case <-h.exited:
			return errors.New("the client's process has exited")
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return func(life context.Context) (caller, error) {
		ctx, cancel := context.WithTimeout(life, 30*time.Second)
		defer cancel()
		return call, call(ctx, "open", strings.Join(endpoints, ",")+" "+password, nil)
	}
}
