package main

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	examinationSteps = 5
	// The steps together write the log of two sampo.raft.store-sync-bytes, so each ends at another point of that cycle.
	writesInStep = 2 * (64 << 20) / (liveValueBytes + 150) / examinationSteps
)

// examine ends an age. Its load is the same at all ages; those that are compared are measured after each step.
func (l *life) examine(age int, compared bool) *examination {
	e := newExamination()
	l.eventually("moving the leader", func(ctx context.Context) error { return l.lead(ctx, l.elders[0]) })
	l.eventually("deleting", func(ctx context.Context) error {
		return errorOf(l.clients[0].Delete(ctx, javaPrefix, clientv3.WithPrefix()))
	})
	steps := l.filling(examinationSteps)
	for step := range steps {
		for range 10 {
			l.repeat(ageWrites, l.filling(writesInStep/10), 128, l.write)
			for _, m := range l.elders {
				e.add(m, diskFigure, m.diskMB())
			}
		}
		l.measureRequests(e, compared)
		measured := compared || step == steps-1
		if measured {
			l.eventually("waiting for equal live data", l.hasOnlyLiveData)
		}
		l.eventually("compacting", func(ctx context.Context) error {
			return l.compact(ctx, l.header().Revision, clientv3.WithCompactPhysical())
		})
		l.repeat(ageBackups, 2, 2, l.saveBackup)
		if measured {
			l.measureProcesses(e)
		}
		if compared {
			e.copies = append(e.copies, l.copyData(l.file(fmt.Sprint("copy-", age, "-", step))))
		}
	}
	for _, process := range e.processes {
		say("  %s: %s", process, e.summary(process))
	}
	return e
}

func (l *life) hasOnlyLiveData(ctx context.Context) error {
	const expected = liveKeys + 2 // with /watched and /small
	all, err := l.clients[0].Get(ctx, "", clientv3.WithPrefix(), clientv3.WithCountOnly())
	if err != nil || all.Count == expected {
		return err
	}
	left, err := l.clients[0].Get(ctx, passingPrefix, clientv3.WithPrefix(), clientv3.WithLimit(3))
	if err != nil {
		return err
	}
	return fmt.Errorf("%d keys instead of %d, such as %v", all.Count, expected, left.Kvs)
}

// measureRequests also relates each CPU time to that of this process, which shows the speed of the machine meanwhile.
func (l *life) measureRequests(e *examination, compared bool) {
	self := &member{process: checked(os.FindProcess(os.Getpid()))}
	measure := func(kind string, count int, step func(context.Context, int) error, processes ...*member) {
		read := func(m *member) threadTimes { return readThreadTimes([]*member{m}) }
		own, before := read(self), mapped(processes, read)
		l.repeat(kind, count, 64, step)
		reference := usage{float64(2 * count), read(self).since(own)}.micros()
		for i, m := range processes {
			micros := usage{float64(2 * count), read(m).since(before[i])}.micros()
			e.add(m, cpuFigure, micros)
			e.add(m, relativeCPUFigure, 100*micros/reference)
		}
	}
	rounds := 3
	if compared { // fewer rounds differ by more than the limit
		rounds = 9
	}
	for range rounds {
		measure(ageRequests, l.scaled(2000), l.putAndRead, l.elders[:]...)
		for _, application := range l.applications {
			measure(ageJavaRequests, l.scaled(600), func(ctx context.Context, _ int) error {
				return application.call(ctx, "request", "/small", nil)
			}, application.member)
		}
	}
}

var (
	classLine    = regexp.MustCompile(`(?m)^ *\d+: +\d+ +(?P<size>\d+) +(?P<name>\S+)`)
	categoryLine = regexp.MustCompile(`(?m)^- +(?P<name>.+) \(reserved=\d+, committed=(?P<size>\d+)`)
	codeDataLine = regexp.MustCompile(`\(malloc=(?P<size>\d+) tag=(?P<name>Code) `)
	loadedLine   = regexp.MustCompile(`\(classes #(\d+)\)`)
	heapLine     = regexp.MustCompile(`Heap address: (0x\w+), size: (\d+) MB`)
	digits       = regexp.MustCompile(`[0-9a-f]{8,}|\d+`)
)

func (l *life) measureProcesses(e *examination) {
	for _, m := range append(l.elders[:], l.applications[0].member, l.applications[1].member) {
		report := l.execute(l.jdk+"/bin/jcmd", "-J-XX:TieredStopAtLevel=1", fmt.Sprint(m.process.Pid),
			"GC.class_histogram\nVM.info\nVM.native_memory scale=1\nSystem.trim_native_heap")
		classes, heap := kilobytesByName(classLine, report), heapLine.FindStringSubmatch(report)
		if len(classes) == 0 || heap == nil {
			l.must("jcmd of "+m.name, fmt.Errorf("no histogram or no address of the heap in: %.500s", report))
		}
		delete(classes, "[Ljdk.internal.vm.FillerElement;") // unused space
		e.add(m, heapFigure, e.itemize(m, "classes, kB", classes)/1000)
		smaps, err := os.ReadFile(m.proc("smaps"))
		l.must("reading the mappings", err)
		begin := checked(strconv.ParseUint(heap[1], 0, 64))
		native, code := anonymousMB(string(smaps), begin, begin+checked(strconv.ParseUint(heap[2], 10, 64))<<20)
		ofCompiler, loaded := compilerMB(report), loadedLine.FindStringSubmatch(report)
		if ofCompiler == 0 || loaded == nil {
			l.must("jcmd of "+m.name, fmt.Errorf("no native memory tracking in: %.500s", report))
		}
		e.add(m, allNativeFigure, native)
		e.add(m, nativeFigure, native-ofCompiler)
		e.add(m, codeFigure, code)
		e.add(m, classesFigure, checked(strconv.ParseFloat(loaded[1], 64)))
		e.itemize(m, "memory of the JVM, kB", kilobytesByName(categoryLine, report))
		e.add(m, threadsFigure, e.itemize(m, "threads", countByName(m.proc("task/*/comm"), os.ReadFile)))
		e.add(m, descriptorsFigure, e.itemize(m, "descriptors", countByName(m.proc("fd/*"), os.Readlink)))
	}
	for _, m := range l.elders {
		e.itemize(m, "data files, kB", kilobytesByFile(m.dataDir))
		e.add(m, backupsFigure, e.itemize(m, "backup files, kB", kilobytesByFile(backupsOf(m)))/1000)
	}
}

