package pki

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"maps"
	"testing"
	"time"
)

// Pods restart one at a time, so every certificate must verify under the CA of the month before.
func TestRenewalOverTwentyYears(t *testing.T) {
	now, data := time.Now(), map[string][]byte{}
	if err := CreateCA(data, "test", now); err != nil {
		t.Fatal(err)
	}
	leaves, roots := map[string]bool{}, map[string]bool{}
	for range 240 {
		before := maps.Clone(data)
		ca, err := LoadCA(data, now)
		if err == nil {
			err = ca.Issue(data, []string{"host"}, now, x509.ExtKeyUsageServerAuth)
		}
		if err != nil || !bytes.Equal(before[CAKey], data[CAKey]) {
			t.Fatal("renewal failed or replaced the CA's key:", err)
		}
		leaves[string(data[Cert])], roots[string(data[CACert])] = true, true
		now = now.AddDate(0, 1, 0)
		pair, _ := tls.X509KeyPair(data[Cert], data[Key])
		for _, root := range [][]byte{before[CACert], data[CACert]} {
			pool := x509.NewCertPool()
			pool.AppendCertsFromPEM(root)
			if _, err := pair.Leaf.Verify(x509.VerifyOptions{Roots: pool, DNSName: "host", CurrentTime: now.AddDate(0, 2, 0)}); err != nil {
				t.Fatal(now, err)
			}
		}
	}
	if len(leaves) < 25 || len(leaves) > 31 || len(roots) != 3 {
		t.Errorf("%d leaves and %d CA certificates were issued", len(leaves), len(roots))
	}
}
