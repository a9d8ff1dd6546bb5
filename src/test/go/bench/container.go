package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// A container has the limits of one member. Zero is no limit.
type container struct {
	mebibytes int
	cpus      float64
}

const cgroupRoot = "/sys/fs/cgroup"

// enclose makes a member start in control groups with these limits, which needs root. The function that it returns
// removes the groups, after the member has exited.
func (c container) enclose(m *member) (remove func(), err error) {
	var groups []string
	remove = func() {
		for _, group := range groups {
			_ = os.Remove(group)
		}
	}
	for _, limit := range c.limits() {
		group := filepath.Join(limit.parent, fmt.Sprintf("sampo-bench-%d-%s", os.Getpid(), m.name))
		if !slices.Contains(groups, group) {
			groups, err = append(groups, group), errors.Join(err, os.Mkdir(group, 0o755))
			m.wrapper = append([]string{"sh", "-ec", `echo $$ >"$0/cgroup.procs"; exec "$@"`, group}, m.wrapper...)
		}
		err = errors.Join(err, os.WriteFile(filepath.Join(group, limit.file), fmt.Append(nil, limit.value), 0))
	}
	if err != nil {
		remove()
		return nil, fmt.Errorf("the limits of a container need root and control groups: %w", err)
	}
	return remove, nil
}

type cgroupLimit struct {
	parent, file string
	value        int
}

func (c container) limits() (limits []cgroupLimit) {
	const periodMicros = 100_000
	if c.mebibytes > 0 {
		limits = append(limits, limitOf("memory", "memory.limit_in_bytes", "memory.max", c.mebibytes<<20))
	}
	if c.cpus > 0 {
		limits = append(limits, limitOf("cpu", "cpu.cfs_quota_us", "cpu.max", int(c.cpus*periodMicros)))
	}
	return limits
}

// limitOf nests a group of version 1 in that of this process. Version 2 allows no limits below a group with processes.
func limitOf(controller, fileOfV1, fileOfV2 string, value int) cgroupLimit {
	own, _ := os.ReadFile("/proc/self/cgroup")
	for line := range strings.Lines(string(own)) {
		fields := strings.SplitN(strings.TrimSpace(line), ":", 3)
		if slices.Contains(strings.Split(fields[1], ","), controller) {
			return cgroupLimit{filepath.Join(cgroupRoot, controller, fields[2]), fileOfV1, value}
		}
	}
	return cgroupLimit{cgroupRoot, fileOfV2, value}
}
