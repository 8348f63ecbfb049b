package cluster

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestRolloutReactsToTheUpdatedPod(t *testing.T) {
	now := time.Now()
	since := func(age time.Duration, kind corev1.PodConditionType, status corev1.ConditionStatus) corev1.PodCondition {
		return corev1.PodCondition{Type: kind, Status: status, Message: "no node fits", LastTransitionTime: metav1.NewTime(now.Add(-age))}
	}
	for _, test := range []struct {
		name      string
		condition corev1.PodCondition
		restarts  int32
		action    action
		message   string
	}{
		{"just ready", since(5*time.Second, corev1.PodReady, "True"), 0, wait, "s2 to stay ready"},
		{"ready for a minute", since(time.Minute, corev1.PodReady, "True"), 0, restart, "s1"},
		{"ready for a minute after a crash", since(time.Minute, corev1.PodReady, "True"), 1, wait, "s2 to stay ready"},
		{"ready for an hour after a crash", since(time.Hour, corev1.PodReady, "True"), 1, restart, "s1"},
		{"gated", since(time.Hour, corev1.PodReady, "False"), 0, wait, "s2"},
		{"waiting for a node", since(time.Minute, corev1.PodScheduled, "False"), 0, wait, "s2"},
		{"unschedulable", since(time.Hour, corev1.PodScheduled, "False"), 0, stall, "no node fits"},
	} {
		pod := corev1.Pod{Status: corev1.PodStatus{Conditions: []corev1.PodCondition{test.condition}}}
		if test.condition.Type == corev1.PodReady {
			pod.Status.ContainerStatuses = []corev1.ContainerStatus{
				{Name: serverContainer, Started: new(true), Ready: true, RestartCount: test.restarts},
			}
		}
		s := healthyCluster(3, 3)
		s.servers[2] = server{name: "s2", claimed: true}
		s.servers[2].observePod(pod, "", now)
		if step := s.next(); step.action != test.action || !strings.Contains(step.message, test.message) {
			t.Errorf("%s: got %+v", test.name, step)
		}
	}
}

func TestMissingPodIsReported(t *testing.T) {
	s := state{desired: 1, replicas: 1, servers: []server{{name: "s0"}}}
	if step := s.next(); !strings.Contains(step.message, "s0 to be created") {
		t.Errorf("got %+v", step)
	}
}

func TestGateStaysClosedUntilTheServerReplacesItsVote(t *testing.T) {
	s := healthyCluster(3, 3)
	s.peers[1].voter = false
	s.peers = append(s.peers, peer{id: "old", name: "s2", ip: "old", voter: true})
	for i, want := range []bool{true, false, false} {
		if s.established(i) != want {
			t.Errorf("server %d: want %v", i, want)
		}
	}
}
