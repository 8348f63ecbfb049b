package gatewayapi

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	gw "sigs.k8s.io/gateway-api/apis/v1"

	"konsul.io/cmd/konsul-operator/internal/inject"
	"konsul.io/cmd/konsul-operator/internal/owned"
)

var routeKinds = map[gw.ProtocolType]gw.Kind{gw.HTTPProtocolType: httpRoute, gw.HTTPSProtocolType: httpRoute, gw.TCPProtocolType: tcpRoute}

type listener struct {
	gw.Listener
	kind                            gw.Kind // of its routes; empty if it takes none
	refused, conflicted, unresolved *problem
	certificates                    []string // names of config entries
	attached                        int32
}

// isServed reports whether the listener is part of the config entry. One whose certificate is
// missing is, so that no less specific listener gets its requests.
func (l *listener) isServed() bool { return l.refused == nil && l.conflicted == nil }

func (p *pass) readListeners(ctx context.Context) error {
	for _, spec := range p.gateway.Spec.Listeners {
		l := &listener{Listener: spec, kind: routeKinds[spec.Protocol]}
		p.listeners = append(p.listeners, l)
		l.refused, l.conflicted = p.refusalOf(spec), p.conflictOf(spec)
		if allowed := cmp.Or(spec.AllowedRoutes, &gw.AllowedRoutes{}).Kinds; len(allowed) > 0 {
			suits := func(each gw.RouteGroupKind) bool {
				return each.Kind == l.kind && valueOr(each.Group, gw.GroupName) == gw.GroupName
			}
			if slices.ContainsFunc(allowed, func(each gw.RouteGroupKind) bool { return !suits(each) }) {
				l.unresolved = newProblem(gw.ListenerReasonInvalidRouteKinds, "the protocol %s takes only the kind %q", spec.Protocol, l.kind)
			}
			if !slices.ContainsFunc(allowed, suits) {
				l.kind = ""
			}
		}
		if l.refused != nil || spec.TLS == nil {
			continue
		}
		for _, reference := range spec.TLS.CertificateRefs {
			if err := p.readCertificate(ctx, l, reference); err != nil {
				return err
			}
		}
	}
	return nil
}

func (p *pass) refusalOf(l gw.Listener) *problem {
	switch settings := cmp.Or(l.TLS, &gw.ListenerTLSConfig{}); {
	case routeKinds[l.Protocol] == "":
		return newProblem(gw.ListenerReasonUnsupportedProtocol, "the protocol must be HTTP, HTTPS or TCP")
	case inject.IsReserved(int(l.Port)):
		return newProblem(gw.ListenerReasonPortUnavailable, "the gateway's pods need port %d themselves", l.Port)
	case l.Protocol == gw.HTTPSProtocolType && cmp.Or(p.gateway.Spec.TLS, &gw.GatewayTLSConfig{}).Frontend != nil:
		return newProblem(unsupportedValue, "the gateway cannot verify the certificates of clients, as spec.tls.frontend asks")
	case l.Protocol == gw.HTTPSProtocolType && (len(settings.CertificateRefs) == 0 || len(settings.Options) > 0):
		return newProblem(unsupportedValue, "tls needs certificateRefs, and takes no options")
	}
	return nil
}

func (p *pass) conflictOf(l gw.Listener) *problem {
	for _, other := range p.gateway.Spec.Listeners {
		if other.Name != l.Name && other.Port == l.Port && other.Protocol != l.Protocol && routeKinds[other.Protocol] != "" {
			return newProblem(gw.ListenerReasonProtocolConflict, "listener %s has the same port and another protocol", other.Name)
		}
	}
	return nil
}

