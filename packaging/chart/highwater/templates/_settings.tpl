{{/* The settings that all nodes share. files/start.sh adds those of one pod. */}}
{{- define "highwater.settings" -}}
{{- $protocol := printf "%s%s" (ternary "SASL_" "" (not (empty .Values.logins.secretName))) (ternary "SSL" "PLAINTEXT" (not (empty .Values.tls.secretName))) -}}
{{- $replicas := min 3 .Values.controllers -}}
{{- $inSync := ternary 2 1 (eq $replicas 3) -}}
{{- $voters := list -}}
{{- range until (int .Values.controllers) -}}
{{- $voters = append $voters (printf "%d@%s-%d.%s:9093" . (include "highwater.name" $) . (include "highwater.domain" $)) -}}
{{- end -}}
controller.quorum.voters={{ join "," $voters }}
controller.listener.names=CONTROLLER
inter.broker.listener.name=CLIENTS
listener.security.protocol.map=CLIENTS:{{ $protocol }},CONTROLLER:{{ $protocol }}
# The root of a volume can have a folder lost+found.
log.dirs=/var/lib/kafka/data/logs
default.replication.factor={{ $replicas }}
min.insync.replicas={{ $inSync }}
offsets.topic.replication.factor={{ $replicas }}
transaction.state.log.replication.factor={{ $replicas }}
transaction.state.log.min.isr={{ $inSync }}
share.coordinator.state.topic.replication.factor={{ $replicas }}
share.coordinator.state.topic.min.isr={{ $inSync }}
{{- if .Values.tls.secretName }}
config.providers=dir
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
super.users=User:node
{{- end }}
{{- range $name, $value := .Values.settings }}
{{- /* Helm reads all numbers as floats, and would print a large one with an exponent. */}}
{{- if and (kindIs "float64" $value) (eq (floor $value) $value) }}{{ $value = int64 $value }}{{ end }}
{{ $name }}={{ $value | toString | replace "\\" "\\\\" | replace "\n" "\\n" }}
{{- end }}
{{- end -}}
