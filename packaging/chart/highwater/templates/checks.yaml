{{- if or (lt (int .Values.controllers) 1) (lt (int .Values.nodes) (int .Values.controllers)) }}
{{- fail "controllers must be from 1 to the number of nodes; for a single node, set both to 1" }}
{{- end }}
{{- with lookup "v1" "ConfigMap" .Release.Namespace (include "highwater.name" .) }}
{{- $installed := dig "metadata" "annotations" "highwater.io/controllers" "" . }}
{{- if and $installed (ne (int $installed) (int $.Values.controllers)) }}
{{- fail (printf "controllers must stay %s: the voters of the quorum are fixed" $installed) }}
{{- end }}
{{- end }}
