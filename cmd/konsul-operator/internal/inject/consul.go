package inject

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"konsul.io/cmd/konsul-operator/internal/agentpod"
)

// The annotations of consul-k8s.
const (
	consulPrefix       = "consul.hashicorp.com/"
	consulInjectKey    = consulPrefix + "connect-inject"
	consulServiceKey   = consulPrefix + "connect-service"
	consulPortKey      = consulServiceKey + "-port"
	consulUpstreamsKey = consulServiceKey + "-upstreams"
	metaPrefix         = consulPrefix + "service-meta-"
)

// Konsul's limits for the metadata of a service.
const maxMetaPairs, maxMetaValue = 64, 512

const scrapePort, mergedPort = "20200", "20100"

var (
	metaKey     = regexp.MustCompile(`^[-_a-zA-Z0-9]{1,128}$`)
	metricsPath = regexp.MustCompile(`^/[-_./~?=&%a-zA-Z0-9]*$`)
)

// envoyOptions apply to the pod's first proxy, except for the arguments and resources.
type envoyOptions struct {
	arguments   []string
	resources   corev1.ResourceRequirements
	config      object   // of the registration
	flags       []string // of konsulctl connect envoy
	annotations map[string]string
	scrapePort  int // 0 without metrics
}

// consulNames returns the services of a pod of consul-k8s. As there, each needs a ServiceAccount of its name.
func (r *request) consulNames() []string {
	names := r.list(consulServiceKey)
	for i, name := range names {
		if !plainName.MatchString(name) || slices.Contains(names[:i], name) || i >= maxServices {
			r.fail(consulServiceKey, "needs up to %d different service names, which %q is not among", maxServices, name)
		}
	}
	if len(names) == 0 {
		return []string{r.pod.Spec.ServiceAccountName}
	}
	return names
}

// asData protects a value from Kubernetes, which expands $(NAME) in the variable that holds the definitions.
func asData(text string) string { return strings.ReplaceAll(text, "$", "$$") }

func interpolate(value string) string {
	if value == "$POD_NAME" {
		return "$(POD_NAME)"
	}
	return asData(value)
}

func (r *request) readTagsAndMeta() {
	for _, key := range []string{consulPrefix + "service-tags", consulServiceKey + "-tags"} {
		for tag := range strings.SplitSeq(strings.ReplaceAll(r.get(key), `\,`, "\x00"), ",") {
			if tag = strings.TrimSpace(tag); tag != "" {
				r.tags = append(r.tags, interpolate(strings.ReplaceAll(tag, "\x00", ",")))
			}
		}
	}
	r.meta = map[string]string{}
	if r.consul {
		r.meta = map[string]string{"pod-name": "$(POD_NAME)", "k8s-namespace": r.pod.Namespace}
	}
	for _, key := range slices.Sorted(maps.Keys(r.pod.Annotations)) {
		name, isMeta := strings.CutPrefix(key, metaPrefix)
		if !isMeta {
			continue
		}
		r.meta[name] = interpolate(r.get(key))
		if !metaKey.MatchString(name) || strings.HasPrefix(name, "consul-") || len(r.get(key)) > maxMetaValue || len(r.meta) > maxMetaPairs {
			r.fail(key, "a service has at most %d values of %d bytes, whose keys have only letters, digits, - and _, "+
				"and do not start with consul-", maxMetaPairs, maxMetaValue)
		}
	}
}

