{{- $name := include "operator.name" . }}
apiVersion: v1
kind: Service
metadata: {{- include "operator.metadata" . | nindent 2 }}
spec:
  selector: {{- include "operator.labels" . | nindent 4 }}
  ports:
    - {name: webhook, port: 9443, targetPort: webhook}
    - {name: metrics, port: 8080}
---
# The operator fills in this Secret and the caBundle below. Upgrades keep fields that are not rendered.
apiVersion: v1
kind: Secret
metadata: {{- include "operator.metadata" . | nindent 2 }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: {{ $name }}
webhooks:
  - name: inject.konsul.io
    admissionReviewVersions: [v1]
    sideEffects: None
    clientConfig:
      service: {name: {{ $name }}, namespace: {{ .Release.Namespace | quote }}, port: 9443, path: /inject}
    rules:
      - {apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [CREATE], scope: Namespaced}
    # An annotated pod must not start without its sidecars. Other pods never depend on the operator.
    failurePolicy: Fail
    matchConditions:
      - name: annotated
        expression: >-
          has(object.metadata.annotations) && ('konsul.io/inject' in object.metadata.annotations ?
          object.metadata.annotations['konsul.io/inject'] != 'false' :
          {{- if .Values.consulResources }}
          object.metadata.annotations[?'consul.hashicorp.com/connect-inject'].orValue('') != 'false' &&
          object.metadata.annotations.exists(k, k.startsWith('consul.hashicorp.com/')))
          {{- else }} false)
          {{- end }}
    namespaceSelector:
      matchExpressions:
        - {key: kubernetes.io/metadata.name, operator: NotIn, values: [kube-system]}
        {{- with .Values.injectionNamespaces }}
        - {key: kubernetes.io/metadata.name, operator: In, values: {{ concat . $.Values.clusterNamespaces | uniq | toJson }}}
        {{- end }}
    objectSelector:
      matchExpressions:
        - {key: app.kubernetes.io/name, operator: NotIn, values: [konsul-operator]}
