{{- if not (regexMatch "^[a-z][-a-z0-9]*$" .Release.Name) }}
{{- fail "the release's name becomes that of a Service, so it must begin with a letter and have no dot" }}
{{- end }}
{{- $controllers := int .Values.controllers }}
{{- if or (ne (mod $controllers 2) 1) (lt (int .Values.nodes) $controllers) }}
{{- fail "controllers must be an odd number from 1 to the number of nodes; for a single node, set both to 1" }}
{{- end }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (include "highwater.name" .) }}
{{- $installed := dig "metadata" "annotations" "highwater.io/controllers" "" . }}
{{- if and $installed (ne (int $installed) $controllers) }}
{{- fail (printf "controllers must stay %s: the voters of the quorum are fixed" $installed) }}
{{- end }}
{{- end }}
{{- $settings := .Values.settings | default dict }}
{{- range list "node.id" "process.roles" "listeners" "advertised.listeners" }}
{{- if hasKey $settings . }}
{{- fail (printf "the setting %s differs from pod to pod, so only the chart can set it" .) }}
{{- end }}
{{- end }}
{{- $variables := list }}
{{- range .Values.env }}{{ $variables = append $variables .name }}{{ end }}
{{- range list "log.dirs" "log.dir" "metadata.log.dir" }}
{{- if or (hasKey $settings .) (has (printf "KAFKA_%s" . | upper | replace "." "_") $variables) }}
{{- fail (printf "only the chart can set %s: anywhere but on a pod's volume, the data would end with the pod" .) }}
{{- end }}
{{- end }}
{{- if or (hasKey $settings "highwater.http.port") (has "KAFKA_HIGHWATER_HTTP_PORT" $variables) }}
{{- fail "only the chart can set highwater.http.port: the probes and the Service use 9404" }}
{{- end }}
{{- if and (get $settings "authorizer.class.name") (not .Values.logins.secretName) (not (get $settings "super.users")) }}
{{- fail "an authorizer would lock out the nodes: set logins.secretName, or name them in the setting super.users" }}
{{- end }}
