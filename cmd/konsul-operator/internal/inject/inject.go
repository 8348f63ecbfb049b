// Package inject is the mutating webhook that adds an agent and a mesh proxy to annotated pods.
package inject

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"gomodules.xyz/jsonpatch/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"konsul.io/cmd/konsul-operator/api/v1alpha1"
	"konsul.io/cmd/konsul-operator/internal/agentpod"
)

// Pod annotations.
const (
	modeKey      = "konsul.io/inject"
	ClusterKey   = "konsul.io/cluster"
	portKey      = "konsul.io/port"
	upstreamsKey = "konsul.io/upstreams"
)

const proxyPort = 21000

var (
	reservedPorts = []int{8301, 8500, 8502, 8600, 19000, proxyPort}
	noIdentity    = regexp.MustCompile(agentpod.NoIdentity)
	// SERVICE[.NAMESPACE], or consul-k8s's labelled form.
	upstreamName = regexp.MustCompile(strings.ReplaceAll(`^N(?:\.svc(?:\.N\.ns)?(?:\.N\.peer)?|\.N)?$`,
		"N", `([a-zA-Z0-9](?:[-_a-zA-Z0-9]*[a-zA-Z0-9])?)`))
)

type object = agentpod.Object

// Handler implements admission.Handler for the creation of pods.
type Handler struct {
	Cached, Live client.Reader
	Namespaces   []string // in which clusters may run
	Transparent  bool     // the default for proxies
}

// Handle adds to the pod with explicit operations, which keep fields that this version lacks.
func (h Handler) Handle(ctx context.Context, request admission.Request) admission.Response {
	var pod corev1.Pod
	if err := json.Unmarshal(request.Object.Raw, &pod); err != nil {
		return admission.Errored(http.StatusBadRequest, err)
	}
	mode, annotated := pod.Annotations[modeKey]
	injected := pod.Labels[agentpod.Label] != "" &&
		slices.ContainsFunc(pod.Spec.InitContainers, func(c corev1.Container) bool { return c.Name == agentpod.Name })
	if !annotated || mode == "false" || injected {
		return admission.Allowed("")
	}
	var clusters v1alpha1.KonsulClusterList
	if err := h.Cached.List(ctx, &clusters); err != nil {
		return admission.Errored(http.StatusInternalServerError, err)
	}
	cluster, err := h.Choose(clusters.Items, request.Namespace, pod.Annotations[ClusterKey])
	if err != nil {
		return admission.Denied(err.Error())
	}
	pod.Namespace = request.Namespace
	redirect, err := h.redirect(ctx, &pod, mode)
	if err != nil {
		return admission.Denied(err.Error())
	}
	containers, volumes, err := sidecars(cluster, &pod, mode, redirect)
	if err != nil {
		return admission.Denied(err.Error())
	}
	redirect = cmp.Or(redirect, &redirection{})
	return admission.Patched("", slices.Concat(
		redirect.patch, // before the containers move
		prepend("/spec/initContainers", pod.Spec.InitContainers, containers),
		prepend("/spec/volumes", pod.Spec.Volumes, volumes),
		[]jsonpatch.Operation{jsonpatch.NewOperation("add", "/metadata/labels", labels.Merge(pod.Labels, agentpod.Labels(cluster)))},
	)...).WithWarnings(redirect.warnings...)
}

func prepend[T any](path string, existing, items []T) (patch []jsonpatch.Operation) {
	if len(existing) == 0 {
		return append(patch, jsonpatch.NewOperation("add", path, items))
	}
	for i, item := range items {
		patch = append(patch, jsonpatch.NewOperation("add", path+"/"+strconv.Itoa(i), item))
	}
	return patch
}

