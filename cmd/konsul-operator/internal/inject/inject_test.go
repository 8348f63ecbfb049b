package inject

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"konsul.io/cmd/konsul-operator/api/v1alpha1"
	"konsul.io/cmd/konsul-operator/internal/agentpod"
)

func TestAnotherTenantCannotInjectOrBlockPods(t *testing.T) {
	for _, each := range []struct{ managed, pod, annotation, want string }{
		{"a", "apps", "", "a"},
		{"a", "apps", "main", "a"},
		{"a", "apps", "b/main", "no running KonsulCluster named"},
		{"a b", "a", "", "a"},
		{"a b", "a", "main", "a"},
		{"a b", "apps", "a/main", "a"},
		{"a b", "apps", "b/main", "b"},
		{"a b", "other", "b/main", "spec.injection.namespaces"},
		{"b c", "apps", "", "NAMESPACE/NAME"},
		{"b c", "apps", "main", "NAMESPACE/NAME"},
	} {
		clusters := make([]v1alpha1.KonsulCluster, 2)
		for i, namespace := range []string{"a", "b"} {
			c := &clusters[i]
			c.Namespace, c.Name, c.Status.Image = namespace, "main", "konsul:1"
			c.Spec.Injection.Namespaces = []string{"a", "apps"}
		}
		got, err := Handler{Namespaces: strings.Fields(each.managed)}.Choose(clusters, each.pod, each.annotation)
		if err != nil && (len(each.want) == 1 || !strings.Contains(err.Error(), each.want)) {
			t.Errorf("%+v: %v", each, err)
		} else if err == nil && got.Namespace != each.want {
			t.Errorf("%+v: chose the cluster in %s", each, got.Namespace)
		}
	}
}

// The definition goes into an environment variable, in which Kubernetes would expand $(NAME).
func FuzzAnnotationsStayData(f *testing.F) {
	f.Add("8080", "api:9191, db:5432", `a,b\,c`)
	f.Add("+80", "$(POD_IP):1", "")
	f.Add("1", `a":2,,`, "")
	f.Add("1", "prepared_query:q:2,db.svc.dc2.dc:3,db:4:dc3", "$(AGENT_CA)")
	f.Fuzz(func(t *testing.T, port, upstreams, text string) {
		pod := &corev1.Pod{Spec: corev1.PodSpec{ServiceAccountName: "web"}}
		pod.Annotations = map[string]string{consulInjectKey: "true", consulPortKey: port, consulUpstreamsKey: upstreams,
			consulPrefix + "service-tags": text, metaPrefix + "a": text}
		r := newRequest(pod, true)
		if r.readServices(); r.err != nil {
			if !strings.HasPrefix(r.err.Error(), "annotation "+consulPrefix) {
				t.Errorf("the error names no annotation: %v", r.err)
			}
			return
		}
		definition := agentpod.JSON(r.definition(0))
		if strings.Contains(strings.NewReplacer("$$", "", `"$(POD_NAME)"`, "").Replace(definition), "$") {
			t.Errorf("accepted %s", definition)
		}
	})
}
