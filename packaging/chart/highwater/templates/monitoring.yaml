{{- $tokenSecret := printf "%s-metrics-token" (include "highwater.name" .) }}
{{- if include "highwater.hasMetricsToken" . }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ quote $tokenSecret }}
  labels:
    {{- include "highwater.labels" . | nindent 4 }}
data:
  {{- /* Where Helm cannot look the old one up, each rendering has a new one. Running nodes follow it. */}}
  token: {{ dig "data" "token" (randAlphaNum 32 | b64enc) (lookup "v1" "Secret" .Release.Namespace $tokenSecret) | quote }}
{{- end }}

{{- if .Values.monitoring.podMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "highwater.name" . | quote }}
  labels:
    {{- include "highwater.labelsWith" (list . .Values.monitoring.labels) | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "highwater.labels" . | nindent 6 }}
  podMetricsEndpoints:
    {{- $endpoint := dict "port" "http" "scheme" (include "highwater.scheme" .) }}
    {{- with .Values.tls.secretName }}
    {{- $authority := dict "secret" (dict "name" . "key" "ca.crt") }}
    {{- $_ := set $endpoint "tlsConfig" (dict "ca" $authority "serverName" (include "highwater.domain" $)) }}
    {{- end }}
    {{- if include "highwater.hasMetricsToken" . }}
    {{- $_ := set $endpoint "authorization" (dict "credentials" (dict "name" $tokenSecret "key" "token")) }}
    {{- end }}
    - {{ merge (deepCopy .Values.monitoring.endpoint) $endpoint | toJson }}
{{- end }}

{{- if .Values.monitoring.alerts }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "highwater.name" . | quote }}
  labels:
    {{- include "highwater.labelsWith" (list . .Values.monitoring.labels) | nindent 4 }}
spec:
  {{- .Files.Get "files/alerts.yml" | nindent 2 }}
  {{- if .Values.monitoring.podMonitor }}
    # The rules above know a cluster only by its series. If no pod has an address, there are none.
    - name: highwater-pods
      rules:
        - alert: BrokerMissing
          expr: absent(up{namespace="{{ .Release.Namespace }}",pod=~"{{ include "highwater.name" . }}-[0-9]+"})
          for: 5m
          labels: {severity: page, namespace: {{ quote .Release.Namespace }}, statefulset: {{ include "highwater.name" . | quote }}}
          annotations:
            summary: "No pod of {{ .Release.Namespace }}/{{ include "highwater.name" . }} is known to Prometheus"
            description: "For five minutes, no pod has had an address, or Prometheus has not selected the PodMonitor."
            runbook: "kubectl describe pod says why a pod is not scheduled. If the pods run, check monitoring.labels."
  {{- end }}
{{- end }}

{{- if .Values.monitoring.dashboards }}
{{- range $path, $_ := .Files.Glob "files/dashboards/*.json" }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "highwater.name" $ }}-dashboard-{{ base $path | trimSuffix ".json" }}
  labels:
    {{- include "highwater.labelsWith" (list $ $.Values.monitoring.labels) | nindent 4 }}
    grafana_dashboard: "1"
data:
  highwater-{{ base $path }}: {{ $.Files.Get $path | toJson }}
{{- end }}
{{- end }}
