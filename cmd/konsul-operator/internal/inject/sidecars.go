package inject

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"konsul.io/cmd/konsul-operator/api/v1alpha1"
	"konsul.io/cmd/konsul-operator/internal/agentpod"
)

// sidecars returns native sidecars: they start before the pod's own containers, stop after them,
// and do not keep a Job running.
func (r *request) sidecars(c *v1alpha1.KonsulCluster) ([]corev1.Container, []corev1.Volume) {
	namespace := ""
	if c.Spec.Injection.MirrorNamespaces {
		namespace = r.pod.Namespace
	}
	var definitions []object
	for i := range r.services {
		definitions = append(definitions, r.definition(i))
	}
	agent, volumes := agentContainer(c, namespace, r.mode == envoyMode, definitions)
	r.followReadiness(&agent, namespace)
	if others := r.otherIdentities(); len(others) > 0 {
		agent.Env = append(agent.Env, corev1.EnvVar{Name: agentpod.IdentitiesVariable, Value: strings.Join(others, " ")})
	}
	if r.redirect != nil && r.redirect.dns {
		agent.Env = append(agent.Env, corev1.EnvVar{Name: "AGENT_RECURSES", Value: "true"})
	}
	containers := []corev1.Container{agent}
	for i := range r.services {
		containers = append(containers, r.proxy(c, i, namespace)...)
	}
	if r.mode == envoyMode {
		volumes = append(volumes, agentpod.Memory(envoyVolume))
	}
	security := agentpod.Restricted()
	if r.redirect != nil {
		security.RunAsUser = new(int64(proxyUser))
		containers = slices.Insert(containers, 0, r.redirect.container(agent.Image))
	}
	// Kubernetes mounts the pod's API token in every container that has nothing at this path.
	noToken := corev1.VolumeMount{Name: "konsul-no-token", MountPath: "/var/run/secrets/kubernetes.io/serviceaccount", ReadOnly: true}
	for i := range containers {
		container := &containers[i]
		container.VolumeMounts = append(container.VolumeMounts, noToken)
		complete(container, c, security)
	}
	return containers, append(volumes, agentpod.Memory(noToken.Name))
}

var injectedName = regexp.MustCompile(`^konsul-(agent|redirect|(proxy|bootstrap)(-\d+)?)$`)

// IsInjected reports whether the webhook adds a container of this name.
func IsInjected(container string) bool { return injectedName.MatchString(container) }

// complete adds what all injected containers share.
func complete(container *corev1.Container, c *v1alpha1.KonsulCluster, security *corev1.SecurityContext) {
	container.SecurityContext = cmp.Or(container.SecurityContext, security)
	if len(container.Resources.Limits)+len(container.Resources.Requests) == 0 {
		container.Resources = c.Spec.Injection.Resources
	}
	if container.StartupProbe != nil {
		container.RestartPolicy = new(corev1.ContainerRestartPolicyAlways)
	}
}

// otherIdentities are the services that the pod cannot prove to be, and that the operator grants.
func (r *request) otherIdentities() (names []string) {
	for _, service := range r.services {
		if service.Name != r.pod.Spec.ServiceAccountName {
			names = append(names, service.Name)
		}
	}
	return names
}

// agentContainer returns the agent, without a security context. The namespace is empty unless it is mirrored.
func agentContainer(c *v1alpha1.KonsulCluster, namespace string, forEnvoy bool, services []object) (corev1.Container, []corev1.Volume) {
	settings := object{}
	if len(services) > 0 {
		settings["services"] = services
	}
	if forEnvoy {
		settings["ports"] = object{"grpc": 8502}
	}
	// The API listens on the pod's loopback address only, so its default token is the pod's own.
	tokens, env := "default", []corev1.EnvVar{}
	if len(services) > 0 && namespace != "" {
		for _, service := range services {
			service["namespace"] = namespace
		}
		tokens, env = "", append(env, corev1.EnvVar{Name: "AGENT_SERVICE_LOGIN", Value: "true"})
	}
	agent, volumes := agentpod.Container(c, settings, tokens)
	agent.Env, agent.SecurityContext = append(agent.Env, env...), nil
	// A sidecar's preStop hook runs when the pod starts to terminate, so callers move away while the
	// application still runs. It also runs before a restart, which must end the maintenance mode.
	const maint = "konsulctl maint -http-addr=127.0.0.1:8500 -token-file=/konsul/data/token "
	agent.Lifecycle = &corev1.Lifecycle{PreStop: &corev1.LifecycleHandler{
		Exec: &corev1.ExecAction{Command: strings.Fields(maint + "-enable -reason=Terminating")},
	}}
	agent.StartupProbe = agentpod.HasLeader(1, 300)
	probe := agent.StartupProbe.Exec
	probe.Command = []string{"sh", "-c", strings.Join(probe.Command, " ") + " && " + maint + "-disable"}
	agent.LivenessProbe = liveness(bash(callAgent + "call GET /v1/agent/version"))
	agent.LivenessProbe.PeriodSeconds = 10
	return agent, volumes
}

