{{/* Short enough for the names that Kubernetes derives from that of a StatefulSet. A parent chart has the release's own name. */}}
{{- define "highwater.name" -}}
{{- $suffix := ternary (print "-" .Chart.Name) "" (contains "/charts/" .Template.BasePath) -}}
{{- .Values.fullnameOverride | default (print (.Release.Name | trunc (sub 52 (len $suffix) | int) | trimSuffix "-") $suffix) -}}
{{- end -}}

{{- define "highwater.labels" -}}
app.kubernetes.io/name: highwater
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{/* Takes the context and the user's labels. */}}
{{- define "highwater.labelsWith" -}}
{{- include "highwater.labels" (first .) }}
{{- with last . }}
{{ toYaml . }}
{{- end }}
{{- end -}}

{{/* Empty for the default account of the namespace. */}}
{{- define "highwater.serviceAccount" -}}
{{- $account := .Values.serviceAccount | default dict -}}
{{- if $account.name }}{{ $account.name }}{{ else if $account.create }}{{ include "highwater.name" . }}{{ end -}}
{{- end -}}

{{/* The name of the service, and what follows a pod's name in its address. */}}
{{- define "highwater.domain" -}}
{{- include "highwater.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain -}}
{{- end -}}

{{/* 16 bytes in Base64, as Kafka writes them. Hex digits give no character that Kafka would refuse. */}}
{{- define "highwater.clusterId" -}}
{{- $derived := printf "%s/%s" .Release.Namespace .Release.Name | sha256sum | trunc 16 | b64enc | trimAll "=" -}}
{{- .Values.clusterId | default $derived -}}
{{- end -}}

{{/* HTTP has the certificate of the brokers' listener. */}}
{{- define "highwater.scheme" -}}
{{- if .Values.tls.secretName }}https{{ else }}http{{ end -}}
{{- end -}}
