package inject

import (
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"konsul.io/cmd/konsul-operator/internal/agentpod"
)

// The ID of a service's check that follows the readiness of the pod's own containers, before its name.
const readinessCheck = "kubernetes:"

// The scripts use only bash and basic tools, so that they also work with the images of earlier releases.
const (
	// The status 429 of a service's health means "warning".
	callAgent = `call() {
  exec 3<>/dev/tcp/127.0.0.1/8500 || return
  printf '%s %s HTTP/1.0\r\nContent-Length: 0\r\n\r\n' "$1" "$2" >&3
  read -r _ status _ <&3 && [[ $status = 200 || $status = 429 ]]
}
`
	readKey = `read -r state addresses < <(sed -n 's/.*"Value": *"\([^"]*\)".*/\1/p' | base64 -d)
case $state in ` + agentpod.Ready + `) verb=pass;; ` + agentpod.Unready + `) verb=fail;; *) exit;; esac
`
	// The kernel accepts connections for a hung proxy too. A running one also reacts to this TLS alert. The
	// script starts no other process, because a probe whose child survives the timeout does not count as failed.
	proxyResponds = `exec 3<>"/dev/tcp/$POD_IP/21000" && printf '\25\3\3\0\2\1\0' >&3 && { read -r -n 1 _ <&3 || true; }`
)

func bash(script string) corev1.ProbeHandler {
	return corev1.ProbeHandler{Exec: &corev1.ExecAction{Command: []string{"bash", "-c", script}}}
}

// liveness restarts a container that hangs. Such a one would not react to SIGTERM.
func liveness(handler corev1.ProbeHandler) *corev1.Probe {
	return &corev1.Probe{
		ProbeHandler: handler, PeriodSeconds: 5, TimeoutSeconds: 5, FailureThreshold: 4, TerminationGracePeriodSeconds: new(int64(2)),
	}
}

// followReadiness links the pod's readiness and the health of its services, in both directions.
//
// The operator publishes the readiness of the pod's own containers as a key, which the agent watches. A missing
// key, as after a restore, changes nothing. The agent's probe asks only the agent, so that an outage of the
// servers makes no pod unready.
func (r *request) followReadiness(agent *corev1.Container, namespace string) {
	if len(r.services) == 0 {
		return
	}
	handler := callAgent + readKey
	if r.redirect != nil {
		handler += followAddress
	}
	var healthy []string
	for _, service := range r.services {
		handler += fmt.Sprintf(`until call PUT "/v1/agent/check/$verb/%s%s?ns=%s"; do sleep 1; done`+"\n", readinessCheck, service.Name, namespace)
		id := service.Name
		if r.mode != agentMode {
			id += "-sidecar-proxy" // It also has the health of its service.
		}
		healthy = append(healthy, fmt.Sprintf(`call GET "/v1/agent/health/service/id/%s?format=text&ns=%s"`, id, namespace))
	}
	agent.Env = append(agent.Env, corev1.EnvVar{Name: "AGENT_READINESS", Value: handler})
	if !r.servesTraffic() {
		return
	}
	agent.ReadinessProbe = &corev1.Probe{
		ProbeHandler: bash(callAgent + strings.Join(healthy, " && ")), PeriodSeconds: 3, TimeoutSeconds: 5, FailureThreshold: 2,
	}
}

func (r *request) servesTraffic() bool { return len(r.services) > 0 && r.services[0].Port != 0 }

// drainHook keeps a container running until callers have learnt that its pod is terminating. It may return nil.
func (r *request) drainHook() *corev1.LifecycleHandler {
	const longest = 5
	seconds := int64(longest)
	if grace := r.pod.Spec.TerminationGracePeriodSeconds; grace != nil {
		seconds = min(seconds, *grace/2)
	}
	if seconds == 0 || !r.servesTraffic() {
		return nil
	}
	return &corev1.LifecycleHandler{Sleep: &corev1.SleepAction{Seconds: seconds}}
}
