apiVersion: apps/v1
kind: Deployment
metadata: {{- include "operator.metadata" . | nindent 2 }}
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels: {{- include "operator.labels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "operator.labels" . | nindent 8 }}
    spec:
      serviceAccountName: {{ include "operator.name" . }}
      enableServiceLinks: false
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ . | quote }}
        {{- end }}
      {{- end }}
      nodeSelector: {{- merge (dict) (.Values.nodeSelector | default dict) (dict "kubernetes.io/os" "linux") | toYaml | nindent 8 }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "operator.labels" . | nindent 14 }}
      containers:
        - name: operator
          image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - -name={{ include "operator.name" . }}
            - -namespace={{ .Release.Namespace }}
            - -cluster-namespaces={{ join "," .Values.clusterNamespaces }}
            {{- if .Values.injectionNamespaces }}
            - -list-all-pods=false
            {{- end }}
            {{- /* Only if needed, so that a pinned older image still starts. */}}
            {{- if ne (include "operator.webhookPort" .) "9443" }}
            - -webhook-port={{ .Values.webhookPort }}
            {{- end }}
            {{- if .Values.transparentProxy }}
            - -transparent-proxy
            {{- end }}
            {{- if .Values.consulResources }}
            - -consul-resources
            {{- end }}
            {{- with .Values.gatewayNamespaces }}
            - -gateway-namespaces={{ join "," . }}
            {{- end }}
          {{- with .Values.injectionNamespaces }}
          env:
            - {name: POD_NAMESPACES, value: {{ concat . $.Values.clusterNamespaces | uniq | join " " | quote }}}
          {{- end }}
          ports:
            - {name: metrics, containerPort: 8080}
            - {name: health, containerPort: 8081}
            - {name: webhook, containerPort: {{ include "operator.webhookPort" . }}}
          readinessProbe:
            httpGet: {path: /readyz, port: 8081}
            periodSeconds: 3
            timeoutSeconds: 3
          livenessProbe:
            httpGet: {path: /healthz, port: 8081}
            timeoutSeconds: 5
            failureThreshold: 6
          resources: {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            runAsNonRoot: true
            runAsUser: 100
            runAsGroup: 100
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
            seccompProfile: {type: RuntimeDefault}
