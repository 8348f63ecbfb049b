package cluster

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"konsul.io/cmd/konsul-operator/api/v1alpha1"
	"konsul.io/cmd/konsul-operator/internal/agentpod"
)

func TestAPodWithoutAPortIsUnreadyOnlyBesideOneThatServes(t *testing.T) {
	pod := func(uid, namespace, name string, port int) (p corev1.Pod) {
		p.UID, p.Namespace = types.UID(uid), namespace
		p.Annotations = map[string]string{agentpod.ServicesMark: agentpod.JSON([]agentpod.Service{{Name: name, Port: port}})}
		return p
	}
	pods := []corev1.Pod{pod("job", "a", "api", 0), pod("server", "a", "api", 80), pod("client", "a", "web", 0), pod("other", "b", "api", 0)}
	for mirrored, other := range map[bool]string{false: agentpod.Unready, true: agentpod.Ready} {
		var c v1alpha1.KonsulCluster
		c.Spec.Injection.MirrorNamespaces = mirrored
		keys := readinessKeys(&c, pods)
		for uid, want := range map[string]string{"job": agentpod.Unready, "server": agentpod.Ready, "client": agentpod.Ready, "other": other} {
			if got := keys[agentpod.ReadinessPrefix+uid]; got != want {
				t.Errorf("mirrored %v: %s is %s", mirrored, uid, got)
			}
		}
	}
}
