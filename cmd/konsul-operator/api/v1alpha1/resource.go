package v1alpha1

// Conflict is a condition that is present while a resource claims an object of another owner.
const Conflict = "Conflict"

// AdoptAnnotation set to "true" lets a resource take over existing objects that have no owner.
const AdoptAnnotation = "konsul.io/adopt"

// Target holds the spec fields that all resources except KonsulCluster share.
type Target struct {
	// A KonsulCluster in the same Kubernetes namespace. Optional if there is exactly one.
	// +kubebuilder:validation:MaxLength=253
	Cluster string `json:"cluster,omitempty"`
	// The Konsul namespace. Default: default.
	// +kubebuilder:validation:MaxLength=63
	Namespace string `json:"namespace,omitempty"`
	// Default: the cluster's datacenter.
	// +kubebuilder:validation:MaxLength=128
	Datacenter string `json:"datacenter,omitempty"`
	// Retain leaves objects in Konsul when they are no longer declared. Default: Delete.
	DeletionPolicy DeletionPolicy `json:"deletionPolicy,omitempty"`
}

// Location is a Konsul namespace in one datacenter, as reached through a KonsulCluster.
type Location struct {
	Cluster    string `json:"cluster"`
	Datacenter string `json:"datacenter"`
	Namespace  string `json:"namespace"`
}

// ResourceStatus is the status of all resources except KonsulCluster.
type ResourceStatus struct {
	Status `json:",inline"`
	// Where the resource may own objects, newest last. Saved before the first write to a location.
	Locations []Location `json:"locations,omitempty"`
}

// ServiceSync selects the Kubernetes Services that are registered in the catalog.
type ServiceSync struct {
	// Kubernetes namespaces, besides this resource's, whose Services may be synced; "*" for all.
	// +listType=set
	// +kubebuilder:validation:MaxItems=256
	// +kubebuilder:validation:items:Pattern=`^(\*|[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?)$`
	Namespaces []string `json:"namespaces,omitempty"`
	// Also sync Services that have no konsul.io/sync annotation.
	All bool `json:"all,omitempty"`
}
