package gatewayapi

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	gw "sigs.k8s.io/gateway-api/apis/v1"
)

const unsupportedValue = "UnsupportedValue"

// problem is why a condition is false. A nil one means that it is true.
type problem struct{ reason, message string }

func newProblem[R ~string](reason R, format string, args ...any) *problem {
	return &problem{string(reason), fmt.Sprintf("%.2000s", fmt.Sprintf(format, args...))}
}

// as returns a problem with the same message and another reason.
func (p *problem) as(reason string) *problem {
	if p == nil {
		return nil
	}
	return &problem{reason, p.message}
}

func valueOr[T any](pointer *T, fallback T) T { return *cmp.Or(pointer, &fallback) }

func conditionOf(kind string, found *problem, generation int64) metav1.Condition {
	if found == nil {
		return metav1.Condition{Type: kind, Status: metav1.ConditionTrue, Reason: kind, ObservedGeneration: generation}
	}
	return metav1.Condition{Type: kind, Status: metav1.ConditionFalse, Reason: found.reason, Message: found.message, ObservedGeneration: generation}
}

func (p *pass) listenerStatus(l *listener) gw.ListenerStatus {
	status := gw.ListenerStatus{Name: l.Name, AttachedRoutes: l.attached, SupportedKinds: []gw.RouteGroupKind{}}
	if i := slices.IndexFunc(p.gateway.Status.Listeners, func(s gw.ListenerStatus) bool { return s.Name == l.Name }); i >= 0 {
		status.Conditions = p.gateway.Status.Listeners[i].Conditions
	}
	if l.kind != "" {
		status.SupportedKinds = []gw.RouteGroupKind{{Group: new(gw.Group(gw.GroupName)), Kind: l.kind}}
	}
	generation := p.gateway.Generation
	invalid := cmp.Or(p.refused, l.refused, l.conflicted)
	if l.kind == "" || len(l.certificates) > 0 {
		invalid = cmp.Or(invalid, l.unresolved)
	}
	meta.SetStatusCondition(&status.Conditions, conditionOf("Accepted", cmp.Or(l.refused, l.conflicted), generation))
	meta.SetStatusCondition(&status.Conditions, conditionOf("ResolvedRefs", l.unresolved, generation))
	meta.SetStatusCondition(&status.Conditions, conditionOf("Programmed", cmp.Or(invalid.as("Invalid"), p.pending.as("Pending")), generation))
	meta.RemoveStatusCondition(&status.Conditions, "Conflicted")
	if l.conflicted != nil {
		conflict := conditionOf("Conflicted", l.conflicted, generation)
		conflict.Status = metav1.ConditionTrue
		meta.SetStatusCondition(&status.Conditions, conflict)
	}
	return status
}

func (p *pass) reportGateway(ctx context.Context) error {
	status, before := &p.gateway.Status, p.gateway.Status.DeepCopy()
	var listeners []gw.ListenerStatus
	for _, l := range p.listeners {
		listeners = append(listeners, p.listenerStatus(l))
	}
	status.Listeners, status.Addresses = listeners, nil
	for _, host := range p.hosts {
		kind := gw.IPAddressType
		if _, err := netip.ParseAddr(host); err != nil {
			kind = gw.HostnameAddressType
		}
		status.Addresses = append(status.Addresses, gw.GatewayStatusAddress{Type: &kind, Value: host})
	}
	accepted := conditionOf("Accepted", p.refused, p.gateway.Generation)
	if p.refused == nil && slices.ContainsFunc(p.listeners, func(l *listener) bool { return !l.isServed() }) {
		accepted.Reason, accepted.Message = string(gw.GatewayReasonListenersNotValid), "See the conditions of the listeners"
	}
	meta.SetStatusCondition(&status.Conditions, accepted)
	meta.SetStatusCondition(&status.Conditions, conditionOf("Programmed", cmp.Or(p.refused.as("Invalid"), p.pending), p.gateway.Generation))
	if equality.Semantic.DeepEqual(before, status) {
		return nil
	}
	return p.live.Status().Update(ctx, p.gateway)
}

// reportRoute replaces the route's statuses for one gateway, and keeps all others.
func (c *controller) reportRoute(ctx context.Context, r *route, gateway client.ObjectKey) error {
	statuses := append([]gw.RouteParentStatus{}, r.Status.RouteStatus.DeepCopy().Parents...)
	statuses = slices.DeleteFunc(statuses, func(s gw.RouteParentStatus) bool {
		isCurrent := slices.ContainsFunc(r.parents, func(each parent) bool { return reflect.DeepEqual(each.reference, s.ParentRef) })
		return s.ControllerName == controllerName && r.gatewayOf(s.ParentRef) == gateway && !isCurrent
	})
	for _, each := range r.parents {
		i := slices.IndexFunc(statuses, func(s gw.RouteParentStatus) bool {
			return s.ControllerName == controllerName && reflect.DeepEqual(each.reference, s.ParentRef)
		})
		if i < 0 {
			i, statuses = len(statuses), append(statuses, gw.RouteParentStatus{ParentRef: each.reference, ControllerName: controllerName})
		}
		accepted := conditionOf("Accepted", cmp.Or(each.refused, r.refused), r.Generation)
		accepted.Message = cmp.Or(accepted.Message, r.advice)
		meta.SetStatusCondition(&statuses[i].Conditions, accepted)
		meta.SetStatusCondition(&statuses[i].Conditions, conditionOf("ResolvedRefs", r.unresolved, r.Generation))
	}
	if equality.Semantic.DeepEqual(statuses, r.Status.Parents) {
		return nil
	}
	status, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&gw.RouteStatus{Parents: statuses})
	if err != nil {
		return err
	}
	r.stored.Object["status"] = status
	return client.IgnoreNotFound(c.live.Status().Update(ctx, r.stored))
}
