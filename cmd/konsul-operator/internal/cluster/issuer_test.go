package cluster

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"testing"
)

// The test cluster signs with RSA.
func TestParseKeysConvertsECDSAAndSkipsOthers(t *testing.T) {
	key, _ := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	point, _ := key.PublicKey.Bytes()
	der, _ := x509.MarshalPKIXPublicKey(key.Public())
	encode := base64.RawURLEncoding.EncodeToString
	keys, err := parseKeys(fmt.Appendf(nil, `{"keys":[{"kty":"OKP","crv":"Ed25519"},{"kty":"EC","crv":"P-256","x":%q,"y":%q}]}`,
		encode(point[1:33]), encode(point[33:])))
	if err != nil || len(keys) != 1 || keys[0] != string(pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: der})) {
		t.Errorf("got %q, %v", keys, err)
	}
	if _, err := parseKeys([]byte(`{"keys":[]}`)); err == nil {
		t.Error("an empty key set was accepted")
	}
}
