{{- $name := include "operator.name" . }}
# admission-policy.yaml narrows the write permissions in this file.
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "operator.metadata" . | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
rules:
  - {apiGroups: [konsul.io], resources: [konsulclusters], verbs: [get, list, watch]}
  - {apiGroups: [konsul.io], resources: [konsulclusters, konsulclusters/status], verbs: [patch]}
  {{- if not .Values.injectionNamespaces }}
  # To follow the readiness of injected pods, and to revoke the tokens of those that are gone.
  - {apiGroups: [""], resources: [pods], verbs: [list, watch]}
  {{- end }}
  {{- if .Values.consulResources }}
  # For pods whose services are not named like their own ServiceAccount.
  - {apiGroups: [""], resources: [serviceaccounts], verbs: [get]}
  {{- end }}
  # For the labels that turn on transparent proxies.
  - {apiGroups: [""], resources: [namespaces], verbs: [get]}
  - {nonResourceURLs: [/openid/v1/jwks], verbs: [get]}
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingwebhookconfigurations]
    resourceNames: [{{ $name }}]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $name }}}
subjects: {{- include "operator.subjects" . | nindent 2 }}
---
# Leader election and the webhook's certificate.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- include "operator.metadata" . | nindent 2 }}
rules:
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create]}
  - {apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [{{ $name }}], verbs: [get, update]}
  - {apiGroups: [""], resources: [events], verbs: [create, patch]}
  - {apiGroups: [""], resources: [secrets], resourceNames: [{{ $name }}], verbs: [get, update]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- include "operator.metadata" . | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects: {{- include "operator.subjects" . | nindent 2 }}
{{- range .Values.clusterNamespaces }}
{{- if eq . $.Release.Namespace }}
{{- fail (printf "namespace %q is in clusterNamespaces, and its users could act as the operator; install the operator in its own namespace, such as konsul-system" .) }}
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}-clusters
  namespace: {{ . | quote }}
rules:
  - apiGroups: [""]
    resources: [configmaps, secrets, serviceaccounts, services]
    verbs: [create]
  # By name, because admission policies do not apply to reads.
  - apiGroups: [""]
    resources: [configmaps, secrets, serviceaccounts, services]
    verbs: [get, update, patch, delete]
    {{- with $.Values.clusterNames }}
    resourceNames:
      {{- range $cluster := . }}
      {{- range list "" "-agent" "-secrets" "-server" "-server-join" "-mesh-gateway" "-peering" }}
      - "{{ $cluster }}{{ . }}"
      {{- end }}
      {{- end }}
      {{- range include "operator.peeringSecrets" $ | fromJsonArray }}
      - {{ . | quote }}
      {{- end }}
    {{- end }}
  - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [list, patch, delete]}
  - {apiGroups: [""], resources: [pods], verbs: [list, watch, patch, delete]}
  - {apiGroups: [""], resources: [pods/status], verbs: [patch]}
  - {apiGroups: [""], resources: [pods/eviction], verbs: [create]}
  - {apiGroups: [apps], resources: [statefulsets, daemonsets, deployments], verbs: [get, create, update, patch, delete]}
  - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [get, create, update, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-clusters
  namespace: {{ . | quote }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-clusters}
subjects: {{- include "operator.subjects" $ | nindent 2 }}
{{- end }}
{{- range .Values.injectionNamespaces }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}-injection
  namespace: {{ . | quote }}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-injection
  namespace: {{ . | quote }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-injection}
subjects: {{- include "operator.subjects" $ | nindent 2 }}
{{- end }}
