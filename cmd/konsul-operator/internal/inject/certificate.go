package inject

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"maps"
	"net/http"
	"sync/atomic"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"konsul.io/cmd/konsul-operator/internal/pki"
)

// Certificate keeps the webhook's serving certificate in a Secret, and its CA in the webhook
// configuration. The chart renders neither, so rendering it again changes nothing. Every replica
// runs this; optimistic locking decides between them.
type Certificate struct {
	Kube            client.Client // not cached
	Namespace, Name string        // of the Service; the Secret and the configuration have the same name

	current atomic.Pointer[tls.Certificate]
}

// NeedLeaderElection implements manager.LeaderElectionRunnable.
func (c *Certificate) NeedLeaderElection() bool { return false }

// Start implements manager.Runnable.
func (c *Certificate) Start(ctx context.Context) error {
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		if err := c.sync(ctx); err != nil {
			ctrl.Log.Error(err, "Cannot update the webhook certificate")
		}
	}, 10*time.Second)
	return nil
}

// Get is a tls.Config.GetCertificate.
func (c *Certificate) Get(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	if cert := c.current.Load(); cert != nil {
		return cert, nil
	}
	return nil, errors.New("the webhook has no certificate yet")
}

// Ready is a readiness check.
func (c *Certificate) Ready(*http.Request) error {
	_, err := c.Get(nil)
	return err
}

func (c *Certificate) sync(ctx context.Context) error {
	secret := &corev1.Secret{}
	if err := c.Kube.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: c.Name}, secret); err != nil {
		return err
	}
	data := map[string][]byte{}
	maps.Copy(data, secret.Data)
	ca, err := pki.LoadCA(data, time.Now())
	if err != nil { // Nothing else trusts this CA, so it can be replaced.
		if err = pki.CreateCA(data, "konsul-operator webhook", time.Now()); err == nil {
			ca, err = pki.LoadCA(data, time.Now())
		}
	}
	if err != nil {
		return err
	}
	if err := ca.Issue(data, []string{c.Name + "." + c.Namespace + ".svc"}, time.Now(), x509.ExtKeyUsageServerAuth); err != nil {
		return err
	}
	if !maps.EqualFunc(data, secret.Data, bytes.Equal) {
		secret.Data = data
		if err := c.Kube.Update(ctx, secret); err != nil {
			return err
		}
	}

	config := &admissionv1.MutatingWebhookConfiguration{}
	if err := c.Kube.Get(ctx, client.ObjectKey{Name: c.Name}, config); err != nil {
		return err
	}
	for i := range config.Webhooks {
		if target := &config.Webhooks[i].ClientConfig; !bytes.Equal(target.CABundle, ca.PEM) {
			patch := client.StrategicMergeFrom(config.DeepCopy())
			target.CABundle = ca.PEM
			if err := c.Kube.Patch(ctx, config, patch); err != nil {
				return err
			}
		}
	}
	pair, err := tls.X509KeyPair(data[pki.Cert], data[pki.Key])
	if err == nil {
		c.current.Store(&pair)
	}
	return err
}