// Choose returns the one cluster that admits the namespace and, unless name is empty, has that name.
// Any cluster can list any namespace. So if clusters may run in several namespaces, whose owners may
// differ, a pod consents to a cluster outside its own namespace by giving the full name.
func (h Handler) Choose(clusters []v1alpha1.KonsulCluster, namespace, name string) (*v1alpha1.KonsulCluster, error) {
	clusters = slices.DeleteFunc(clusters, func(c v1alpha1.KonsulCluster) bool {
		admits := c.Namespace == namespace || slices.Contains(c.Spec.Injection.Namespaces, namespace)
		trusted := c.Namespace == namespace || len(h.Namespaces) == 1
		named := name == c.Namespace+"/"+c.Name || trusted && (name == "" || name == c.Name)
		running := slices.Contains(h.Namespaces, c.Namespace) && c.DeletionTimestamp == nil && c.Status.Image != ""
		return !admits || !named || !running
	})
	switch {
	case len(clusters) == 1:
		return &clusters[0], nil
	case len(clusters) > 1:
		return nil, fmt.Errorf("several KonsulClusters admit namespace %q; set the annotation %s to NAMESPACE/NAME", namespace, ClusterKey)
	case len(h.Namespaces) > 1 && !strings.Contains(name, "/"):
		return nil, fmt.Errorf("no running KonsulCluster in namespace %q matches; to use one in another namespace, set the annotation %s to NAMESPACE/NAME", namespace, ClusterKey)
	case name != "":
		name = fmt.Sprintf(" named %q", name)
	}
	return nil, fmt.Errorf("no running KonsulCluster%s admits namespace %q; check its status and spec.injection.namespaces", name, namespace)
}

// sidecars returns native sidecars: they start before the pod's own containers, stop after them,
// and do not keep a Job running.
func sidecars(c *v1alpha1.KonsulCluster, pod *corev1.Pod, mode string, redirect *redirection) ([]corev1.Container, []corev1.Volume, error) {
	switch {
	case !slices.Contains([]string{"agent", "proxy", "envoy"}, mode):
		return nil, nil, fmt.Errorf("annotation %s: %q is not agent, proxy, envoy or false", modeKey, mode)
	case mode == "envoy" && c.Spec.Injection.EnvoyImage == "":
		return nil, nil, fmt.Errorf("annotation %s: envoy needs spec.injection.envoyImage in KonsulCluster %s", modeKey, c.Name)
	case pod.Spec.HostNetwork:
		return nil, nil, errors.New("a pod with hostNetwork cannot be injected: the whole node could use its identity")
	}
	service, err := definition(pod, mode != "agent", redirect)
	if err != nil {
		return nil, nil, err
	}
	agent, volumes := agentContainer(c, pod, mode, service)
	containers := []corev1.Container{agent}

	proxy := corev1.Container{Name: "konsul-proxy", Image: agent.Image, StartupProbe: &corev1.Probe{
		ProbeHandler:  corev1.ProbeHandler{TCPSocket: &corev1.TCPSocketAction{Port: intstr.FromInt32(proxyPort)}},
		PeriodSeconds: 1, FailureThreshold: 300,
	}}
	target := []string{"-http-addr=127.0.0.1:8500", "-sidecar-for=" + pod.Spec.ServiceAccountName}
	if c.Spec.Injection.MirrorNamespaces {
		target = append(target, "-namespace="+pod.Namespace)
	}
	switch mode {
	case "proxy":
		proxy.Command = append([]string{"konsulctl", "connect", "proxy"}, target...)
		containers = append(containers, proxy)
	case "envoy":
		mounts := []corev1.VolumeMount{{Name: "konsul-envoy", MountPath: "/konsul/envoy"}}
		volumes = append(volumes, agentpod.Memory("konsul-envoy"))
		proxy.Image, proxy.VolumeMounts = c.Spec.Injection.EnvoyImage, mounts
		proxy.Command = []string{"envoy", "--config-path", "/konsul/envoy/bootstrap.json", "--disable-hot-restart", "--concurrency", "2",
			"--drain-strategy", "immediate"}
		containers = append(containers, corev1.Container{
			Name: "konsul-bootstrap", Image: agent.Image, VolumeMounts: mounts,
			Command: append([]string{"sh", "-ec", `konsulctl connect envoy -bootstrap -grpc-addr=127.0.0.1:8502 "$@" >/konsul/envoy/bootstrap.json`, "sh"}, target...),
		}, proxy)
	}
	security := agentpod.Restricted()
	if redirect != nil {
		security.RunAsUser = new(int64(proxyUser))
		if redirect.dns {
			containers[0].Env = append(containers[0].Env, corev1.EnvVar{Name: "AGENT_RECURSES", Value: "true"})
		}
		containers = slices.Insert(containers, 0, redirect.container(agent.Image))
	}
	// Kubernetes mounts the pod's API token in every container that has nothing at this path.
	noToken := corev1.VolumeMount{Name: "konsul-no-token", MountPath: "/var/run/secrets/kubernetes.io/serviceaccount", ReadOnly: true}
	volumes = append(volumes, agentpod.Memory(noToken.Name))
	for i := range containers {
		container := &containers[i]
		container.VolumeMounts = append(container.VolumeMounts, noToken)
		container.Resources, container.SecurityContext = c.Spec.Injection.Resources, cmp.Or(container.SecurityContext, security)
		if container.StartupProbe != nil {
			container.RestartPolicy = new(corev1.ContainerRestartPolicyAlways)
		}
	}
	return containers, volumes, nil
}

