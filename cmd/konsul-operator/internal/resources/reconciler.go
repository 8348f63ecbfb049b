// Package resources reconciles KVConfig, ServiceEntry, ACLPolicy, ServiceIntentions and the kinds of consul-k8s.
package resources

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"konsul.io/cmd/konsul-operator/api/v1alpha1"
	"konsul.io/cmd/konsul-operator/internal/access"
	"konsul.io/cmd/konsul-operator/internal/owned"
	"konsul.io/cmd/konsul-operator/internal/status"
)

const (
	finalizer = "konsul.io/prune"
	// The interval between retries of a rejected resource doubles within these bounds.
	minRetry, maxRetry = 5 * time.Second, 5 * time.Minute
)

// Reasons of conditions that the reconciler reads back.
const applying, applied, unavailable = "Applying", "Applied", "Unavailable"

var (
	errNotSaved    = errors.New("cannot update the resource")
	errStarting    = errors.New("the KonsulCluster has no leader yet")
	validNamespace = regexp.MustCompile(`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`)
)

type resource interface {
	client.Object
	Parts() (*v1alpha1.Target, *v1alpha1.ResourceStatus)
}

// Setup adds a controller for each kind.
func Setup(mgr ctrl.Manager, clients *access.Clients) error {
	return errors.Join(
		setup(mgr, clients, "KVConfig", &v1alpha1.KVConfig{}, &v1alpha1.KVConfigList{}, declareKeys),
		setup(mgr, clients, "ServiceEntry", &v1alpha1.ServiceEntry{}, &v1alpha1.ServiceEntryList{}, declareInstances),
		setup(mgr, clients, "ACLPolicy", &v1alpha1.ACLPolicy{}, &v1alpha1.ACLPolicyList{}, declarePolicy),
		setup(mgr, clients, "ServiceIntentions", &v1alpha1.ServiceIntentions{}, &v1alpha1.ServiceIntentionsList{}, declareIntentions),
	)
}

type reconciler struct {
	kube    client.Client
	clients *access.Clients
	watcher *owned.Watcher[ctrl.Request]
	kind    string
	empty   resource
	list    client.ObjectList
	declare func(resource) (owned.Set, error)
	// find returns a resource's cluster and Konsul namespace.
	find func(context.Context, resource) (*v1alpha1.KonsulCluster, string, error)
	// Whether a resource may be outside its cluster's Kubernetes namespace.
	anyNamespace bool
}

func setup[R resource](mgr ctrl.Manager, clients *access.Clients, kind string, empty R, list client.ObjectList,
	declare func(R) (owned.Set, error)) error {
	r := &reconciler{kind: kind, empty: empty, list: list, declare: func(o resource) (owned.Set, error) { return declare(o.(R)) }}
	r.find = r.findTarget
	return r.register(mgr, clients)
}

func (r *reconciler) register(mgr ctrl.Manager, clients *access.Clients) error {
	r.kube, r.clients, r.watcher = mgr.GetClient(), clients, &owned.Watcher[ctrl.Request]{Clients: clients}
	// The operator's three updates of a new resource need no reconciliation of their own.
	edited := predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		before, after := e.ObjectOld.(resource), e.ObjectNew.(resource)
		now := readyReason(after)
		own := now == "" || now == applying || now == applied && readyReason(before) == applying
		return !own || before.GetGeneration() != after.GetGeneration() || before.GetUID() != after.GetUID()
	}}
	return ctrl.NewControllerManagedBy(mgr).Named(owned.Lower(r.kind)).
		For(r.empty, builder.WithPredicates(edited)).
		Watches(&v1alpha1.KonsulCluster{}, handler.EnqueueRequestsFromMapFunc(r.inNamespaceOf),
			builder.WithPredicates(owned.ClusterChanged)).
		WatchesRawSource(r.watcher).
		WithOptions(owned.Options[ctrl.Request]()).
		Complete(r)
}

func (r *reconciler) inNamespaceOf(ctx context.Context, cluster client.Object) (requests []ctrl.Request) {
	list := r.list.DeepCopyObject().(client.ObjectList)
	namespace := cluster.GetNamespace()
	if r.anyNamespace {
		namespace = ""
	}
	err := r.kube.List(ctx, list, client.InNamespace(namespace), client.UnsafeDisableDeepCopy)
	if err == nil {
		err = meta.EachListItem(list, func(item runtime.Object) error {
			requests = append(requests, ctrl.Request{NamespacedName: client.ObjectKeyFromObject(item.(client.Object))})
			return nil
		})
	}
	if err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "cannot list resources", "kind", r.kind)
	}
	return requests
}

