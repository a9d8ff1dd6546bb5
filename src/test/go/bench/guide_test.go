package main

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"sampo/test/members"
)

const guideTimeout = 3 * time.Minute

// TestMain lets this program stand in for those commands of a guide that need real machines.
func TestMain(m *testing.M) {
	switch filepath.Base(os.Args[0]) {
	case "ssh":
		check(os.Chdir(strings.TrimPrefix(os.Args[1], "root@")))
		environment := filtered(os.Environ(), func(each string) bool { return !strings.HasPrefix(each, "ETCDCTL_") })
		// The defaults can pass on a busy machine although nothing is wrong.
		environment = append(environment, "ETCDCTL_DIAL_TIMEOUT=30s", "ETCDCTL_COMMAND_TIMEOUT=30s")
		check(syscall.Exec("/bin/sh", []string{"sh", "-c", strings.Join(os.Args[2:], " ")}, environment))
	case "systemctl":
		last := len(os.Args) - 1
		response := checked(http.PostForm(os.Getenv("SERVICE_MANAGER"), url.Values{
			"machine": {filepath.Base(checked(os.Getwd()))}, "verb": {strings.Join(os.Args[1:last], " ")}, "unit": {os.Args[last]}}))
		if response.StatusCode != http.StatusOK {
			fail("%s", checked(io.ReadAll(response.Body)))
		}
	case "chown":
		checked(os.Stat(os.Args[len(os.Args)-1]))
	case "runuser": // -u USER -- COMMAND
		check(syscall.Exec(checked(exec.LookPath(os.Args[4])), os.Args[4:], os.Environ()))
	default:
		m.Run()
	}
}

// A guide runs the commands of a page of the manual. Each of its four machines is a loopback address, and a directory
// of that name with its /etc and /var/lib. Their services are real processes.
type guide struct {
	*authority
	t        *testing.T
	page     string
	local    *strings.Replacer
	manager  string
	services sync.Map // *service by the path of its log
}

type service struct {
	process *os.Process
	ended   chan struct{}
}

func newGuide(t *testing.T, page string) *guide {
	ports := members.FreePorts(t, 2)
	g := &guide{t: t, page: string(checked(os.ReadFile("../../../../docs/" + page))), local: strings.NewReplacer(
		"10.0.0.", fmt.Sprintf("127.%d.%d.", 20+rand.N(200), rand.N(250)), ":2379", fmt.Sprint(":", ports[0]),
		":2380", fmt.Sprint(":", ports[1]), "/etc/", "etc/", "/var/lib/", "var/lib/")}
	addresses := mapped([]int{1, 2, 3, 4}, func(n int) net.IP { return net.ParseIP(g.address(n)) })
	g.authority = newAuthority(members.New(t).Folder, ecdsaKey, addresses...)
	g.write("root.pem", "CERTIFICATE", g.issue("root"))
	g.link("root-key.pem", g.file("key.pem"))
	for _, address := range addresses {
		check(os.MkdirAll(g.file(address.String()+"/var/lib/sampo"), 0o700))
		for name, file := range map[string]string{"ca.pem": "ca.pem", "cert.pem": "member.pem", "key.pem": "key.pem"} {
			g.link(address.String()+"/etc/sampo/"+name, g.file(file))
			g.link(address.String()+"/etc/sampo/peer-"+name, g.file(file))
		}
	}
	for _, name := range []string{"ssh", "systemctl", "chown", "runuser"} {
		g.link("bin/"+name, checked(os.Executable()))
	}
	g.link("bin/sampo", members.Program(t, "sampo"))
	manager := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := g.systemctl(r.FormValue("machine"), r.FormValue("verb"), r.FormValue("unit")); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	}))
	g.manager = manager.URL
	t.Cleanup(func() {
		for log := range g.services.Range {
			g.signal(log.(string), syscall.SIGKILL)
		}
		manager.Close()
	})
	return g
}

func (g *guide) address(n int) string { return g.local.Replace(fmt.Sprint("10.0.0.", n)) }

func (g *guide) endpoint(n int) string {
	return g.local.Replace(fmt.Sprintf("https://10.0.0.%d:2379", n))
}

func (g *guide) link(name, target string) {
	check(os.MkdirAll(filepath.Dir(g.file(name)), 0o700))
	check(os.Symlink(target, g.file(name)))
}

// configure writes the settings of a service, with the number of its machine for $N.
func (g *guide) configure(n int, unit, settings string) {
	text := g.local.Replace(strings.ReplaceAll(settings, "$N", fmt.Sprint(n)))
	check(os.WriteFile(g.file(g.address(n)+"/etc/sampo/"+unit+".yml"), []byte(text), 0o600))
}

