package main

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"time"
)

// An authority issues certificates, all for one key, so that a renewal replaces a single file.
type authority struct {
	directory string
	addresses []net.IP // in its certificates, besides 127.0.0.1
	key       crypto.Signer
	own       *x509.Certificate
	ownKey    crypto.Signer
	// The JSON gateway rejects certificates that name a user.
	root, anonymous *tls.Config
}

func checked[T any](value T, err error) T {
	check(err)
	return value
}

func ecdsaKey() crypto.Signer { return checked(ecdsa.GenerateKey(elliptic.P256(), rand.Reader)) }

// rsaKey returns the kind of key that kubeadm creates by default.
func rsaKey() crypto.Signer { return checked(rsa.GenerateKey(rand.Reader, 2048)) }

func newAuthority(directory string, newKey func() crypto.Signer, addresses ...net.IP) *authority {
	a, template := &authority{directory: directory, addresses: addresses, key: newKey(), ownKey: newKey()}, certificateOf("authority")
	template.IsCA, template.KeyUsage = true, x509.KeyUsageCertSign
	a.own = checked(x509.ParseCertificate(checked(x509.CreateCertificate(rand.Reader, template, template, a.ownKey.Public(), a.ownKey))))
	a.write("ca.pem", "CERTIFICATE", a.own.Raw)
	a.write("key.pem", "PRIVATE KEY", checked(x509.MarshalPKCS8PrivateKey(a.key)))
	a.renew()
	a.root, a.anonymous = a.client("root"), a.client("")
	return a
}

func certificateOf(name string) *x509.Certificate {
	return &x509.Certificate{Subject: pkix.Name{CommonName: name, Organization: []string{"bench"}},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().AddDate(1, 0, 0), BasicConstraintsValid: true,
		KeyUsage: x509.KeyUsageDigitalSignature, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}}
}

func (a *authority) issue(name string) []byte {
	template := certificateOf(name)
	template.IPAddresses = append(template.IPAddresses, a.addresses...)
	return checked(x509.CreateCertificate(rand.Reader, template, a.own, a.key.Public(), a.ownKey))
}

func (a *authority) client(user string) *tls.Config {
	trusted := x509.NewCertPool()
	trusted.AddCert(a.own)
	return &tls.Config{RootCAs: trusted, Certificates: []tls.Certificate{{Certificate: [][]byte{a.issue(user)}, PrivateKey: a.key}}}
}

// renew replaces the certificate of the members and the Java clients, and returns it.
func (a *authority) renew() []byte {
	certificate := a.issue("")
	a.write("member.pem", "CERTIFICATE", certificate)
	return certificate
}

func (a *authority) write(name, kind string, content []byte) {
	path := a.file(name)
	check(os.WriteFile(path+".new", pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: content}), 0o600))
	check(os.Rename(path+".new", path))
}

func (a *authority) file(name string) string { return filepath.Join(a.directory, name) }

// startSecureCluster starts members with mutual TLS for clients and peers, as kubeadm does, and waits until they serve.
// The settings are flags, and options of the JVM, which begin with a single hyphen.
func (a *authority) startSecureCluster(s system, size int, settings ...string) (cluster []*member) {
	for i := range size {
		m := &member{system: s, name: fmt.Sprint("m", i+1), dataDir: a.file(fmt.Sprint("m", i+1)),
			endpoint: "https://" + freeAddress(), peerURL: "https://" + freeAddress(), tls: a.root}
		for _, side := range []string{"--", "--peer-"} {
			m.flags = append(m.flags, side+"cert-file="+a.file("member.pem"), side+"key-file="+a.file("key.pem"),
				side+"trusted-ca-file="+a.file("ca.pem"), side+"client-cert-auth")
		}
		m.configure(settings)
		cluster = append(cluster, m)
	}
	for _, m := range cluster {
		m.start("new", cluster...)
	}
	for _, m := range cluster {
		check(m.awaitServing())
	}
	return cluster
}
