{{- define "highwater.externalType" -}}
{{- (.Values.externalAccess.service).type | default "ClusterIP" -}}
{{- end -}}

{{- define "highwater.externalPort" -}}
{{- (.Values.externalAccess.service).port | default 9094 | int -}}
{{- end -}}

{{/* The HOST:PORT of each pod, separated by spaces. An empty host stands for the pod's machine. */}}
{{- define "highwater.externalAddresses" -}}
{{- $service := .Values.externalAccess.service | default dict -}}
{{- $type := include "highwater.externalType" . -}}
{{- $hosts := .Values.externalAccess.addresses | default list -}}
{{- range $name, $entries := dict "addresses" $hosts "service.nodePorts" $service.nodePorts "service.loadBalancerIPs" $service.loadBalancerIPs "service.loadBalancerAnnotations" $service.loadBalancerAnnotations -}}
{{- if and $entries (lt (len $entries) (int $.Values.nodes)) -}}
{{- fail (printf "externalAccess.%s needs an entry for each of the %d pods, but has %d" $name (int $.Values.nodes) (len $entries)) -}}
{{- end -}}
{{- end -}}
{{- range $hosts -}}
{{- if or (not (regexMatch `^([-.\w]+|\[[0-9A-Fa-f:.]+\])(:[1-9]\d{0,4})?$` .)) (gt (regexFind `:\d+$` . | trimPrefix ":" | atoi) 65535) (regexMatch `^(0\.0\.0\.0|\[::\])` .) -}}
{{- fail (printf "externalAccess.addresses has %q; allowed is HOST or HOST:PORT as a client reaches it, with IPv6 in brackets" .) -}}
{{- end -}}
{{- end -}}
{{- if and (eq $type "NodePort") (not $service.nodePorts) -}}
{{- fail "the type NodePort needs externalAccess.service.nodePorts, because each pod must know the port that it advertises" -}}
{{- end -}}

{{- if not $hosts -}}
{{- if eq $type "ClusterIP" -}}
{{- range until (int .Values.nodes) }}{{ $hosts = append $hosts (printf "localhost:%d" (add 19094 .)) }}{{ end -}}
{{- else if eq $type "NodePort" -}}
{{- range $service.nodePorts }}{{ $hosts = append $hosts "" }}{{ end -}}
{{- else -}}
{{- range $service.loadBalancerIPs }}{{ $hosts = append $hosts (ternary (printf "[%s]" .) . (contains ":" .)) }}{{ end -}}
{{- end -}}
{{- end -}}
{{- if not $hosts -}}
{{- fail "the type LoadBalancer needs externalAccess.addresses or externalAccess.service.loadBalancerIPs, because each pod must know the address that it advertises" -}}
{{- end -}}

{{- $addresses := list -}}
{{- range $pod, $host := $hosts -}}
{{- if regexMatch `:\d+$` $host -}}
{{- $addresses = append $addresses $host -}}
{{- else if ne $type "NodePort" -}}
{{- $addresses = append $addresses (printf "%s:%s" $host (include "highwater.externalPort" $)) -}}
{{- else if lt $pod (len $service.nodePorts) -}}
{{- $addresses = append $addresses (printf "%s:%d" $host (index $service.nodePorts $pod | int)) -}}
{{- end -}}
{{- end -}}
{{- if ne (len (uniq $addresses)) (len $addresses) -}}
{{- fail (printf "each pod needs an address of its own, but externalAccess gives %s" (join ", " $addresses)) -}}
{{- end -}}
{{- join " " $addresses -}}
{{- end -}}

{{/* Those for files/start.sh, and a copy of each variable with which the user sets up the inner listener. */}}
{{- define "highwater.externalVariables" -}}
- {name: CHART_EXTERNAL_ADDRESSES, value: {{ include "highwater.externalAddresses" . | quote }}}
- {name: CHART_HOST_IP, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}
{{- range .Values.env }}
{{- $name := regexReplaceAll `^(KAFKA_(CFG_)?(?i:LISTENER[._]NAME[._]))(?i:CLIENTS)([._])` .name "${1}EXTERNAL${3}" }}
{{- if ne $name .name }}
- {{ set (deepCopy .) "name" $name | toJson }}
{{- end }}
{{- end }}
{{- end -}}
