package agentpod

import (
	"encoding/json"
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// What the webhook records on a pod for the controllers. The pod's owner can change all of it.
const (
	// WatchedLabel marks the pods that the operator caches.
	WatchedLabel = "konsul.io/watched"
	// JoinedMark is the annotation with NAMESPACE/NAME of the pod's cluster.
	JoinedMark = "konsul.io/joined"
	// ServicesMark is the annotation with the pod's mesh services, in JSON.
	ServicesMark = "konsul.io/services"
	// WarningsMark is the annotation with a line for each warning.
	WarningsMark = "konsul.io/warnings"
)

// Marks lists these annotations.
var Marks = []string{JoinedMark, ServicesMark, WarningsMark}

// ReadinessPrefix and a pod's UID form the key in KeyNamespace whose value is Ready or Unready.
// For a transparent proxy, a space and the sidecar's tagged addresses follow.
const (
	ReadinessPrefix = "ready/"
	Ready, Unready  = "ready", "unready"
)

// IdentitiesVariable of the agent lists the services for which it waits to be granted an identity.
const IdentitiesVariable = "AGENT_IDENTITIES"

// Service is one service of a pod. Without a port, it only makes calls.
type Service struct {
	Name string `json:"name"`
	Port int    `json:"port,omitempty"`
}

// Services returns those of the pod's services that have a proxy.
func Services(pod *corev1.Pod) (services []Service) {
	if json.Unmarshal([]byte(pod.Annotations[ServicesMark]), &services) != nil {
		return nil
	}
	return services
}

// NamedPort returns the number of a container's port, or 0.
func NamedPort(pod *corev1.Pod, name string) int {
	for _, container := range slices.Concat(pod.Spec.Containers, pod.Spec.InitContainers) {
		for _, port := range container.Ports {
			if name != "" && port.Name == name {
				return int(port.ContainerPort)
			}
		}
	}
	return 0
}
