{{- if not (regexMatch "^[a-z][-a-z0-9]*$" (.Values.fullnameOverride | default .Release.Name)) }}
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
{{- else }}
{{- if .Release.IsUpgrade }}
{{- range (lookup "apps/v1" "StatefulSet" .Release.Namespace "").items }}
{{- if deepEqual .spec.selector.matchLabels (include "highwater.labels" $ | fromYaml) }}
{{- fail (printf "the name must stay %s: with another fullnameOverride, the pods would get new, empty volumes" .metadata.name) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- if gt (len (.Values.apply | default "")) 200000 }}
{{- fail "apply has more than 200,000 bytes, which do not fit into a pod's annotations; mount the file with extraVolumes, and name it in the variable HIGHWATER_APPLY" }}
{{- end }}
{{- $settings := .Values.settings | default dict }}
{{- $variables := dict }}
{{- range .Values.env }}{{ $_ := set $variables .name (.value | default "") }}{{ end }}

{{- /* The settings that only the chart can set, with the reason. The pods would ignore most of them. */}}
{{- $own := dict "highwater.http.port" "the probes and the Service use 9404" }}
{{- range list "node.id" "process.roles" "listeners" "advertised.listeners" }}
{{- $_ := set $own . "it differs from pod to pod" }}
{{- end }}
{{- range list "log.dirs" "log.dir" "metadata.log.dir" }}
{{- $_ := set $own . "anywhere but on a pod's volume, the data would end with the pod" }}
{{- end }}
{{- range list "highwater.cluster.id" "cluster.id" "kraft.cluster.id" }}
{{- $_ := set $own . "remove it; only a new installation may choose its id, with the value clusterId" }}
{{- end }}
{{- if .Values.logins.secretName }}
{{- range list "clients" "controller" }}
{{- $_ := set $own (printf "listener.name.%s.plain.sasl.jaas.config" .) "the users are those of logins.secretName" }}
{{- end }}
{{- end }}
{{- range $name, $reason := $own }}
{{- if or (hasKey $settings $name) (hasKey $variables (printf "KAFKA_%s" $name | upper | replace "." "_")) }}
{{- fail (printf "only the chart can set %s: %s" $name $reason) }}
{{- end }}
{{- end }}
{{- range list "BROKER_ID" "CFG_BROKER_ID" "CFG_CLUSTER_ID" "CFG_KRAFT_CLUSTER_ID" "CFG_HIGHWATER_CLUSTER_ID" }}
{{- if hasKey $variables (print "KAFKA_" .) }}
{{- fail (printf "only the chart can set the ids: remove the variable KAFKA_%s" .) }}
{{- end }}
{{- end }}
{{- range list "access.key.id" "secret.access.key" }}
{{- if and ($.Values.backup).secretName (hasKey $settings (print "highwater.backup.config.storage.aws." .)) }}
{{- fail (printf "only the chart can set highwater.backup.config.storage.aws.%s: backup.secretName has the keys" .) }}
{{- end }}
{{- end }}
{{- /* With a variable, a pod may listen on IPv6, or only on its own address. */}}
{{- $hosts := list (get $variables "KAFKA_HIGHWATER_HTTP_HOST") (get $variables "KAFKA_CFG_HIGHWATER_HTTP_HOST") | join " " }}
{{- if or (ne (get $settings "highwater.http.host" | default "0.0.0.0" | toString) "0.0.0.0") (regexMatch `(^| )(localhost|127\.|\[?::1\]?( |$))` $hosts) }}
{{- fail "only the chart can set highwater.http.host: the probes and the other nodes ask the pod's address. Protect that port with logins, highwater.http.token or a NetworkPolicy" }}
{{- end }}
{{- if and (get $settings "authorizer.class.name") (not .Values.logins.secretName) (not (get $settings "super.users")) }}
{{- fail "an authorizer would lock out the nodes: set logins.secretName, or name them in the setting super.users" }}
{{- end }}

