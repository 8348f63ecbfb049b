package cluster

import (
	"context"
	"crypto/x509"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"konsul.io/cmd/konsul-operator/api/v1alpha1"
	"konsul.io/cmd/konsul-operator/internal/agentpod"
	"konsul.io/cmd/konsul-operator/internal/objects"
	"konsul.io/cmd/konsul-operator/internal/pki"
)

const (
	clusterLabel    = "konsul.io/cluster"
	servingLabel    = "konsul.io/serving"
	configMark      = "konsul.io/config"
	serverContainer = "konsul"
	dataVolume      = "data"
	configDir       = "/konsul/config/"
)

type object = agentpod.Object

func labels(c *v1alpha1.KonsulCluster, component string) map[string]string {
	return map[string]string{clusterLabel: c.Name, "app.kubernetes.io/name": "konsul", "app.kubernetes.io/component": component}
}

func meta(c *v1alpha1.KonsulCluster, name, component string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: c.Namespace, Name: name, Labels: labels(c, component)}
}

func service(c *v1alpha1.KonsulCluster, name, component string, ports ...corev1.ServicePort) *corev1.Service {
	return &corev1.Service{ObjectMeta: meta(c, name, component), Spec: corev1.ServiceSpec{
		Selector: labels(c, component),
		Ports:    append([]corev1.ServicePort{{Name: "https", Port: 8501}}, ports...),
	}}
}

// serviceNames lists the DNS names of a Service that do not depend on the cluster domain.
func serviceNames(c *v1alpha1.KonsulCluster, name string) []string {
	return []string{name, name + "." + c.Namespace, c.Host(name)}
}

// responds probes the process itself, because a restart would not give it a leader.
func responds(period, failures int32) *corev1.Probe {
	return &corev1.Probe{
		ProbeHandler: corev1.ProbeHandler{HTTPGet: &corev1.HTTPGetAction{
			Scheme: corev1.URISchemeHTTPS, Port: intstr.FromInt32(8501), Path: "/v1/agent/version",
		}},
		PeriodSeconds: period, TimeoutSeconds: 5, FailureThreshold: failures,
	}
}

// podTemplate mounts the user's configuration as configFile, and secret and more, in configDir.
//
// The kubelet updates mounted ConfigMaps in running pods, so the user's configuration is a pod
// annotation instead: a mistake in it must not reach the pods that a rollout has not replaced.
func podTemplate(c *v1alpha1.KonsulCluster, settings v1alpha1.PodSettings, container corev1.Container,
	volumes []corev1.Volume, configFile string, secret *corev1.Secret, more ...*corev1.ConfigMap,
) corev1.PodTemplateSpec {
	container.Resources = settings.Resources
	container.Ports = []corev1.ContainerPort{{Name: "https", ContainerPort: 8501}}
	container.LivenessProbe = responds(10, 6)
	container.VolumeMounts = append(container.VolumeMounts, corev1.VolumeMount{Name: "config", MountPath: configDir, ReadOnly: true})
	data := []any{secret.Data}
	sources := []corev1.VolumeProjection{
		{Secret: &corev1.SecretProjection{LocalObjectReference: corev1.LocalObjectReference{Name: secret.Name}}},
		{DownwardAPI: &corev1.DownwardAPIProjection{Items: []corev1.DownwardAPIVolumeFile{{
			Path: configFile, FieldRef: &corev1.ObjectFieldSelector{FieldPath: "metadata.annotations['" + configMark + "']"},
		}}}},
	}
	for _, config := range more {
		data = append(data, config.Data)
		sources = append(sources, corev1.VolumeProjection{
			ConfigMap: &corev1.ConfigMapProjection{LocalObjectReference: corev1.LocalObjectReference{Name: config.Name}},
		})
	}
	volumes = append(volumes, corev1.Volume{Name: "config", VolumeSource: corev1.VolumeSource{
		Projected: &corev1.ProjectedVolumeSource{DefaultMode: new(int32(0o440)), Sources: sources},
	}})
	return corev1.PodTemplateSpec{
		ObjectMeta: metav1.ObjectMeta{
			Labels:      merged(secret.Labels, nil),
			Annotations: map[string]string{configMark: settings.Config, "konsul.io/checksum": objects.Checksum(data...)},
		},
		Spec: corev1.PodSpec{
			Containers: []corev1.Container{container}, Volumes: volumes,
			AutomountServiceAccountToken: new(false), EnableServiceLinks: new(false),
			ImagePullSecrets: c.Spec.ImagePullSecrets, Tolerations: settings.Tolerations,
			NodeSelector: merged(map[string]string{corev1.LabelOSStable: "linux"}, settings.NodeSelector),
			SecurityContext: &corev1.PodSecurityContext{
				FSGroup: new(agentpod.User), FSGroupChangePolicy: new(corev1.FSGroupChangeOnRootMismatch),
			},
		},
	}
}

