package cluster

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rsa"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"math/big"
	"slices"
)

// base64URL is a binary member of a JSON Web Key.
type base64URL []byte

func (b *base64URL) UnmarshalText(text []byte) (err error) {
	*b, err = base64.RawURLEncoding.AppendDecode(nil, text)
	return err
}

type webKey struct {
	Kty, Crv   string
	N, E, X, Y base64URL
}

var curves = map[string]elliptic.Curve{"P-256": elliptic.P256(), "P-384": elliptic.P384(), "P-521": elliptic.P521()}

// signingKeys returns, as sorted PEM, the keys that verify ServiceAccount tokens. The operator
// copies them because the servers have no credentials for the Kubernetes API.
func (r *Reconciler) signingKeys(ctx context.Context) ([]string, error) {
	body, err := r.rest.Get().AbsPath("/openid/v1/jwks").SetHeader("Accept", "application/jwk-set+json").DoRaw(ctx)
	if err != nil {
		return nil, fmt.Errorf("reading the ServiceAccount signing keys: %w", err)
	}
	return parseKeys(body)
}

func parseKeys(jwks []byte) ([]string, error) {
	var set struct{ Keys []webKey }
	if err := json.Unmarshal(jwks, &set); err != nil {
		return nil, err
	}
	var keys []string
	for _, k := range set.Keys {
		var key any
		var err error
		if k.Kty == "RSA" {
			key = &rsa.PublicKey{N: new(big.Int).SetBytes(k.N), E: int(new(big.Int).SetBytes(k.E).Int64())}
		} else if curve := curves[k.Crv]; curve == nil {
			continue
		} else if key, err = ecdsa.ParseUncompressedPublicKey(curve, slices.Concat([]byte{4}, k.X, k.Y)); err != nil {
			return nil, err
		}
		der, err := x509.MarshalPKIXPublicKey(key)
		if err != nil {
			return nil, err
		}
		keys = append(keys, string(pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: der})))
	}
	if len(keys) == 0 {
		return nil, errors.New("the API server publishes no RSA or ECDSA key for ServiceAccount tokens")
	}
	slices.Sort(keys)
	return keys, nil
}
