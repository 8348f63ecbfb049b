package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

func init() { register(&ACLPolicy{}, &ACLPolicyList{}) }

// ACLPolicy declares an ACL policy.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:categories=konsul
// +kubebuilder:printcolumn:name=Ready,type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name=Description,type=string,priority=1,JSONPath=`.spec.description`
// +kubebuilder:printcolumn:name=Status,type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].message`
// +kubebuilder:printcolumn:name=Age,type=date,JSONPath=`.metadata.creationTimestamp`
type ACLPolicy struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec ACLPolicySpec `json:"spec"`
	// +kubebuilder:default={"observedGeneration":-1}
	Status ResourceStatus `json:"status,omitempty"`
}

// Parts returns the fields that all resources share.
func (r *ACLPolicy) Parts() (*Target, *ResourceStatus) { return &r.Spec.Target, &r.Status }

// ACLPolicyList is a list of ACLPolicy resources.
//
// +kubebuilder:object:root=true
type ACLPolicyList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []ACLPolicy `json:"items"`
}

// ACLPolicySpec is the desired state of an ACLPolicy.
type ACLPolicySpec struct {
	Target `json:",inline"`
	// The name of the policy. Default: metadata.name.
	Name        string `json:"name,omitempty"`
	Description string `json:"description,omitempty"`
	// ACL rules in HCL or JSON.
	Rules string `json:"rules"`
	// The datacenters in which the policy applies. Default: all.
	Datacenters []string `json:"datacenters,omitempty"`
}