func (r *reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	obj := r.empty.DeepCopyObject().(resource)
	if err := r.kube.Get(ctx, request.NamespacedName, obj); err != nil {
		r.watcher.Unfollow(request)
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	set, err := r.declare(obj)
	summary := fmt.Sprintf("Objects in Konsul: %d", set.Len())
	switch {
	case obj.GetDeletionTimestamp() != nil:
		r.watcher.Unfollow(request)
		if !controllerutil.ContainsFinalizer(obj, finalizer) {
			return ctrl.Result{}, nil
		}
		if err = r.prune(ctx, obj, set, v1alpha1.Location{}); err == nil {
			return outcome(0, r.editFinalizer(ctx, obj, controllerutil.RemoveFinalizer))
		}
	case err == nil:
		var warnings []string
		warnings, err = r.apply(ctx, request, obj, set)
		summary = strings.Join(append([]string{summary}, warnings...), ". Warning: ")
	}
	return r.report(ctx, request, obj, summary, err)
}

func (r *reconciler) apply(ctx context.Context, request ctrl.Request, obj resource, set owned.Set) (warnings []string, err error) {
	location, err := r.locate(ctx, obj, set)
	if err != nil {
		return nil, err
	}
	r.watcher.Follow(request, owned.Place{KubernetesNamespace: obj.GetNamespace(), Location: location}, set)
	plan, err := r.prepare(ctx, obj, location, set, owned.Set{})
	if err != nil {
		return nil, err
	}
	// Both are saved before the first write, and only for a location that exists.
	if err := r.editFinalizer(ctx, obj, controllerutil.AddFinalizer); err != nil {
		return nil, err
	}
	if _, state := obj.Parts(); !slices.Contains(state.Locations, location) {
		state.Locations = append(state.Locations, location)
		setCondition(obj, status.Reconciling, applying, "Writing to Konsul")
		if err := r.saveStatus(ctx, obj); err != nil {
			return nil, err
		}
	}
	if err := plan.Apply(); err != nil {
		return nil, err
	}
	return plan.Warnings(), r.prune(ctx, obj, set, location)
}

func (r *reconciler) saveStatus(ctx context.Context, obj resource) error {
	if err := r.kube.Status().Update(ctx, obj); err != nil {
		return fmt.Errorf("%w: %w", errNotSaved, err)
	}
	return nil
}

func (r *reconciler) editFinalizer(ctx context.Context, obj resource, edit func(client.Object, string) bool) error {
	before := obj.DeepCopyObject().(client.Object)
	if !edit(obj, finalizer) {
		return nil
	}
	// An update would also rewrite the spec, without its empty fields.
	if err := r.kube.Patch(ctx, obj, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})); err != nil {
		return fmt.Errorf("%w: %w", errNotSaved, err)
	}
	return nil
}

func (r *reconciler) findTarget(ctx context.Context, obj resource) (*v1alpha1.KonsulCluster, string, error) {
	target, state := obj.Parts()
	// A resource stays with its cluster when a second one is created.
	cluster, err := r.clients.Find(ctx, obj.GetNamespace(), target.Cluster)
	if count := len(state.Locations); errors.Is(err, access.ErrAmbiguous) && count > 0 {
		cluster, err = r.clients.Find(ctx, obj.GetNamespace(), state.Locations[count-1].Cluster)
	}
	return cluster, konsulNamespace(target), err
}

func (r *reconciler) locate(ctx context.Context, obj resource, set owned.Set) (v1alpha1.Location, error) {
	target, _ := obj.Parts()
	cluster, namespace, err := r.find(ctx, obj)
	location := v1alpha1.Location{Namespace: namespace}
	if err != nil {
		return location, err
	}
	if !validNamespace.MatchString(namespace) || namespace == "konsul-operator" {
		return location, owned.Fail(owned.Invalid, "spec.namespace: %q is reserved or not a valid name", namespace)
	}
	if cluster.Status.Voters == 0 {
		return location, errStarting
	}
	location.Cluster, location.Datacenter = cluster.Name, owned.Lower(cmp.Or(target.Datacenter, cluster.Spec.Datacenter))
	if r.anyNamespace {
		location.Cluster = cluster.Namespace + "/" + cluster.Name
	}
	if !set.Global {
		return location, nil
	}
	konsul, err := owned.Place{KubernetesNamespace: obj.GetNamespace(), Location: location}.Connect(ctx, r.clients)
	if err != nil {
		return location, err
	}
	primary, err := owned.Primary(ctx, konsul)
	location.Datacenter = cmp.Or(primary, location.Datacenter)
	return location, err
}

