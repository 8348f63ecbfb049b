package catalogsync

import (
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
)

// The API server of tests/operator has a single address family.
func TestDualStackPodWithManyPortsIsOneInstance(t *testing.T) {
	service := &corev1.Service{Spec: corev1.ServiceSpec{Selector: map[string]string{"app": "web"},
		IPFamilies: []corev1.IPFamily{corev1.IPv6Protocol, corev1.IPv4Protocol}}}
	service.Name, service.Namespace = "web", "shop"
	var ports []discoveryv1.EndpointPort
	for i := range int32(100) {
		service.Spec.Ports = append(service.Spec.Ports, corev1.ServicePort{Name: fmt.Sprint("p", i), Port: 1 + i})
		ports = append(ports, discoveryv1.EndpointPort{Name: new(fmt.Sprint("p", i)), Port: new(8000 + i)})
	}
	got, err := instances(service, []discoveryv1.EndpointSlice{
		{AddressType: discoveryv1.AddressTypeIPv4, Ports: ports, Endpoints: []discoveryv1.Endpoint{{Addresses: []string{"192.0.2.1"}}}},
		{AddressType: discoveryv1.AddressTypeIPv6, Ports: ports, Endpoints: []discoveryv1.Endpoint{{Addresses: []string{"2001:db8::1"}}}},
	})
	if err != nil || len(got) != 1 || got[0].ID != "web-shop-2001:db8::1-8000" || len(got[0].Meta) != maxMeta {
		t.Errorf("got %+v, %v", got, err)
	}
}