// compilerMB is what the JIT compiler takes outside its code cache, and grows until all methods are compiled: the
// metadata of compiled methods, their profiles in the metaspace with a mutex each, and the tracking of these blocks.
func compilerMB(report string) float64 {
	categories := kilobytesByName(categoryLine, report)
	return (kilobytesByName(codeDataLine, report)["Code"] + categories["Metaspace"] + categories["Synchronization"] +
		categories["Native Memory Tracking"]) / 1000
}

func kilobytesByName(line *regexp.Regexp, report string) map[string]float64 {
	sizes := map[string]float64{}
	for _, match := range line.FindAllStringSubmatch(report, -1) {
		sizes[match[line.SubexpIndex("name")]] += checked(strconv.ParseFloat(match[line.SubexpIndex("size")], 64)) / 1000
	}
	return sizes
}

func countByName[T string | []byte](pattern string, read func(string) (T, error)) map[string]float64 {
	counts := map[string]float64{}
	for _, path := range checked(filepath.Glob(pattern)) {
		if name, err := read(path); err == nil { // else it has ended
			counts[digits.ReplaceAllString(filepath.Base(strings.TrimSpace(string(name))), "N")]++
		}
	}
	return counts
}

func kilobytesByFile(directory string) map[string]float64 {
	sizes := map[string]float64{}
	_ = fs.WalkDir(os.DirFS(directory), ".", func(path string, _ fs.DirEntry, _ error) error {
		if info, err := os.Stat(filepath.Join(directory, path)); err == nil { // else it was deleted
			sizes[digits.ReplaceAllString(path, "N")] += float64(info.Size()) / 1000
		}
		return nil
	})
	return sizes
}

// anonymousMB divides the resident anonymous memory outside the Java heap into compiled code and the rest.
func anonymousMB(smaps string, heapBegin, heapEnd uint64) (native, code float64) {
	var begin, end uint64
	var permissions string
	for line := range strings.Lines(smaps) {
		if fields := strings.Fields(line); !strings.HasSuffix(fields[0], ":") {
			checked(fmt.Sscanf(line, "%x-%x %s", &begin, &end, &permissions))
		} else if fields[0] == "Anonymous:" && (end <= heapBegin || begin >= heapEnd) {
			if size := checked(strconv.ParseFloat(fields[1], 64)) / 1000; permissions == "rwxp" {
				code += size
			} else {
				native += size
			}
		}
	}
	return native, code
}

// copyData copies the directory of the elder that follows, as a kill would leave it.
func (l *life) copyData(to string) string {
	m := l.elders[1]
	l.must("suspending "+m.name, m.process.Signal(syscall.SIGSTOP))
	l.eventually("suspending "+m.name, func(context.Context) error {
		for _, thread := range checked(filepath.Glob(m.proc("task/*/stat"))) {
			if stat, err := os.ReadFile(thread); err == nil && !strings.Contains(string(stat), ") T ") {
				return fmt.Errorf("a thread still runs: %s", stat)
			}
		}
		return nil
	})
	l.execute("cp", "-a", m.dataDir, to)
	l.must("resuming "+m.name, m.process.Signal(syscall.SIGCONT))
	return to
}

// measureRestarts stops the cluster, and starts a member alone on the copies of both ages, in turn.
func (l *life) measureRestarts(first, last *examination) {
	l.stop(l.applications[0].member, l.applications[1].member)
	l.stop(l.cluster()...)
	m := l.elders[1]
	for round := range 2 * len(first.copies) {
		say("restart %d of %d", round+1, 2*len(first.copies))
		for _, e := range []*examination{first, last} {
			l.execute("rm", "-rf", m.dataDir, backupsOf(m))
			l.execute("cp", "-a", e.copies[round/2], m.dataDir)
			l.execute("sync", "-f", m.dataDir)
			begun, peak := time.Now(), 0.0
			m.start("existing", l.cluster()...)
			l.must("the restart on "+filepath.Base(e.copies[round/2]), m.await(3*time.Minute, func(ctx context.Context) bool {
				err := l.web(ctx, "GET", m.endpoint+"/readyz/serializable_read", "", "")
				peak = max(peak, m.memoryMB())
				return err == nil
			}))
			e.add(m, restartTimeFigure, time.Since(begun).Seconds()*1000)
			e.add(m, restartMemoryFigure, peak)
			m.kill()
		}
	}
}