func (r *request) readEnvoyOptions() {
	const concurrencyKey, argumentsKey = consulPrefix + "consul-envoy-proxy-concurrency", consulPrefix + "envoy-extra-args"
	concurrency := cmp.Or(r.get(concurrencyKey), "2")
	if _, err := strconv.ParseUint(concurrency, 10, 10); err != nil {
		r.fail(concurrencyKey, "%q is not a number of threads", concurrency)
	}
	if strings.ContainsAny(r.get(argumentsKey), `"'\`) {
		r.fail(argumentsKey, "quotes are not supported; separate the arguments by spaces")
	}
	r.envoy.arguments = strings.Fields(asData(r.get(argumentsKey)))
	if !slices.Contains(r.envoy.arguments, "--concurrency") {
		r.envoy.arguments = append(r.envoy.arguments, "--concurrency", concurrency)
	}
	r.envoy.resources = corev1.ResourceRequirements{Limits: r.quantities("limit"), Requests: r.quantities("request")}
	if r.flag(consulPrefix+"enable-metrics", "") {
		r.readMetrics()
	}
}

func (r *request) quantities(kind string) corev1.ResourceList {
	found := corev1.ResourceList{}
	for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory} {
		key := fmt.Sprint(consulPrefix, "sidecar-proxy-", name, "-", kind)
		if text := r.get(key); text != "" {
			quantity, err := resource.ParseQuantity(text)
			if err != nil {
				r.fail(key, "%q is not a quantity", text)
			}
			found[name] = quantity
		}
	}
	return found
}

func (r *request) path(key string) string {
	path := cmp.Or(r.get(key), "/metrics")
	if !metricsPath.MatchString(path) {
		r.fail(key, "%q is not a path", path)
	}
	return path
}

func (r *request) readMetrics() {
	const scrapeKey, mergedKey = consulPrefix + "prometheus-scrape-port", consulPrefix + "merged-metrics-port"
	const sourceKey = consulPrefix + "service-metrics-port"
	options, path := &r.envoy, r.path(consulPrefix+"prometheus-scrape-path")
	options.scrapePort = r.claimPort(scrapeKey, cmp.Or(r.get(scrapeKey), scrapePort))
	options.config = object{"envoy_prometheus_bind_addr": fmt.Sprint("0.0.0.0:", options.scrapePort)}
	options.flags = []string{"-prometheus-scrape-path=" + path}
	options.annotations = map[string]string{
		"prometheus.io/scrape": "true", "prometheus.io/port": strconv.Itoa(options.scrapePort), "prometheus.io/path": path,
	}
	if !r.flag(consulPrefix+"enable-metrics-merging", "") {
		return
	}
	merged := r.claimPort(mergedKey, cmp.Or(r.get(mergedKey), mergedPort))
	source := r.port(sourceKey, cmp.Or(r.get(sourceKey), strconv.Itoa(r.services[0].Port)))
	options.flags = append(options.flags, fmt.Sprint("-prometheus-backend-port=", merged))
	options.config["envoy_extra_static_clusters_json"] = localCluster("merged_envoy", adminPort) + "," + localCluster("merged_service", source)
	options.config["envoy_extra_static_listeners_json"] = mergingListener(merged, r.path(consulPrefix+"service-metrics-path"))
}

// Envoy itself appends the application's metrics to its own.
const mergingScript = `function envoy_on_request(request)
  local function get(cluster, path)
    local headers, body = request:httpCall(cluster, {[":method"] = "GET", [":path"] = path, [":authority"] = "localhost"}, nil, 5000)
    return headers[":status"] == "200" and (body or "") .. "\n" or nil
  end
  local envoy, service = get("merged_envoy", "/stats/prometheus"), get("merged_service", %q)
  request:respond({[":status"] = envoy and "200" or "503", ["content-type"] = "text/plain; version=0.0.4"},
    (envoy or "") .. (service or "") .. "consul_merged_service_metrics_success " .. (service and 1 or 0) .. "\n")
end`

func loopback(port int) object {
	return object{"socket_address": object{"address": "127.0.0.1", "port_value": port}}
}

func localCluster(name string, port int) string {
	endpoints := []object{{"lb_endpoints": []object{{"endpoint": object{"address": loopback(port)}}}}}
	return agentpod.JSON(object{"name": name, "connect_timeout": "5s", "load_assignment": object{"cluster_name": name, "endpoints": endpoints}})
}

func mergingListener(port int, path string) string {
	filter := func(name, message string, config object) object {
		config["@type"] = "type.googleapis.com/envoy.extensions.filters." + name + ".v3." + message
		return object{"name": "envoy.filters." + name, "typed_config": config}
	}
	manager := filter("network.http_connection_manager", "HttpConnectionManager", object{
		"stat_prefix": "merged_metrics", "route_config": object{},
		"http_filters": []object{
			filter("http.lua", "Lua", object{"default_source_code": object{"inline_string": fmt.Sprintf(mergingScript, path)}}),
			filter("http.router", "Router", object{}),
		},
	})
	return agentpod.JSON(object{"name": "merged_metrics", "address": loopback(port), "filter_chains": []object{{"filters": []object{manager}}}})
}

// upstreamVariables tell the application where its upstreams are.
func (r *request) upstreamVariables() (variables []corev1.EnvVar) {
	for _, upstream := range r.upstreams {
		name := strings.ToUpper(strings.ReplaceAll(fmt.Sprint(upstream["destination_name"]), "-", "_")) + "_CONNECT_SERVICE_"
		variables = append(variables, corev1.EnvVar{Name: name + "HOST", Value: "127.0.0.1"},
			corev1.EnvVar{Name: name + "PORT", Value: fmt.Sprint(upstream["local_bind_port"])})
	}
	return variables
}
