package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

func init() { register(&ServiceEntry{}, &ServiceEntryList{}) }

// ServiceEntry declares the instances of an external service.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:categories=konsul
// +kubebuilder:printcolumn:name=Ready,type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name=Port,type=integer,JSONPath=`.spec.port`
// +kubebuilder:printcolumn:name=Status,type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].message`
// +kubebuilder:printcolumn:name=Age,type=date,JSONPath=`.metadata.creationTimestamp`
type ServiceEntry struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec ServiceEntrySpec `json:"spec"`
	// +kubebuilder:default={"observedGeneration":-1}
	Status ResourceStatus `json:"status,omitempty"`
}

// Parts returns the fields that all resources share.
func (r *ServiceEntry) Parts() (*Target, *ResourceStatus) { return &r.Spec.Target, &r.Status }

// ServiceEntryList is a list of ServiceEntry resources.
//
// +kubebuilder:object:root=true
type ServiceEntryList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []ServiceEntry `json:"items"`
}

// ServiceEntrySpec is the desired state of a ServiceEntry.
type ServiceEntrySpec struct {
	Target `json:",inline"`
	// The name of the service. Default: metadata.name.
	Name string `json:"name,omitempty"`
	// The port of endpoints that have none.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=65535
	Port      int32             `json:"port,omitempty"`
	Tags      []string          `json:"tags,omitempty"`
	Meta      map[string]string `json:"meta,omitempty"`
	Endpoints []Endpoint        `json:"endpoints"`
}

// Endpoint is one instance of a service.
type Endpoint struct {
	// An IP address or a host name.
	// +kubebuilder:validation:MinLength=1
	Address string `json:"address"`
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=65535
	Port *int32 `json:"port,omitempty"`
	// Default: NAME-ADDRESS-PORT.
	ID string `json:"id,omitempty"`
	// Default: external-NAME.
	Node string `json:"node,omitempty"`
	// Added to the service's tags.
	Tags []string `json:"tags,omitempty"`
	// Overrides the service's meta.
	Meta map[string]string `json:"meta,omitempty"`
}
