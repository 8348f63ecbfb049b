package cluster

import (
	"cmp"
	"context"
	"net"
	"strconv"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"konsul.io/cmd/konsul-operator/api/v1alpha1"
	"konsul.io/cmd/konsul-operator/internal/inject"
	"konsul.io/cmd/konsul-operator/internal/objects"
)

const (
	serverPort, meshGatewayPort = 8300, 8443
	// The service's name in Konsul, and the component in labels.
	meshGateway       = "mesh-gateway"
	meshGatewayPolicy = "konsul-operator-mesh-gateway"
	meshGatewayRules  = `service "mesh-gateway" { policy = "write" }
namespace_prefix "" {
  service_prefix "" { policy = "read" }
  node_prefix "" { policy = "read" }
}`
)

func (p *pass) meshGatewayName() string { return p.cluster.Name + "-" + meshGateway }

// expose applies a Service with one port, and returns where other clusters reach it. The host may be empty for a while.
func (p *pass) expose(ctx context.Context, want *corev1.Service, how v1alpha1.Exposure, port int32) (string, int, error) {
	if how.ServiceType == corev1.ServiceTypeNodePort && how.Host == "" {
		return "", 0, stalled{"Invalid", "the serviceType NodePort needs a host, at which other clusters reach a node"}
	}
	want.Annotations, want.Spec.Type = how.Annotations, how.ServiceType
	want.Spec.Ports = []corev1.ServicePort{{Name: "tcp", Port: port}}
	if err := p.owner().Ensure(ctx, want); err != nil {
		return "", 0, err
	}
	var stored corev1.Service
	if err := p.kube.Get(ctx, p.key(want.Name), &stored); err != nil {
		return "", 0, err
	}
	if how.ServiceType == corev1.ServiceTypeNodePort {
		port = stored.Spec.Ports[0].NodePort
	}
	return cmp.Or(how.Host, cmp.Or(objects.Hosts(&stored)...)), int(port), nil
}

// ensureExposure applies or removes what other clusters connect to. It returns what it waits for, if anything.
func (p *pass) ensureExposure(ctx context.Context) (string, error) {
	waiting, err := p.ensureMeshGateway(ctx)
	if err != nil {
		return "", err
	}
	c, name := p.cluster, p.cluster.Name+"-peering"
	if c.Spec.Peering == nil {
		c.Status.PeeringAddress = ""
		return waiting, ignoreForbidden(p.remove(ctx, name, &corev1.Service{}))
	}
	host, port, err := p.expose(ctx, service(c, name, "server"), *c.Spec.Peering, serverPort)
	if host == "" {
		return "the address of Service " + name, err
	}
	c.Status.PeeringAddress = net.JoinHostPort(host, strconv.Itoa(port))
	return waiting, nil
}

// The Role of an earlier chart does not allow these objects, so it has none to remove.
func ignoreForbidden(err error) error {
	if apierrors.IsForbidden(err) {
		return nil
	}
	return err
}

func (p *pass) ensureMeshGateway(ctx context.Context) (string, error) {
	c, name := p.cluster, p.meshGatewayName()
	switch {
	case c.Spec.MeshGateway == nil:
		return "", ignoreForbidden(p.remove(ctx, name, &appsv1.Deployment{}, &corev1.Service{}, &corev1.ServiceAccount{}))
	case c.Spec.Injection.EnvoyImage == "":
		return "", stalled{"Invalid", "spec.meshGateway needs spec.injection.envoyImage"}
	}
	host, port, err := p.expose(ctx, service(c, name, meshGateway), c.Spec.MeshGateway.Exposure, meshGatewayPort)
	if host == "" {
		return "the address of Service " + name, err
	}
	want := inject.Gateway(c, meta(c, name, meshGateway), "mesh", object{
		"name": meshGateway, "port": meshGatewayPort, "tagged_addresses": object{"wan": object{"address": host, "port": port}},
	})
	want.Spec.Replicas = &c.Spec.MeshGateway.Replicas
	if err := p.owner().Ensure(ctx, &corev1.ServiceAccount{ObjectMeta: want.ObjectMeta}, want); err != nil {
		return "", err
	}
	var stored appsv1.Deployment
	err = p.kube.Get(ctx, p.key(name), &stored)
	if s := stored.Status; s.ObservedGeneration != stored.Generation || min(s.UpdatedReplicas, s.AvailableReplicas) < *want.Spec.Replicas {
		return "the pods of Deployment " + name, err
	}
	return "", err
}
