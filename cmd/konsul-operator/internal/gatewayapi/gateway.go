package gatewayapi

import (
	"cmp"
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/controller-runtime/pkg/client"
	gw "sigs.k8s.io/gateway-api/apis/v1"
	gwbeta "sigs.k8s.io/gateway-api/apis/v1beta1"

	"konsul.io/cmd/konsul-operator/api/v1alpha1"
	"konsul.io/cmd/konsul-operator/internal/agentpod"
	"konsul.io/cmd/konsul-operator/internal/inject"
	"konsul.io/cmd/konsul-operator/internal/objects"
	"konsul.io/cmd/konsul-operator/internal/owned"
	konsul "konsul.io/sdk/go"
)

const (
	gatewayLabel   = "konsul.io/gateway"
	serviceTypeKey = "konsul.io/service-type"
)

type object = agentpod.Object

var notInLabels = regexp.MustCompile(`[^-a-z0-9]`)

// pass holds what one reconciliation of a Gateway has loaded and decided.
type pass struct {
	*controller
	gateway *gw.Gateway
	// Of the mesh service, the config entry, the Deployment, the Service and the ServiceAccount.
	name    string
	routes  []*route
	cluster *v1alpha1.KonsulCluster
	konsul  *konsul.Client

	grants     []gwbeta.ReferenceGrant
	namespaces map[string]*corev1.Namespace
	backends   map[backendKey]backend

	listeners        []*listener
	entries          []owned.Declared
	hosts            []string
	refused, pending *problem // why it is not Accepted, and why not Programmed
}

// nameOf returns the Gateway's own name, unless that cannot name both a Service and a mesh service.
func nameOf(gateway string) string {
	if len(validation.IsDNS1035Label(gateway)) == 0 && inject.CanBeService(gateway) {
		return gateway
	}
	plain := notInLabels.ReplaceAllString(gateway, "-")
	return "gateway-" + plain[:min(len(plain), 40)] + "-" + objects.Checksum(gateway)[:8]
}

// entryName is unique, because only its last part can have dots.
func (p *pass) entryName(key client.ObjectKey) string {
	return strings.Join([]string{p.name, key.Namespace, key.Name}, ".")
}

func (p *pass) owner() objects.Owner {
	return objects.Owner{Kube: p.live, Label: gatewayLabel, Value: p.name, Reference: metav1.OwnerReference{
		APIVersion: gw.GroupVersion.String(), Kind: "Gateway", Name: p.gateway.Name, UID: p.gateway.UID, Controller: new(true),
	}}
}

func (p *pass) key() client.ObjectKey {
	return client.ObjectKey{Namespace: p.gateway.Namespace, Name: p.name}
}

func (p *pass) serviceType() corev1.ServiceType {
	return cmp.Or(corev1.ServiceType(p.gateway.Annotations[serviceTypeKey]), corev1.ServiceTypeLoadBalancer)
}

// checkSpec finds what makes the whole Gateway unacceptable.
func (p *pass) checkSpec(class *gw.GatewayClass) *problem {
	spec := p.gateway.Spec
	switch {
	case !slices.Contains(p.Namespaces, p.gateway.Namespace):
		return newProblem(gw.GatewayReasonInvalid, "the namespace is not in the chart's gatewayNamespaces")
	case class.Spec.ParametersRef != nil || spec.Infrastructure != nil && spec.Infrastructure.ParametersRef != nil:
		return newProblem(gw.GatewayReasonInvalidParameters, "neither a Gateway nor its class can have a parametersRef")
	case len(spec.Addresses) > 0:
		return newProblem(gw.GatewayReasonUnsupportedAddress, "ask the load balancer for an address with spec.infrastructure.annotations")
	case !slices.Contains([]corev1.ServiceType{"LoadBalancer", "NodePort", "ClusterIP"}, p.serviceType()):
		return newProblem(gw.GatewayReasonInvalid, "annotation %s: %q is not LoadBalancer, NodePort or ClusterIP", serviceTypeKey, p.serviceType())
	}
	return nil
}

