// Package inject is the mutating webhook that adds an agent and a mesh proxy to annotated pods.
// The pods of gateways consist of the same containers.
package inject

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"gomodules.xyz/jsonpatch/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"konsul.io/cmd/konsul-operator/api/v1alpha1"
	"konsul.io/cmd/konsul-operator/internal/agentpod"
)

type object = agentpod.Object

// Handler implements admission.Handler for the creation of pods.
type Handler struct {
	Cached, Live client.Reader
	Namespaces   []string // in which clusters may run
	Transparent  bool     // the default for proxies
	Consul       bool     // whether to inject the pods that are annotated for consul-k8s
}

// Handle adds to the pod with explicit operations, which keep fields that this version lacks.
func (h Handler) Handle(ctx context.Context, admitted admission.Request) admission.Response {
	var pod corev1.Pod
	if err := json.Unmarshal(admitted.Object.Raw, &pod); err != nil {
		return admission.Errored(http.StatusBadRequest, err)
	}
	pod.Namespace = admitted.Namespace
	if pod.Labels[agentpod.Label] != "" &&
		slices.ContainsFunc(pod.Spec.InitContainers, func(c corev1.Container) bool { return c.Name == agentpod.Name }) {
		return admission.Allowed("")
	}
	r := newRequest(&pod, h.Consul)
	var patch []jsonpatch.Operation
	addedLabels, marks := map[string]string{agentpod.WatchedLabel: "true"}, map[string]string{}
	if r.mode != "" {
		cluster, err := h.ClusterOf(ctx, &pod)
		if err != nil {
			return admission.Denied(err.Error())
		}
		r.read[ClusterKey] = true
		if err := h.read(ctx, cluster, r); err != nil {
			return admission.Denied(err.Error())
		}
		patch, marks = r.patch(cluster), r.marks(cluster)
		maps.Copy(addedLabels, agentpod.Labels(cluster))
	}
	if r.err != nil {
		return admission.Denied(r.err.Error())
	}
	if r.warnOfUnread(); len(r.warnings) > 0 {
		marks[agentpod.WarningsMark] = strings.Join(r.warnings, "\n")
	}
	if len(marks) == 0 {
		return admission.Allowed("")
	}
	return admission.Patched("", append(patch,
		jsonpatch.NewOperation("add", "/metadata/labels", labels.Merge(pod.Labels, addedLabels)),
		jsonpatch.NewOperation("add", "/metadata/annotations", labels.Merge(pod.Annotations, marks)),
	)...).WithWarnings(r.warnings...)
}

// read completes the request, or explains why the pod cannot be injected.
func (h Handler) read(ctx context.Context, c *v1alpha1.KonsulCluster, r *request) error {
	switch {
	case r.mode == envoyMode && c.Spec.Injection.EnvoyImage == "":
		return fmt.Errorf("this pod's proxy is Envoy, which needs spec.injection.envoyImage in KonsulCluster %s", c.Name)
	case r.pod.Spec.HostNetwork:
		return errors.New("a pod with hostNetwork cannot be injected: the whole node could use its identity")
	}
	if err := h.readRedirection(ctx, r); err != nil {
		return err
	}
	if r.readServices(); r.err != nil {
		return r.err
	}
	for _, name := range r.otherIdentities() {
		if err := h.Live.Get(ctx, client.ObjectKey{Namespace: r.pod.Namespace, Name: name}, &corev1.ServiceAccount{}); err != nil {
			return fmt.Errorf("annotation %s: the service %s needs a ServiceAccount of that name: %w", consulServiceKey, name, err)
		}
	}
	if r.redirect == nil {
		return nil
	}
	var services corev1.ServiceList
	if err := h.Cached.List(ctx, &services, client.InNamespace(r.pod.Namespace), client.UnsafeDisableDeepCopy); err != nil {
		return err
	}
	r.completeRedirection(services.Items)
	return r.err
}

func (r *request) patch(c *v1alpha1.KonsulCluster) (patch []jsonpatch.Operation) {
	if r.redirect != nil {
		patch = r.redirect.patch // before the containers move
	}
	for i, container := range r.pod.Spec.Containers {
		path := fmt.Sprint("/spec/containers/", i)
		switch hook := r.drainHook(); {
		case hook != nil && container.Lifecycle == nil:
			patch = append(patch, jsonpatch.NewOperation("add", path+"/lifecycle", corev1.Lifecycle{PreStop: hook}))
		case hook != nil && container.Lifecycle.PreStop == nil:
			patch = append(patch, jsonpatch.NewOperation("add", path+"/lifecycle/preStop", hook))
		}
		if r.consul && len(r.upstreams) > 0 {
			patch = append(patch, prepend(path+"/env", container.Env, r.upstreamVariables())...)
		}
	}
	containers, volumes := r.sidecars(c)
	return slices.Concat(patch,
		prepend("/spec/initContainers", r.pod.Spec.InitContainers, containers),
		prepend("/spec/volumes", r.pod.Spec.Volumes, volumes))
}

func (r *request) marks(c *v1alpha1.KonsulCluster) map[string]string {
	marks := labels.Merge(r.envoy.annotations, map[string]string{agentpod.JoinedMark: c.Namespace + "/" + c.Name})
	if r.mode != agentMode {
		marks[agentpod.ServicesMark] = agentpod.JSON(r.services)
	}
	return marks
}

// ClusterOf returns the cluster that a pod with this namespace and these annotations would join.
func (h Handler) ClusterOf(ctx context.Context, object client.Object) (*v1alpha1.KonsulCluster, error) {
	var clusters v1alpha1.KonsulClusterList
	if err := h.Cached.List(ctx, &clusters); err != nil {
		return nil, err
	}
	return h.Choose(clusters.Items, object.GetNamespace(), object.GetAnnotations()[ClusterKey])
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
		admits := c.Admits(namespace)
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
