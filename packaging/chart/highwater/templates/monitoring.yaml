{{- define "highwater.monitoringLabels" -}}
{{- include "highwater.labels" . }}
{{- with .Values.monitoring.labels }}
{{ toYaml . }}
{{- end }}
{{- end -}}

{{- if .Values.monitoring.podMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "highwater.name" . | quote }}
  labels:
    {{- include "highwater.monitoringLabels" . | nindent 4 }}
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
    - {{ merge (deepCopy .Values.monitoring.endpoint) $endpoint | toJson }}
{{- end }}

{{- if .Values.monitoring.alerts }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "highwater.name" . | quote }}
  labels:
    {{- include "highwater.monitoringLabels" . | nindent 4 }}
spec:
  {{- .Files.Get "files/alerts.yml" | nindent 2 }}
{{- end }}

{{- if .Values.monitoring.dashboards }}
{{- range $path, $_ := .Files.Glob "files/dashboards/*.json" }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "highwater.name" $ }}-dashboard-{{ base $path | trimSuffix ".json" }}
  labels:
    {{- include "highwater.monitoringLabels" $ | nindent 4 }}
    grafana_dashboard: "1"
data:
  highwater-{{ base $path }}: {{ $.Files.Get $path | toJson }}
{{- end }}
{{- end }}