// apply makes Konsul and the gateway's pods match the spec. After an error, it has decided no status.
func (p *pass) apply(ctx context.Context) error {
	var grants gwbeta.ReferenceGrantList
	if err := p.cached.List(ctx, &grants); err != nil {
		return err
	}
	p.grants, p.namespaces, p.backends = grants.Items, map[string]*corev1.Namespace{}, map[backendKey]backend{}
	if err := p.readListeners(ctx); err != nil {
		return err
	}
	for _, r := range p.routes {
		if err := p.declareRoute(ctx, r); err != nil {
			return err
		}
	}
	ports := p.declareGateway()
	if len(ports) == 0 {
		p.refused = newProblem(gw.GatewayReasonListenersNotValid, "no listener is valid; see their conditions")
	}
	err := p.write(ctx, p.cluster, p.cluster.KonsulNamespace(p.gateway.Namespace), p.entries)
	if err == nil && p.refused == nil {
		err = p.deploy(ctx, ports)
	}
	_, isTaken := errors.AsType[objects.NameConflict](err)
	if owned.Reason(err) == "" && !isTaken && !apierrors.IsForbidden(err) && !apierrors.IsInvalid(err) {
		return err
	}
	p.refused = newProblem(gw.GatewayReasonInvalid, "%v", err)
	return nil
}

// write makes these the gateway's only config entries in a Konsul namespace.
func (p *pass) write(ctx context.Context, c *v1alpha1.KonsulCluster, namespace string, entries []owned.Declared) error {
	konsul, err := p.clients.For(ctx, c)
	if err != nil {
		return err
	}
	primary, err := owned.Primary(ctx, konsul)
	if err != nil {
		return err
	}
	plan, err := owned.Prepare(ctx, konsul.WithDatacenter(primary).WithNamespace(namespace), owned.Claim{
		Owner: "k8s/" + p.gateway.Namespace + "/Gateway/" + p.gateway.Name, Set: owned.Entries(entries),
		Adopt: p.gateway.Annotations[v1alpha1.AdoptAnnotation] == "true",
	})
	if err != nil {
		return err
	}
	return plan.Apply()
}

// prune deletes the gateway's config entries from every cluster, since it may have moved.
func (p *pass) prune(ctx context.Context) error {
	var clusters v1alpha1.KonsulClusterList
	failures := []error{p.cached.List(ctx, &clusters)}
	for _, c := range clusters.Items {
		if c.DeletionTimestamp != nil || c.Status.Image == "" {
			continue
		}
		for _, namespace := range []string{"default", p.gateway.Namespace} {
			if err := p.write(ctx, &c, namespace, nil); !errors.Is(err, owned.ErrNoNamespace) {
				failures = append(failures, err)
			}
		}
	}
	return errors.Join(failures...)
}

func (p *pass) deploy(ctx context.Context, ports []corev1.ServicePort) error {
	meta := metav1.ObjectMeta{Namespace: p.gateway.Namespace, Name: p.name, Labels: map[string]string{gatewayLabel: p.name}}
	definition := object{"name": p.name, "proxy": object{"config": object{
		// `kubectl port-forward` connects to the loopback address.
		"envoy_gateway_no_default_bind": true, "envoy_gateway_bind_addresses": object{"all": object{"address": "0.0.0.0"}},
	}}}
	if p.cluster.Spec.Injection.MirrorNamespaces {
		definition["namespace"] = p.gateway.Namespace
	}
	service := &corev1.Service{ObjectMeta: meta, Spec: corev1.ServiceSpec{Type: p.serviceType(), Selector: meta.Labels, Ports: ports}}
	if extra := p.gateway.Spec.Infrastructure; extra != nil {
		service.Labels, service.Annotations = labels.Merge(plain(extra.Labels), meta.Labels), plain(extra.Annotations)
	}
	err := p.owner().Ensure(ctx, &corev1.ServiceAccount{ObjectMeta: meta}, service, inject.Gateway(p.cluster, meta, "api", definition))
	if err != nil {
		return err
	}
	var deployment appsv1.Deployment
	if err := errors.Join(p.live.Get(ctx, p.key(), service), p.live.Get(ctx, p.key(), &deployment)); err != nil {
		return err
	}
	switch p.hosts = objects.Hosts(service); {
	case len(p.hosts) == 0:
		p.pending = newProblem(gw.GatewayReasonAddressNotAssigned, "Service %s has no load balancer yet; see also the annotation %s", p.name, serviceTypeKey)
	case deployment.Status.AvailableReplicas == 0:
		p.pending = newProblem(gw.GatewayReasonPending, "Deployment %s has no available pod", p.name)
	}
	return nil
}

func plain[K, V ~string](values map[K]V) map[string]string {
	converted := map[string]string{}
	for key, value := range values {
		converted[string(key)] = string(value)
	}
	return converted
}
