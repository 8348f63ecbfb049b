package cluster

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"konsul.io/cmd/konsul-operator/api/v1alpha1"
	"konsul.io/cmd/konsul-operator/internal/agentpod"
	"konsul.io/cmd/konsul-operator/internal/inject"
	"konsul.io/cmd/konsul-operator/internal/objects"
	"konsul.io/cmd/konsul-operator/internal/owned"
	konsul "konsul.io/sdk/go"
)

const maxTxnOps = 128

// setupPods adds the controller that tells injected agents what only Kubernetes knows. It works on all pods
// of a cluster at once, so it also repairs the keys after a restore, and deletes those of ended pods.
func (r *Reconciler) setupPods(mgr ctrl.Manager) error {
	recorder := mgr.GetEventRecorder("konsul-operator")
	relevant := predicate.Funcs{
		// The response of the webhook reaches only the pod's creator, which is usually a controller.
		CreateFunc: func(e event.CreateEvent) bool {
			for warning := range strings.Lines(e.Object.GetAnnotations()[agentpod.WarningsMark]) {
				recorder.Eventf(e.Object, nil, corev1.EventTypeWarning, "InjectionWarning", warningAction(warning), "%.250s", strings.TrimSpace(warning))
			}
			return true
		},
		UpdateFunc: func(e event.UpdateEvent) bool {
			before, after := e.ObjectOld.(*corev1.Pod), e.ObjectNew.(*corev1.Pod)
			return readiness(before) != readiness(after) || !maps.Equal(before.Labels, after.Labels) || len(awaitedIdentities(after)) > 0
		},
	}
	clusterOf := func(_ context.Context, pod client.Object) []ctrl.Request {
		namespace, name, joined := strings.Cut(pod.GetAnnotations()[agentpod.JoinedMark], "/")
		if !joined {
			return nil
		}
		return []ctrl.Request{{NamespacedName: types.NamespacedName{Namespace: namespace, Name: name}}}
	}
	admitting := func(ctx context.Context, service client.Object) (requests []ctrl.Request) {
		var clusters v1alpha1.KonsulClusterList
		if err := mgr.GetClient().List(ctx, &clusters, client.UnsafeDisableDeepCopy); err != nil {
			ctrl.LoggerFrom(ctx).Error(err, "Cannot list the clusters")
		}
		for _, c := range clusters.Items {
			if c.Admits(service.GetNamespace()) {
				requests = append(requests, ctrl.Request{NamespacedName: client.ObjectKeyFromObject(&c)})
			}
		}
		return requests
	}
	return ctrl.NewControllerManagedBy(mgr).Named("pods").
		Watches(&corev1.Service{}, handler.EnqueueRequestsFromMapFunc(admitting)).
		For(&v1alpha1.KonsulCluster{}, builder.WithPredicates(owned.ClusterChanged)).
		Watches(&corev1.Pod{}, handler.EnqueueRequestsFromMapFunc(clusterOf), builder.WithPredicates(relevant)).
		WithOptions(owned.Options[ctrl.Request]()).
		Complete(reconcile.Func(func(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
			return r.reconcilePods(ctx, mgr.GetClient(), request)
		}))
}

// Events that differ only in their note would be merged into one.
func warningAction(warning string) string {
	return "Inject-" + objects.Checksum(strings.TrimSpace(warning))[:8]
}

func (r *Reconciler) reconcilePods(ctx context.Context, cached client.Reader, request ctrl.Request) (ctrl.Result, error) {
	p := &pass{Reconciler: r, cluster: &v1alpha1.KonsulCluster{}}
	if err := cached.Get(ctx, request.NamespacedName, p.cluster); err != nil || p.cluster.Status.Image == "" {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	var list corev1.PodList
	if err := cached.List(ctx, &list, client.UnsafeDisableDeepCopy); err != nil {
		return ctrl.Result{}, err
	}
	pods := slices.DeleteFunc(list.Items, func(pod corev1.Pod) bool {
		return pod.Annotations[agentpod.JoinedMark] != request.String() || !p.cluster.Admits(pod.Namespace)
	})
	keys := readinessKeys(p.cluster, pods)
	if err := addAddresses(ctx, cached, pods, keys); err != nil {
		return ctrl.Result{}, err
	}
	var err error
	if p.konsul, err = r.clients.For(ctx, p.cluster); err == nil {
		err = p.publishReadiness(ctx, keys)
	}
	pods = slices.DeleteFunc(pods, func(pod corev1.Pod) bool { return len(awaitedIdentities(&pod)) == 0 })
	if err == nil && len(pods) > 0 {
		err = p.grantIdentities(ctx, pods)
	}
	if err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Cannot update the injected pods")
	}
	if err != nil || len(pods) > 0 {
		return ctrl.Result{RequeueAfter: time.Second}, nil
	}
	return ctrl.Result{RequeueAfter: idleInterval}, nil
}

// readiness leaves out the injected containers and the readiness gates, which themselves wait for Konsul.
func readiness(pod *corev1.Pod) string {
	ready := map[string]bool{}
	for _, status := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		ready[status.Name] = status.Ready
	}
	for _, container := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		if pod.DeletionTimestamp != nil || !ready[container.Name] && !inject.IsInjected(container.Name) {
			return agentpod.Unready
		}
	}
	return agentpod.Ready
}

