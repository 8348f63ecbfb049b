package gatewayapi

import (
	"cmp"
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	gw "sigs.k8s.io/gateway-api/apis/v1"

	"konsul.io/cmd/konsul-operator/internal/owned"
)

const httpRoute, tcpRoute = "HTTPRoute", "TCPRoute"

// route is an HTTPRoute, or a TCPRoute, whose fields are a subset of that one's.
type route struct {
	gw.HTTPRoute
	stored *unstructured.Unstructured
	// Its references to the gateway of this pass.
	parents    []parent
	refused    *problem // by all listeners
	unresolved *problem
	advice     string // the message of Accepted, while that is true
}

type parent struct {
	reference gw.ParentReference
	refused   *problem
}

func decodeRoute(stored *unstructured.Unstructured) (*route, error) {
	r := &route{stored: stored}
	return r, runtime.DefaultUnstructuredConverter.FromUnstructured(stored.Object, &r.HTTPRoute)
}

// gatewayOf returns the zero key if the reference is to something else than a Gateway.
func (r *route) gatewayOf(reference gw.ParentReference) client.ObjectKey {
	if valueOr(reference.Group, gw.GroupName) != gw.GroupName || valueOr(reference.Kind, "Gateway") != "Gateway" {
		return client.ObjectKey{}
	}
	return client.ObjectKey{Namespace: string(valueOr(reference.Namespace, gw.Namespace(r.Namespace))), Name: string(reference.Name)}
}

// gatewaysOf returns the gateways that a route names, or for which it has a status.
func gatewaysOf(stored client.Object) (keys []client.ObjectKey) {
	r, _ := decodeRoute(stored.(*unstructured.Unstructured)) // The pass reports an error.
	references := r.Spec.ParentRefs
	for _, status := range r.Status.Parents {
		references = append(references, status.ParentRef)
	}
	for _, reference := range references {
		if key := r.gatewayOf(reference); key.Name != "" {
			keys = append(keys, key)
		}
	}
	return keys
}

// listRoutes returns them in the order of their precedence.
func (c *controller) listRoutes(ctx context.Context, gateway client.ObjectKey) (routes []*route, err error) {
	for _, kind := range c.routeKinds {
		var list unstructured.UnstructuredList
		list.SetGroupVersionKind(kind)
		if err := c.cached.List(ctx, &list, client.MatchingFields{parentIndex: gateway.String()}); err != nil {
			return nil, err
		}
		for i := range list.Items {
			r, err := decodeRoute(&list.Items[i])
			if err != nil {
				return nil, err
			}
			routes = append(routes, r)
		}
	}
	slices.SortFunc(routes, func(a, b *route) int {
		return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Namespace+"/"+a.Name, b.Namespace+"/"+b.Name))
	})
	return routes, nil
}

func covers(pattern, host gw.Hostname) bool {
	suffix, isWildcard := strings.CutPrefix(string(pattern), "*")
	return pattern == host || isWildcard && strings.HasSuffix(string(host), suffix)
}

func (l *listener) sharesHostWith(r *route) bool {
	return l.Hostname == nil || len(r.Spec.Hostnames) == 0 ||
		slices.ContainsFunc(r.Spec.Hostnames, func(host gw.Hostname) bool { return covers(*l.Hostname, host) || covers(host, *l.Hostname) })
}

func (p *pass) allows(ctx context.Context, l *listener, r *route) (bool, error) {
	rule := cmp.Or(cmp.Or(l.AllowedRoutes, &gw.AllowedRoutes{}).Namespaces, &gw.RouteNamespaces{})
	switch from := valueOr(rule.From, gw.NamespacesFromSame); {
	case string(l.kind) != r.Kind:
		return false, nil
	case from != gw.NamespacesFromSelector:
		return from == gw.NamespacesFromAll || from == gw.NamespacesFromSame && r.Namespace == p.gateway.Namespace, nil
	}
	if p.namespaces[r.Namespace] == nil {
		p.namespaces[r.Namespace] = &corev1.Namespace{}
		if err := p.live.Get(ctx, client.ObjectKey{Name: r.Namespace}, p.namespaces[r.Namespace]); err != nil {
			return false, err
		}
	}
	selector, invalid := metav1.LabelSelectorAsSelector(rule.Selector)
	return invalid == nil && selector.Matches(labels.Set(p.namespaces[r.Namespace].Labels)), nil
}

// attach returns the listeners that a reference attaches the route to, or why there are none.
func (p *pass) attach(ctx context.Context, r *route, reference gw.ParentReference) (found []*listener, refused *problem, err error) {
	var notAllowed, otherHost, taken *problem
	for _, l := range p.listeners {
		if valueOr(reference.SectionName, l.Name) != l.Name || valueOr(reference.Port, l.Port) != l.Port {
			continue
		}
		switch allowed, err := p.allows(ctx, l, r); {
		case err != nil:
			return nil, nil, err
		case !allowed:
			notAllowed = newProblem(gw.RouteReasonNotAllowedByListeners, "listener %s does not allow this kind or namespace", l.Name)
		case !l.sharesHostWith(r):
			otherHost = newProblem(gw.RouteReasonNoMatchingListenerHostname, "listener %s has another host name", l.Name)
		case r.Kind == tcpRoute && l.attached > 0:
			taken = newProblem(gw.RouteReasonNotAllowedByListeners, "listener %s serves an older TCPRoute", l.Name)
		default:
			found = append(found, l)
		}
	}
	if len(found) > 0 {
		return found, nil, nil
	}
	return nil, cmp.Or(taken, otherHost, notAllowed, newProblem(gw.RouteReasonNoMatchingParent, "no listener has this sectionName and port")), nil
}

// declareRoute decides the route's status, and adds its config entry if a listener serves it.
func (p *pass) declareRoute(ctx context.Context, r *route) error {
	var attached []*listener
	for _, reference := range r.Spec.ParentRefs {
		if r.gatewayOf(reference) != client.ObjectKeyFromObject(p.gateway) {
			continue
		}
		listeners, refused, err := p.attach(ctx, r, reference)
		if err != nil {
			return err
		}
		r.parents, attached = append(r.parents, parent{reference, refused}), append(attached, listeners...)
	}
	var parents []object
	for _, l := range p.listeners {
		if !slices.Contains(attached, l) {
			continue
		}
		if l.attached++; l.isServed() {
			parents = append(parents, object{"Kind": "api-gateway", "Name": p.name, "SectionName": l.Name})
		}
	}
	kind, translate := "http-route", p.httpBody
	if r.Kind == tcpRoute {
		kind, translate = "tcp-route", p.tcpBody
	}
	body, err := translate(ctx, r)
	if err != nil || body == nil || len(parents) == 0 {
		return err
	}
	body["Parents"] = parents
	p.entries = append(p.entries, owned.Declared{Kind: kind, Name: p.entryName(client.ObjectKeyFromObject(r)), Body: body,
		Refused: func(err error) {
			r.refused = newProblem(unsupportedValue, "%v", err)
		},
		Supersedes: r.unresolved != nil, // The earlier version may use a ReferenceGrant that is gone.
	})
	return nil
}
