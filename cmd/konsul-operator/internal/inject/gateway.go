package inject

import (
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"konsul.io/cmd/konsul-operator/api/v1alpha1"
	"konsul.io/cmd/konsul-operator/internal/agentpod"
)

// IsReserved reports whether the containers of a gateway need this port themselves.
func IsReserved(port int) bool {
	return slices.Contains(agentPorts, port) || port == readyPort || port == adminPort
}

// Gateway returns a Deployment of Envoy with its agent, which runs as the ServiceAccount of the same name.
// The kind is api or mesh. The service needs a name, and has a namespace only if that is mirrored.
func Gateway(c *v1alpha1.KonsulCluster, meta metav1.ObjectMeta, kind string, service object) *appsv1.Deployment {
	namespace, _ := service["namespace"].(string)
	service["kind"] = kind + "-gateway"
	service["check"] = object{"name": "Envoy", "http": fmt.Sprintf("http://$(POD_IP):%d/ready", readyPort), "interval": "2s"}
	flags := []string{"-gateway=" + kind, fmt.Sprint("-proxy-id=", service["name"])}
	if namespace != "" {
		flags = append(flags, "-namespace="+namespace)
	}
	agent, volumes := agentContainer(c, namespace, true, []object{service})
	bootstrap, envoy := envoyContainers(c, 0, flags)
	envoy.Command = append(envoy.Command, "--concurrency", "2")
	envoy.ReadinessProbe = &corev1.Probe{ProbeHandler: envoy.LivenessProbe.ProbeHandler, PeriodSeconds: 2, TimeoutSeconds: 5}
	// Load balancers get 10 s to stop sending connections, and the last requests their default timeout.
	envoy.Lifecycle = &corev1.Lifecycle{PreStop: &corev1.LifecycleHandler{Sleep: &corev1.SleepAction{Seconds: 25}}}
	for _, container := range []*corev1.Container{&agent, &bootstrap, &envoy} {
		complete(container, c, agentpod.Restricted())
	}
	envoy.StartupProbe = &corev1.Probe{ProbeHandler: envoy.LivenessProbe.ProbeHandler, PeriodSeconds: 1, FailureThreshold: 300}
	return &appsv1.Deployment{ObjectMeta: meta, Spec: appsv1.DeploymentSpec{
		Selector: &metav1.LabelSelector{MatchLabels: meta.Labels},
		Template: corev1.PodTemplateSpec{
			ObjectMeta: metav1.ObjectMeta{Labels: labels.Merge(meta.Labels, agentpod.Labels(c))},
			Spec: corev1.PodSpec{
				InitContainers: []corev1.Container{agent, bootstrap}, Containers: []corev1.Container{envoy},
				Volumes: append(volumes, agentpod.Memory(envoyVolume)), ServiceAccountName: meta.Name,
				AutomountServiceAccountToken: new(false), EnableServiceLinks: new(false),
				ImagePullSecrets: c.Spec.ImagePullSecrets, NodeSelector: map[string]string{corev1.LabelOSStable: "linux"},
				// So that listeners can have the ports 80 and 443.
				SecurityContext: &corev1.PodSecurityContext{Sysctls: []corev1.Sysctl{{Name: "net.ipv4.ip_unprivileged_port_start", Value: "0"}}},
			},
		},
	}}
}
