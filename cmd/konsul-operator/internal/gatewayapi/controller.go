// Package gatewayapi implements the Kubernetes Gateway API. Each Gateway becomes config entries, and a
// Deployment of Envoy that serves them. See docs/reference/gateway-api.md.
package gatewayapi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	gw "sigs.k8s.io/gateway-api/apis/v1"
	gwbeta "sigs.k8s.io/gateway-api/apis/v1beta1"

	"konsul.io/cmd/konsul-operator/api/v1alpha1"
	"konsul.io/cmd/konsul-operator/internal/access"
	"konsul.io/cmd/konsul-operator/internal/inject"
	"konsul.io/cmd/konsul-operator/internal/owned"
)

const (
	controllerName = "konsul.io/gateway-controller"
	finalizer      = "konsul.io/prune"
	parentIndex    = "gateways"
	// Secrets, namespaces, the gateway's own objects and Konsul are polled.
	busyInterval, idleInterval = 2 * time.Second, 10 * time.Second
)

// Options are the settings of the controller.
type Options struct {
	Namespaces []string // in which Gateways may run
	Pods       inject.Handler
}

type controller struct {
	Options
	cached     client.Reader
	live       client.Client
	clients    *access.Clients
	routeKinds []schema.GroupVersionKind
}

// Setup adds the controllers. The CRDs must be installed, except for that of TCPRoute.
func Setup(ctx context.Context, mgr ctrl.Manager, live client.Client, clients *access.Clients, options Options) error {
	if err := errors.Join(gw.Install(mgr.GetScheme()), gwbeta.Install(mgr.GetScheme())); err != nil {
		return err
	}
	c := &controller{Options: options, cached: mgr.GetCache(), live: live, clients: clients}
	edited := builder.WithPredicates(predicate.GenerationChangedPredicate{})
	all := handler.EnqueueRequestsFromMapFunc(c.allGateways)
	createdOrDeleted := builder.WithPredicates(predicate.Funcs{UpdateFunc: func(event.UpdateEvent) bool { return false }})
	gateways := ctrl.NewControllerManagedBy(mgr).WithOptions(owned.Options[ctrl.Request]()).
		For(&gw.Gateway{}, edited).Watches(&gw.GatewayClass{}, all, edited).Watches(&gwbeta.ReferenceGrant{}, all, edited).
		Watches(&corev1.Service{}, all).Watches(&corev1.Pod{}, all, createdOrDeleted).
		Watches(&v1alpha1.KonsulCluster{}, all, builder.WithPredicates(owned.ClusterChanged))
	for _, kind := range []string{httpRoute, tcpRoute} {
		mapping, err := mgr.GetRESTMapper().RESTMapping(schema.GroupKind{Group: gw.GroupName, Kind: kind})
		if meta.IsNoMatchError(err) && kind == tcpRoute {
			continue
		} else if err != nil {
			return fmt.Errorf("gatewayNamespaces needs the CRDs of the Gateway API: %w", err)
		}
		c.routeKinds = append(c.routeKinds, mapping.GroupVersionKind)
		empty := &unstructured.Unstructured{}
		empty.SetGroupVersionKind(mapping.GroupVersionKind)
		if err := mgr.GetFieldIndexer().IndexField(ctx, empty, parentIndex, parentNames); err != nil {
			return err
		}
		gateways.Watches(empty, handler.EnqueueRequestsFromMapFunc(parentRequests), edited)
	}
	classes := ctrl.NewControllerManagedBy(mgr).For(&gw.GatewayClass{}, edited)
	return errors.Join(gateways.Complete(c), classes.Complete(reconcile.AsReconciler(mgr.GetClient(), classReconciler{live})))
}

func parentNames(route client.Object) (names []string) {
	for _, key := range gatewaysOf(route) {
		names = append(names, key.String())
	}
	return names
}

func parentRequests(_ context.Context, route client.Object) (requests []ctrl.Request) {
	for _, key := range gatewaysOf(route) {
		requests = append(requests, ctrl.Request{NamespacedName: key})
	}
	return requests
}

func (c *controller) allGateways(ctx context.Context, _ client.Object) (requests []ctrl.Request) {
	var list gw.GatewayList
	if err := c.cached.List(ctx, &list, client.UnsafeDisableDeepCopy); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "cannot list the Gateways")
	}
	for _, each := range list.Items {
		requests = append(requests, ctrl.Request{NamespacedName: client.ObjectKeyFromObject(&each)})
	}
	return requests
}

