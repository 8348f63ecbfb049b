// Package catalogsync registers Kubernetes Services in the catalog. It never writes to a Service:
// the ownership records in Konsul show what it has registered.
package catalogsync

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"konsul.io/cmd/konsul-operator/api/v1alpha1"
	"konsul.io/cmd/konsul-operator/internal/access"
	"konsul.io/cmd/konsul-operator/internal/owned"
	konsul "konsul.io/sdk/go"
)

const (
	serviceIndex = "service"
	// Between sweeps, and between retries of a Service that Konsul rejects.
	interval = 5 * time.Minute
)

// request is one Service in one cluster. Without a Service, it is a sweep of the cluster.
type request struct{ Cluster, Service client.ObjectKey }

type reconciler struct {
	kube     client.Reader
	clients  *access.Clients
	watcher  *owned.Watcher[request]
	recorder events.EventRecorder
	warnings sync.Map // the last one reported, by request
}

// Setup adds the controller. It starts once all Services and EndpointSlices are cached, so that a
// restart deregisters nothing that still exists.
func Setup(ctx context.Context, mgr ctrl.Manager, clients *access.Clients) error {
	r := &reconciler{kube: mgr.GetClient(), clients: clients, watcher: &owned.Watcher[request]{Clients: clients},
		recorder: mgr.GetEventRecorder("konsul-operator")}
	sweep := func(_ context.Context, cluster client.Object) []request {
		return []request{{Cluster: client.ObjectKeyFromObject(cluster)}}
	}
	return errors.Join(
		mgr.GetFieldIndexer().IndexField(ctx, &discoveryv1.EndpointSlice{}, serviceIndex, func(slice client.Object) []string {
			return []string{slice.GetLabels()[discoveryv1.LabelServiceName]}
		}),
		builder.TypedControllerManagedBy[request](mgr).Named("catalogsync").
			Watches(&v1alpha1.KonsulCluster{}, handler.TypedEnqueueRequestsFromMapFunc(sweep),
				builder.WithPredicates(owned.ClusterChanged)).
			WatchesRawSource(source.TypedKind(mgr.GetCache(), &corev1.Service{}, handler.TypedEnqueueRequestsFromMapFunc(r.forService))).
			WatchesRawSource(source.TypedKind(mgr.GetCache(), &discoveryv1.EndpointSlice{}, handler.TypedEnqueueRequestsFromMapFunc(r.forSlice))).
			WatchesRawSource(r.watcher).
			WithOptions(owned.Options[request]()).
			Complete(r),
	)
}

// forService sees both the old and the new state of an updated Service, so it also reports opt-outs.
func (r *reconciler) forService(ctx context.Context, service *corev1.Service) (requests []request) {
	var clusters v1alpha1.KonsulClusterList
	if err := r.kube.List(ctx, &clusters); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "cannot list KonsulClusters")
	}
	for _, cluster := range clusters.Items {
		if selects(&cluster, service) {
			requests = append(requests, request{client.ObjectKeyFromObject(&cluster), client.ObjectKeyFromObject(service)})
		}
	}
	return requests
}

func (r *reconciler) forSlice(ctx context.Context, slice *discoveryv1.EndpointSlice) []request {
	var service corev1.Service
	key := client.ObjectKey{Namespace: slice.Namespace, Name: slice.Labels[discoveryv1.LabelServiceName]}
	if r.kube.Get(ctx, key, &service) != nil {
		return nil // A Service that appears or disappears has its own event.
	}
	return r.forService(ctx, &service)
}

func (r *reconciler) Reconcile(ctx context.Context, req request) (ctrl.Result, error) {
	cluster, err := r.clients.Find(ctx, req.Cluster.Namespace, req.Cluster.Name)
	if errors.Is(err, access.ErrNoCluster) || err == nil && cluster.Status.Voters == 0 {
		r.watcher.Unfollow(req)
		r.warnings.Delete(req)
		return ctrl.Result{}, nil
	}
	if err != nil {
		return ctrl.Result{}, err
	}
	place := owned.Place{KubernetesNamespace: cluster.Namespace,
		Location: v1alpha1.Location{Cluster: cluster.Name, Datacenter: cluster.Spec.Datacenter, Namespace: "default"}}
	api, err := place.Connect(ctx, r.clients)
	if err != nil {
		return ctrl.Result{}, err
	}
	if req.Service.Name == "" {
		if err := r.sweep(ctx, cluster, api); err != nil {
			return ctrl.Result{}, err
		}
		return ctrl.Result{RequeueAfter: interval}, nil
	}

	service := &corev1.Service{}
	if err := r.kube.Get(ctx, req.Service, service); err != nil && !apierrors.IsNotFound(err) {
		return ctrl.Result{}, err
	} else if err != nil || !selects(cluster, service) {
		service = nil
	}
	err = r.sync(ctx, req, place, api, service)
	reason := owned.Reason(err)
	if err == nil {
		r.warnings.Delete(req)
	}
	if reason == "" || service == nil {
		return ctrl.Result{}, err
	}
	if last, _ := r.warnings.Swap(req, err.Error()); last != err.Error() {
		r.recorder.Eventf(service, nil, corev1.EventTypeWarning, reason, "SyncToKonsul", "%.250s", err.Error())
	}
	if reason != owned.Conflict {
		r.watcher.Unfollow(req) // A refused attempt may itself write to Konsul.
	}
	return ctrl.Result{}, nil
}

// sync registers the instances of service, or deregisters them if it is nil.
func (r *reconciler) sync(ctx context.Context, req request, place owned.Place, api *konsul.Client, service *corev1.Service) error {
	var list []owned.Instance
	var invalid error
	claim := owned.Claim{Owner: "k8s/" + req.Service.Namespace + "/Service/" + req.Service.Name}
	if service != nil {
		var slices discoveryv1.EndpointSliceList
		err := r.kube.List(ctx, &slices, client.InNamespace(service.Namespace), client.MatchingFields{serviceIndex: service.Name})
		if err != nil {
			return err
		}
		list, invalid = instances(service, slices.Items)
		claim.Adopt = service.Annotations[v1alpha1.AdoptAnnotation] == "true"
	}
	set, err := owned.Instances(list)
	if err = cmp.Or(invalid, err); err != nil {
		return err
	}
	if claim.Set = set; service != nil {
		r.watcher.Follow(req, place, set)
	} else {
		r.watcher.Unfollow(req)
	}
	plan, err := owned.Prepare(ctx, api, claim)
	if err != nil {
		return err
	}
	return plan.Apply()
}

// sweep queues the selected Services, and those with records: they may have been deleted or
// deselected while the operator was down.
func (r *reconciler) sweep(ctx context.Context, cluster *v1alpha1.KonsulCluster, api *konsul.Client) error {
	key := client.ObjectKeyFromObject(cluster)
	var services corev1.ServiceList
	if err := r.kube.List(ctx, &services, client.UnsafeDisableDeepCopy); err != nil {
		return err
	}
	for _, service := range services.Items {
		if selects(cluster, &service) {
			r.watcher.Enqueue(request{key, client.ObjectKeyFromObject(&service)})
		}
	}
	owners, err := owned.InstanceOwners(ctx, api)
	for owner := range owners {
		if parts := strings.Split(owner, "/"); len(parts) == 4 && parts[0] == "k8s" && parts[2] == "Service" && parts[3] != "" {
			r.watcher.Enqueue(request{key, client.ObjectKey{Namespace: parts[1], Name: parts[3]}})
		}
	}
	return err
}
