package inject

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"konsul.io/cmd/konsul-operator/internal/agentpod"
)

const kubernetesServiceKey = consulPrefix + "kubernetes-service"

// followAddress is the part of the readiness script that applies $addresses. The agent's process ID is $1.
const followAddress = `sed -E "s/(\"tagged_addresses\":)\{(\"virtual\":\{[^}]*\})?\}/\1$addresses/" config/agent.json >next.json &&
  [[ -n $addresses && $(<next.json) != "$(<config/agent.json)" ]] && mv next.json config/agent.json && kill -HUP "$1"
`

// TaggedAddresses returns those that the sidecar of an injected pod needs, as JSON without spaces. The services
// are those of its namespace. The result is empty unless the pod serves traffic through a transparent proxy.
func TaggedAddresses(pod *corev1.Pod, services []corev1.Service) string {
	own := agentpod.Services(pod)
	isRedirected := slices.ContainsFunc(pod.Spec.InitContainers, func(c corev1.Container) bool { return c.Name == redirectName })
	if !isRedirected || len(own) == 0 || own[0].Port == 0 {
		return ""
	}
	return agentpod.JSON(addressesOf(pod, own[0], frontsOf(pod, own[0], services)))
}

// findClusterIP lets callers reach the pod's service by its Kubernetes DNS name.
func (r *request) findClusterIP(services []corev1.Service) {
	if !r.servesTraffic() {
		return
	}
	r.read[kubernetesServiceKey] = true
	own := r.services[0]
	fronts := frontsOf(r.pod, own, services)
	r.redirect.addresses = addressesOf(r.pod, own, fronts)
	if len(fronts) > 1 && fronts[0].Name != preferredFront(r.pod, own) {
		r.warnings = append(r.warnings, fmt.Sprintf("several Services select this pod, but the mesh routes only the cluster IP of %q to it; "+
			"choose one with the annotation %s", fronts[0].Name, kubernetesServiceKey))
	}
}

func preferredFront(pod *corev1.Pod, own agentpod.Service) string {
	return cmp.Or(strings.TrimSpace(pod.Annotations[kubernetesServiceKey]), own.Name)
}

// frontsOf returns the Services with a cluster IP that select the pod, the best one first. Among equally good
// ones that is the oldest, so that a new Service does not take the address away from existing callers.
func frontsOf(pod *corev1.Pod, own agentpod.Service, services []corev1.Service) (fronts []*corev1.Service) {
	for i := range services {
		spec := &services[i].Spec
		if len(spec.Selector) == 0 || !labels.ValidatedSetSelector(spec.Selector).Matches(labels.Set(pod.Labels)) {
			continue
		}
		if _, err := netip.ParseAddr(spec.ClusterIP); err == nil && len(spec.Ports) > 0 {
			fronts = append(fronts, &services[i])
		}
	}
	rank := func(s *corev1.Service) int {
		switch {
		case s.Name == preferredFront(pod, own):
			return 0
		case indexOfPort(pod, own, s) >= 0:
			return 1
		}
		return 2
	}
	slices.SortFunc(fronts, func(a, b *corev1.Service) int {
		return cmp.Or(rank(a)-rank(b), a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	})
	return fronts
}

// indexOfPort returns -1 if no port of the Service leads to that of the mesh service.
func indexOfPort(pod *corev1.Pod, own agentpod.Service, front *corev1.Service) int {
	return slices.IndexFunc(front.Spec.Ports, func(p corev1.ServicePort) bool {
		return cmp.Or(agentpod.NamedPort(pod, p.TargetPort.StrVal), p.TargetPort.IntValue()) == own.Port
	})
}

func addressesOf(pod *corev1.Pod, own agentpod.Service, fronts []*corev1.Service) object {
	if len(fronts) == 0 {
		return object{}
	}
	spec := fronts[0].Spec
	port := spec.Ports[max(indexOfPort(pod, own, fronts[0]), 0)]
	return object{"virtual": object{"address": spec.ClusterIP, "port": port.Port}}
}
