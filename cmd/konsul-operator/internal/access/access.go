// Package access finds KonsulClusters and provides SDK clients for them.
package access

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"konsul.io/cmd/konsul-operator/api/v1alpha1"
	konsul "konsul.io/sdk/go"
)

// Errors of Find.
var (
	ErrNoCluster = errors.New("no KonsulCluster")
	ErrAmbiguous = errors.New("several KonsulClusters")
)

const (
	secretTTL = 30 * time.Second
	// A replaced client stays open for this long, so that requests in flight can finish.
	closeDelay = 2 * time.Minute
)

// Clients caches one SDK client for each cluster. It is safe for concurrent use.
type Clients struct {
	cached, live client.Reader

	mutex   sync.Mutex
	entries map[client.ObjectKey]*entry
}

type entry struct {
	client  *konsul.Client
	config  konsul.Config
	version string // of the cluster
	expires time.Time
}

// New returns Clients that read KonsulClusters from cached and Secrets from live.
func New(cached, live client.Reader) *Clients {
	return &Clients{cached: cached, live: live, entries: map[client.ObjectKey]*entry{}}
}

// Find returns the named cluster, or the only one in the namespace if name is empty. It ignores
// clusters that are being deleted.
func (c *Clients) Find(ctx context.Context, namespace, name string) (*v1alpha1.KonsulCluster, error) {
	var list v1alpha1.KonsulClusterList
	if err := c.cached.List(ctx, &list, client.InNamespace(namespace)); err != nil {
		return nil, err
	}
	var found *v1alpha1.KonsulCluster
	for i, cluster := range list.Items {
		if cluster.DeletionTimestamp != nil || name != "" && name != cluster.Name {
			continue
		}
		if found != nil {
			return nil, fmt.Errorf("%w in namespace %q; set spec.cluster", ErrAmbiguous, namespace)
		}
		found = &list.Items[i]
	}
	switch {
	case found != nil:
		return found, nil
	case name != "":
		return nil, fmt.Errorf("%w named %q in namespace %q", ErrNoCluster, name, namespace)
	}
	return nil, fmt.Errorf("%w in namespace %q", ErrNoCluster, namespace)
}

// For returns a client with the management token that fails over between the cluster's servers.
// Callers neither close it nor keep it beyond one reconciliation.
func (c *Clients) For(ctx context.Context, cluster *v1alpha1.KonsulCluster) (*konsul.Client, error) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	key := client.ObjectKeyFromObject(cluster)
	old := c.entries[key]
	if old != nil && old.version == cluster.ResourceVersion && time.Now().Before(old.expires) {
		return old.client, nil
	}
	var secret corev1.Secret
	secretKey := client.ObjectKey{Namespace: cluster.Namespace, Name: cluster.SecretName()}
	if err := c.live.Get(ctx, secretKey, &secret); err != nil {
		return nil, err
	}
	config := konsul.Config{
		Token:             string(secret.Data[v1alpha1.TokenKey]),
		TLS:               konsul.TLSConfig{CAPEM: secret.Data[v1alpha1.CAKey], ServerName: cluster.ServerIdentity()},
		RetryFor:          2 * time.Second, // The controllers requeue.
		IgnoreEnvironment: true,
	}
	// Not the servers that are being scaled away: once removed from Raft, they stop responding.
	for ordinal := range cluster.Spec.Servers.Replicas {
		config.Addresses = append(config.Addresses, "https://"+cluster.ServerHost(ordinal)+":8501")
	}
	if old == nil || !reflect.DeepEqual(old.config, config) {
		created, err := konsul.New(config)
		if err != nil {
			return nil, err
		}
		c.evict(key)
		c.entries[key] = &entry{client: created, config: config}
	}
	current := c.entries[key]
	current.version, current.expires = cluster.ResourceVersion, time.Now().Add(secretTTL)
	return current.client, nil
}

// Evict releases the client of a deleted cluster.
func (c *Clients) Evict(cluster client.ObjectKey) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.evict(cluster)
}

func (c *Clients) evict(cluster client.ObjectKey) {
	if old := c.entries[cluster]; old != nil {
		time.AfterFunc(closeDelay, func() { old.client.Close() })
		delete(c.entries, cluster)
	}
}