// readinessKeys keeps calls away from a pod without a port, such as a Job, if other pods of its service
// have one. A service that only makes calls stays healthy.
func readinessKeys(c *v1alpha1.KonsulCluster, pods []corev1.Pod) map[string]string {
	served, callers := map[types.NamespacedName]bool{}, map[string]types.NamespacedName{}
	keys := map[string]string{}
	for _, pod := range pods {
		key := agentpod.ReadinessPrefix + string(pod.UID)
		keys[key] = readiness(&pod)
		for _, service := range agentpod.Services(&pod) {
			name := types.NamespacedName{Namespace: c.KonsulNamespace(pod.Namespace), Name: service.Name}
			if service.Port == 0 {
				callers[key] = name
			} else {
				served[name] = true
			}
		}
	}
	for key, name := range callers {
		if served[name] {
			keys[key] = agentpod.Unready
		}
	}
	return keys
}

// addAddresses lets transparent proxies follow Services that are created, changed or deleted after their pods.
func addAddresses(ctx context.Context, cached client.Reader, pods []corev1.Pod, keys map[string]string) error {
	services := map[string]*corev1.ServiceList{}
	for _, pod := range pods {
		if services[pod.Namespace] == nil {
			services[pod.Namespace] = &corev1.ServiceList{}
			if err := cached.List(ctx, services[pod.Namespace], client.InNamespace(pod.Namespace), client.UnsafeDisableDeepCopy); err != nil {
				return err
			}
		}
		if addresses := inject.TaggedAddresses(&pod, services[pod.Namespace].Items); addresses != "" {
			keys[agentpod.ReadinessPrefix+string(pod.UID)] += " " + addresses
		}
	}
	return nil
}

func (p *pass) publishReadiness(ctx context.Context, keys map[string]string) error {
	kv := p.konsul.WithNamespace(agentpod.KeyNamespace).KV
	entries, err := kv.List(ctx, agentpod.ReadinessPrefix)
	if err != nil {
		return err
	}
	stored := map[string]string{}
	for _, entry := range entries {
		stored[entry.Key] = string(entry.Value)
	}
	var ops []konsul.KVOp
	for key, want := range keys {
		if stored[key] != want {
			ops = append(ops, konsul.KVOp{Verb: "set", Key: key, Value: []byte(want)})
		}
		delete(stored, key)
	}
	for key := range stored {
		ops = append(ops, konsul.KVOp{Verb: "delete", Key: key})
	}
	for chunk := range slices.Chunk(ops, maxTxnOps) {
		if _, err := kv.Txn(ctx, chunk...); err != nil {
			return err
		}
	}
	return nil
}

// awaitedIdentities reads the pod's spec, because nobody can change that after the pod is admitted.
func awaitedIdentities(pod *corev1.Pod) []string {
	isStarting := func(s corev1.ContainerStatus) bool {
		return s.Name == agentpod.Name && s.State.Running != nil && (s.Started == nil || !*s.Started)
	}
	if !slices.ContainsFunc(pod.Status.InitContainerStatuses, isStarting) {
		return nil
	}
	for _, container := range pod.Spec.InitContainers {
		for _, variable := range container.Env {
			if container.Name == agentpod.Name && variable.Name == agentpod.IdentitiesVariable {
				return strings.Fields(variable.Value)
			}
		}
	}
	return nil
}

// grantIdentities adds services to the tokens of pods. Each needs a ServiceAccount of its name in the
// pod's namespace, as which the pod's creator could have run the pod.
func (p *pass) grantIdentities(ctx context.Context, pods []corev1.Pod) error {
	tokens, err := p.loginTokens(ctx)
	failures := []error{err}
	for _, pod := range pods {
		for _, token := range tokens {
			forServices := (token.AuthMethod == agentpod.ServiceAuthMethod) == p.cluster.Spec.Injection.MirrorNamespaces
			if forServices && slices.Contains(token.nodes(), agentpod.NodePrefix+string(pod.UID)) {
				failures = append(failures, p.grant(ctx, token, pod.Namespace, awaitedIdentities(&pod)))
			}
		}
	}
	return errors.Join(failures...)
}

func (p *pass) grant(ctx context.Context, token loginToken, namespace string, names []string) error {
	names = slices.DeleteFunc(names, func(name string) bool {
		return !inject.CanBeService(name) || slices.Contains(token.ServiceIdentities, struct{ ServiceName string }{name})
	})
	if len(names) == 0 {
		return nil
	}
	var stored object
	path := "/v1/acl/token/" + token.AccessorID + "?ns=" + token.Namespace
	if found, err := p.call(ctx, "GET", path, nil, &stored); !found {
		return err
	}
	identities, _ := stored["ServiceIdentities"].([]any)
	for _, name := range names {
		if err := p.kube.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, &corev1.ServiceAccount{}); err != nil {
			return err
		}
		identities = append(identities, object{"ServiceName": name})
	}
	stored["ServiceIdentities"] = identities
	_, err := p.call(ctx, "PUT", path, stored, nil)
	return err
}