type classReconciler struct{ live client.Client }

func (r classReconciler) Reconcile(ctx context.Context, class *gw.GatewayClass) (ctrl.Result, error) {
	var refused *problem
	if class.Spec.ParametersRef != nil {
		refused = newProblem(gw.GatewayClassReasonInvalidParameters, "parametersRef is not supported")
	}
	if class.Spec.ControllerName != controllerName || !meta.SetStatusCondition(&class.Status.Conditions, conditionOf("Accepted", refused, class.Generation)) {
		return ctrl.Result{}, nil
	}
	return ctrl.Result{}, r.live.Status().Update(ctx, class)
}

func (c *controller) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	routes, err := c.listRoutes(ctx, request.NamespacedName)
	if err != nil {
		return ctrl.Result{}, err
	}
	p := &pass{controller: c, gateway: &gw.Gateway{}, name: nameOf(request.Name), routes: routes}
	interval, err := p.run(ctx, request.NamespacedName)
	for _, r := range routes {
		if err == nil {
			err = c.reportRoute(ctx, r, request.NamespacedName)
		}
	}
	if apierrors.IsConflict(err) || errors.Is(err, owned.ErrStale) {
		return ctrl.Result{RequeueAfter: busyInterval / 10}, nil
	} else if err != nil {
		return ctrl.Result{}, err
	}
	return ctrl.Result{RequeueAfter: interval}, nil
}

// run returns the time until the next pass, or 0 for a Gateway that is not ours.
func (p *pass) run(ctx context.Context, key client.ObjectKey) (time.Duration, error) {
	if err := p.cached.Get(ctx, key, p.gateway); err != nil {
		return 0, client.IgnoreNotFound(err)
	}
	var class gw.GatewayClass
	err := p.cached.Get(ctx, client.ObjectKey{Name: string(p.gateway.Spec.GatewayClassName)}, &class)
	switch {
	case p.gateway.DeletionTimestamp != nil || err == nil && class.Spec.ControllerName != controllerName:
		return 0, p.release(ctx)
	case err != nil: // A running gateway outlives its class, which an upgrade of the chart may recreate.
		return 0, client.IgnoreNotFound(err)
	}
	if p.refused = p.checkSpec(&class); p.refused == nil {
		p.pending = p.connect(ctx)
	}
	if cmp.Or(p.refused, p.pending) == nil {
		if err := p.editFinalizer(ctx, controllerutil.AddFinalizer); err != nil {
			return 0, err
		}
		if err := p.apply(ctx); err != nil {
			return 0, err
		}
	}
	if err := p.reportGateway(ctx); err != nil || p.pending != nil {
		return busyInterval, err
	}
	return idleInterval, nil
}

func (p *pass) connect(ctx context.Context) *problem {
	var err error
	if p.cluster, err = p.Pods.ClusterOf(ctx, p.gateway); err == nil {
		p.konsul, err = p.clients.For(ctx, p.cluster)
	}
	switch {
	case err != nil:
		return newProblem(gw.GatewayReasonPending, "%v", err)
	case p.cluster.Spec.Injection.EnvoyImage == "":
		return newProblem(gw.GatewayReasonPending, "KonsulCluster %s needs spec.injection.envoyImage", p.cluster.Name)
	}
	return nil
}

// release removes everything that the operator has made for the Gateway.
func (p *pass) release(ctx context.Context) error {
	if !controllerutil.ContainsFinalizer(p.gateway, finalizer) {
		return nil
	}
	// After its namespace has left gatewayNamespaces, Kubernetes deletes these with the Gateway.
	err := p.owner().Remove(ctx, p.key(), &corev1.Service{}, &appsv1.Deployment{}, &corev1.ServiceAccount{})
	if err != nil && !apierrors.IsForbidden(err) {
		return err
	}
	if err := p.prune(ctx); err != nil {
		return err
	}
	return client.IgnoreNotFound(p.editFinalizer(ctx, controllerutil.RemoveFinalizer))
}

func (p *pass) editFinalizer(ctx context.Context, edit func(client.Object, string) bool) error {
	before := p.gateway.DeepCopy()
	if !edit(p.gateway, finalizer) {
		return nil
	}
	return p.live.Patch(ctx, p.gateway, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}))
}
