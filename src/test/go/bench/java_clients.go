package main

import (
	"bufio"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// resolveLibraries prints the class path of sampo-grpc, and that of jetcd, as Maven resolves each of them alone.
const resolveLibraries = `source "$root/ops/setup.sh"; mvn=$(find_maven); maven_proxy
resolve() { JAVA_HOME=$1 "$mvn" "${proxy[@]}" -B -ntp -q "${@:2}" -DincludeScope=runtime -DexcludeGroupIds=sampo >&2; }
jetcd=$(sed -n 's|.*<jetcd.version>\(.*\)<.*|\1|p' "$root/pom.xml")
resolve "$1" -f "$root/pom.xml" -Dfast -pl modules/grpc -am compile dependency:build-classpath -Dmdep.outputFile=target/libraries
resolve "$1" -f "$root/src/test/clients/jetcd.xml" -Djetcd.version="$jetcd" dependency:build-classpath -Dmdep.outputFile="$target/jetcd.classpath"
"$1/bin/jar" --create --file "$target/client-of-bench.jar" -C "$root/modules/client/target/classes" .
printf '%s\n' "$target/client-of-bench.jar:$(<"$root/modules/grpc/target/libraries")" "$(<"$target/jetcd.classpath")"`

func prepareJavaClients(w *workspace, arguments []string) []string {
	arguments = besideEtcd(" Pairs are SampoClient : jetcd.")(w, arguments)
	sampo, jetcd, _ := strings.Cut(w.script(resolveLibraries, w.JDK), "\n")
	return append([]string{"--jdk=" + w.JDK, "--sources=" + w.file("src/test/java/torture/contest"),
		"--sampo-class-path=" + sampo, "--jetcd-class-path=" + jetcd}, arguments...)
}

// A contest has the settings of the comparison of SampoClient with jetcd.
type contest struct {
	options
	jdk, sources, javaOptions string
	rounds, starts, warmUp    int
	duration                  time.Duration
	byThread                  bool
	libraries                 [2]javaLibrary
}

// A javaLibrary is one side of a contest, with the main class that uses it.
type javaLibrary struct{ main, classPath string }

// javaClients compares SampoClient with jetcd at one member, in new JVMs that take turns.
func javaClients(arguments []string) {
	c := contest{libraries: [2]javaLibrary{{main: "WithSampo"}, {main: "WithJetcd"}}}
	flags := flag.NewFlagSet("ops/bench --java-clients", flag.ExitOnError)
	c.define(flags)
	flags.StringVar(&c.jdk, "jdk", "", "the home of the JDK that runs the clients")
	flags.StringVar(&c.sources, "sources", "", "the directory of the package torture.contest")
	flags.StringVar(&c.libraries[0].classPath, "sampo-class-path", "", "SampoClient and its libraries")
	flags.StringVar(&c.libraries[1].classPath, "jetcd-class-path", "", "jetcd and its libraries")
	flags.StringVar(&c.javaOptions, "java-options", "", "for the JVMs of both clients, separated by spaces")
	flags.IntVar(&c.rounds, "rounds", 5, "JVMs of each library that run all loads; the table has medians")
	flags.IntVar(&c.starts, "starts", 3, "JVMs of each library in a round whose first response is measured")
	flags.IntVar(&c.warmUp, "warm", 100_000, "puts before the first measurement of a JVM")
	flags.DurationVar(&c.duration, "duration", 4*time.Second, "of each load")
	flags.BoolVar(&c.byThread, "threads", false, "also print the CPU time by thread")
	quick := flags.Bool("quick", false, "--rounds 1 --starts 2 --warm 10000 --duration 1s, for testing this program")
	parse(flags, arguments)
	if *quick {
		c.rounds, c.starts, c.warmUp, c.duration = 1, 2, 10_000, time.Second
	}
	if c.rounds < 1 || c.starts < 1 || c.duration < time.Millisecond {
		fail("--rounds, --starts and --duration must be positive")
	}
	classes := c.directory(system{name: "classes"})
	defer os.RemoveAll(classes)
	for i, l := range c.libraries {
		printed(c.jdk+"/bin/javac", "-proc:none", "-nowarn", "-d", classes, "-cp", l.classPath,
			filepath.Join(c.sources, "Contest.java"), filepath.Join(c.sources, l.main+".java"))
		c.libraries[i].classPath = classes + ":" + l.classPath
	}
	for _, s := range c.systems() {
		c.compareAt(s)
	}
}

// contestFigures has the samples of both libraries, by the label of their row.
type contestFigures struct {
	labels  []string
	samples map[string][2][]float64
}

func (f *contestFigures) add(library int, label string, figure float64) {
	both, known := f.samples[label]
	if !known {
		f.labels = append(f.labels, label)
	}
	both[library] = append(both[library], figure)
	f.samples[label] = both
}

func (f *contestFigures) row(label string) []string {
	var medians []float64
	var ranges []string
	for _, samples := range f.samples[label] {
		if len(samples) == 0 { // a thread of the other library
			samples = []float64{0}
		}
		medians = append(medians, medianOfRounds(samples))
		ranges = append(ranges, rounded(slices.Min(samples))+" to "+rounded(slices.Max(samples)))
	}
	return []string{label, pairOf(medians), ratioOf(medians), strings.Join(ranges, " : ")}
}

func (c *contest) compareAt(s system) {
	directory := c.directory(s)
	defer os.RemoveAll(directory)
	server := newMember(s, directory, "m1", "http", 8<<30)
	server.start("new", server)
	defer server.kill()
	check(server.awaitServing())
	figures := contestFigures{samples: map[string][2][]float64{}}
	// Round 0 warms up the server and the page cache, and does not count.
	for round := range c.rounds + 1 {
		for start := range c.starts {
			for turn := range c.libraries {
				library := (round + turn) % len(c.libraries)
				add := func(label string, figure float64) { figures.add(library, label, figure) }
				if round > 0 {
					c.runJVM(library, server, start == 0, add)
				} else if start == 0 {
					c.runJVM(library, server, s.name == "Sampo", func(string, float64) {})
				}
			}
		}
	}
	printTable([]string{"at one member of " + s.name, "median", "ratio", "range"}, mapped(figures.labels, figures.row))
}

// runJVM measures the first response of a new JVM, and then the loads if it has them.
func (c *contest) runJVM(library int, server *member, hasLoads bool, add func(label string, figure float64)) {
	l := c.libraries[library]
	jvm := startContestJVM(server.dataDir+"-"+l.main, c.jdk+"/bin/java", slices.Concat(strings.Fields(c.javaOptions),
		[]string{"-XX:-UseDynamicNumberOfCompilerThreads", "-cp", l.classPath, "torture.contest." + l.main, server.endpoint}))
	defer jvm.end()
	add("from main to the first response, ms", jvm.figure()/1000)
	if !hasLoads {
		return
	}
	say("%s at %s", l.main, server.system.name)
	millis := c.duration.Milliseconds()
	jvm.ask("warm", 16, int64(c.warmUp))
	for _, callers := range []int{1, 16} {
		load := map[int]string{1: "one caller", 16: "16 callers"}[callers]
		jvm.ask("put", callers, millis/2)
		threads, seconds := readThreadTimes([]*member{jvm.member}), jvm.cpuSeconds()
		puts := jvm.ask("put", callers, millis)
		// The time of the process includes that of the threads that have ended.
		nanos := (jvm.cpuSeconds() - seconds) * 1e9
		byName := readThreadTimes([]*member{jvm.member}).since(threads)
		names := slices.Sorted(maps.Keys(byName))
		compiling := sumOf(mapped(filtered(names, isCompiler), func(name string) float64 { return byName[name] }))
		add("CPU time of a put, "+load+", µs", (nanos-compiling)/puts/1000)
		add("that of the JIT compiler beside it, "+load+", µs", compiling/puts/1000)
		add("puts a second, "+load, puts/c.duration.Seconds())
		for _, name := range filtered(names, func(name string) bool { return c.byThread && byName[name] > nanos/200 }) {
			add("threads "+name+", "+load+", µs", byName[name]/puts/1000)
		}
	}
	for _, contenders := range []int{2, 8} {
		jvm.ask("lock", contenders, millis)
		add(fmt.Sprintf("handovers a second, %d contenders", contenders), jvm.ask("lock", contenders, millis))
	}
}

// A contestJVM is a process of torture.contest.Contest, which describes the lines.
type contestJVM struct {
	*member // for the figures of its process
	command *exec.Cmd
	in      io.Writer
	out     *bufio.Scanner
}

func startContestJVM(name, java string, arguments []string) contestJVM {
	log := checked(os.Create(name + ".log"))
	defer log.Close()
	command := exec.Command(java, arguments...)
	command.Stderr = log
	in, out := startPiped(command)
	return contestJVM{&member{dataDir: name, process: command.Process}, command, in, bufio.NewScanner(out)}
}

func (j contestJVM) ask(load string, threads int, size int64) float64 {
	checked(fmt.Fprintln(j.in, load, threads, size))
	return j.figure()
}

// figure skips what an option of the JVM prints.
func (j contestJVM) figure() float64 {
	for j.out.Scan() {
		if figure, err := strconv.ParseFloat(j.out.Text(), 64); err == nil {
			return figure
		}
	}
	fail("%s has ended: %s", filepath.Base(j.dataDir), checked(os.ReadFile(j.dataDir+".log")))
	return 0
}

// end lets the JVM exit normally, so that a profiler can write its file.
func (j contestJVM) end() {
	check(j.in.(io.Closer).Close())
	check(j.command.Wait())
}
