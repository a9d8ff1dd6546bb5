package main

import (
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"sampo/test/members"
)

func TestAVariantHasSettingsAndMayNameAnotherProgram(t *testing.T) {
	describe := func(c *contestant) []string { return append([]string{c.system.name, c.system.program}, c.settings...) }
	require.Equal(t, [][]string{{"other", "old"}, {"other, again", "old"}, {"this", "new"}},
		mapped(contestants("old", true, "new", nil), describe))
	require.Equal(t, [][]string{{"other", "old"}, {"this -Xint --a=b", "new", "-Xint", "--a=b"}, {"--a=b /etcd", "/etcd", "--a=b"}},
		mapped(contestants("old", false, "new", []string{"-Xint --a=b", "--a=b /etcd"}), describe))
}

func TestSettingsAreFlagsOrFollowTheUsersOptions(t *testing.T) {
	t.Setenv("SAMPO_JAVA_OPTS", "-Xmx1g")
	var m member
	m.configure([]string{"--a=b", "-Xint", "-Dc=d"})
	require.Equal(t, member{flags: []string{"--a=b"}, wrapper: []string{"env", "SAMPO_JAVA_OPTS=-Xmx1g -Xint -Dc=d"}}, m)
}

func TestAShortComparisonOfSettingsHasARatio(t *testing.T) {
	if testing.Short() {
		t.Skip("only in the full run")
	}
	text, code := runScript(t, "bench --against "+members.Program(t, "bin/etcd")+
		" --equal=false --with -Xss2m --load lone --warm 0 --rounds 1 --duration 2s")
	require.Zero(t, code, text)
	ratio, err := strconv.ParseFloat(captured(`\| this -Xss2m \| [\d,]+ \| ([\d.]+) \|`, text), 64)
	require.NoError(t, err, text)
	require.Positive(t, ratio, text)
}