// block returns the first block of code in a language below a heading.
func (g *guide) block(heading, language string) string {
	_, section, _ := strings.Cut(g.page, "# "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n##")
	found := regexp.MustCompile("(?s)\n\n```" + language + "\n(.*?\n)```").FindStringSubmatch(section)
	require.NotNil(g.t, found, "the page has no such block below %q", heading)
	return found[1]
}

// run runs commands in the shell of the administrator.
func (g *guide) run(commands string) {
	output, err := g.try(commands)
	require.NoError(g.t, err, "%s\n%s", commands, output)
}

// try returns the output of commands that may fail.
func (g *guide) try(commands string) (string, error) {
	ctx, cancel := context.WithTimeout(g.t.Context(), guideTimeout)
	defer cancel()
	shell := exec.CommandContext(ctx, "bash", "-ec", g.local.Replace(commands))
	shell.Dir, shell.WaitDelay = g.directory, time.Second
	shell.Env = append(shell.Environ(), "PATH="+g.file("bin")+":"+os.Getenv("PATH"), "SERVICE_MANAGER="+g.manager)
	output, err := shell.CombinedOutput()
	return string(output), err
}

func (g *guide) systemctl(machine, verb, unit string) error {
	log := g.file(machine + "/" + unit + ".log")
	switch verb {
	case "cat":
		_, err := os.Stat(g.file(machine + "/etc/sampo/" + unit + ".yml"))
		return err
	case "is-active", "is-active --quiet":
		if _, runs := g.services.Load(log); !runs {
			return fmt.Errorf("%s is inactive", unit)
		}
	case "kill --signal=KILL":
		g.signal(log, syscall.SIGKILL)
	case "disable --now":
		g.signal(log, syscall.SIGTERM)
	case "restart":
		g.signal(log, syscall.SIGTERM)
		fallthrough
	case "enable --now":
		if _, runs := g.services.Load(log); !runs {
			return g.start(machine, unit, log)
		}
	default:
		return fmt.Errorf("the test does not know systemctl %s", verb)
	}
	return nil
}

// signal ends a service, if it runs.
func (g *guide) signal(log string, signal os.Signal) {
	if s, runs := g.services.LoadAndDelete(log); runs {
		_ = s.(*service).process.Signal(signal) // a removed member has ended already
		<-s.(*service).ended
	}
}

// start returns when the service has reported that it is ready, as with Type=notify.
func (g *guide) start(machine, unit, log string) error {
	notices := checked(net.ListenPacket("unixgram", fmt.Sprint("@sampo-", rand.Uint64())))
	defer notices.Close()
	output := checked(os.OpenFile(log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600))
	defer output.Close()
	server := exec.Command(g.file("bin/" + unit))
	if unit == "sampo" {
		server.Args = append(server.Args, "server")
	}
	server.Args = append(server.Args, "--config-file=etc/sampo/"+unit+".yml")
	server.Dir, server.Stdout, server.Stderr = g.file(machine), output, output
	server.Env = append(server.Environ(), "NOTIFY_SOCKET="+notices.LocalAddr().String(), "SAMPO_LOCAL_MEMBERS=4")
	server.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	check(server.Start())
	s := &service{server.Process, make(chan struct{})}
	g.services.Store(log, s)
	go func() {
		_, _ = server.Wait(), notices.Close()
		close(s.ended)
	}()
	for notice := make([]byte, 4096); !strings.Contains(string(notice), "READY=1"); {
		if _, _, err := notices.ReadFrom(notice); err != nil {
			return fmt.Errorf("%s has ended: see %s", unit, log)
		}
	}
	return nil
}

// connect returns a client of some machines, as root and with the default settings.
func (g *guide) connect(machines ...int) *clientv3.Client {
	client := checked(clientv3.New(clientv3.Config{Endpoints: mapped(machines, g.endpoint), TLS: g.root, Logger: zap.NewNop()}))
	g.t.Cleanup(func() { _ = client.Close() })
	return client
}

func (g *guide) enableAuthentication(client *clientv3.Client) {
	ctx := g.t.Context()
	checked(client.RoleAdd(ctx, "root"))
	checked(client.UserAdd(ctx, "root", "secret"))
	checked(client.UserGrantRole(ctx, "root", "root"))
	checked(client.AuthEnable(ctx))
}

func (g *guide) await(what string, condition func() bool) {
	g.t.Helper()
	require.Eventually(g.t, condition, guideTimeout, 20*time.Millisecond, what)
}