// ensureServers applies the server objects with this many replicas. It restarts no pod.
func (p *pass) ensureServers(ctx context.Context, replicas int) error {
	c, name := p.cluster, p.cluster.ServerName()
	names := append([]string{c.ServerIdentity(), "localhost", "*." + c.Host(name)}, serviceNames(c, c.Name)...)
	secret, err := p.certificate(ctx, "server", names, x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth)
	if err != nil {
		return err
	}
	secret.Data["secrets.json"] = []byte(agentpod.JSON(object{
		"encrypt": string(p.root.Data[gossipKey]),
		"acl": object{"tokens": object{
			"initial_management": string(p.root.Data[v1alpha1.TokenKey]), "agent": string(p.root.Data[serverTokenKey]),
		}},
	}))
	config := &corev1.ConfigMap{ObjectMeta: meta(c, name, "server"), Data: map[string]string{
		"operator.json": agentpod.JSON(object{
			"server": true, "bootstrap": false, "datacenter": c.Spec.Datacenter, "leave_on_terminate": false,
			"addresses":    object{"http": "127.0.0.1", "https": "0.0.0.0"},
			"ports":        object{"http": 8500, "https": 8501},
			"acl":          object{"enabled": true, "default_policy": "deny"},
			"auto_encrypt": object{"allow_tls": true},
			"tls": object{
				"defaults":     object{"ca_file": configDir + pki.CACert, "cert_file": configDir + pki.Cert, "key_file": configDir + pki.Key},
				"https":        object{"verify_incoming": false},
				"internal_rpc": object{"verify_incoming": true, "verify_outgoing": true, "verify_server_hostname": true},
			},
		}),
	}}

	// Scaling changes only this ConfigMap, which is not in the checksum. With one file for each pod,
	// a new server cannot start from a stale copy that tells it to bootstrap alone.
	join := &corev1.ConfigMap{ObjectMeta: meta(c, name+"-join", "server"), Data: map[string]string{}}
	var hosts []string
	for ordinal := range int32(replicas) {
		hosts = append(hosts, c.ServerHost(ordinal))
	}
	for ordinal := range int32(replicas) {
		join.Data[c.ServerPod(ordinal)+".json"] = agentpod.JSON(object{"bootstrap_expect": replicas, "retry_join": hosts})
	}

	// Later files take precedence: the user's, the join file, then those directly in configDir.
	const userFile = "user/config.hcl"
	template := podTemplate(c, c.Spec.Servers.PodSettings, corev1.Container{
		Name: serverContainer, Image: c.Spec.Image, SecurityContext: agentpod.Restricted(),
		Args: []string{
			"agent", "-node=$(POD_NAME)", "-bind=0.0.0.0", "-advertise=$(POD_IP)",
			"-config-file=" + configDir + userFile, "-config-file=/konsul/join/$(POD_NAME).json",
		},
		StartupProbe:   responds(2, 900), // The port opens once the data is loaded.
		ReadinessProbe: agentpod.HasLeader(3, 3),
		Env:            []corev1.EnvVar{agentpod.Field("POD_NAME", "metadata.name"), agentpod.Field("POD_IP", "status.podIP")},
		VolumeMounts: []corev1.VolumeMount{
			{Name: dataVolume, MountPath: "/konsul/data"}, {Name: "join", MountPath: "/konsul/join", ReadOnly: true},
		},
	}, []corev1.Volume{{Name: "join", VolumeSource: corev1.VolumeSource{
		ConfigMap: &corev1.ConfigMapVolumeSource{LocalObjectReference: corev1.LocalObjectReference{Name: join.Name}},
	}}}, userFile, secret, config)
	template.Spec.ReadinessGates = []corev1.PodReadinessGate{{ConditionType: voterGate}}
	selector := &metav1.LabelSelector{MatchLabels: labels(c, "server")}
	template.Spec.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{
		PreferredDuringSchedulingIgnoredDuringExecution: []corev1.WeightedPodAffinityTerm{
			{Weight: 100, PodAffinityTerm: corev1.PodAffinityTerm{LabelSelector: selector, TopologyKey: corev1.LabelHostname}},
			{Weight: 50, PodAffinityTerm: corev1.PodAffinityTerm{LabelSelector: selector, TopologyKey: corev1.LabelTopologyZone}},
		},
	}}
	set := &appsv1.StatefulSet{ObjectMeta: meta(c, name, "server"), Spec: appsv1.StatefulSetSpec{
		Replicas: new(int32(replicas)), ServiceName: name, Selector: selector, Template: template,
		PodManagementPolicy: appsv1.ParallelPodManagement, // No server is ready until a majority runs.
		UpdateStrategy:      appsv1.StatefulSetUpdateStrategy{Type: appsv1.OnDeleteStatefulSetStrategyType},
		VolumeClaimTemplates: []corev1.PersistentVolumeClaim{{
			ObjectMeta: metav1.ObjectMeta{Name: dataVolume},
			Spec: corev1.PersistentVolumeClaimSpec{
				AccessModes:      []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
				StorageClassName: c.Spec.Servers.Storage.ClassName,
				Resources: corev1.VolumeResourceRequirements{
					Requests: corev1.ResourceList{corev1.ResourceStorage: *c.Spec.Servers.Storage.Size},
				},
			},
		}},
	}}
	clients := service(c, c.Name, "server")
	clients.Spec.Selector[servingLabel], set.Spec.Template.Labels[servingLabel] = "true", "true"
	headless := service(c, name, "server")
	headless.Spec.ClusterIP, headless.Spec.PublishNotReadyAddresses = corev1.ClusterIPNone, true
	budget := &policyv1.PodDisruptionBudget{ObjectMeta: meta(c, name, "server"), Spec: policyv1.PodDisruptionBudgetSpec{
		Selector: selector, MaxUnavailable: new(intstr.FromInt32(1)),
	}}
	return p.owner().Ensure(ctx, clients, headless, secret, config, join, budget, set)
}

