{{- if .Values.gatewayNamespaces }}
{{- $name := include "operator.name" . }}
{{- range .Values.consulResources | default false | ternary (list "konsul" "consul") (list "konsul") }}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata:
  name: {{ . }}
spec:
  controllerName: konsul.io/gateway-controller
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}-gateways
rules:
  - apiGroups: [gateway.networking.k8s.io]
    resources: [gatewayclasses, gateways, httproutes, tcproutes, referencegrants]
    verbs: [list, watch]
  - apiGroups: [gateway.networking.k8s.io]
    resources: [gatewayclasses/status, gateways/status, httproutes/status, tcproutes/status]
    verbs: [update]
  # For the finalizer.
  - {apiGroups: [gateway.networking.k8s.io], resources: [gateways], verbs: [patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}-gateways
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $name }}-gateways}
subjects: {{- include "operator.subjects" . | nindent 2 }}
{{- range .Values.gatewayNamespaces }}
{{- if eq . $.Release.Namespace }}
{{- fail (printf "namespace %q is in gatewayNamespaces, and its users could act as the operator; install the operator in its own namespace" .) }}
{{- end }}
---
# admission-policy.yaml narrows the write permissions.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}-gateways
  namespace: {{ . | quote }}
rules:
  - {apiGroups: [""], resources: [secrets], verbs: [get]}
  - {apiGroups: [""], resources: [serviceaccounts, services], verbs: [get, create, update, patch, delete]}
  - {apiGroups: [apps], resources: [deployments], verbs: [get, create, update, patch, delete]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-gateways
  namespace: {{ . | quote }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-gateways}
subjects: {{- include "operator.subjects" $ | nindent 2 }}
{{- end }}
{{- end }}
