// Package agentpod builds the client agent container that the DaemonSet and the webhook share.
//
// The container holds no secret. It logs in with a projected ServiceAccount token, and gets an ACL
// token for its own pod, with which it reads the gossip key and requests a TLS certificate.
package agentpod

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"

	corev1 "k8s.io/api/core/v1"

	"konsul.io/cmd/konsul-operator/api/v1alpha1"
)

const (
	// Label marks every pod that runs this container. Tokens of other pods are revoked.
	Label = "konsul.io/agent"
	// CALabel holds the CAChecksum with which the pod was created.
	CALabel = "konsul.io/ca"
	// Name is the name of the container.
	Name = "konsul-agent"
	// NodePrefix and the pod's UID form the agent's node name.
	NodePrefix = "pod-"
	// AuthMethod is the auth method with which agents log in.
	AuthMethod = "konsul-operator"
	// ServiceAuthMethod issues a second token, for the pod's service, if namespaces are mirrored.
	ServiceAuthMethod = AuthMethod + "-services"
	// KeyNamespace is the Konsul namespace of GossipKey, out of reach of rules on ordinary keys.
	KeyNamespace = "konsul-operator"
	// GossipKey is the KV key from which agents read the gossip key.
	GossipKey = "gossip-key"
	// NoIdentity matches the ServiceAccounts that get no service identity: shared or reserved names,
	// and those that are not valid service names.
	NoIdentity = `^default$|^consul$|-sidecar-proxy$|[.]`
	// User is the ID of the user "konsul" in the image.
	User int64 = 100
)

// A restarted container reuses its token, so that it starts while the servers are down. If the servers
// report the token as revoked, a background loop stops the agent, and the next start logs in again.
// The loop queries the agent first, which saves the servers a TLS handshake.
//
// With AGENT_SERVICE_LOGIN, the default token comes from ServiceAuthMethod. With AGENT_RECURSES, the agent
// forwards other DNS names to the pod's name servers. With AGENT_READINESS, it runs that script whenever the
// pod's readiness key changes, with the agent's process ID as the argument.
//
// The agent gets an empty environment, because Kubernetes' variables for a Service named konsul-* look
// like settings. Kubernetes would turn $$ into $, hence ${$}.
const script = `cd /konsul/data
umask 077
mkdir -p config
printf %s "$AGENT_CA" >ca.pem
printf %s "$AGENT_CONFIG" >config/agent.json
printf %s "$AGENT_READINESS" >readiness
servers="-http-addr=$AGENT_SERVERS -ca-file=ca.pem"
gone() { timeout 5 konsulctl acl token read -self "$@" 2>&1 >/dev/null | grep -q 'ACL not found'; }
revoked() { gone -token-file=token "$@" || { [ -s service-token ] && gone -token-file=service-token "$@"; }; }
login() { [ -s $2 ] || konsulctl login $servers -method=$1 -bearer-token-file=/konsul/login/token -token-sink-file=$2 >/dev/null; }
if [ -s token ] && revoked $servers; then rm -f gossip-key token service-token granted-*; fi
login ` + AuthMethod + ` token
[ -z "$AGENT_SERVICE_LOGIN" ] || login ` + ServiceAuthMethod + ` service-token
own=token
[ -z "$AGENT_SERVICE_LOGIN" ] || own=service-token
for name in $` + IdentitiesVariable + `; do
  until [ -e "granted-$name" ] || konsulctl acl token read -self $servers -token-file=$own -format=json | grep -q "\"$name\""; do
    echo "Waiting for the operator to grant the identity of the service $name" >&2
    sleep 1
  done
  : >"granted-$name"
done
[ -s gossip-key ] || konsulctl kv get $servers -token-file=token -namespace=` + KeyNamespace + ` ` + GossipKey + ` >gossip-key
{
  printf 'encrypt = "%s"\n' "$(cat gossip-key)"
  for kind in $AGENT_TOKENS; do printf 'acl { tokens { %s = "%s" } }\n' "$kind" "$(cat token)"; done
  [ ! -s service-token ] || printf 'acl { tokens { default = "%s" } }\n' "$(cat service-token)"
  [ -z "$AGENT_RECURSES" ] || printf 'recursors = [%s]\n' "$(sed -n 's/^nameserver  *\([^ ]*\).*/"\1",/p' /etc/resolv.conf)"
  [ -z "$AGENT_READINESS" ] || printf 'watches = [{ type = "key", namespace = "%s", key = "%s", token = "%s", args = ["bash", "%s", "%s"] }]\n' \
    ` + KeyNamespace + ` "` + ReadinessPrefix + `$POD_UID" "$(cat token)" "$PWD/readiness" ${$}
} >config/secrets.hcl
while sleep 10 && kill -0 ${$} 2>/dev/null; do
  if revoked -http-addr=127.0.0.1:8500 && revoked $servers; then
    echo "The ACL token was revoked; restarting to log in again" >&2
    kill ${$}
  fi
done &
exec env -i PATH="$PATH" konsul agent -config-dir=/konsul/config -config-dir=/konsul/data/config \
  -data-dir=/konsul/data/agent -node="` + NodePrefix + `$POD_UID" -bind=0.0.0.0 -advertise="$POD_IP" \
  -node-meta="k8s-namespace:$POD_NAMESPACE" -node-meta="k8s-pod:$POD_NAME" -node-meta="k8s-node:$NODE_NAME"
`

