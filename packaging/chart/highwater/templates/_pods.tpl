{{/* What the pods of the nodes and those of backups share. */}}

{{- define "highwater.image" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
{{- end -}}

{{/* With --reuse-values, a release of an older chart lacks the newer values. So their defaults are here too. */}}
{{- define "highwater.podSecurity" -}}
{{- include "highwater.withoutEmpty" (.Values.podSecurityContext | default (dict "runAsNonRoot" true "runAsUser" 1000 "runAsGroup" 1000 "fsGroup" 1000 "fsGroupChangePolicy" "OnRootMismatch" "seccompProfile" (dict "type" "RuntimeDefault"))) -}}
{{- end -}}

{{- define "highwater.containerSecurity" -}}
{{- include "highwater.withoutEmpty" (.Values.containerSecurityContext | default (dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")))) -}}
{{- end -}}

{{/* A map as JSON. An empty string removes a field. Helm 4.2 ignores a null in the values.yaml of a parent chart. */}}
{{- define "highwater.withoutEmpty" -}}
{{- $map := . -}}
{{- range $field, $value := . }}{{ if eq (toString $value) "" }}{{ $map = omit $map $field }}{{ end }}{{ end -}}
{{- toJson $map -}}
{{- end -}}
