package cluster

import (
	"context"
	"crypto/sha256"
	"fmt"
	"maps"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"konsul.io/cmd/konsul-operator/api/v1alpha1"
	"konsul.io/cmd/konsul-operator/internal/agentpod"
)

const appliedMark = "konsul.io/applied"

// `kubectl rollout restart` sets this field, which is not drift.
var restartedAt = []string{"spec", "template", "metadata", "annotations", "kubectl.kubernetes.io/restartedAt"}

func checksum(values ...any) string {
	return fmt.Sprintf("%.16x", sha256.Sum256([]byte(agentpod.JSON(values))))
}

func (p *pass) owner() metav1.OwnerReference {
	return metav1.OwnerReference{
		APIVersion: v1alpha1.GroupVersion.String(), Kind: "KonsulCluster",
		Name: p.cluster.Name, UID: p.cluster.UID, Controller: new(true),
	}
}

// owns reports whether the object was created for a cluster of this name.
func (p *pass) owns(object client.Object) bool {
	return object.GetLabels()[clusterLabel] == p.cluster.Name
}

// ensure creates the object, or restores its spec or data, and writes nothing if they are current.
//
// The API server and admission webhooks add defaults, so the stored object never equals the desired
// one. An annotation therefore holds a checksum of both, as of the last write.
func (p *pass) ensure(ctx context.Context, object client.Object) error {
	kind, err := p.kube.GroupVersionKindFor(object)
	if err != nil {
		return err
	}
	desired, err := runtime.DefaultUnstructuredConverter.ToUnstructured(object)
	if err != nil {
		return err
	}
	delete(desired, "metadata")
	delete(desired, "status")
	stored := &unstructured.Unstructured{}
	stored.SetGroupVersionKind(kind)
	fingerprint := func() string {
		current := map[string]any{}
		for field := range desired {
			current[field] = stored.Object[field]
		}
		return checksum(desired, current, stored.GetOwnerReferences(), p.cluster.UID)
	}

	err = p.kube.Get(ctx, client.ObjectKeyFromObject(object), stored)
	missing := apierrors.IsNotFound(err)
	switch {
	case missing:
		stored.SetNamespace(object.GetNamespace())
		stored.SetName(object.GetName())
	case err != nil:
		return err
	case !p.owns(stored):
		return stalled{"NameConflict", fmt.Sprintf("%s %s exists and lacks the label %s=%s", kind.Kind, object.GetName(), clusterLabel, p.cluster.Name)}
	case stored.GetDeletionTimestamp() != nil:
		return fmt.Errorf("%s %s is being deleted", kind.Kind, object.GetName())
	case stored.GetAnnotations()[appliedMark] == fingerprint():
		return nil
	}

	ctrl.LoggerFrom(ctx).Info("Applying", "kind", kind.Kind, "object", object.GetName())
	restarted, _, _ := unstructured.NestedString(stored.Object, restartedAt...)
	maps.Copy(stored.Object, runtime.DeepCopyJSON(desired))
	if restarted != "" {
		if err := unstructured.SetNestedField(stored.Object, restarted, restartedAt...); err != nil {
			return err
		}
	}
	stored.SetLabels(merged(stored.GetLabels(), object.GetLabels()))
	stored.SetOwnerReferences([]metav1.OwnerReference{p.owner()})
	if missing {
		err = p.kube.Create(ctx, stored)
	} else {
		err = p.kube.Update(ctx, stored)
	}
	if err != nil {
		return err
	}
	patch := client.MergeFrom(stored.DeepCopy())
	stored.SetAnnotations(merged(stored.GetAnnotations(), map[string]string{appliedMark: fingerprint()}))
	return p.kube.Patch(ctx, stored, patch)
}

func merged(base, extra map[string]string) map[string]string {
	result := map[string]string{}
	maps.Copy(result, base)
	maps.Copy(result, extra)
	return result
}

// remove deletes an object that the cluster no longer needs.
func (p *pass) remove(ctx context.Context, name string, object client.Object) error {
	if err := p.kube.Get(ctx, p.key(name), object); err != nil || !p.owns(object) || object.GetDeletionTimestamp() != nil {
		return client.IgnoreNotFound(err)
	}
	return p.kube.Delete(ctx, object)
}
