package inject

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"konsul.io/cmd/konsul-operator/internal/agentpod"
)

// Pod annotations.
const (
	ownPrefix    = "konsul.io/"
	modeKey      = ownPrefix + "inject"
	ClusterKey   = ownPrefix + "cluster"
	portKey      = ownPrefix + "port"
	upstreamsKey = ownPrefix + "upstreams"
)

// Values of modeKey.
const agentMode, proxyMode, envoyMode = "agent", "proxy", "envoy"

// The proxy of a pod's n-th service adds n to its three ports.
const (
	proxyPort   = 21000
	readyPort   = 21100
	adminPort   = 19000
	maxServices = 16
)

var (
	agentPorts = []int{8301, 8500, 8502, 8600}
	noIdentity = regexp.MustCompile(agentpod.NoIdentity)
	// SERVICE[.NAMESPACE], or consul-k8s's labelled form.
	upstreamName = regexp.MustCompile(strings.ReplaceAll(
		`^N(?:\.svc(?:\.N\.ns)?(?:\.default\.ap)?(?:\.N\.peer|\.N\.dc)?|\.N(?:\.default)?)?$`,
		"N", `([a-zA-Z0-9](?:[-_a-zA-Z0-9]*[a-zA-Z0-9])?)`))
	plainName = regexp.MustCompile(`^[a-zA-Z0-9][-_a-zA-Z0-9]*$`)
)

// CanBeService reports whether a pod may have the identity of a service with this name.
func CanBeService(name string) bool { return name != "" && !noIdentity.MatchString(name) }

// request is what a pod's annotations ask for. Its methods record the first mistake in err, and
// which annotations had an effect.
type request struct {
	pod  *corev1.Pod
	mode string
	// Whether the pod asks for injection as for consul-k8s, and so gets the defaults of that.
	consul bool

	services  []agentpod.Service
	upstreams []object
	tags      []string
	meta      map[string]string
	envoy     envoyOptions
	redirect  *redirection // nil without a transparent proxy

	ports    []int // that are in use
	read     map[string]bool
	warnings []string
	err      error
}

func newRequest(pod *corev1.Pod, withConsul bool) *request {
	r := &request{pod: pod, ports: slices.Clone(agentPorts), read: map[string]bool{}}
	_, annotated := pod.Annotations[modeKey]
	switch mode := r.get(modeKey); {
	case slices.Contains([]string{agentMode, proxyMode, envoyMode}, mode):
		r.mode = mode
	case annotated && mode != "false":
		r.fail(modeKey, "%q is not agent, proxy, envoy or false", mode)
	case !annotated && withConsul && r.flag(consulInjectKey, ""):
		r.mode, r.consul = envoyMode, true
	}
	return r
}

func (r *request) get(key string) string {
	r.read[key] = true
	return strings.TrimSpace(r.pod.Annotations[key])
}

func (r *request) list(key string) []string {
	return strings.Fields(strings.ReplaceAll(r.get(key), ",", " "))
}

func (r *request) flag(key, fallback string) bool {
	text := cmp.Or(r.get(key), fallback, "false")
	value, err := strconv.ParseBool(text)
	if err != nil {
		r.fail(key, "%q is not true or false", text)
	}
	return value
}

func (r *request) fail(key, format string, args ...any) {
	r.refuse(fmt.Errorf("annotation %s: %s", key, fmt.Sprintf(format, args...)))
}

func (r *request) refuse(err error) { r.err = cmp.Or(r.err, err) }

// port parses a number, or the name of a container's port.
func (r *request) port(key, text string) int {
	port, err := strconv.Atoi(text)
	if err != nil {
		port = agentpod.NamedPort(r.pod, text)
	}
	if port < 1 || port > 65535 {
		r.fail(key, "%q is not a port from 1 to 65535", text)
	}
	return port
}

// claimPort is port, for a listener that needs the port for itself.
func (r *request) claimPort(key, text string) int {
	port := r.port(key, text)
	if slices.Contains(r.ports, port) {
		r.fail(key, "port %d is already used in this pod", port)
	}
	r.ports = append(r.ports, port)
	return port
}

