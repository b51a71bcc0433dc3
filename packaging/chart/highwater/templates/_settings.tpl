{{/* The settings that all nodes share. files/start.sh adds those of one pod. */}}
{{- define "highwater.settings" -}}
{{- $protocol := printf "%s%s" (ternary "SASL_" "" (not (empty .Values.logins.secretName))) (ternary "SSL" "PLAINTEXT" (not (empty .Values.tls.secretName))) -}}
{{- $replicas := min 3 .Values.nodes -}}
{{- $inSync := ternary 2 1 (eq $replicas 3) -}}
{{- $own := .Values.settings | default dict -}}
{{- $isExternal := (.Values.externalAccess).enabled -}}
{{- $voters := list -}}
{{- range until (int .Values.controllers) -}}
{{- $voters = append $voters (printf "%d@%s-%d.%s:9093" . (include "highwater.name" $) . (include "highwater.domain" $)) -}}
{{- end -}}
controller.quorum.voters={{ join "," $voters }}
controller.listener.names=CONTROLLER
inter.broker.listener.name=CLIENTS
listener.security.protocol.map=CLIENTS:{{ $protocol }},CONTROLLER:{{ $protocol }}{{ if $isExternal }},EXTERNAL:{{ $protocol }}{{ end }}
# The root of a volume can have a folder lost+found.
log.dirs=/var/lib/kafka/data/logs
# A node without a quorum stays up, so that pods with empty volumes find it and begin no second cluster.
initial.broker.registration.timeout.ms=2147483647
default.replication.factor={{ $replicas }}
min.insync.replicas={{ $inSync }}
offsets.topic.replication.factor={{ $replicas }}
transaction.state.log.replication.factor={{ $replicas }}
transaction.state.log.min.isr={{ $inSync }}
share.coordinator.state.topic.replication.factor={{ $replicas }}
share.coordinator.state.topic.min.isr={{ $inSync }}
{{- if .Values.tls.secretName }}
config.providers={{ append (include "highwater.value" (list "config.providers" $own) | splitList ",") "dir" | compact | uniq | join "," }}
config.providers.dir.param.allowed.paths=/etc/highwater/tls
{{- $own = omit $own "config.providers" }}
config.providers.dir.class=org.apache.kafka.common.config.provider.DirectoryConfigProvider
ssl.keystore.type=PEM
ssl.keystore.certificate.chain=${dir:/etc/highwater/tls:tls.crt}
ssl.keystore.key=${dir:/etc/highwater/tls:tls.key}
ssl.truststore.type=PEM
ssl.truststore.certificates=${dir:/etc/highwater/tls:ca.crt}
listener.name.controller.ssl.client.auth=required
{{- end }}
{{- if .Values.logins.secretName }}
sasl.enabled.mechanisms=PLAIN
sasl.mechanism.inter.broker.protocol=PLAIN
sasl.mechanism.controller.protocol=PLAIN
super.users={{ append (include "highwater.value" (list "super.users" $own) | splitList ";") "User:node" | compact | uniq | join ";" }}
{{- $own = omit $own "super.users" }}
{{- end }}
{{- if include "highwater.hasMetricsToken" . }}
highwater.http.metrics.token.file=/etc/highwater/metrics/token
{{- end }}
{{- if (.Values.backup).store }}
highwater.backup.store={{ include "highwater.value" (list "store" .Values.backup) }}
highwater.backup.keep={{ int .Values.backup.keep }}
{{- end }}
{{- range $name, $value := $own }}
{{- if not (kindIs "invalid" $value) }}
{{ $name }}={{ include "highwater.value" (list $name $own) }}
{{- if and $isExternal (hasPrefix "listener.name.clients." $name) }}
listener.name.external.{{ trimPrefix "listener.name.clients." $name }}={{ include "highwater.value" (list $name $own) }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{/* Not empty if the chart makes a token for the PodMonitor: the pods may need a login, and the user gives none. */}}
{{- define "highwater.hasMetricsToken" -}}
{{- $given := include "highwater.given" . | fromJson -}}
{{- $isSecured := or .Values.tls.secretName .Values.logins.secretName (pick $given "listener.security.protocol.map" "authorizer.class.name" "highwater.http.login.required") -}}
{{- $hasOwn := or (pick (.Values.monitoring.endpoint | default dict) "basicAuth" "authorization" "bearerTokenSecret" "oauth2") (hasKey $given "highwater.http.metrics.token.file") -}}
{{- if and .Values.monitoring.podMonitor $isSecured (not $hasOwn) }}yes{{ end -}}
{{- end -}}

{{/* As JSON: the settings that the user gives, also as variables, by name. A value from valueFrom is empty. */}}
{{- define "highwater.given" -}}
{{- $given := dict -}}
{{- range $name, $value := .Values.settings -}}
{{- if not (kindIs "invalid" $value) }}{{ $_ := set $given $name $value }}{{ end -}}
{{- end -}}
{{- range .Values.env -}}
{{- if hasPrefix "KAFKA_" .name -}}
{{- $_ := set $given (.name | trimPrefix "KAFKA_" | trimPrefix "CFG_" | lower | replace "_" ".") (.value | default "") -}}
{{- end -}}
{{- end -}}
{{- toJson $given -}}
{{- end -}}

{{/* Takes a name and the user's settings, and gives its value as a properties file has it. */}}
{{- define "highwater.value" -}}
{{- $name := first . -}}
{{- $value := get (last .) $name -}}
{{- if kindIs "map" $value -}}
{{- fail (printf "settings.%s is a map: a setting's whole name is one key, so --set needs a backslash before each of its dots" $name) -}}
{{- else if kindIs "slice" $value -}}
{{- $value = join (ternary ";" "," (eq $name "super.users")) $value -}}
{{- else if kindIs "invalid" $value -}}
{{- $value = "" -}}
{{- else if kindIs "float64" $value -}}
{{- /* Helm reads all numbers as floats, which are exact below 2^53, and would print a large one with an exponent. */ -}}
{{- if ge (maxf $value (mulf $value -1)) 9007199254740992.0 -}}
{{- fail (printf "the setting %s is too large a number for Helm: put it in quotes" $name) -}}
{{- else if eq (floor $value) $value -}}
{{- $value = int64 $value -}}
{{- end -}}
{{- end -}}
{{- $text := $value | toString | replace "\\" "\\\\" | replace "\n" "\\n" -}}
{{- range regexFindAll "[^[:ascii:]]" $text -1 -}}
{{- $escape := printf "%+q" . | trimAll "\"" -}}
{{- if hasPrefix "\\U" $escape -}}
{{- $beyond := sub ($escape | replace "\\U" "0x" | int) 0x10000 -}}
{{- $escape = printf "\\u%04x\\u%04x" (add 0xd800 (div $beyond 0x400)) (add 0xdc00 (mod $beyond 0x400)) -}}
{{- end -}}
{{- $text = replace . $escape $text -}}
{{- end -}}
{{- $text -}}
{{- end -}}
