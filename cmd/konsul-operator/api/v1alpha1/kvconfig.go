package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

func init() { register(&KVConfig{}, &KVConfigList{}) }

// KVConfig declares keys. It owns exactly these keys, not their prefix.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:categories=konsul
// +kubebuilder:printcolumn:name=Ready,type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name=Prefix,type=string,JSONPath=`.spec.prefix`
// +kubebuilder:printcolumn:name=Status,type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].message`
// +kubebuilder:printcolumn:name=Age,type=date,JSONPath=`.metadata.creationTimestamp`
type KVConfig struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec KVConfigSpec `json:"spec"`
	// +kubebuilder:default={"observedGeneration":-1}
	Status ResourceStatus `json:"status,omitempty"`
}

// Parts returns the fields that all resources share.
func (r *KVConfig) Parts() (*Target, *ResourceStatus) { return &r.Spec.Target, &r.Status }

// KVConfigList is a list of KVConfig resources.
//
// +kubebuilder:object:root=true
type KVConfigList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []KVConfig `json:"items"`
}

// KVConfigSpec is the desired state of a KVConfig.
type KVConfigSpec struct {
	Target `json:",inline"`
	// Prepended to each key as it is.
	Prefix string `json:"prefix,omitempty"`
	// Text values by key.
	Data map[string]string `json:"data,omitempty"`
	// Base64 values by key.
	BinaryData map[string]string `json:"binaryData,omitempty"`
}
