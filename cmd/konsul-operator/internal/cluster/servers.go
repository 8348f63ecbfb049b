package cluster

import (
	"context"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"konsul.io/cmd/konsul-operator/internal/agentpod"
	konsul "konsul.io/sdk/go"
)

const (
	retiringMark = "konsul.io/retiring"
	// maxServers bounds the ordinals that are considered, whatever the StatefulSet was scaled to.
	maxServers = 64
	// voterGate keeps a new pod unready, and so counted as disrupted, until it can replace a vote.
	voterGate corev1.PodConditionType = "konsul.io/voter"

	// How long an updated pod must be ready before a rollout continues.
	minReady, minReadyAfterRestart = 30 * time.Second, 5 * time.Minute
	// A node autoscaler or a volume provisioner may need this long.
	scheduleTimeout = 5 * time.Minute
)

// Reasons for a waiting container that need a change by the user.
var failures = []string{
	"CrashLoopBackOff", "ErrImagePull", "ImagePullBackOff", "ErrImageNeverPull", "InvalidImageName",
	"CreateContainerConfigError", "CreateContainerError", "RunContainerError",
}

// observed holds the objects from which a state was derived.
type observed struct {
	state
	revision string // the StatefulSet's update revision; empty while it is not known
	pods     map[string]corev1.Pod
	claims   map[string]corev1.PersistentVolumeClaim // by pod name
}

// observe reads the servers from the Kubernetes API. It bypasses caches, because acting on a stale
// pod could take a second server down.
func (p *pass) observe(ctx context.Context) (*observed, error) {
	c := p.cluster
	o := &observed{pods: map[string]corev1.Pod{}, claims: map[string]corev1.PersistentVolumeClaim{}}
	o.desired = int(c.Spec.Servers.Replicas)
	o.replicas, o.hadLeader = o.desired, c.Status.Voters > 0
	var set appsv1.StatefulSet
	var pods corev1.PodList
	var claims corev1.PersistentVolumeClaimList
	if err := p.kube.Get(ctx, p.key(c.ServerName()), &set); client.IgnoreNotFound(err) != nil {
		return nil, err
	} else if err == nil {
		o.replicas = max(1, int(*set.Spec.Replicas))
		if set.Status.ObservedGeneration == set.Generation {
			o.revision = set.Status.UpdateRevision
		}
	}
	for _, list := range []client.ObjectList{&pods, &claims} {
		if err := p.kube.List(ctx, list, client.InNamespace(c.Namespace), client.MatchingLabels(labels(c, "server"))); err != nil {
			return nil, err
		}
	}
	for _, pod := range pods.Items {
		o.pods[pod.Name] = pod
	}
	for _, claim := range claims.Items {
		o.claims[strings.TrimPrefix(claim.Name, dataVolume+"-")] = claim
	}
	for ordinal := range int32(maxServers) {
		s := server{name: c.ServerPod(ordinal)}
		if claim, found := o.claims[s.name]; found {
			s.claimed, s.claimDeleted = true, claim.DeletionTimestamp != nil
			s.retiring = ordinal > 0 && metav1.HasAnnotation(claim.ObjectMeta, retiringMark)
		}
		if pod, found := o.pods[s.name]; found {
			s.observePod(pod, o.revision, time.Now())
		}
		o.servers = append(o.servers, s)
	}
	return o, nil
}

// condition returns the zero value if the pod lacks the condition.
func condition(pod corev1.Pod, kind corev1.PodConditionType) corev1.PodCondition {
	if i := slices.IndexFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == kind }); i >= 0 {
		return pod.Status.Conditions[i]
	}
	return corev1.PodCondition{}
}

func (s *server) observePod(pod corev1.Pod, revision string, now time.Time) {
	s.exists, s.terminating, s.ip = true, pod.DeletionTimestamp != nil, pod.Status.PodIP
	s.serving = pod.Labels[servingLabel] != ""
	s.outdated = pod.Labels[appsv1.StatefulSetRevisionLabel] != revision
	required := minReady
	for _, container := range pod.Status.ContainerStatuses {
		if container.Name == serverContainer {
			s.started, s.ready, s.failure = container.Started != nil && *container.Started, container.Ready, failure(container)
			if container.RestartCount > 0 {
				required = minReadyAfterRestart
			}
		}
	}
	ready := condition(pod, corev1.PodReady)
	s.unavailable = ready.Status != corev1.ConditionTrue
	// When a node fails, only the pod's condition changes, not the container's status.
	s.ready = s.ready && (!s.unavailable || condition(pod, voterGate).Status != corev1.ConditionTrue)
	s.unproven = !s.outdated && (s.unavailable || now.Sub(ready.LastTransitionTime.Time) < required)
	if c := condition(pod, corev1.PodScheduled); c.Status == corev1.ConditionFalse && now.Sub(c.LastTransitionTime.Time) > scheduleTimeout {
		s.failure = c.Reason + ": " + c.Message
	}
}