func (r *reconciler) prepare(ctx context.Context, obj resource, location v1alpha1.Location, set, spare owned.Set) (*owned.Plan, error) {
	konsul, err := owned.Place{KubernetesNamespace: obj.GetNamespace(), Location: location}.Connect(ctx, r.clients)
	if err != nil {
		return nil, err
	}
	target, _ := obj.Parts()
	return owned.Prepare(ctx, konsul, owned.Claim{
		Owner:  fmt.Sprintf("k8s/%s/%s/%s", obj.GetNamespace(), r.kind, obj.GetName()),
		Set:    set,
		Spare:  spare,
		Adopt:  obj.GetAnnotations()[v1alpha1.AdoptAnnotation] == "true",
		Retain: target.DeletionPolicy == v1alpha1.Retain,
	})
}

// prune releases the objects in all saved locations except current.
func (r *reconciler) prune(ctx context.Context, obj resource, set owned.Set, current v1alpha1.Location) error {
	_, state := obj.Parts()
	for _, old := range state.Locations {
		if old == current {
			continue
		}
		var spare owned.Set
		if set.Global && old.Cluster == current.Cluster && old.Namespace == current.Namespace {
			spare = set // Only the datacenter changed, and it has the same object.
		}
		plan, err := r.prepare(ctx, obj, old, set.None(), spare)
		if err == nil {
			err = plan.Apply()
		}
		if err != nil && !errors.Is(err, access.ErrNoCluster) && !errors.Is(err, owned.ErrNoNamespace) {
			return fmt.Errorf("cannot prune in cluster %s, datacenter %s, namespace %s: %w",
				old.Cluster, old.Datacenter, old.Namespace, err)
		}
	}
	if len(state.Locations) < 2 || current.Cluster == "" {
		return nil
	}
	state.Locations = []v1alpha1.Location{current}
	return r.saveStatus(ctx, obj)
}

// report saves the conditions for the result of a reconciliation, and schedules the next one.
func (r *reconciler) report(ctx context.Context, request ctrl.Request, obj resource, summary string, err error) (ctrl.Result, error) {
	_, state := obj.Parts()
	before := state.DeepCopy()
	var retry time.Duration
	switch reason := owned.Reason(err); {
	case errors.Is(err, errNotSaved) || errors.Is(err, owned.ErrStale):
		return outcome(0, err)
	case err == nil:
		setCondition(obj, status.Ready, applied, summary)
	case errors.Is(err, access.ErrNoCluster) || errors.Is(err, errStarting):
		r.watcher.Unfollow(request)
		setCondition(obj, status.Reconciling, "WaitingForCluster", err.Error())
		err = nil
	case reason != "" || errors.Is(err, access.ErrAmbiguous):
		setCondition(obj, status.Stalled, cmp.Or(reason, "AmbiguousCluster"), err.Error())
		if reason != owned.Conflict {
			// A refused attempt may itself write to Konsul, which must not cause the next one.
			r.watcher.Unfollow(request)
		}
		if reason == owned.Rejected {
			stalled := time.Since(meta.FindStatusCondition(state.Conditions, v1alpha1.Stalled).LastTransitionTime.Time)
			retry = min(max(stalled, minRetry), maxRetry)
		}
		err = nil
	default:
		// The text of network errors varies, and is not worth a write for each retry.
		if readyReason(obj) != unavailable || state.ObservedGeneration != obj.GetGeneration() {
			setCondition(obj, status.Reconciling, unavailable, err.Error())
		}
	}
	if !equality.Semantic.DeepEqual(before, state) {
		err = cmp.Or(r.saveStatus(ctx, obj), err)
	}
	return outcome(retry, err)
}

func outcome(retry time.Duration, err error) (ctrl.Result, error) {
	switch {
	case apierrors.IsConflict(err): // The cache is behind.
		return ctrl.Result{RequeueAfter: 200 * time.Millisecond}, nil
	case errors.Is(err, errNotSaved) && apierrors.IsNotFound(err):
		return ctrl.Result{}, nil
	case err != nil:
		return ctrl.Result{}, err
	}
	return ctrl.Result{RequeueAfter: retry}, nil
}

func readyReason(obj resource) string {
	_, state := obj.Parts()
	if ready := meta.FindStatusCondition(state.Conditions, v1alpha1.Ready); ready != nil {
		return ready.Reason
	}
	return ""
}

func setCondition(obj resource, set func(*v1alpha1.Status, int64, string, string), reason, message string) {
	_, state := obj.Parts()
	set(&state.Status, obj.GetGeneration(), reason, message)
	if reason != owned.Conflict {
		meta.RemoveStatusCondition(&state.Conditions, v1alpha1.Conflict)
		return
	}
	conflict := *meta.FindStatusCondition(state.Conditions, v1alpha1.Stalled)
	conflict.Type, conflict.LastTransitionTime.Time = v1alpha1.Conflict, time.Time{}
	meta.SetStatusCondition(&state.Conditions, conflict)
}
