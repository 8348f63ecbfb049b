package cluster

import (
	"context"
	"maps"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"konsul.io/cmd/konsul-operator/api/v1alpha1"
	"konsul.io/cmd/konsul-operator/internal/objects"
)

func (p *pass) owner() objects.Owner {
	return objects.Owner{Kube: p.kube, Label: clusterLabel, Value: p.cluster.Name, Reference: metav1.OwnerReference{
		APIVersion: v1alpha1.GroupVersion.String(), Kind: "KonsulCluster",
		Name: p.cluster.Name, UID: p.cluster.UID, Controller: new(true),
	}}
}

func merged(base, extra map[string]string) map[string]string {
	result := map[string]string{}
	maps.Copy(result, base)
	maps.Copy(result, extra)
	return result
}

// remove deletes objects that the cluster no longer needs.
func (p *pass) remove(ctx context.Context, name string, empty ...client.Object) error {
	return p.owner().Remove(ctx, p.key(name), empty...)
}
