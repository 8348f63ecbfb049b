package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

func init() { register(&ServiceIntentions{}, &ServiceIntentionsList{}) }

// ServiceIntentions declares all intentions of one destination.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:categories=konsul,path=serviceintentions
// +kubebuilder:printcolumn:name=Ready,type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name=Destination,type=string,JSONPath=`.spec.destination.name`
// +kubebuilder:printcolumn:name=Status,type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].message`
// +kubebuilder:printcolumn:name=Age,type=date,JSONPath=`.metadata.creationTimestamp`
type ServiceIntentions struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec ServiceIntentionsSpec `json:"spec"`
	// +kubebuilder:default={"observedGeneration":-1}
	Status ResourceStatus `json:"status,omitempty"`
}

// Parts returns the fields that all resources share.
func (r *ServiceIntentions) Parts() (*Target, *ResourceStatus) { return &r.Spec.Target, &r.Status }

// ServiceIntentionsList is a list of ServiceIntentions resources.
//
// +kubebuilder:object:root=true
type ServiceIntentionsList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []ServiceIntentions `json:"items"`
}

// ServiceIntentionsSpec is the desired state of a ServiceIntentions.
type ServiceIntentionsSpec struct {
	Target      `json:",inline"`
	Destination IntentionDestination `json:"destination"`
	// +kubebuilder:validation:MinItems=1
	Sources []IntentionSource `json:"sources"`
}

// IntentionDestination is the service that is called.
type IntentionDestination struct {
	// A service name, or "*".
	// +kubebuilder:validation:MinLength=1
	Name string `json:"name"`
}

// IntentionSource is a caller. It has either an action or permissions.
type IntentionSource struct {
	// A service name, or "*".
	// +kubebuilder:validation:MinLength=1
	Name string `json:"name"`
	// A Konsul namespace, or "*". Default: the destination's.
	Namespace string `json:"namespace,omitempty"`
	// The cluster peer that runs the caller.
	Peer string `json:"peer,omitempty"`
	// +kubebuilder:validation:Enum=allow;deny
	Action      string `json:"action,omitempty"`
	Description string `json:"description,omitempty"`
	// The first match decides. The destination needs an HTTP protocol.
	Permissions []IntentionPermission `json:"permissions,omitempty"`
}

// IntentionPermission allows or denies matching HTTP requests.
type IntentionPermission struct {
	// +kubebuilder:validation:Enum=allow;deny
	Action string    `json:"action"`
	HTTP   HTTPMatch `json:"http"`
}

// HTTPMatch matches the requests that satisfy all of its fields.
type HTTPMatch struct {
	PathExact  string        `json:"pathExact,omitempty"`
	PathPrefix string        `json:"pathPrefix,omitempty"`
	PathRegex  string        `json:"pathRegex,omitempty"`
	Methods    []string      `json:"methods,omitempty"`
	Header     []HeaderMatch `json:"header,omitempty"`
}

// HeaderMatch matches a request header.
type HeaderMatch struct {
	Name    string `json:"name"`
	Present bool   `json:"present,omitempty"`
	Exact   string `json:"exact,omitempty"`
	Prefix  string `json:"prefix,omitempty"`
	Suffix  string `json:"suffix,omitempty"`
	Regex   string `json:"regex,omitempty"`
	Invert  bool   `json:"invert,omitempty"`
}
