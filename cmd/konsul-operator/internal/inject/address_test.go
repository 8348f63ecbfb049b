package inject

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"konsul.io/cmd/konsul-operator/internal/agentpod"
)

func TestWhichClusterIPLeadsToAPod(t *testing.T) {
	pod := &corev1.Pod{Spec: corev1.PodSpec{InitContainers: []corev1.Container{{Name: redirectName}}}}
	pod.Labels = map[string]string{"app": "api"}
	pod.Annotations = map[string]string{agentpod.ServicesMark: `[{"name":"api","port":8080}]`}
	var services []corev1.Service
	if got := TaggedAddresses(pod, nil); got != "{}" {
		t.Errorf("without a Service: %s", got)
	}
	for i, each := range []struct {
		name, app, ip string
		target        int
		want          string
	}{
		{"other", "other", "10.0.0.1", 8080, "{}"},
		{"headless", "api", "None", 8080, "{}"},
		{"metrics", "api", "10.0.0.2", 9090, "10.0.0.2"},
		{"old", "api", "10.0.0.3", 8080, "10.0.0.3"},
		{"new", "api", "10.0.0.4", 8080, "10.0.0.3"},
		{"api", "api", "10.0.0.5", 8080, "10.0.0.5"},
	} {
		services = append(services, corev1.Service{
			ObjectMeta: metav1.ObjectMeta{Name: each.name, CreationTimestamp: metav1.Unix(int64(i), 0)},
			Spec: corev1.ServiceSpec{ClusterIP: each.ip, Selector: map[string]string{"app": each.app},
				Ports: []corev1.ServicePort{{Port: 80, TargetPort: intstr.FromInt(each.target)}}},
		})
		if got := TaggedAddresses(pod, services); !strings.Contains(got, each.want) {
			t.Errorf("after %s: %s", each.name, got)
		}
	}
	pod.Annotations[kubernetesServiceKey] = "new"
	if got := TaggedAddresses(pod, services); got != `{"virtual":{"address":"10.0.0.4","port":80}}` {
		t.Errorf("with the annotation: %s", got)
	}
}

func TestTheAgentReloadsOnlyForAnotherAddress(t *testing.T) {
	const first, second = `{"virtual":{"address":"10.0.0.1","port":80}}`, `{"virtual":{"address":"fd00::1","port":81}}`
	config := func(addresses string) string {
		return `{"meta":{"tagged_addresses":"\"tagged_addresses\":{}"},"tagged_addresses":` + addresses + `,"tags":[]}`
	}
	for _, each := range []struct{ before, published, after string }{
		{"{}", first, first}, {first, second, second}, {first, "{}", "{}"}, {first, first, first}, {first, "", first},
	} {
		directory := t.TempDir()
		file := filepath.Join(directory, "config/agent.json")
		if err := os.Mkdir(filepath.Dir(file), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(config(each.before)), 0o600); err != nil {
			t.Fatal(err)
		}
		script := exec.Command("bash", "-c", "trap 'echo reloaded' HUP; set -- $$\n"+followAddress+":")
		script.Dir, script.Env = directory, append(os.Environ(), "addresses="+each.published)
		output, err := script.CombinedOutput()
		stored, _ := os.ReadFile(file)
		if err != nil || string(stored) != config(each.after) || (string(output) == "reloaded\n") != (each.before != each.after) {
			t.Errorf("%+v: %v, %s, %s", each, err, output, stored)
		}
	}
}
