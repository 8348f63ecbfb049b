// Package cluster reconciles KonsulClusters.
//
// It polls rather than watches the objects that it owns: Raft health has to be polled anyway, and
// the operator then needs no permission to list Secrets.
package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"konsul.io/cmd/konsul-operator/api/v1alpha1"
	"konsul.io/cmd/konsul-operator/internal/access"
	"konsul.io/cmd/konsul-operator/internal/objects"
	"konsul.io/cmd/konsul-operator/internal/pki"
	"konsul.io/cmd/konsul-operator/internal/status"
	konsul "konsul.io/sdk/go"
)

const (
	busyInterval = 2 * time.Second
	idleInterval = 10 * time.Second
	passTimeout  = time.Minute
	pausedMark   = "konsul.io/paused"
)

// Reconciler takes at most one disruptive step in each pass.
type Reconciler struct {
	kube    client.Client // not cached
	rest    rest.Interface
	clients *access.Clients
	allPods bool // whether it may list the pods of all namespaces
}

// pass holds what one reconciliation has loaded.
type pass struct {
	*Reconciler
	cluster *v1alpha1.KonsulCluster
	root    *corev1.Secret
	ca      *pki.CA
	konsul  *konsul.Client

	rotationErr error // why the CA cannot be rotated
}

// stalled is an error that needs a change by the user.
type stalled struct{ reason, message string }

func (s stalled) Error() string { return s.message }

// Setup adds the controller to the manager. kube must not be cached.
func Setup(mgr ctrl.Manager, kube client.Client, clients *access.Clients, allPods bool) error {
	api, err := discovery.NewDiscoveryClientForConfigAndClient(mgr.GetConfig(), mgr.GetHTTPClient())
	if err != nil {
		return err
	}
	r := &Reconciler{kube: kube, rest: api.RESTClient(), clients: clients, allPods: allPods}
	if err := r.setupPods(mgr); err != nil {
		return err
	}
	return ctrl.NewControllerManagedBy(mgr).
		For(&v1alpha1.KonsulCluster{}, builder.WithPredicates(predicate.GenerationChangedPredicate{})).
		WithOptions(controller.Options{MaxConcurrentReconciles: 4}).
		Complete(r)
}

// Reconcile implements reconcile.Reconciler.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	c := &v1alpha1.KonsulCluster{}
	if err := r.kube.Get(ctx, request.NamespacedName, c); client.IgnoreNotFound(err) != nil {
		return ctrl.Result{}, err
	} else if err != nil || c.DeletionTimestamp != nil {
		r.clients.Evict(request.NamespacedName)
		return ctrl.Result{}, (&pass{Reconciler: r, cluster: c}).finalize(ctx)
	}
	if err := r.setFinalizer(ctx, c, c.Spec.DeletionPolicy == v1alpha1.Delete); err != nil {
		return ctrl.Result{}, err
	}
	before := c.DeepCopy()
	limited, cancel := context.WithTimeout(ctx, passTimeout)
	defer cancel()
	step, err := (&pass{Reconciler: r, cluster: c}).run(limited)

	interval := idleInterval
	stall, isStalled := errors.AsType[stalled](err)
	conflict, isTaken := errors.AsType[objects.NameConflict](err)
	switch {
	case isTaken:
		status.Stalled(&c.Status.Status, c.Generation, "NameConflict", conflict.Error())
	case isStalled:
		status.Stalled(&c.Status.Status, c.Generation, stall.reason, stall.message)
	case apierrors.IsForbidden(err):
		status.Stalled(&c.Status.Status, c.Generation, "Forbidden", fmt.Sprintf("%v; check the chart's clusterNamespaces, clusterNames and injectionNamespaces", err))
	case apierrors.IsInvalid(err):
		status.Stalled(&c.Status.Status, c.Generation, "Invalid", err.Error())
	case err != nil:
		ctrl.LoggerFrom(ctx).Error(err, "Reconciliation failed")
		status.Reconciling(&c.Status.Status, c.Generation, "Retrying", err.Error())
		interval = busyInterval
	case step.action == none:
		status.Ready(&c.Status.Status, c.Generation, step.reason, step.message)
	default:
		status.Reconciling(&c.Status.Status, c.Generation, step.reason, step.message)
		if interval = busyInterval; step.action != wait && step.action != drain {
			interval = busyInterval / 10
		}
	}
	if !equality.Semantic.DeepEqual(before.Status, c.Status) {
		if err := r.kube.Status().Patch(ctx, c, client.MergeFrom(before)); err != nil {
			return ctrl.Result{}, client.IgnoreNotFound(err)
		}
	}
	return ctrl.Result{RequeueAfter: interval}, nil
}

func (p *pass) key(name string) client.ObjectKey {
	return client.ObjectKey{Namespace: p.cluster.Namespace, Name: name}
}

func (p *pass) run(ctx context.Context) (step, error) {
	c := p.cluster
	if c.Annotations[pausedMark] == "true" {
		return step{action: wait, reason: "Paused", message: "Paused by the annotation " + pausedMark}, nil
	}
	o, err := p.observe(ctx)
	if err != nil {
		return step{}, err
	}
	if err := p.loadSecrets(ctx, len(o.claims) > 0); err != nil {
		return step{}, err
	}
	if err := p.ensureServers(ctx, o.size()); err != nil {
		return step{}, err
	}

	// Observe again: which pods are outdated depends on the template that was just applied.
	if o, err = p.observe(ctx); err != nil {
		return step{}, err
	}
	if o.revision == "" {
		return step{action: wait, reason: "Progressing", message: "Waiting for the StatefulSet controller"}, nil
	}
	if p.konsul, err = p.clients.For(ctx, c); err != nil {
		return step{}, err
	}
	var konsulErr error
	if slices.ContainsFunc(o.servers, func(s server) bool { return s.ready }) {
		o.peers, konsulErr = p.observeRaft(ctx)
	}
	if err := p.openGates(ctx, o); err != nil {
		return step{}, err
	}
	next := o.next()
	if err := p.perform(ctx, o, next); err != nil || next.action > stall {
		return next, err
	}
	if len(o.peers) > 0 {
		c.Status.Voters = int32(len(slices.DeleteFunc(slices.Clone(o.peers), func(p peer) bool { return !p.voter })))
		konsulErr = errors.Join(p.configureACLs(ctx), p.collectGarbage(ctx, o))
	}
	if next.action == stall {
		return next, stalled{next.reason, next.message}
	}
	if konsulErr == nil && next.action == none {
		c.Status.Image = c.Spec.Image // Agents are upgraded after the servers.
	}
	if c.Status.Image == "" {
		return next, konsulErr
	}
	done, err := p.ensureAgents(ctx)
	if !done && next.action == none {
		next = step{action: wait, reason: "Progressing", message: "Waiting for the pods of DaemonSet " + c.AgentName()}
	}
	waiting, exposureErr := p.ensureExposure(ctx)
	if err = cmp.Or(err, exposureErr); waiting != "" && next.action == none {
		next = step{action: wait, reason: "Progressing", message: "Waiting for " + waiting}
	}
	if next.action == none && err == nil && pki.Rotating(p.root.Data) {
		next, err = p.advanceRotation(ctx)
	}
	return next, cmp.Or(konsulErr, err)
}