// readCertificate declares the entry for a Secret. If that fails, the listener names an entry that does not exist.
func (p *pass) readCertificate(ctx context.Context, l *listener, reference gw.SecretObjectReference) error {
	key := client.ObjectKey{Namespace: string(valueOr(reference.Namespace, gw.Namespace(p.gateway.Namespace))), Name: string(reference.Name)}
	name := p.entryName(key)
	invalid := func(reason gw.ListenerConditionReason, why any) {
		l.unresolved = cmp.Or(l.unresolved, newProblem(reason, "Secret %s: %v", key, why))
		l.certificates = append(l.certificates, p.name+".invalid")
	}
	if valueOr(reference.Group, "") != "" || valueOr(reference.Kind, "Secret") != "Secret" {
		invalid(gw.ListenerReasonInvalidCertificateRef, "the reference has another kind or group")
		return nil
	}
	if !p.isGranted("Gateway", p.gateway.Namespace, "Secret", key) {
		invalid(gw.ListenerReasonRefNotPermitted, "no ReferenceGrant allows this reference")
		return nil
	}
	var secret corev1.Secret
	switch err := p.live.Get(ctx, key, &secret); {
	case apierrors.IsNotFound(err):
		invalid(gw.ListenerReasonInvalidCertificateRef, "it does not exist")
		return nil
	case apierrors.IsForbidden(err):
		invalid(gw.ListenerReasonInvalidCertificateRef, "its namespace is not in the chart's gatewayNamespaces")
		return nil
	case err != nil:
		return err
	}
	chain, private := secret.Data[corev1.TLSCertKey], secret.Data[corev1.TLSPrivateKeyKey]
	if _, err := tls.X509KeyPair(chain, private); err != nil {
		invalid(gw.ListenerReasonInvalidCertificateRef, err)
		return nil
	}
	l.certificates = append(l.certificates, name)
	p.entries = append(p.entries, owned.Declared{
		Kind: "inline-certificate", Name: name, Body: object{"Certificate": string(chain), "PrivateKey": string(private)},
		Refused: func(err error) {
			l.unresolved = cmp.Or(l.unresolved, newProblem(gw.ListenerReasonInvalidCertificateRef, "Secret %s: %v", key, err))
		},
	})
	return nil
}

// isGranted reports whether an object of a kind in the namespace from may refer to an object of the core group.
func (p *pass) isGranted(kind gw.Kind, from string, toKind gw.Kind, to client.ObjectKey) bool {
	if from == to.Namespace {
		return true
	}
	for _, grant := range p.grants {
		allowsSource := slices.Contains(grant.Spec.From, gw.ReferenceGrantFrom{Group: gw.GroupName, Kind: kind, Namespace: gw.Namespace(from)})
		allowsTarget := slices.ContainsFunc(grant.Spec.To, func(each gw.ReferenceGrantTo) bool {
			return each.Group == "" && each.Kind == toKind && string(valueOr(each.Name, gw.ObjectName(to.Name))) == to.Name
		})
		if grant.Namespace == to.Namespace && allowsSource && allowsTarget {
			return true
		}
	}
	return false
}

// declareGateway adds the api-gateway entry, and returns the ports of the gateway's Service.
func (p *pass) declareGateway() (ports []corev1.ServicePort) {
	var listeners []object
	for _, l := range p.listeners {
		if !l.isServed() {
			continue
		}
		body := object{"Name": l.Name, "Port": l.Port, "Protocol": "http", "Hostname": valueOr(l.Hostname, "")}
		if l.Protocol == gw.TCPProtocolType {
			body["Protocol"] = "tcp"
		}
		var certificates []object
		for _, name := range l.certificates {
			certificates = append(certificates, object{"Kind": "inline-certificate", "Name": name})
		}
		if len(certificates) > 0 {
			body["TLS"] = object{"Certificates": certificates}
		}
		listeners = append(listeners, body)
		if port := (corev1.ServicePort{Name: fmt.Sprint("port-", l.Port), Port: l.Port}); !slices.Contains(ports, port) {
			ports = append(ports, port)
		}
	}
	if len(listeners) > 0 {
		p.entries = append(p.entries, owned.Declared{Kind: "api-gateway", Name: p.name, Body: object{"Listeners": listeners},
			Refused: func(err error) { p.refused = newProblem(gw.GatewayReasonInvalid, "%v", err) }})
	}
	return ports
}
