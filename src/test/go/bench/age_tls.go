package main

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"net"
	"os"
	"path/filepath"
	"time"
)

// An authority issues certificates, all for one key, so that a renewal replaces a single file.
type authority struct {
	directory string
	key       *ecdsa.PrivateKey
	own       *x509.Certificate
	ownKey    *ecdsa.PrivateKey
	// The JSON gateway rejects certificates that name a user.
	root, anonymous *tls.Config
}

func checked[T any](value T, err error) T {
	check(err)
	return value
}

func newAuthority(directory string) *authority {
	newKey := func() *ecdsa.PrivateKey { return checked(ecdsa.GenerateKey(elliptic.P256(), rand.Reader)) }
	a, template := &authority{directory: directory, key: newKey(), ownKey: newKey()}, certificateOf("authority")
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
	return checked(x509.CreateCertificate(rand.Reader, certificateOf(name), a.own, a.key.Public(), a.ownKey))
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
	path := filepath.Join(a.directory, name)
	check(os.WriteFile(path+".new", pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: content}), 0o600))
	check(os.Rename(path+".new", path))
}
