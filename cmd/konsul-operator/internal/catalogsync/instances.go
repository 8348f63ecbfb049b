package catalogsync

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/utils/ptr"

	"konsul.io/cmd/konsul-operator/api/v1alpha1"
	"konsul.io/cmd/konsul-operator/internal/owned"
)

// Annotations of a Service.
const (
	syncAnnotation = "konsul.io/sync"
	nameAnnotation = "konsul.io/service-name"
	portAnnotation = "konsul.io/service-port"
	tagsAnnotation = "konsul.io/service-tags"
)

// Konsul's limit for the meta of an instance.
const maxMeta = 64

var validName = regexp.MustCompile(`^[a-zA-Z0-9][-a-zA-Z0-9_]{0,127}$`)

// covers reports whether the cluster accepts Services of a Kubernetes namespace.
func covers(cluster *v1alpha1.KonsulCluster, namespace string) bool {
	listed := cluster.Spec.ServiceSync.Namespaces
	return namespace == cluster.Namespace || slices.Contains(listed, namespace) || slices.Contains(listed, "*")
}

// selects reports whether a Service is to be synced, or has an annotation to complain about.
func selects(cluster *v1alpha1.KonsulCluster, service *corev1.Service) bool {
	value, annotated := service.Annotations[syncAnnotation]
	return covers(cluster, service.Namespace) && value != "false" && (annotated || cluster.Spec.ServiceSync.All)
}

// instances returns one instance for each endpoint, on a node of the Service's own.
func instances(service *corev1.Service, endpointSlices []discoveryv1.EndpointSlice) ([]owned.Instance, error) {
	if value, annotated := service.Annotations[syncAnnotation]; annotated && value != "true" {
		return nil, owned.Fail(owned.Invalid, `%s must be "true" or "false", not %q`, syncAnnotation, value)
	}
	name := cmp.Or(service.Annotations[nameAnnotation], service.Name+"-"+service.Namespace)
	if !validName.MatchString(name) {
		return nil, owned.Fail(owned.Invalid, "%s must have at most 128 letters, digits, hyphens and underscores", nameAnnotation)
	}
	primary, err := primaryPort(service)
	if err != nil {
		return nil, err
	}
	tags := []string{"k8s"}
	for tag := range strings.SplitSeq(service.Annotations[tagsAnnotation], ",") {
		if tag = strings.TrimSpace(tag); tag != "" && !slices.Contains(tags, tag) {
			tags = append(tags, tag)
		}
	}
	node := service.Name + "." + service.Namespace + ".svc"
	byID := map[string]owned.Instance{}
	add := func(address, health string, ports map[string]int32) {
		port, found := ports[primary]
		if !found && len(service.Spec.Ports) > 0 {
			return // The pod has no container port with the name that targetPort gives.
		}
		meta := map[string]string{"k8s-namespace": service.Namespace, "k8s-service": service.Name}
		for _, portName := range slices.Sorted(maps.Keys(ports)) {
			if portName != "" && len(meta) < maxMeta {
				meta["port-"+portName] = strconv.Itoa(int(ports[portName]))
			}
		}
		// An endpoint is in two slices while it moves between them.
		if id := fmt.Sprintf("%s-%s-%d", name, address, port); byID[id].Health != "passing" {
			byID[id] = owned.Instance{Node: node, NodeAddress: node, ID: id, Name: name,
				Address: address, Port: port, Tags: tags, Meta: meta, Health: health}
		}
	}

	if service.Spec.Type == corev1.ServiceTypeExternalName {
		ports := map[string]int32{}
		for _, port := range service.Spec.Ports {
			ports[port.Name] = port.Port
		}
		add(strings.TrimSuffix(service.Spec.ExternalName, "."), "", ports)
		endpointSlices = nil
	}
	for _, slice := range endpointSlices {
		// The pods of a dual-stack Service are in a slice of each family.
		if families := service.Spec.IPFamilies; len(service.Spec.Selector) > 0 && len(families) > 1 &&
			string(slice.AddressType) != string(families[0]) {
			continue
		}
		ports := map[string]int32{}
		for _, port := range slice.Ports {
			ports[ptr.Deref(port.Name, "")] = ptr.Deref(port.Port, 0)
		}
		for _, endpoint := range slice.Endpoints {
			health := "passing"
			if !ptr.Deref(endpoint.Conditions.Ready, true) {
				health = "critical"
			}
			if len(endpoint.Addresses) > 0 {
				add(endpoint.Addresses[0], health, ports)
			}
		}
	}
	return slices.Collect(maps.Values(byID)), nil
}

// primaryPort returns the name of the port that instances are registered with.
func primaryPort(service *corev1.Service) (string, error) {
	chosen := service.Annotations[portAnnotation]
	for _, port := range service.Spec.Ports {
		if chosen == "" || chosen == port.Name || chosen == strconv.Itoa(int(port.Port)) {
			return port.Name, nil
		}
	}
	if chosen != "" {
		return "", owned.Fail(owned.Invalid, "%s: the Service has no port with the name or number %q", portAnnotation, chosen)
	}
	return "", nil
}
