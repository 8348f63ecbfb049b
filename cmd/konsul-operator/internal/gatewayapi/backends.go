package gatewayapi

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"
	gw "sigs.k8s.io/gateway-api/apis/v1"

	"konsul.io/cmd/konsul-operator/internal/agentpod"
	konsul "konsul.io/sdk/go"
)

// backend is the mesh service behind a port of a Kubernetes Service. It has no name if the Service has no pods.
type backend struct {
	namespace, name string // in Konsul
	problem         *problem
	warning         *problem // that does not keep it from being used
}

func (b backend) isUsable() bool { return b.name != "" && b.problem == nil }

// status is the response to requests for a backend that is not usable.
func (b backend) status() int {
	if b.problem != nil {
		return http.StatusInternalServerError
	}
	return http.StatusServiceUnavailable
}

type backendKey struct {
	service   client.ObjectKey
	port      int32
	routeKind string
}

func (p *pass) resolve(ctx context.Context, r *route, reference gw.BackendObjectReference) (found backend, err error) {
	service := client.ObjectKey{Namespace: string(valueOr(reference.Namespace, gw.Namespace(r.Namespace))), Name: string(reference.Name)}
	key := backendKey{service, valueOr(reference.Port, 0), r.Kind}
	switch {
	case valueOr(reference.Group, "") != "" || valueOr(reference.Kind, "Service") != "Service":
		return backend{problem: newProblem(gw.RouteReasonInvalidKind, "the backend %s is not a Service", reference.Name)}, nil
	case !p.isGranted(gw.Kind(r.Kind), r.Namespace, "Service", service):
		return backend{problem: newProblem(gw.RouteReasonRefNotPermitted, "no ReferenceGrant allows the Service %s", service)}, nil
	}
	if known, isKnown := p.backends[key]; isKnown {
		return known, nil
	}
	if found, err = p.findService(ctx, key); err == nil && found.isUsable() {
		found.problem, err = p.checkProtocol(ctx, found, r.Kind)
	}
	p.backends[key] = found
	return found, err
}

// endpoints is what a port of a Service sends its traffic to.
type endpoints struct {
	selector labels.Selector // nil if the EndpointSlices are written by hand
	target   corev1.ServicePort
	ports    map[string]int // by address, from the EndpointSlices
}

// portOf returns 0 if the pod is not among the endpoints.
func (e endpoints) portOf(pod *corev1.Pod) int {
	switch {
	case e.selector == nil:
		return e.ports[pod.Status.PodIP]
	case e.selector.Matches(labels.Set(pod.Labels)):
		return cmp.Or(agentpod.NamedPort(pod, e.target.TargetPort.StrVal), e.target.TargetPort.IntValue())
	}
	return 0
}

// endpointsOf returns nil if the Service or its port does not exist.
func (p *pass) endpointsOf(ctx context.Context, key backendKey) (*endpoints, error) {
	var service corev1.Service
	err := p.cached.Get(ctx, key.service, &service)
	i := slices.IndexFunc(service.Spec.Ports, func(port corev1.ServicePort) bool {
		return port.Port == key.port && port.Protocol == corev1.ProtocolTCP
	})
	if err != nil && !apierrors.IsNotFound(err) || i < 0 {
		return nil, client.IgnoreNotFound(err)
	}
	found := &endpoints{target: service.Spec.Ports[i], ports: map[string]int{}}
	if len(service.Spec.Selector) > 0 {
		found.selector = labels.SelectorFromSet(service.Spec.Selector)
	}
	var list discoveryv1.EndpointSliceList
	err = p.cached.List(ctx, &list, client.InNamespace(service.Namespace), client.MatchingLabels{discoveryv1.LabelServiceName: service.Name})
	for _, slice := range list.Items {
		for _, port := range slice.Ports {
			for _, endpoint := range slice.Endpoints {
				if valueOr(port.Name, "") == found.target.Name && len(endpoint.Addresses) > 0 {
					found.ports[endpoint.Addresses[0]] = int(valueOr(port.Port, 0))
				}
			}
		}
	}
	return found, err
}

// findService asks the pods, because a Service need not have the name of their mesh service.
func (p *pass) findService(ctx context.Context, key backendKey) (backend, error) {
	notFound := func(why string) backend {
		return backend{problem: newProblem(gw.RouteReasonBackendNotFound, "port %d of Service %s %s", key.port, key.service, why)}
	}
	ends, err := p.endpointsOf(ctx, key)
	switch {
	case ends == nil || err != nil:
		return notFound("does not exist"), err
	case !p.cluster.Admits(key.service.Namespace):
		return notFound("is outside the cluster's injection.namespaces"), nil
	}
	var pods corev1.PodList
	if err := p.cached.List(ctx, &pods, client.InNamespace(key.service.Namespace), client.UnsafeDisableDeepCopy); err != nil {
		return backend{}, err
	}
	var selected, others []string
	for _, pod := range pods.Items {
		for _, service := range agentpod.Services(&pod) {
			switch port := ends.portOf(&pod); {
			case service.Port == 0 || pod.DeletionTimestamp != nil || pod.Status.Phase == corev1.PodFailed:
			case service.Port == port:
				selected = append(selected, service.Name)
			case port == 0:
				others = append(others, service.Name)
			}
		}
	}
	slices.Sort(selected)
	switch selected = slices.Compact(selected); {
	case len(selected) == 0 && len(ends.ports) > 0:
		return notFound("leads to no mesh service; inject its pods with a proxy for that port"), nil
	case len(selected) == 0:
		return backend{}, nil
	case len(selected) > 1:
		return notFound("leads to several mesh services; give its pods one ServiceAccount"), nil
	}
	found := backend{namespace: p.cluster.KonsulNamespace(key.service.Namespace), name: selected[0]}
	if ends.selector != nil && slices.Contains(others, found.name) {
		found.warning = newProblem(unsupportedValue, "Service %s selects only some pods of the mesh service %s, but all of them get "+
			"its requests; give the others their own ServiceAccount", key.service, found.name)
	}
	return found, nil
}

// checkProtocol finds the backends for which Konsul would stop serving the whole route.
func (p *pass) checkProtocol(ctx context.Context, b backend, routeKind string) (*problem, error) {
	var response struct {
		Chain struct {
			Protocol, StartNode string
			Nodes               map[string]struct{ Type string }
		}
	}
	request := konsul.Request{Method: "GET", Path: "/v1/discovery-chain/" + konsul.Escape(b.name)}
	_, err := p.konsul.WithNamespace(b.namespace).JSON(ctx, request, nil, &response)
	refusal, isRefusal := errors.AsType[*konsul.APIError](err)
	switch chain := response.Chain; {
	case isRefusal && refusal.Status < http.StatusInternalServerError && refusal.Status != http.StatusTooManyRequests:
		return newProblem(gw.RouteReasonBackendNotFound, "the mesh service %s: %s", b.name, refusal.Message), nil
	case err != nil:
		return nil, err
	case routeKind == httpRoute && chain.Protocol == "tcp":
		return newProblem(gw.RouteReasonUnsupportedProtocol, "the mesh service %s needs the protocol http, http2 or grpc in its ServiceDefaults", b.name), nil
	case routeKind == tcpRoute && chain.Nodes[chain.StartNode].Type != "resolver":
		return newProblem(gw.RouteReasonUnsupportedProtocol, "the mesh service %s has a router or splitter, so it needs an HTTPRoute", b.name), nil
	}
	return nil, nil
}
