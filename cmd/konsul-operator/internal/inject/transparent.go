package inject

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"gomodules.xyz/jsonpatch/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"konsul.io/cmd/konsul-operator/internal/agentpod"
)

// The annotations of consul-k8s. The first two are also labels of namespaces.
const (
	transparentKey = consulPrefix + "transparent-proxy"
	dnsKey         = consulPrefix + "consul-dns"
	probesKey      = transparentKey + "-overwrite-probes"
	excludeKey     = transparentKey + "-exclude-"
)

const (
	// Its traffic is not redirected. Many application images use agentpod.User.
	proxyUser      = 5995
	outboundPort   = 15001
	firstProbePort = 20300
	redirectName   = "konsul-redirect"
)

// redirection is what a transparent proxy adds to a pod.
type redirection struct {
	flags            []string // of redirect-traffic
	dns              bool
	addresses        object   // the sidecar's tagged ones; nil if the pod has no port
	paths            []object // that the proxy exposes to the kubelet
	patch            []jsonpatch.Operation
	overwritesProbes bool
}

// readRedirection decides whether the pod gets a transparent proxy. It must run before readServices.
func (h Handler) readRedirection(ctx context.Context, r *request) error {
	var namespace corev1.Namespace
	if r.mode != agentMode {
		if err := h.Live.Get(ctx, client.ObjectKey{Name: r.pod.Namespace}, &namespace); err != nil {
			return err
		}
	}
	setting := func(key string, fallback bool) bool {
		label := cmp.Or(namespace.Labels[key], strconv.FormatBool(fallback))
		if _, err := strconv.ParseBool(label); err != nil && r.get(key) == "" {
			r.refuse(fmt.Errorf("namespace label %s: %q is not true or false", key, label))
		}
		return r.flag(key, label)
	}
	if !setting(transparentKey, r.consul || h.Transparent && r.mode != agentMode) {
		return r.err
	}
	switch {
	case r.mode == agentMode:
		return fmt.Errorf("annotation %s needs %s: proxy or envoy", transparentKey, modeKey)
	case r.consul && len(r.list(consulServiceKey)) > 1:
		return fmt.Errorf("a pod with several services cannot have a transparent proxy; add the annotation %s: \"false\"", transparentKey)
	}
	r.redirect = &redirection{dns: setting(dnsKey, true), overwritesProbes: setting(probesKey, true)}
	r.ports = append(r.ports, outboundPort)
	return r.err
}

// completeRedirection must run after readServices. The services are those of the pod's namespace.
func (r *request) completeRedirection(services []corev1.Service) {
	r.findClusterIP(services)
	r.exclude()
	pod := r.pod
	for i, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		user := cmp.Or(cmp.Or(c.SecurityContext, &corev1.SecurityContext{}).RunAsUser,
			cmp.Or(pod.Spec.SecurityContext, &corev1.PodSecurityContext{}).RunAsUser)
		if user != nil && *user == proxyUser {
			r.refuse(fmt.Errorf("container %s would bypass the proxy, whose user is %d; change its runAsUser", c.Name, proxyUser))
		}
		path := fmt.Sprint("/spec/initContainers/", i)
		if inits := len(pod.Spec.InitContainers); i >= inits {
			path = fmt.Sprint("/spec/containers/", i-inits)
		}
		if r.redirect.overwritesProbes {
			r.refuse(r.exposeProbe(c, path, "startupProbe", c.StartupProbe))
			r.refuse(r.exposeProbe(c, path, "livenessProbe", c.LivenessProbe))
			r.refuse(r.exposeProbe(c, path, "readinessProbe", c.ReadinessProbe))
		}
	}
	if r.mode == envoyMode {
		r.redirect.excludeInbound(readyPort)
	}
	if r.envoy.scrapePort != 0 {
		r.redirect.excludeInbound(r.envoy.scrapePort)
	}
}

func (r *redirection) excludeInbound(port int) {
	r.flags = append(r.flags, fmt.Sprint("-exclude-inbound-port=", port))
}

