package main

import (
	"context"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

const apiServer = "kube-apiserver"

// kubernetes is the API of one kube-apiserver.
type kubernetes struct {
	url, token string
	transport  *http.Transport
}

// startAPIServer starts a kube-apiserver with only the core API, so that nine of them fit on a small machine.
func (t *trial) startAPIServer(name string, endpoints []string) connector {
	k, arguments := newSmallAPIServer(filepath.Join(t.Data, name), endpoints, 0, "")
	t.launchServer(apiServer, name, arguments...)
	return func(life context.Context) (caller, error) {
		ctx, cancel := context.WithTimeout(life, 40*time.Second)
		defer cancel()
		for !k.isReady(ctx) && ctx.Err() == nil {
			time.Sleep(500 * time.Millisecond)
		}
		return k.call, ctx.Err()
	}
}

// newAPIServer writes the files of a kube-apiserver with all APIs, and returns its client and its arguments.
func newAPIServer(directory string, endpoints []string) (kubernetes, []string) {
	address := freeAddress()
	// It signs its own certificate, and listens on the loopback interface.
	k := kubernetes{"https://" + address, rand.Text(),
		&http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, ForceAttemptHTTP2: true}}
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	check(err)
	block := &pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(key)}
	check(os.WriteFile(directory+".key", pem.EncodeToMemory(block), 0o600))
	check(os.WriteFile(directory+".tokens", []byte(k.token+",admin,1,system:masters\n"), 0o600))
	ip, port, _ := strings.Cut(address, ":")
	return k, []string{"--etcd-servers=" + strings.Join(endpoints, ","), "--secure-port=" + port, "--bind-address=" + ip,
		"--advertise-address=" + ip, "--endpoint-reconciler-type=none", "--cert-dir=" + directory,
		"--token-auth-file=" + directory + ".tokens", "--service-cluster-ip-range=10.96.0.0/24", "--service-account-issuer=sampo",
		"--service-account-key-file=" + directory + ".key", "--service-account-signing-key-file=" + directory + ".key"}
}

// newSmallAPIServer is like newAPIServer, but with the core API, those in moreAPIs and no admission.
func newSmallAPIServer(directory string, endpoints []string, compaction time.Duration, moreAPIs string) (kubernetes, []string) {
	k, arguments := newAPIServer(directory, endpoints)
	return k, append(arguments,
		"--runtime-config=api/all=false,api/v1=true,networking.k8s.io/v1=true,scheduling.k8s.io/v1=true,"+
			"apiregistration.k8s.io/v1=true,apiextensions.k8s.io/v1=true,discovery.k8s.io/v1=true"+moreAPIs, "--enable-priority-and-fairness=false",
		"--admission-control=AlwaysAdmit", "--feature-gates=APIServerIdentity=false", "--etcd-compaction-interval="+compaction.String())
}

// runAPIServer starts the process, and returns the function that ends it.
func runAPIServer(programs string, arguments []string) (kill func()) {
	server := exec.Command(filepath.Join(programs, apiServer), arguments...)
	server.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	check(server.Start())
	return func() { _, _ = server.Process.Kill(), server.Wait() }
}

func (k kubernetes) isReady(ctx context.Context) bool {
	return k.send(ctx, http.MethodGet, "/readyz", "", nil) == nil
}

// text returns the response to a GET.
func (k kubernetes) text(path string) string {
	request := checked(http.NewRequest(http.MethodGet, k.url+path, nil))
	request.Header.Set("Authorization", "Bearer "+k.token)
	response := checked(k.transport.RoundTrip(request))
	defer response.Body.Close()
	return string(checked(io.ReadAll(response.Body)))
}

func (k kubernetes) call(ctx context.Context, verb, _ string, emit func(string)) error {
	const namespaces = "/api/v1/namespaces/"
	switch verb {
	case "put":
		object := fmt.Sprintf(`{"metadata":{"name":%q}}`, strings.ToLower(rand.Text()))
		return k.send(ctx, http.MethodPost, namespaces+"kube-public/configmaps", object, nil)
	case "get":
		return k.send(ctx, http.MethodGet, namespaces+"default/configmaps/tick", "", nil)
	case "watch":
		return k.send(ctx, http.MethodGet, namespaces+"default/configmaps?watch=true&resourceVersion=0", "", emit)
	}
	return errors.ErrUnsupported
}

// send reads the response to its end, and emits the ticks in it if there is a receiver.
func (k kubernetes) send(ctx context.Context, method, path, body string, emit func(string)) error {
	request, err := http.NewRequestWithContext(ctx, method, k.url+path, strings.NewReader(body))
	check(err)
	request.Header = http.Header{"Authorization": {"Bearer " + k.token}, "Content-Type": {"application/json"}}
	if method == http.MethodPatch {
		request.Header.Set("Content-Type", "application/merge-patch+json")
	}
	response, err := k.transport.RoundTrip(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	objects := json.NewDecoder(response.Body)
	if response.StatusCode >= http.StatusMultipleChoices {
		var status struct{ Message string }
		_ = objects.Decode(&status) // else the code alone describes it
		return fmt.Errorf("%s: %s", response.Status, status.Message)
	}
	for emit != nil {
		var event struct {
			Object struct{ Data map[string]string }
		}
		if err := objects.Decode(&event); err != nil {
			return err
		}
		if tick, found := event.Object.Data[tickKey]; found {
			emit(tick)
		}
	}
	_, err = io.Copy(io.Discard, response.Body)
	return err
}
