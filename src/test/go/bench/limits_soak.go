package main

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"
)

// A tenth has the figures of a tenth of the soak, in MiB. Arrays have the largest figure of each member.
type tenth struct {
	report
	journal, store, files, memory, heap [3]float64
	fileSamples                         []float64 // of all members
}

func (t tenth) meanFiles() float64 { return math.Floor(mean(t.fileSamples)) }

// soak shows whether files or memory grow with the number of puts.
func (r *limitedRun) soak() {
	c := r.newSampo("soak", "--auto-compaction-mode=periodic --auto-compaction-retention=30s")
	c.up(3)
	r.header("puts", "transactions/s", "p50, ms", "p99, ms", "journal, MB", "store, MB", "all files, MB", "mean, MB",
		"memory, MB", "heap, MB")
	puts := int(r.size) / 10
	each := func(figures [3]float64) string { return strings.Join(mapped(figures[:], exact), " ") }
	var disks, memories, heaps []float64
	for part := 1; part <= 10; part++ {
		t := r.soakTenth(c, puts)
		disks, memories = append(disks, t.meanFiles()), append(memories, slices.Max(t.memory[:]))
		heaps = append(heaps, slices.Max(t.heap[:]))
		printRow(thousands(float64(part*puts)), decimals(t.PerSecond, 1), decimals(t.P50, 3), decimals(t.P99, 3),
			each(t.journal), each(t.store), each(t.files), exact(t.meanFiles()), each(t.memory), each(t.heap))
	}
	fmt.Println("\nFiles and memory are the largest of each tenth, with the mean of all files; the heap is what a full" +
		" collection leaves; all three members. LevelDB frees space from time to time, so the means are compared. The" +
		" first tenth does not count, because the files fill up.")
	r.header("from the first half to the second", "growth", "limit", "")
	printRow(r.growth("disks", disks)...)
	printRow(r.growth("memories", memories)...)
	printRow(r.growth("heaps", heaps)...)
}

// soakTenth has a fixed rate, because the history of the last 30 to 60 s is kept: its size would follow the speed of
// the machine.
func (r *limitedRun) soakTenth(c *localCluster, puts int) (t tenth) {
	g := c.beginLoad(c.members, "txn --txn-ops 100 --sequential-keys --clients 50 --conns 50 --val-size 64 --rate 400 "+
		"--key-space-size 10000 --total %d", puts/100)
	for running := true; running; {
		for i, m := range c.members {
			files := m.directoryMiB(".")
			t.files[i], t.fileSamples = max(t.files[i], files), append(t.fileSamples, files)
			t.journal[i], t.store[i] = max(t.journal[i], m.directoryMiB("journal")), max(t.store[i], m.directoryMiB("store"))
			t.memory[i] = max(t.memory[i], m.residentMiB("RssAnon:"))
		}
		time.Sleep(2 * time.Second)
		select {
		case <-g.ended:
			running = false
		default:
		}
	}
	t.report = g.wait()
	t.heap = [3]float64(mapped(c.members, r.heapMiB))
	return t
}

// growth compares the second half of ten figures with the first half, without the first figure.
func (r *limitedRun) growth(name string, tenths []float64) []string {
	before, after := math.Floor(mean(tenths[1:5])), math.Floor(mean(tenths[5:]))
	return r.verdict(fmt.Sprintf("%s: %.0f MB, then %.0f MB", name, before, after), decimals(percentMore(after, before), 1),
		"most", 10, "%")
}