func (r *request) exclude() {
	for _, kind := range []string{"inbound-port", "outbound-port", "outbound-cidr", "uid"} {
		key := excludeKey + kind + "s"
		for _, item := range r.list(key) {
			number, err := strconv.ParseUint(item, 10, 31)
			valid, want := err == nil && number > 0 && number < 1<<16, "a port from 1 to 65535"
			switch kind {
			case "uid":
				valid, want = err == nil, "a user ID"
			case "outbound-cidr":
				prefix, _ := netip.ParsePrefix(item)
				address, _ := netip.ParseAddr(item)
				valid, want = prefix.IsValid() || address.IsValid() && address.Zone() == "", "an IP address or CIDR block"
			}
			if !valid {
				r.fail(key, "%q is not %s", item, want)
			}
			r.redirect.flags = append(r.redirect.flags, "-exclude-"+kind+"="+item)
		}
	}
}

// exposeProbe moves a probe to a port on which the proxy forwards only that path, without mutual TLS.
func (r *request) exposeProbe(c corev1.Container, pointer, field string, probe *corev1.Probe) error {
	var target intstr.IntOrString
	var handler, path, protocol string
	switch {
	case probe == nil:
		return nil
	case probe.HTTPGet != nil && probe.HTTPGet.Host == "":
		path, _, _ = strings.Cut("/"+strings.TrimPrefix(probe.HTTPGet.Path, "/"), "?")
		target, handler, protocol = probe.HTTPGet.Port, "httpGet", strings.ToLower(string(probe.HTTPGet.Scheme))
	case probe.GRPC != nil:
		target, handler, protocol, path = intstr.FromInt32(probe.GRPC.Port), "grpc", "http2", "/grpc.health.v1.Health/Check"
	case probe.TCPSocket != nil && probe.TCPSocket.Host == "":
		target = probe.TCPSocket.Port
	default:
		return nil
	}
	port := target.IntValue()
	if i := slices.IndexFunc(c.Ports, func(p corev1.ContainerPort) bool { return p.Name == target.String() }); i >= 0 {
		port = int(c.Ports[i].ContainerPort)
	}
	subject := fmt.Sprintf("the %s of container %s", field, c.Name)
	advice := "use an exec probe, or a port in the annotation " + excludeKey + "inbound-ports"
	switch {
	case port == 0:
		return fmt.Errorf("%s names the port %q, which the container lacks", subject, target.String())
	case slices.Contains(r.redirect.flags, fmt.Sprint("-exclude-inbound-port=", port)):
	case handler == "":
		r.warnings = append(r.warnings, subject+" reaches only the proxy; "+advice)
	case r.mode != envoyMode || protocol == "https":
		return fmt.Errorf("%s cannot pass the proxy: only %s: envoy forwards probes, and not HTTPS; %s", subject, modeKey, advice)
	default:
		to := r.redirect
		listener := r.claimPort(probesKey, strconv.Itoa(firstProbePort+len(to.paths)))
		to.paths = append(to.paths, object{"path": asData(path), "protocol": protocol, "local_path_port": port, "listener_port": listener})
		to.excludeInbound(listener)
		to.patch = append(to.patch, jsonpatch.NewOperation("replace", pointer+"/"+field+"/"+handler+"/port", listener))
	}
	return nil
}

// configure completes a sidecar's definition.
func (r *redirection) configure(sidecar, proxy object) {
	proxy["mode"], proxy["transparent_proxy"] = "transparent", object{"outbound_listener_port": outboundPort}
	if r.addresses != nil {
		sidecar["tagged_addresses"] = r.addresses
	}
	if r.paths != nil {
		proxy["expose"] = object{"paths": r.paths}
	}
}

// container installs the rules. It runs first and needs no agent, so no traffic precedes them.
func (r *redirection) container(image string) corev1.Container {
	command := fmt.Sprintf("konsulctl connect redirect-traffic -proxy-uid=%d -proxy-inbound-port=%d -proxy-outbound-port=%d "+
		"-exclude-inbound-port=8301", proxyUser, proxyPort, outboundPort)
	if r.dns {
		command += " -consul-dns-ip=127.0.0.1 -consul-dns-port=8600"
	}
	security := agentpod.Restricted()
	security.RunAsNonRoot, security.RunAsUser = new(false), new(int64(0)) // Only root keeps added capabilities.
	security.Capabilities.Add = []corev1.Capability{"NET_ADMIN"}
	return corev1.Container{Name: redirectName, Image: image, Command: append(strings.Fields(command), r.flags...),
		SecurityContext: security, TerminationMessagePolicy: corev1.TerminationMessageFallbackToLogsOnError}
}