// definition returns the registration of the pod's i-th service.
func (r *request) definition(i int) object {
	name, port := r.services[i].Name, r.services[i].Port
	service := object{"name": name, "tags": append([]string{}, r.tags...), "meta": r.meta}
	checks := []object{{"id": readinessCheck + name, "name": "Kubernetes readiness", "ttl": "87600h"}}
	if port != 0 && !r.consul {
		checks = append(checks, object{"id": "service:" + name, "name": "Port", "tcp": fmt.Sprint("localhost:", port), "interval": "5s"})
	}
	service["port"], service["checks"] = port, checks
	if r.mode == agentMode {
		return service
	}
	proxy := object{}
	sidecar := object{"port": proxyPort + i, "proxy": proxy}
	service["connect"] = object{"sidecar_service": sidecar}
	if i > 0 {
		return service
	}
	proxy["upstreams"] = append([]object{}, r.upstreams...)
	if r.envoy.config != nil {
		proxy["config"] = r.envoy.config
	}
	if r.redirect != nil {
		r.redirect.configure(sidecar, proxy)
	}
	return service
}

// proxy returns the containers for the pod's i-th service.
func (r *request) proxy(c *v1alpha1.KonsulCluster, i int, namespace string) []corev1.Container {
	target := []string{"-sidecar-for=" + r.services[i].Name}
	if namespace != "" {
		target = append(target, "-namespace="+namespace)
	}
	listens := &corev1.Probe{
		ProbeHandler:  corev1.ProbeHandler{TCPSocket: &corev1.TCPSocketAction{Port: intstr.FromInt(proxyPort + i)}},
		PeriodSeconds: 1, FailureThreshold: 300,
	}
	switch r.mode {
	case proxyMode:
		return []corev1.Container{{
			Name: proxyName, Image: c.Status.Image, StartupProbe: listens, LivenessProbe: liveness(bash(proxyResponds)),
			Command: append([]string{"konsulctl", "connect", "proxy", "-http-addr=127.0.0.1:8500"}, target...),
			Env:     []corev1.EnvVar{agentpod.Field("POD_IP", "status.podIP")},
		}}
	case envoyMode:
		if i == 0 {
			target = append(target, r.envoy.flags...)
		}
		bootstrap, envoy := envoyContainers(c, i, target)
		envoy.StartupProbe = listens
		envoy.Command = append(envoy.Command, r.envoy.arguments...)
		envoy.Resources = overridden(c.Spec.Injection.Resources, r.envoy.resources)
		return []corev1.Container{bootstrap, envoy}
	}
	return nil
}

func overridden(base, own corev1.ResourceRequirements) corev1.ResourceRequirements {
	result := corev1.ResourceRequirements{Limits: corev1.ResourceList{}, Requests: corev1.ResourceList{}}
	for _, each := range []corev1.ResourceRequirements{base, own} {
		maps.Copy(result.Limits, each.Limits)
		maps.Copy(result.Requests, each.Requests)
	}
	return result
}

const envoyVolume, proxyName = "konsul-envoy", "konsul-proxy"

// envoyContainers returns the pod's i-th Envoy, and the container that writes its bootstrap with these flags.
func envoyContainers(c *v1alpha1.KonsulCluster, i int, flags []string) (bootstrap, envoy corev1.Container) {
	suffix := ""
	if i > 0 {
		suffix = fmt.Sprint("-", i+1)
	}
	file := "/konsul/envoy/bootstrap" + suffix + ".json"
	mounts := []corev1.VolumeMount{{Name: envoyVolume, MountPath: "/konsul/envoy"}}
	script := fmt.Sprintf(`konsulctl connect envoy -bootstrap -http-addr=127.0.0.1:8500 -grpc-addr=127.0.0.1:8502 -admin-bind=127.0.0.1:%d `+
		`-envoy-ready-bind-address="$POD_IP" -envoy-ready-bind-port=%d "$@" >%s`, adminPort+i, readyPort+i, file)
	bootstrap = corev1.Container{
		Name: "konsul-bootstrap" + suffix, Image: c.Status.Image, VolumeMounts: mounts,
		Command: append([]string{"sh", "-ec", script, "sh"}, flags...), Env: []corev1.EnvVar{agentpod.Field("POD_IP", "status.podIP")},
		TerminationMessagePolicy: corev1.TerminationMessageFallbackToLogsOnError,
	}
	// The request passes through both a worker thread and the main thread.
	ready := corev1.ProbeHandler{HTTPGet: &corev1.HTTPGetAction{Path: "/ready", Port: intstr.FromInt(readyPort + i)}}
	return bootstrap, corev1.Container{
		Name: proxyName + suffix, Image: c.Spec.Injection.EnvoyImage, VolumeMounts: mounts, LivenessProbe: liveness(ready),
		Command: []string{"envoy", "--config-path", file, "--disable-hot-restart", "--drain-strategy", "immediate", "--drain-time-s", "30"},
	}
}
