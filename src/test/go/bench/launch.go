package main

import (
	"crypto/rand"
	"errors"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"syscall"
	"time"
)

// launch takes the checkout, the directory for data, and the arguments of ops/bench.
//
// The benchmark runs in a process of its own. However that one ends, its members end with it, and this one deletes
// their data.
func launch(arguments []string) {
	chosen, rest := chooseMode(arguments[2:])
	if slices.Contains(rest, "--help") || slices.Contains(rest, "-h") {
		chosen.help()
		return
	}
	parent := checked(filepath.Abs(arguments[1]))
	w := &workspace{Root: arguments[0], Data: filepath.Join(parent, chosen.name+"."+rand.Text()[:8])}
	check(os.MkdirAll(parent, 0o777))
	rest = chosen.prepare(w, rest)
	os.Exit(w.supervise(append([]string{chosen.name}, rest...)))
}

// supervise runs this program with other arguments, and returns the exit code: 130 after a signal.
func (w *workspace) supervise(arguments []string) int {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	check(os.Mkdir(w.Data, 0o700))
	defer w.removeData()
	// Some benchmarks start the program again much later, when another run may have built a different one.
	program := filepath.Join(w.Data, "bench")
	process := exec.Command(program, arguments...)
	process.Stdout, process.Stderr = os.Stdout, os.Stderr
	process.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGTERM}
	if err := errors.Join(os.WriteFile(program, checked(os.ReadFile("/proc/self/exe")), 0o700), process.Start()); err != nil {
		say("%v", err)
		return 1
	}
	ended := make(chan error)
	go func() { ended <- process.Wait() }()
	select {
	case <-signals:
		_ = process.Process.Signal(syscall.SIGTERM)
		<-ended
		return 130
	case <-ended:
		if status := process.ProcessState.Sys().(syscall.WaitStatus); status.Signaled() {
			return 128 + int(status.Signal())
		}
		return process.ProcessState.ExitCode()
	}
}

// removeData retries, because a member that has just been killed may still create a file.
func (w *workspace) removeData() {
	for attempt := 1; ; attempt++ {
		err := os.RemoveAll(w.Data)
		if err == nil {
			return
		} else if attempt == 10 {
			say("%v", err)
			return
		}
		time.Sleep(200 * time.Millisecond)
	}
}