// agentContainer returns the agent, without a security context. The service may be nil.
func agentContainer(c *v1alpha1.KonsulCluster, pod *corev1.Pod, mode string, service object) (corev1.Container, []corev1.Volume) {
	settings := object{}
	if service != nil {
		settings["service"] = service
	}
	if mode == "envoy" {
		settings["ports"] = object{"grpc": 8502}
	}
	// The API listens on the pod's loopback address only, so its default token is the pod's own.
	tokens, env := "default", []corev1.EnvVar{}
	if service != nil && c.Spec.Injection.MirrorNamespaces {
		service["namespace"] = pod.Namespace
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
	return agent, volumes
}

// definition returns the service that the pod registers, if any. Its name is the ServiceAccount's,
// because that is the only identity that the pod can prove.
func definition(pod *corev1.Pod, mesh bool, redirect *redirection) (object, error) {
	portText, hasPort := pod.Annotations[portKey]
	upstreamsText := strings.TrimSpace(pod.Annotations[upstreamsKey])
	name := pod.Spec.ServiceAccountName
	switch {
	case !mesh && upstreamsText != "":
		return nil, fmt.Errorf("annotation %s needs %s: proxy or envoy", upstreamsKey, modeKey)
	case !mesh && !hasPort:
		return nil, nil
	case name == "" || noIdentity.MatchString(name):
		return nil, fmt.Errorf("ServiceAccount %q cannot be a service; set serviceAccountName to the service's name, "+
			"which has no dots and is not default, consul or *-sidecar-proxy", name)
	}
	used, proxy := slices.Clone(reservedPorts), object{}
	sidecar := object{"port": proxyPort, "proxy": proxy}
	if redirect != nil {
		used = append(used, redirect.configure(sidecar, proxy)...)
	}
	parsePort := func(key, text string) (int, error) {
		port, err := strconv.Atoi(text)
		if err != nil || port < 1 || port > 65535 {
			return 0, fmt.Errorf("annotation %s: %q is not a port from 1 to 65535", key, text)
		}
		if slices.Contains(used, port) {
			return 0, fmt.Errorf("annotation %s: port %d is already used in this pod", key, port)
		}
		used = append(used, port)
		return port, nil
	}
	service := object{"name": name}
	if hasPort {
		port, err := parsePort(portKey, portText)
		if err != nil {
			return nil, err
		}
		service["port"] = port
		service["check"] = object{"name": "Port", "tcp": fmt.Sprint("localhost:", port), "interval": "5s"}
	}
	if !mesh {
		return service, nil
	}
	upstreams, listed := []object{}, map[[3]string]bool{}
	for item := range strings.FieldsSeq(strings.ReplaceAll(upstreamsText, ",", " ")) {
		destination, text, found := strings.Cut(item, ":")
		parts := upstreamName.FindStringSubmatch(destination)
		if !found || parts == nil {
			return nil, fmt.Errorf("annotation %s: %q is not SERVICE:PORT", upstreamsKey, item)
		}
		key := [3]string{parts[1], parts[2] + parts[4], parts[3]}
		if listed[key] {
			return nil, fmt.Errorf("annotation %s: service %q is listed twice", upstreamsKey, destination)
		}
		port, err := parsePort(upstreamsKey, text)
		if err != nil {
			return nil, err
		}
		listed[key] = true
		upstreams = append(upstreams, object{"destination_name": key[0], "destination_namespace": key[1], "destination_peer": key[2], "local_bind_port": port})
	}
	proxy["upstreams"], service["connect"] = upstreams, object{"sidecar_service": sidecar}
	return service, nil
}
