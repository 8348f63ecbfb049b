package cluster

import (
	"context"
	"errors"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"konsul.io/cmd/konsul-operator/api/v1alpha1"
)

// The claims and the root Secret have no owner reference: the garbage collector would follow one
// even if the policy had just been changed to Retain.
const finalizer = "konsul.io/delete-data"

func (r *Reconciler) setFinalizer(ctx context.Context, c *v1alpha1.KonsulCluster, present bool) error {
	patch := client.MergeFromWithOptions(c.DeepCopy(), client.MergeFromWithOptimisticLock{})
	change := controllerutil.RemoveFinalizer
	if present {
		change = controllerutil.AddFinalizer
	}
	if !change(c, finalizer) {
		return nil
	}
	return client.IgnoreNotFound(r.kube.Patch(ctx, c, patch))
}

// finalize applies the final deletion policy of a cluster that is being deleted.
func (p *pass) finalize(ctx context.Context) error {
	if controllerutil.ContainsFinalizer(p.cluster, finalizer) && p.cluster.Spec.DeletionPolicy == v1alpha1.Delete {
		if err := p.deleteData(ctx); apierrors.IsForbidden(err) {
			// The operator's Role is deleted with the namespace, which must not wait for ever.
			ctrl.LoggerFrom(ctx).Error(err, "Leaving the cluster's data")
		} else if err != nil {
			return err
		}
	}
	return p.setFinalizer(ctx, p.cluster, false)
}

func (p *pass) deleteData(ctx context.Context) error {
	// First the StatefulSet, which would create the claims again.
	if err := p.remove(ctx, p.cluster.ServerName(), &appsv1.StatefulSet{}); err != nil {
		return err
	}
	o, err := p.observe(ctx)
	if err != nil {
		return err
	}
	for _, claim := range o.claims {
		err = errors.Join(err, client.IgnoreNotFound(p.kube.Delete(ctx, &claim)))
	}
	return errors.Join(err, p.remove(ctx, p.cluster.SecretName(), &corev1.Secret{}))
}
