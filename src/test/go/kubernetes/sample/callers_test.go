package sample

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

const counters = 12

// Each request has a new connection, so that the Service chooses among all pods. The sample gives a request up after 15 s.
var client = &http.Client{Timeout: 20 * time.Second, Transport: &http.Transport{DisableKeepAlives: true}}

func call(method, url string) (string, error) {
	request, err := http.NewRequest(method, url, nil)
	if err != nil {
		return "", err
	}
	response, err := client.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s %s: %s: %s", method, url, response.Status, body)
	}
	return strings.TrimSpace(string(body)), err
}

// A counter is what the callers know of one entity. A failed increment may take effect, but at most once.
type counter struct {
	name string

	lock         sync.Mutex
	sent         int
	highest      int
	acknowledged map[int]bool
}

// increment returns the failure of the request. A wrong value fails the test.
func (c *counter) increment(t *testing.T, address string) error {
	c.lock.Lock()
	c.sent++
	before := c.highest
	c.lock.Unlock()
	body, err := call(http.MethodPost, "http://"+address+"/counters/"+c.name)
	if err != nil {
		return err
	}
	value, err := strconv.Atoi(body)
	c.lock.Lock()
	defer c.lock.Unlock()
	assert.NoError(t, err)
	assert.Greater(t, value, before, "%s has lost an acknowledged increment", c.name)
	assert.False(t, c.acknowledged[value], "%s has acknowledged %d twice", c.name, value)
	assert.LessOrEqual(t, value, c.sent, "%s has repeated an increment", c.name)
	c.acknowledged[value], c.highest = true, max(c.highest, value)
	return nil
}

// A tally has the outcomes of the callers' requests during one step.
type tally struct {
	lock     sync.Mutex
	requests int
	failures []error
	slowest  time.Duration // of those that have succeeded
}

func (t *tally) measure(request func() error) {
	begun := time.Now()
	err := request()
	t.lock.Lock()
	defer t.lock.Unlock()
	if t.requests++; err != nil {
		t.failures = append(t.failures, err)
	} else {
		t.slowest = max(t.slowest, time.Since(begun))
	}
}

func (t *tally) failedShare() float64 {
	t.lock.Lock()
	defer t.lock.Unlock()
	return float64(len(t.failures)) / float64(t.requests)
}

// take describes the outcomes, and begins anew.
func (t *tally) take() string {
	t.lock.Lock()
	defer t.lock.Unlock()
	text := fmt.Sprintf("%d of %d requests failed, the slowest other took %.1f s", len(t.failures), t.requests, t.slowest.Seconds())
	for _, failure := range t.failures[:min(len(t.failures), 5)] {
		text += fmt.Sprintf("\n%.200s", strings.TrimSpace(failure.Error()))
	}
	t.requests, t.failures, t.slowest = 0, nil, 0
	return text
}

// startCallers starts two callers for each counter, and one for the singleton. None retries.
func (s *shop) startCallers() {
	service := s.kubectl("get", "service", "shop", "-o", "jsonpath={.spec.clusterIP}")
	requests := []func() error{func() error {
		_, err := call(http.MethodGet, "http://"+service+"/reporter")
		return err
	}}
	for _, c := range s.counters {
		increment := func() error { return c.increment(s.t, service) }
		requests = append(requests, increment, increment)
	}
	ctx, cancel := context.WithCancel(context.Background())
	var callers sync.WaitGroup
	for i, request := range requests {
		callers.Go(func() {
			// Their intervals differ, so that the requests do not all come at once.
			pace := time.NewTicker(time.Duration(900+8*i) * time.Millisecond)
			defer pace.Stop()
			for ; ctx.Err() == nil; <-pace.C {
				s.tally.measure(request)
			}
		})
	}
	s.t.Cleanup(func() { cancel(); callers.Wait() })
}