{{- if and (.Values.rackAwareness).enabled (hasKey (include "highwater.given" . | fromJson) "broker.rack") }}
{{- fail "rackAwareness gives each pod its own broker.rack: remove that setting" }}
{{- end }}
{{- if and (.Values.serviceAccount).annotations (not .Values.serviceAccount.create) }}
{{- fail "serviceAccount.annotations needs serviceAccount.create: the chart does not change an existing account" }}
{{- end }}
{{- $security := merge (deepCopy (.Values.containerSecurityContext | default dict)) (.Values.podSecurityContext | default dict) }}
{{- if and (eq (toString $security.runAsUser) "0") $security.runAsNonRoot (ne (toString (.Values.containerSecurityContext).runAsNonRoot) "false") }}
{{- fail "runAsUser is 0, so runAsNonRoot would keep the pods from starting" }}
{{- end }}

{{- $labels := dict "podLabels" .Values.podLabels "backup.podLabels" (.Values.backup).podLabels "service.labels" (.Values.service).labels "externalAccess.service.labels" ((.Values.externalAccess).service).labels }}
{{- range $value, $given := $labels }}
{{- range $label, $_ := include "highwater.labels" $ | fromYaml }}
{{- if hasKey ($given | default dict) $label }}
{{- fail (printf "%s cannot have %s: the chart finds its objects by that label" $value $label) }}
{{- end }}
{{- end }}
{{- end }}
{{- if and (.Values.rackAwareness).enabled (hasKey (.Values.podLabels | default dict) "topology.kubernetes.io/zone") }}
{{- fail "podLabels cannot have topology.kubernetes.io/zone: with rackAwareness, all pods would be in one rack" }}
{{- end }}
{{- range $annotation := keys (.Values.podAnnotations | default dict) ((.Values.backup).podAnnotations | default dict) }}
{{- if hasPrefix "highwater.io/" $annotation }}
{{- fail (printf "podAnnotations cannot have %s: the chart keeps its files under that prefix" $annotation) }}
{{- end }}
{{- end }}

{{- $volumes := list }}
{{- range .Values.extraVolumes }}
{{- if has .name (concat $volumes (list "data" "settings" "tmp" "tls" "logins" "metrics-token")) }}
{{- fail (printf "extraVolumes: the name %s is taken" .name) }}
{{- end }}
{{- $volumes = append $volumes .name }}
{{- end }}
{{- range $mount := .Values.extraVolumeMounts }}
{{- if not (has $mount.name $volumes) }}
{{- fail (printf "extraVolumeMounts: extraVolumes has no volume %s" $mount.name) }}
{{- end }}
{{- $path := print (clean $mount.mountPath) "/" }}
{{- range list "/var/lib/kafka/data" "/mnt/shared/config" "/etc/highwater/tls" "/etc/highwater/logins" }}
{{- if hasPrefix (print . "/") $path }}
{{- fail (printf "extraVolumeMounts: only the chart can mount in %s" .) }}
{{- end }}
{{- end }}
{{- if eq $path "/tmp/" }}
{{- fail "extraVolumeMounts: only the chart can mount /tmp" }}
{{- end }}
{{- end }}

