// Package v1alpha1 defines the custom resources of the konsul.io API group.
//
// +kubebuilder:object:generate=true
// +groupName=konsul.io
package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// GroupVersion identifies this API.
var GroupVersion = schema.GroupVersion{Group: "konsul.io", Version: "v1alpha1"}

var kinds []runtime.Object

// register adds a kind and its list to AddToScheme. Call it from init.
func register(objects ...runtime.Object) { kinds = append(kinds, objects...) }

// AddToScheme adds all kinds of this API to a scheme.
func AddToScheme(scheme *runtime.Scheme) error {
	scheme.AddKnownTypes(GroupVersion, kinds...)
	metav1.AddToGroupVersion(scheme, GroupVersion)
	return nil
}
