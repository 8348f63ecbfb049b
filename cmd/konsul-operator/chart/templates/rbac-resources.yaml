# For KVConfig, ServiceEntry, ACLPolicy and ServiceIntentions, and for the Service sync.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "operator.name" . }}-resources
rules:
  - apiGroups: [konsul.io]
    resources: [kvconfigs, serviceentries, aclpolicies, serviceintentions]
    verbs: [list, watch, patch]
  - apiGroups: [konsul.io]
    resources: [kvconfigs/status, serviceentries/status, aclpolicies/status, serviceintentions/status]
    verbs: [update]
  {{- if .Values.consulResources }}
  {{- range $plural, $kind := include "operator.consulKinds" . | fromYaml }}
  - {apiGroups: [consul.hashicorp.com], resources: [{{ $plural }}], verbs: [list, watch, patch]}
  - {apiGroups: [consul.hashicorp.com], resources: [{{ $plural }}/status], verbs: [update]}
  {{- end }}
  {{- end }}
  - apiGroups: [""]
    resources: [services]
    verbs: [list, watch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list, watch]
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ include "operator.name" . }}-resources
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ include "operator.name" . }}-resources
subjects:
  - kind: ServiceAccount
    name: {{ include "operator.name" . }}
    namespace: {{ .Release.Namespace }}
