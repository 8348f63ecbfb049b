{{- if .Values.consulResources }}
# Not in crds/, because they conflict with an installed consul-k8s. Konsul validates the specs.
{{- range $plural, $kind := include "operator.consulKinds" . | fromYaml }}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: {{ $plural }}.consul.hashicorp.com
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
spec:
  group: consul.hashicorp.com
  names: {kind: {{ $kind }}, plural: {{ $plural }}, categories: [konsul]}
  scope: Namespaced
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status'}
        - {name: Status, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].message'}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            status: {type: object, x-kubernetes-preserve-unknown-fields: true, default: {observedGeneration: -1}}
            spec:
              type: object
              x-kubernetes-preserve-unknown-fields: true
          {{- if eq $kind "ServiceIntentions" }}
              required: [destination]
              properties:
                destination:
                  type: object
                  required: [name]
                  properties: {name: {type: string, minLength: 1}, namespace: {type: string}}
          required: [spec]
          {{- end }}
{{- end }}
{{- end }}
