{{- /* The release's name as a Service name, with "-operator" so that a KonsulCluster can share it. */}}
{{- define "operator.name" -}}
{{- $name := .Release.Name | replace "." "-" | trimSuffix "-operator" }}
{{- if regexMatch "^[0-9]" $name }}{{ $name = printf "konsul-%s" $name }}{{ end }}
{{- $name | trunc 50 | trimSuffix "-" }}-operator
{{- end }}

{{- define "operator.labels" -}}
app.kubernetes.io/name: konsul-operator
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "operator.metadata" -}}
name: {{ include "operator.name" . }}
namespace: {{ .Release.Namespace | quote }}
labels: {{- include "operator.labels" . | nindent 2 }}
{{- end }}

{{- define "operator.subjects" -}}
- {kind: ServiceAccount, name: {{ include "operator.name" . }}, namespace: {{ .Release.Namespace | quote }}}
{{- end }}

{{- /* `helm upgrade --reuse-values` does not see new defaults in values.yaml. */}}
{{- define "operator.webhookPort" -}}
{{ .Values.webhookPort | default 9443 }}
{{- end }}

{{- /* A JSON list. */}}
{{- define "operator.peeringSecrets" -}}
{{ .Values.consulResources | default false | ternary (.Values.peeringSecrets | default (list "peering-token")) list | toJson }}
{{- end }}

{{- /* CEL for (list PATH FIELD...): an update changes nothing at PATH except these fields. */}}
{{- define "operator.sameExcept" -}}
{{- $path := first . -}}
[object.{{ $path }}, oldObject.{{ $path }}].all(side, side.all(k, k in {{ toJson (rest .) }} || object.{{ $path }}[?k] == oldObject.{{ $path }}[?k]))
{{- end }}

{{- define "operator.consulKinds" -}}
{meshes: Mesh, proxydefaults: ProxyDefaults, servicedefaults: ServiceDefaults, serviceresolvers: ServiceResolver,
 servicesplitters: ServiceSplitter, servicerouters: ServiceRouter, serviceintentions: ServiceIntentions,
 ingressgateways: IngressGateway, terminatinggateways: TerminatingGateway, exportedservices: ExportedServices,
 jwtproviders: JWTProvider, peeringacceptors: PeeringAcceptor, peeringdialers: PeeringDialer}
{{- end }}