func failure(container corev1.ContainerStatus) string {
	waiting := container.State.Waiting
	if waiting == nil || !slices.Contains(failures, waiting.Reason) {
		return ""
	}
	if last := container.LastTerminationState.Terminated; last != nil {
		return fmt.Sprintf("%s: exit code %d; see the pod's log", waiting.Reason, last.ExitCode)
	}
	return fmt.Sprintf("%s: image %q; see the pod's events", waiting.Reason, container.Image)
}

// observeRaft returns the leader's view of the members.
func (p *pass) observeRaft(ctx context.Context) ([]peer, error) {
	var autopilot struct {
		Servers map[string]struct {
			Name, Address, Status string
			Healthy               bool
		}
	}
	if _, err := p.call(ctx, "GET", "/v1/operator/autopilot/state", nil, &autopilot); err != nil {
		return nil, err
	}
	var peers []peer
	for id, s := range autopilot.Servers {
		ip, _, _ := net.SplitHostPort(s.Address)
		leader := s.Status == "leader"
		peers = append(peers, peer{id: id, name: s.Name, ip: ip, leader: leader, voter: leader || s.Status == "voter", healthy: s.Healthy})
	}
	return peers, nil
}

// openGates sets voterGate on the pods that have become voters. It is never unset.
func (p *pass) openGates(ctx context.Context, o *observed) error {
	for i, server := range o.servers {
		pod := o.pods[server.name]
		if !o.established(i) || condition(pod, voterGate).Status == corev1.ConditionTrue {
			continue
		}
		patch := agentpod.JSON(object{"metadata": object{"uid": pod.UID}, "status": object{"conditions": []corev1.PodCondition{
			{Type: voterGate, Status: corev1.ConditionTrue, LastTransitionTime: metav1.Now()},
		}}})
		if err := p.kube.Status().Patch(ctx, &pod, client.RawPatch(types.StrategicMergePatchType, []byte(patch))); err != nil {
			return err
		}
	}
	return nil
}

// perform takes one step. Each can be interrupted and repeated.
func (p *pass) perform(ctx context.Context, o *observed, s step) error {
	if s.action == none || s.action == wait || s.action == stall {
		return nil
	}
	ctrl.LoggerFrom(ctx).Info(s.message)
	name := o.servers[s.ordinal].name
	pod, claim := o.pods[name], o.claims[name]
	var err error
	switch s.action {
	case grow:
		err = p.ensureServers(ctx, s.ordinal+1)
	case retire:
		patch := client.MergeFrom(claim.DeepCopy())
		metav1.SetMetaDataAnnotation(&claim.ObjectMeta, retiringMark, "true")
		err = p.kube.Patch(ctx, &claim, patch)
	case drain:
		patch := client.MergeFrom(pod.DeepCopy())
		delete(pod.Labels, servingLabel)
		err = p.kube.Patch(ctx, &pod, patch)
	case transfer:
		_, err = p.konsul.Do(ctx, konsul.Request{Method: "POST", Path: "/v1/operator/raft/transfer-leader", Query: url.Values{"id": {s.peer}}})
	case removePeer:
		_, err = p.konsul.Do(ctx, konsul.Request{Method: "DELETE", Path: "/v1/operator/raft/peer", Query: url.Values{"id": {s.peer}}})
	case release:
		// In this order, or the StatefulSet controller could create the claim again.
		if err = p.ensureServers(ctx, s.ordinal); err == nil {
			err = p.kube.Delete(ctx, &claim, client.Preconditions{UID: &claim.UID})
		}
	case restart:
		if o.servers[s.ordinal].unavailable {
			// The budget already counts this pod as disrupted, and might refuse its eviction for ever.
			return p.kube.Delete(ctx, &pod, client.Preconditions{UID: &pod.UID})
		}
		// Unlike a deletion, this cannot coincide with a node drain's eviction of another server.
		err = p.kube.SubResource("eviction").Create(ctx, &pod, &policyv1.Eviction{
			DeleteOptions: &metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: &pod.UID}},
		})
	}
	return err
}
