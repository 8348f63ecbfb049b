package inject

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"konsul.io/cmd/konsul-operator/internal/agentpod"
)

// The definition goes into an environment variable, in which Kubernetes would expand $(NAME).
func FuzzAnnotationsStayData(f *testing.F) {
	f.Add("8080", "api:9191, db:5432")
	f.Add("+80", "$(POD_IP):1")
	f.Add("1", `a":2,,`)
	f.Fuzz(func(t *testing.T, port, upstreams string) {
		pod := &corev1.Pod{Spec: corev1.PodSpec{ServiceAccountName: "web"}}
		pod.Annotations = map[string]string{portKey: port, upstreamsKey: upstreams}
		service, err := definition(pod, true)
		if err != nil {
			if !strings.HasPrefix(err.Error(), "annotation konsul.io/") {
				t.Errorf("the error names no annotation: %v", err)
			}
		} else if text := agentpod.JSON(service); strings.ContainsAny(text, `$\`) {
			t.Errorf("accepted %s", text)
		}
	})
}
