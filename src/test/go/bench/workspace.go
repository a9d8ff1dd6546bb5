package main

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"syscall"
)

// A workspace has the paths of one run. Data exists only while the benchmark runs.
type workspace struct{ Root, Data, JDK, Etcd, EtcdGenerator string }

// handOver puts the workspace before the arguments of a benchmark, whose process reads it with takeOver.
func (w *workspace) handOver(arguments []string) []string {
	return append([]string{string(checked(json.Marshal(w)))}, arguments...)
}

func takeOver(argument string) (w *workspace) {
	check(json.Unmarshal([]byte(argument), &w))
	return w
}

func (w *workspace) file(name string) string { return filepath.Join(w.Root, name) }

// printed runs a program that must succeed, and returns its standard output.
func printed(words ...string) string {
	process := exec.Command(words[0], words[1:]...)
	process.Stderr = os.Stderr
	text, err := process.Output()
	if err != nil {
		fail("%s: %v", strings.Join(words, " "), err)
	}
	return strings.TrimSpace(string(text))
}

// script runs bash with the functions of ops/lib.sh, so that all tools find and build their programs in one way.
func (w *workspace) script(text string, arguments ...string) string {
	return printed(append([]string{"bash", "-euo", "pipefail", "-c", `source "${0%/*}/lib.sh"; ` + text, w.file("ops/bench")},
		arguments...)...)
}

func (w *workspace) buildSampo() {
	w.JDK = w.script("find_jdk")
	w.script(`build_if_needed "$1"; train_if_needed`, w.JDK)
}

// buildTool builds a tool of go.mod, and returns its path.
func (w *workspace) buildTool(name, source string) string {
	path := w.script(`build_go "$target/go/$1" "$2"`, name, source)
	if path == "" {
		fail("this benchmark needs %s", source)
	}
	return path
}

func (w *workspace) buildEtcd() { w.Etcd = w.buildTool("etcd", "go.etcd.io/etcd/server/v3") }

func (w *workspace) etcdVersion() string {
	return "etcd " + captured(`etcd Version: (.*)`, printed(w.Etcd, "--version"))
}

// installClients runs ops/dev/test-clients with more variables, and returns the flag that names its programs.
func (w *workspace) installClients(variables ...string) []string {
	printed(slices.Concat([]string{"env"}, variables, []string{w.file("ops/dev/test-clients")})...)
	return []string{"--programs=" + w.file("target/clients/bin")}
}

// lock fails if a benchmark of the same kind is running, because each would spoil the figures of the other. The lock
// lasts until this process exits.
func (w *workspace) lock(kind string) {
	parent := filepath.Dir(w.Data)
	file := checked(syscall.Open(filepath.Join(parent, kind+".lock"), syscall.O_CREAT|syscall.O_WRONLY|syscall.O_CLOEXEC, 0o666))
	if syscall.Flock(file, syscall.LOCK_EX|syscall.LOCK_NB) != nil {
		fail("another ops/bench is at work in %s", parent)
	}
}

// machine describes this machine, with the file system of the data.
func (w *workspace) machine() string {
	read := func(file string) string { return string(checked(os.ReadFile(file))) }
	return fmt.Sprintf("%d cores of %s, %.0f GB, Linux %s, %s, JDK %s", runtime.NumCPU(),
		captured(`model name.*?: (.*)`, read("/proc/cpuinfo")), procField("/proc/meminfo", "MemTotal:")/(1<<20),
		printed("uname", "-r"), captured(`\n(.*)`, printed("df", "--output=fstype", filepath.Dir(w.Data))),
		captured(`JAVA_VERSION="(.*)"`, read(w.JDK+"/release")))
}

func (w *workspace) printHeading(rest string) { fmt.Println(w.machine() + rest) }

// captured returns the group of the first match of a pattern, or "".
func captured(pattern, text string) string {
	if match := regexp.MustCompile(pattern).FindStringSubmatch(text); match != nil {
		return match[1]
	}
	return ""
}
