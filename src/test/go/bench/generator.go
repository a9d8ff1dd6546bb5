package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
)

// A report has the figures of one load, as Sampo's load generator prints them with -w json.
type report struct {
	Seconds   float64        `json:"seconds"`
	Ops       float64        `json:"ops"`
	PerSecond float64        `json:"ops_per_s"`
	P50       float64        `json:"p50_ms"`
	P99       float64        `json:"p99_ms"`
	Errors    int            `json:"errors"`
	ByText    map[string]int `json:"errors_by_text"`
	line      string         // all figures, as a JSON object
}

func parseReport(line string) (r report, err error) {
	r.line = strings.TrimSpace(line)
	err = json.Unmarshal([]byte(line), &r)
	return r, err
}

// parseEtcdReport reads the text of etcd's load generator, which does not state the number of requests.
func parseEtcdReport(text string, requests int) (report, error) {
	rate, noRate := strconv.ParseFloat(captured(`Requests/sec:\s+(\S+)`, text), 64)
	p50, noP50 := strconv.ParseFloat(captured(`\s50% in (\S+)`, text), 64)
	p99, _ := strconv.ParseFloat(captured(`\s99% in (\S+)`, text), 64) // absent after fewer than 100 requests
	if err := errors.Join(noRate, noP50); err != nil {
		return report{}, err
	}
	return parseReport(fmt.Sprintf(`{"ops":%d,"ops_per_s":%.0f,"p50_ms":%.2f,"p99_ms":%.2f}`, requests, rate, p50*1000, p99*1000))
}

// A generator is a process of a load generator. It ends with this process.
type generator struct {
	process *exec.Cmd
	output  strings.Builder
	ended   chan struct{}
}

func startGenerator(process *exec.Cmd) *generator {
	g := &generator{process: process, ended: make(chan struct{})}
	process.Stdout, process.SysProcAttr = &g.output, &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if process.Stderr == nil {
		process.Stderr = process.Stdout
	}
	check(process.Start())
	go func() { _ = process.Wait(); close(g.ended) }() // a load with errors has figures too
	return g
}

// load runs Sampo's load generator on all members. The format yields its arguments, separated by spaces.
func (c *localCluster) load(format string, arguments ...any) report {
	words := strings.Fields(fmt.Sprintf("bench "+format, arguments...))
	process := exec.Command(c.file("ops/sampo"), append(words, endpointsFlag(c.members), "-w", "json")...)
	process.Stderr = os.Stderr
	g := startGenerator(process)
	<-g.ended
	load := strings.Join(process.Args[1:], " ")
	r, err := parseReport(g.output.String())
	if err != nil {
		fail("no figures for: %s", load)
	} else if r.Errors > 0 {
		say("%s: %d errors: %v", load, r.Errors, r.ByText)
	}
	return r
}

// loadWithEtcd runs etcd's load generator on all members. It has no time limit.
func (c *localCluster) loadWithEtcd(arguments string, requests int) report {
	words := strings.Fields(fmt.Sprint(endpointsFlag(c.members), " ", arguments, " --total ", requests))
	g := startGenerator(exec.Command(c.EtcdGenerator, words...))
	<-g.ended
	text := strings.TrimSpace(g.output.String())
	r, err := parseEtcdReport(text, requests)
	if err != nil {
		fail("no figures for: benchmark %s: %s", arguments, text[strings.LastIndex(text, "\n")+1:])
	} else if _, failures, found := strings.Cut(text, "Error distribution:"); found {
		say("benchmark %s: %s", arguments, failures)
	}
	return r
}
