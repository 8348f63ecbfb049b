package resources

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"konsul.io/cmd/konsul-operator/api/v1alpha1"
	"konsul.io/cmd/konsul-operator/internal/access"
	"konsul.io/cmd/konsul-operator/internal/inject"
	"konsul.io/cmd/konsul-operator/internal/owned"
)

var consulVersion = schema.GroupVersion{Group: "consul.hashicorp.com", Version: "v1alpha1"}

// consulResource is a custom resource of consul-k8s. A scheme needs a Go type for each kind, which
// is the only purpose of K.
type consulResource[K any] struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`
	Spec              map[string]any          `json:"spec,omitempty"`
	Status            v1alpha1.ResourceStatus `json:"status,omitempty"`
}

type consulList[K any] struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []consulResource[K] `json:"items"`
}

func (r *consulResource[K]) Parts() (*v1alpha1.Target, *v1alpha1.ResourceStatus) {
	return &v1alpha1.Target{}, &r.Status
}

func (r *consulResource[K]) DeepCopyObject() runtime.Object {
	return &consulResource[K]{r.TypeMeta, *r.ObjectMeta.DeepCopy(), runtime.DeepCopyJSON(r.Spec), *r.Status.DeepCopy()}
}

func (l *consulList[K]) DeepCopyObject() runtime.Object {
	copied := &consulList[K]{TypeMeta: l.TypeMeta, ListMeta: *l.ListMeta.DeepCopy()}
	for _, item := range l.Items {
		copied.Items = append(copied.Items, *item.DeepCopyObject().(*consulResource[K]))
	}
	return copied
}

type consulSetup struct {
	mgr     ctrl.Manager
	live    client.Client
	clients *access.Clients
	pods    inject.Handler
}

// SetupConsul adds a controller for each kind of consul-k8s that is a config entry or a peering. An entry
// belongs to the cluster that a pod of its namespace would join.
func SetupConsul(mgr ctrl.Manager, live client.Client, clients *access.Clients, pods inject.Handler) error {
	metav1.AddToGroupVersion(mgr.GetScheme(), consulVersion)
	s := consulSetup{mgr, live, clients, pods}
	return errors.Join(
		addKind[[0]bool](s, "Mesh", "mesh"),
		addKind[[1]bool](s, "ProxyDefaults", "proxy-defaults"),
		addKind[[2]bool](s, "ServiceDefaults", "service-defaults"),
		addKind[[3]bool](s, "ServiceResolver", "service-resolver"),
		addKind[[4]bool](s, "ServiceSplitter", "service-splitter"),
		addKind[[5]bool](s, "ServiceRouter", "service-router"),
		addKind[[6]bool](s, "ServiceIntentions", "service-intentions"),
		addKind[[7]bool](s, "IngressGateway", "ingress-gateway"),
		addKind[[8]bool](s, "TerminatingGateway", "terminating-gateway"),
		addKind[[9]bool](s, "ExportedServices", "exported-services"),
		addKind[[10]bool](s, "JWTProvider", "jwt-provider"),
		addPeering[[11]bool](s, acceptorKind),
		addPeering[[12]bool](s, "PeeringDialer"),
	)
}

func newConsulReconciler[K any](s consulSetup, kind string) *reconciler {
	empty, list := &consulResource[K]{}, &consulList[K]{}
	s.mgr.GetScheme().AddKnownTypeWithName(consulVersion.WithKind(kind), empty)
	s.mgr.GetScheme().AddKnownTypeWithName(consulVersion.WithKind(kind+"List"), list)
	return &reconciler{kind: "Consul" + kind, empty: empty, list: list, anyNamespace: true}
}

func addKind[K any](s consulSetup, kind, entryKind string) error {
	r := newConsulReconciler[K](s, kind)
	r.declare = func(o resource) (owned.Set, error) {
		return convert(entryKind, o.GetName(), o.(*consulResource[K]).Spec)
	}
	r.find = func(ctx context.Context, o resource) (*v1alpha1.KonsulCluster, string, error) {
		cluster, err := s.pods.ClusterOf(ctx, o)
		if err != nil {
			return nil, "", fmt.Errorf("%w: %w", access.ErrNoCluster, err)
		}
		namespace, err := entryNamespace(cluster, entryKind, o.GetNamespace(), o.(*consulResource[K]).Spec)
		return cluster, namespace, err
	}
	return r.register(s.mgr, s.clients)
}

// convert leaves the validation of fields to Konsul, which ignores the case of their names.
// konsulctl has the same mapping in apply/consul_k8s.cc.
func convert(kind, name string, spec map[string]any) (set owned.Set, err error) {
	body := map[string]any{"Kind": kind, "Name": name}
	for _, key := range slices.Sorted(maps.Keys(spec)) {
		if slices.Contains([]string{"kind", "name", "namespace"}, owned.Lower(strings.ReplaceAll(key, "_", ""))) {
			err = owned.Fail(owned.Invalid, "spec.%s is not a field of consul-k8s resources; remove it", key)
		}
		body[key] = spec[key]
	}
	if kind == "service-intentions" {
		name = destination(spec, "name")
		body["Name"] = name
		delete(body, "destination")
		if name == owned.AllNamespaces {
			err = owned.Fail(owned.Invalid, "spec.destination.name: %q is not a service name; use spec.destination.namespace", name)
		}
		if destination(spec, "namespace") == "*" {
			name, body["Namespace"] = owned.AllNamespaces, "*"
		}
	}
	return owned.Entry(kind, name, body), err
}

func destination(spec map[string]any, field string) string {
	fields, _ := spec["destination"].(map[string]any)
	text, _ := fields[field].(string)
	return text
}

// entryNamespace returns the Konsul namespace of a resource's entry. Outside the cluster's own
// Kubernetes namespace, it allows only entries of the services that pods there could act as.
func entryNamespace(c *v1alpha1.KonsulCluster, kind, from string, spec map[string]any) (string, error) {
	own, ofService := c.KonsulNamespace(from), strings.HasPrefix(kind, "service-")
	namespace := owned.Lower(cmp.Or(destination(spec, "namespace"), own))
	switch {
	case from != c.Namespace && (!ofService || namespace != own):
		return "", owned.Fail(owned.Invalid, "this resource affects other namespaces; create it in namespace %q", c.Namespace)
	case !ofService || namespace == "*":
		return "default", nil
	}
	return namespace, nil
}
