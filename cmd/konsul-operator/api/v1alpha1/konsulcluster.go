package v1alpha1

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func init() { register(&KonsulCluster{}, &KonsulClusterList{}) }

// KonsulCluster is one datacenter with TLS, gossip encryption and default-deny ACLs.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:categories=konsul
// +kubebuilder:printcolumn:name=Ready,type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name=Voters,type=integer,JSONPath=`.status.voters`
// +kubebuilder:printcolumn:name=Status,type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].message`
// +kubebuilder:printcolumn:name=Age,type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:validation:XValidation:rule="self.metadata.name.matches('^[a-z][-a-z0-9]{0,39}$')",message="the name must start with a letter and have at most 40 letters, digits and hyphens"
type KonsulCluster struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec KonsulClusterSpec `json:"spec"`
	// +kubebuilder:default={"observedGeneration":-1}
	Status KonsulClusterStatus `json:"status,omitempty"`
}

// KonsulClusterSpec is the desired state of a KonsulCluster.
type KonsulClusterSpec struct {
	// The Konsul container image. A change upgrades the servers one at a time, then the agents.
	// +kubebuilder:validation:Pattern=`^\S+$`
	Image string `json:"image"`
	// Pull secrets for the server and agent pods.
	ImagePullSecrets []corev1.LocalObjectReference `json:"imagePullSecrets,omitempty"`
	// +kubebuilder:default=dc1
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]{0,38}[a-z0-9])?$`
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="datacenter is immutable"
	Datacenter string `json:"datacenter,omitempty"`
	// +kubebuilder:default={}
	Servers Servers `json:"servers,omitempty"`
	// +kubebuilder:default={}
	Agents Agents `json:"agents,omitempty"`
	// +kubebuilder:default={}
	Injection Injection `json:"injection,omitempty"`
	// Runs mesh gateways, through which peers' calls enter. It needs injection.envoyImage.
	MeshGateway *MeshGateway `json:"meshGateway,omitempty"`
	// Exposes the servers' port 8300 to the clusters that dial a PeeringAcceptor.
	Peering *Exposure `json:"peering,omitempty"`
	// The Kubernetes Services that are registered in the catalog.
	ServiceSync ServiceSync `json:"serviceSync,omitempty"`
	// Delete also deletes the data volumes and secrets when this resource is deleted.
	// +kubebuilder:default=Retain
	DeletionPolicy DeletionPolicy `json:"deletionPolicy,omitempty"`
}

// PodSettings apply to the pods of either servers or agents. A change restarts them one at a time.
type PodSettings struct {
	// Additional agent configuration, in HCL. It is stored in a pod annotation.
	Config       string                      `json:"config,omitempty"`
	Resources    corev1.ResourceRequirements `json:"resources,omitempty"`
	NodeSelector map[string]string           `json:"nodeSelector,omitempty"`
	Tolerations  []corev1.Toleration         `json:"tolerations,omitempty"`
}

// Servers configures the server StatefulSet.
type Servers struct {
	// +kubebuilder:default=3
	// +kubebuilder:validation:Enum=1;3;5;7
	Replicas int32 `json:"replicas,omitempty"`
	// +kubebuilder:default={}
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="storage is immutable; resize the PersistentVolumeClaims instead"
	Storage     Storage `json:"storage,omitempty"`
	PodSettings `json:",inline"`
}

// Storage describes the data volume of each server.
type Storage struct {
	// +kubebuilder:default="10Gi"
	// +kubebuilder:validation:XValidation:rule="type(self) == int ? self > 0 : isQuantity(self) && quantity(self).isGreaterThan(quantity('0'))",message="size must be a positive quantity"
	Size *resource.Quantity `json:"size,omitempty"`
	// Default: the cluster's default StorageClass.
	ClassName *string `json:"className,omitempty"`
}

// Agents configures the DaemonSet of client agents.
type Agents struct {
	// +kubebuilder:default=true
	Enabled     *bool `json:"enabled,omitempty"`
	PodSettings `json:",inline"`
}

// Injection configures the containers that the webhook adds to annotated pods.
type Injection struct {
	// Kubernetes namespaces, besides this resource's, whose pods may join. They share one set of
	// service names: a ServiceAccount named web is the service web in each of them.
	// +listType=set
	// +kubebuilder:validation:MaxItems=100
	// +kubebuilder:validation:items:Pattern=`^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$`
	Namespaces []string `json:"namespaces,omitempty"`
	// Register the services of each Kubernetes namespace in the Konsul namespace of the same name
	// instead. Recreate the injected pods after changing it.
	MirrorNamespaces bool `json:"mirrorNamespaces,omitempty"`
	// The image for "konsul.io/inject: envoy".
	EnvoyImage string `json:"envoyImage,omitempty"`
	// Resources of each injected container.
	Resources corev1.ResourceRequirements `json:"resources,omitempty"`
}

// Exposure describes a Service that other clusters can reach.
type Exposure struct {
	// +kubebuilder:default=LoadBalancer
	// +kubebuilder:validation:Enum=LoadBalancer;NodePort;ClusterIP
	ServiceType corev1.ServiceType `json:"serviceType,omitempty"`
	// Annotations of the Service.
	Annotations map[string]string `json:"annotations,omitempty"`
	// The host name or IP address that other clusters dial. Default: that of the load balancer, or the
	// cluster IP. NodePort needs it.
	// +kubebuilder:validation:Pattern=`^[-.:a-zA-Z0-9]{1,253}$`
	Host string `json:"host,omitempty"`
}

// MeshGateway configures the Deployment of mesh gateways.
type MeshGateway struct {
	// +kubebuilder:default=2
	// +kubebuilder:validation:Minimum=1
	Replicas int32 `json:"replicas,omitempty"`
	Exposure `json:",inline"`
}

// Admits reports whether the pods of a Kubernetes namespace may join.
func (c *KonsulCluster) Admits(namespace string) bool {
	return namespace == c.Namespace || slices.Contains(c.Spec.Injection.Namespaces, namespace)
}

// KonsulNamespace returns the namespace of the services that are injected in a Kubernetes namespace.
func (c *KonsulCluster) KonsulNamespace(kubernetes string) string {
	if c.Spec.Injection.MirrorNamespaces {
		return kubernetes
	}
	return "default"
}

// KonsulClusterStatus is the observed state of a KonsulCluster.
type KonsulClusterStatus struct {
	Status `json:",inline"`
	// The number of Raft voters when the cluster last had a leader.
	Voters int32 `json:"voters,omitempty"`
	// The last image that ran on all servers. Injected containers use it.
	Image string `json:"image,omitempty"`
	// The PEM certificate that verifies the servers and the DaemonSet's agents.
	CACertificate string `json:"caCertificate,omitempty"`
	// HOST:PORT at which peers reach the servers, with spec.peering.
	PeeringAddress string `json:"peeringAddress,omitempty"`
}

// KonsulClusterList is a list of KonsulClusters.
//
// +kubebuilder:object:root=true
type KonsulClusterList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []KonsulCluster `json:"items"`
}

// Keys of the Secret named by SecretName.
const (
	CAKey    = "ca.crt"
	TokenKey = "token"
)

// SecretName names the Secret with the CA and the management token.
func (c *KonsulCluster) SecretName() string { return c.Name + "-secrets" }

// ServerName names the servers' StatefulSet and headless Service.
func (c *KonsulCluster) ServerName() string { return c.Name + "-server" }

// AgentName names the agents' DaemonSet, ServiceAccount and Service.
func (c *KonsulCluster) AgentName() string { return c.Name + "-agent" }

// ServerPod names the pod, and the Konsul node, of a server.
func (c *KonsulCluster) ServerPod(ordinal int32) string {
	return fmt.Sprintf("%s-%d", c.ServerName(), ordinal)
}

// Host is the DNS name of a Service in the cluster's namespace.
func (c *KonsulCluster) Host(service string) string { return service + "." + c.Namespace + ".svc" }

// ServerHost is the DNS name of one server.
func (c *KonsulCluster) ServerHost(ordinal int32) string {
	return c.ServerPod(ordinal) + "." + c.Host(c.ServerName())
}

// ServerIdentity is the name that only servers have in their certificates.
func (c *KonsulCluster) ServerIdentity() string { return "server." + c.Spec.Datacenter + ".consul" }