{{- if (.Values.externalAccess).enabled }}
{{- $given := include "highwater.given" . | fromJson }}
{{- $service := .Values.externalAccess.service | default dict }}
{{- $type := include "highwater.externalType" . }}
{{- range $name, $_ := $given }}
{{- if or (eq $name "listener.security.protocol.map") (hasPrefix "listener.name.external." $name) }}
{{- fail (printf "with externalAccess, only the chart can set %s: that listener has the security of the listener CLIENTS" $name) }}
{{- end }}
{{- end }}
{{- $clientAuth := get $given (ternary "listener.name.clients.ssl.client.auth" "ssl.client.auth" (hasKey $given "listener.name.clients.ssl.client.auth")) }}
{{- $isSecured := and .Values.tls.secretName (or .Values.logins.secretName (eq (toString $clientAuth) "required")) }}
{{- $entrance := "" }}
{{- range .Values.externalAccess.addresses }}
{{- if not (regexMatch `^(localhost|127(\.\d+){3}|\[::1\])(:\d+)?$` .) }}{{ $entrance = print "a gateway at " . }}{{ end }}
{{- end }}
{{- if ne $type "ClusterIP" }}{{ $entrance = print "a " $type }}{{ end }}
{{- if and $entrance (not $isSecured) (not .Values.externalAccess.allowInsecure) }}
{{- fail (printf "%s would open the cluster to all who reach it: set tls.secretName and logins.secretName, or externalAccess.allowInsecure" $entrance) }}
{{- end }}
{{- range $name, $value := $service }}
{{- if and $value (or (and (hasPrefix "loadBalancer" $name) (ne $type "LoadBalancer")) (and (has $name (list "nodePorts" "externalTrafficPolicy")) (eq $type "ClusterIP"))) }}
{{- fail (printf "externalAccess.service.%s does not go with the type %s" $name $type) }}
{{- end }}
{{- end }}
{{- if gt (len (printf "%s-%d-external" (include "highwater.name" .) (sub .Values.nodes 1))) 63 }}
{{- fail "the release's name is too long for the Services of externalAccess" }}
{{- end }}
{{- end }}

{{- $backup := .Values.backup | default dict }}
{{- range list "secretName" "keep" "restore" }}
{{- if and (get $backup .) (not $backup.store) }}
{{- fail (printf "backup.%s needs backup.store" .) }}
{{- end }}
{{- end }}
{{- with $backup.store }}
{{- range list "store" "keep" }}
{{- if hasKey (include "highwater.given" $ | fromJson) (print "highwater.backup." .) }}
{{- fail (printf "backup.%s gives the setting highwater.backup.%s: remove that setting" . .) }}
{{- end }}
{{- end }}
{{- if hasPrefix "file:/" . }}
{{- $path := print (trimPrefix "file:" . | clean) "/" }}
{{- $isShared := false }}
{{- range $mount := $.Values.extraVolumeMounts }}
{{- range $.Values.extraVolumes }}
{{- if and (eq .name $mount.name) (hasPrefix (print (clean $mount.mountPath) "/") $path) (not (hasKey . "emptyDir")) (not (hasKey . "ephemeral")) }}
{{- $isShared = true }}
{{- end }}
{{- end }}
{{- end }}
{{- if not $isShared }}
{{- fail "backup.store is a directory, so it must be in one of extraVolumeMounts, on a volume that all pods share" }}
{{- end }}
{{- if $backup.secretName }}
{{- fail "backup.secretName is for a bucket, but backup.store is a directory" }}
{{- end }}
{{- else if not (regexMatch `^s3://[A-Za-z0-9][-.\w]+[A-Za-z0-9]([/?].*)?$` .) }}
{{- fail "backup.store must be s3://BUCKET/PREFIX or file:/PATH; a server is given as ?endpoint=https://HOST:PORT" }}
{{- end }}
{{- end }}
{{- if and $backup.schedule (not (regexMatch `^(@\w.*|\S+( +\S+){4})$` $backup.schedule)) }}
{{- fail "backup.schedule must have the five fields of cron, such as \"0 2 * * *\", or be a word such as @daily" }}
{{- end }}
{{- with $backup.restore }}
{{- if not (regexMatch `^\d{8}T\d{6}Z-\w+$` .) }}
{{- fail "backup.restore must be an id that highwater backup list prints, so that all pods restore the same backup" }}
{{- end }}
{{- if not $.Values.clusterId }}
{{- fail "backup.restore needs a clusterId that is not the original's: kafka-storage.sh random-uuid makes one" }}
{{- end }}
{{- if $.Release.IsUpgrade }}
{{- fail "backup.restore is only for helm install: in an upgrade it would stop the nodes" }}
{{- end }}
{{- end }}