// Object is a JSON object.
type Object = map[string]any

// JSON encodes plain data.
func JSON(value any) string {
	text, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	return string(text)
}

// Audience restricts a ServiceAccount token to one cluster. The Kubernetes API does not accept it.
func Audience(c *v1alpha1.KonsulCluster) string { return "konsul.io/" + c.Namespace + "/" + c.Name }

// CAChecksum identifies the CAs that a new agent trusts for the life of its pod.
func CAChecksum(c *v1alpha1.KonsulCluster) string {
	return fmt.Sprintf("%.8x", sha256.Sum256([]byte(c.Status.CACertificate)))
}

// Labels returns the labels of a pod with this container.
func Labels(c *v1alpha1.KonsulCluster) map[string]string {
	return map[string]string{Label: "true", CALabel: CAChecksum(c)}
}

// Container returns the agent and its volumes. The settings replace top-level configuration keys.
// The pod's ACL token becomes the agent token and each of the space-separated kinds in tokens.
func Container(c *v1alpha1.KonsulCluster, settings Object, tokens string) (corev1.Container, []corev1.Volume) {
	config := Object{
		"datacenter":   c.Spec.Datacenter,
		"retry_join":   []string{c.Host(c.ServerName())},
		"acl":          Object{"enabled": true, "default_policy": "deny"},
		"auto_encrypt": Object{"tls": true},
		"tls":          TLS(),
	}
	maps.Copy(config, settings)
	container := corev1.Container{
		Name:    Name,
		Image:   c.Status.Image,
		Command: []string{"sh", "-ec", script},
		Env: []corev1.EnvVar{
			{Name: "AGENT_CA", Value: c.Status.CACertificate},
			{Name: "AGENT_SERVERS", Value: "https://" + c.Host(c.Name) + ":8501"},
			{Name: "AGENT_TOKENS", Value: "agent " + tokens},
			Field("POD_UID", "metadata.uid"), Field("POD_IP", "status.podIP"),
			Field("POD_NAME", "metadata.name"), Field("POD_NAMESPACE", "metadata.namespace"),
			Field("NODE_NAME", "spec.nodeName"),
			{Name: "AGENT_CONFIG", Value: JSON(config)}, // It may refer to the variables above.
		},
		VolumeMounts: []corev1.VolumeMount{
			{Name: "konsul-data", MountPath: "/konsul/data"},
			{Name: "konsul-login", MountPath: "/konsul/login", ReadOnly: true},
		},
		SecurityContext:          Restricted(),
		TerminationMessagePolicy: corev1.TerminationMessageFallbackToLogsOnError,
	}
	return container, []corev1.Volume{
		Memory("konsul-data"),
		{Name: "konsul-login", VolumeSource: corev1.VolumeSource{Projected: &corev1.ProjectedVolumeSource{
			Sources: []corev1.VolumeProjection{{ServiceAccountToken: &corev1.ServiceAccountTokenProjection{
				Path: "token", Audience: Audience(c), ExpirationSeconds: new(int64(600)),
			}}},
		}}},
	}
}

// TLS returns the agent's "tls" block.
func TLS() Object {
	return Object{
		"defaults":     Object{"ca_file": "/konsul/data/ca.pem"},
		"internal_rpc": Object{"verify_outgoing": true, "verify_server_hostname": true},
	}
}

// HasLeader probes whether the agent or server in the container knows a leader.
func HasLeader(period, failures int32) *corev1.Probe {
	command := []string{"konsulctl", "status", "-http-addr=127.0.0.1:8500"}
	return &corev1.Probe{
		ProbeHandler:  corev1.ProbeHandler{Exec: &corev1.ExecAction{Command: command}},
		PeriodSeconds: period, TimeoutSeconds: 5, FailureThreshold: failures,
	}
}

// Restricted meets the Pod Security Standard of that name.
func Restricted() *corev1.SecurityContext {
	return &corev1.SecurityContext{
		RunAsNonRoot: new(true), RunAsUser: new(User), RunAsGroup: new(User),
		AllowPrivilegeEscalation: new(false), ReadOnlyRootFilesystem: new(true),
		Capabilities:   &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
		SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
	}
}

// Field is an environment variable with a field of the pod.
func Field(name, path string) corev1.EnvVar {
	return corev1.EnvVar{Name: name, ValueFrom: &corev1.EnvVarSource{FieldRef: &corev1.ObjectFieldSelector{FieldPath: path}}}
}

// Memory is an empty volume that is not written to the node's disk.
func Memory(name string) corev1.Volume {
	return corev1.Volume{Name: name, VolumeSource: corev1.VolumeSource{
		EmptyDir: &corev1.EmptyDirVolumeSource{Medium: corev1.StorageMediumMemory},
	}}
}