// readServices reads everything about the pod's services, except for the transparent proxy.
func (r *request) readServices() {
	names, portsKey, listKey := []string{r.pod.Spec.ServiceAccountName}, portKey, upstreamsKey
	if r.consul {
		names, portsKey, listKey = r.consulNames(), consulPortKey, consulUpstreamsKey
	}
	ports := r.list(portsKey)
	if r.consul && len(ports) == 0 && len(names) == 1 && len(r.pod.Spec.Containers) > 0 {
		if declared := r.pod.Spec.Containers[0].Ports; len(declared) > 0 {
			ports = []string{fmt.Sprint(declared[0].ContainerPort)}
		}
	}
	_, hasPort := r.pod.Annotations[portsKey]
	switch {
	case r.mode == agentMode && r.get(listKey) != "":
		r.fail(listKey, "needs %s: proxy or envoy", modeKey)
	case len(ports) != len(names) && (hasPort || len(names) > 1):
		r.fail(portsKey, "%q is not a port from 1 to 65535 for each of the pod's services", r.get(portsKey))
	case r.mode == agentMode && !hasPort:
		return
	}
	for i := range names {
		r.ports = append(r.ports, proxyPort+i, readyPort+i, adminPort+i)
	}
	for i, name := range names {
		if !CanBeService(name) {
			r.refuse(fmt.Errorf("ServiceAccount %q cannot be a service; set serviceAccountName to the service's name, "+
				"which has no dots and is not default, consul or *-sidecar-proxy", name))
		}
		service := agentpod.Service{Name: name}
		if i < len(ports) {
			service.Port = r.claimPort(portsKey, ports[i])
		}
		r.services = append(r.services, service)
	}
	r.readUpstreams(listKey)
	r.readTagsAndMeta()
	if r.mode == envoyMode {
		r.readEnvoyOptions()
	}
}

func (r *request) readUpstreams(key string) {
	listed := map[string]bool{}
	for _, item := range r.list(key) {
		upstream, port, err := parseUpstream(item)
		if err != nil {
			r.fail(key, "%q %v", item, err)
			continue
		}
		identity := agentpod.JSON(upstream)
		if listed[identity] {
			r.fail(key, "service %q is listed twice", upstream["destination_name"])
		}
		listed[identity] = true
		upstream["local_bind_port"] = r.claimPort(key, port)
		r.upstreams = append(r.upstreams, upstream)
	}
}

var errUpstream = errors.New("is not SERVICE:PORT")

func parseUpstream(item string) (upstream object, port string, err error) {
	fields := strings.Split(item, ":")
	if len(fields) == 3 && fields[0] == "prepared_query" && plainName.MatchString(fields[1]) {
		return object{"destination_type": fields[0], "destination_name": fields[1]}, fields[2], nil
	}
	parts := upstreamName.FindStringSubmatch(fields[0])
	if parts == nil || len(fields) < 2 || len(fields) > 3 {
		return nil, "", errUpstream
	}
	name, namespace, peer, datacenter := parts[1], parts[2]+parts[5], parts[3], parts[4]
	if len(fields) == 3 {
		if peer+datacenter != "" || !plainName.MatchString(fields[2]) {
			return nil, "", errUpstream
		}
		datacenter = fields[2]
	}
	return object{"destination_name": name, "destination_namespace": namespace, "destination_peer": peer,
		"datacenter": datacenter}, fields[1], nil
}

// warnOfUnread must run last.
func (r *request) warnOfUnread() {
	for _, key := range slices.Sorted(maps.Keys(r.pod.Annotations)) {
		ours := strings.HasPrefix(key, ownPrefix) || strings.HasPrefix(key, consulPrefix)
		if ours && !r.read[key] && !slices.Contains(agentpod.Marks, key) {
			r.warnings = append(r.warnings, fmt.Sprintf("the annotation %s is unknown, or has no effect on this pod", key))
		}
	}
}