// ensureAgents applies or removes the agent objects, and reports whether their rollout is complete.
func (p *pass) ensureAgents(ctx context.Context) (bool, error) {
	c, name := p.cluster, p.cluster.AgentName()
	if !*c.Spec.Agents.Enabled {
		return true, p.remove(ctx, name, &appsv1.DaemonSet{}, &corev1.Service{}, &corev1.Secret{}, &corev1.ServiceAccount{})
	}
	// All agents share this certificate, so it is valid only for serving HTTPS, not for RPC.
	names := append([]string{"client." + c.Spec.Datacenter + ".consul"}, serviceNames(c, name)...)
	secret, err := p.certificate(ctx, "agent", names, x509.ExtKeyUsageServerAuth)
	if err != nil {
		return false, err
	}
	tls := agentpod.TLS()
	tls["https"] = object{"cert_file": configDir + pki.Cert, "key_file": configDir + pki.Key, "verify_incoming": false}
	container, volumes := agentpod.Container(c, object{
		"tls": tls, "ports": object{"http": 8500, "https": 8501, "dns": 8600},
		"addresses": object{"http": "127.0.0.1", "https": "0.0.0.0", "dns": "0.0.0.0"},
	}, "dns")
	// An agent that has joined stays ready without a leader: it still serves DNS and cached reads.
	container.StartupProbe, container.ReadinessProbe = agentpod.HasLeader(2, 900), responds(3, 3)
	template := podTemplate(c, c.Spec.Agents.PodSettings, container, volumes, "config.hcl", secret)
	template.Labels = merged(template.Labels, agentpod.Labels(c))
	template.Spec.ServiceAccountName = name
	set := &appsv1.DaemonSet{ObjectMeta: meta(c, name, "agent"), Spec: appsv1.DaemonSetSpec{
		Selector: &metav1.LabelSelector{MatchLabels: labels(c, "agent")}, Template: template,
		// The Service has no other agent for this node, so the old pod stays until the new one is ready.
		UpdateStrategy: appsv1.DaemonSetUpdateStrategy{RollingUpdate: &appsv1.RollingUpdateDaemonSet{
			MaxSurge: new(intstr.FromInt32(1)), MaxUnavailable: new(intstr.FromInt32(0)),
		}},
	}}
	// This reaches the agent on the caller's node without a host port, which "restricted" forbids.
	local := service(c, name, "agent",
		corev1.ServicePort{Name: "dns", Port: 8600, Protocol: corev1.ProtocolUDP}, corev1.ServicePort{Name: "dns-tcp", Port: 8600})
	local.Spec.InternalTrafficPolicy = new(corev1.ServiceInternalTrafficPolicyLocal)
	if err := p.owner().Ensure(ctx, &corev1.ServiceAccount{ObjectMeta: meta(c, name, "agent")}, secret, local, set); err != nil {
		return false, err
	}
	var stored appsv1.DaemonSet
	err = p.kube.Get(ctx, p.key(name), &stored)
	s := stored.Status
	return s.ObservedGeneration == stored.Generation &&
		s.UpdatedNumberScheduled == s.DesiredNumberScheduled && s.NumberReady == s.DesiredNumberScheduled, err
}
