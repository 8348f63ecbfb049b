// Package objects keeps the Kubernetes objects of one owner as the operator wants them.
package objects

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"konsul.io/cmd/konsul-operator/internal/agentpod"
)

// Annotations with a checksum as of the last write, and with the keys of the annotations that it set.
const appliedMark, annotatedMark = "konsul.io/applied", "konsul.io/annotated"

// `kubectl rollout restart` and `kubectl scale` set these fields. Unless they are desired, that is no drift.
var usersFields = [][]string{
	{"spec", "template", "metadata", "annotations", "kubectl.kubernetes.io/restartedAt"},
	{"spec", "replicas"},
}

// Checksum identifies plain data.
func Checksum(values ...any) string {
	return fmt.Sprintf("%.16x", sha256.Sum256([]byte(agentpod.JSON(values))))
}

// NameConflict is the error for an object that has another owner.
type NameConflict string

func (c NameConflict) Error() string { return string(c) }

// Owner owns the objects that have its label. Kube must not be cached.
type Owner struct {
	Kube         client.Client
	Reference    metav1.OwnerReference
	Label, Value string
}

// Owns reports whether the object was created for an owner of this name.
func (o Owner) Owns(object client.Object) bool { return object.GetLabels()[o.Label] == o.Value }

// Ensure creates each object, or restores its spec or data, and writes nothing if they are current.
func (o Owner) Ensure(ctx context.Context, objects ...client.Object) error {
	for _, each := range objects {
		if err := o.ensure(ctx, each); err != nil {
			return err
		}
	}
	return nil
}

// The API server and admission webhooks add defaults, so the stored object never equals the desired
// one. An annotation therefore holds a checksum of both, as of the last write.
func (o Owner) ensure(ctx context.Context, object client.Object) error {
	kind, err := o.Kube.GroupVersionKindFor(object)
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
		return Checksum(desired, current, stored.GetOwnerReferences(), o.Reference.UID)
	}

	err = o.Kube.Get(ctx, client.ObjectKeyFromObject(object), stored)
	missing := apierrors.IsNotFound(err)
	annotations := annotated(stored.GetAnnotations(), object.GetAnnotations())
	switch {
	case missing:
		stored.SetNamespace(object.GetNamespace())
		stored.SetName(object.GetName())
	case err != nil:
		return err
	case !o.Owns(stored):
		return NameConflict(fmt.Sprintf("%s %s exists and lacks the label %s=%s", kind.Kind, object.GetName(), o.Label, o.Value))
	case stored.GetDeletionTimestamp() != nil:
		return fmt.Errorf("%s %s is being deleted", kind.Kind, object.GetName())
	case stored.GetAnnotations()[appliedMark] == fingerprint() && maps.Equal(annotations, stored.GetAnnotations()):
		return nil
	}

	ctrl.LoggerFrom(ctx).Info("Applying", "kind", kind.Kind, "object", object.GetName())
	if err := replaceFields(stored, desired); err != nil {
		return err
	}
	stored.SetLabels(labels.Merge(stored.GetLabels(), object.GetLabels()))
	stored.SetAnnotations(annotations)
	stored.SetOwnerReferences([]metav1.OwnerReference{o.Reference})
	if missing {
		err = o.Kube.Create(ctx, stored)
	} else {
		err = o.Kube.Update(ctx, stored)
	}
	if err != nil {
		return err
	}
	patch := client.MergeFrom(stored.DeepCopy())
	stored.SetAnnotations(labels.Merge(stored.GetAnnotations(), map[string]string{appliedMark: fingerprint()}))
	return o.Kube.Patch(ctx, stored, patch)
}

func replaceFields(stored *unstructured.Unstructured, desired map[string]any) error {
	before := stored.DeepCopy()
	maps.Copy(stored.Object, runtime.DeepCopyJSON(desired))
	for _, path := range usersFields {
		value, wasSet, _ := unstructured.NestedFieldNoCopy(before.Object, path...)
		if _, isSet, _ := unstructured.NestedFieldNoCopy(desired, path...); wasSet && !isSet {
			if err := unstructured.SetNestedField(stored.Object, value, path...); err != nil {
				return err
			}
		}
	}
	return nil
}

// annotated replaces the annotations that the operator has set, and keeps the others.
func annotated(stored, desired map[string]string) map[string]string {
	previous := append(strings.Fields(stored[annotatedMark]), annotatedMark)
	result := labels.Merge(stored, nil)
	maps.DeleteFunc(result, func(key, _ string) bool { return slices.Contains(previous, key) })
	if len(desired) > 0 {
		maps.Copy(result, desired)
		result[annotatedMark] = strings.Join(slices.Sorted(maps.Keys(desired)), " ")
	}
	return result
}

// Remove deletes the objects of these types that the owner has under the key.
func (o Owner) Remove(ctx context.Context, key client.ObjectKey, empty ...client.Object) error {
	for _, object := range empty {
		err := o.Kube.Get(ctx, key, object)
		if err == nil && o.Owns(object) && object.GetDeletionTimestamp() == nil {
			err = o.Kube.Delete(ctx, object)
		}
		if client.IgnoreNotFound(err) != nil {
			return err
		}
	}
	return nil
}

// Hosts returns the addresses of a Service's load balancer, or else of a Service without one.
func Hosts(service *corev1.Service) (hosts []string) {
	if service.Spec.Type != corev1.ServiceTypeLoadBalancer {
		return service.Spec.ClusterIPs
	}
	for _, ingress := range service.Status.LoadBalancer.Ingress {
		if host := cmp.Or(ingress.IP, ingress.Hostname); host != "" {
			hosts = append(hosts, host)
		}
	}
	return hosts
}
