# shellcheck shell=bash disable=SC2154,SC2016
# What the chart makes of its values, and which it refuses. Only check_objects needs an API server.

render() { helm template kafka "$chart" --values /dev/stdin "${@:2}" <<< "$1"; } # VALUES OPTION...
secrets='tls: {secretName: a}, logins: {secretName: b}'

# Prints each object of the YAML on standard input as a line of JSON. Helm is the only reader of YAML here.
as_json() {
    mkdir -p reader/templates
    echo '{apiVersion: v2, name: reader, version: 1.0.0}' > reader/Chart.yaml
    printf '%s\n' '{{ range regexSplit "(?m)^---$" .Values.text -1 }}{{ with fromYaml . }}' --- '{{ toJson . }}' '{{ end }}{{ end }}' \
        > reader/templates/objects.yaml
    helm template reader --set-file text=/dev/stdin | grep '^{'
}
pod_of() { render "{$1}" | as_json | jq -c "select(.kind == \"StatefulSet\").spec.template | $2"; } # VALUES FILTER

refuses() { check "refused: $2" fails_with "$1" render "{$2}"; } # REASON VALUES
outside() { echo "$secrets, externalAccess: {enabled: true, $1}"; } # VALUES

# Each variable that the chart gives a node would override the setting of that name.
refuses_what_it_overrides() {
    local variable setting values="$secrets, externalAccess: {enabled: true}, rackAwareness: {enabled: true}"
    values+=', backup: {store: "s3://bucket", secretName: a}'
    render "{$values}" | grep -oE '\bKAFKA_[A-Z_]+' | sort -u > overriding && grep -qx KAFKA_NODE_ID overriding || return
    while read -r variable; do
        setting=$(tr A-Z_ a-z. <<< "${variable#KAFKA_}")
        fails_with "$setting" render "{$values, settings: {$setting: a}}" || return
        # The user's variables come after those of the pod, but before those of its start script.
        [[ $variable == KAFKA_HIGHWATER_BACKUP_* ]] ||
            fails_with "$setting" render "{$values, env: [{name: $variable, value: a}]}" || return
    done < overriding
}

# The PodMonitor and the pods take the token from the same Secret.
scrapes_with_token() { # VALUES
    render "{$1, monitoring: {podMonitor: true}}" | as_json | jq -es '
        (.[] | select(.kind == "Secret" and (.data.token | length) > 30).metadata.name) as $secret
        | (.[] | select(.kind == "StatefulSet").spec.template) as $pod
        | ($pod.spec.volumes[] | select(.secret.secretName == $secret).name) as $volume
        | ($pod.spec.containers[0].volumeMounts[] | select(.name == $volume).mountPath) as $folder
        | ($pod.metadata.annotations["highwater.io/server.properties"] | contains("metrics.token.file=\($folder)/token"))
          and any(.[]; .spec.podMetricsEndpoints[0].authorization.credentials == {name: $secret, key: "token"})'
}
has_no_token() { render "{$1}" > rendered && ! grep -q 'metrics.token' rendered; } # VALUES

check_scrapes() {
    local values
    for values in "$secrets" 'logins: {secretName: b}' 'tls: {secretName: a}, settings: {ssl.client.auth: required}'; do
        check "Prometheus gets a token: $values" scrapes_with_token "$values"
    done
    check 'an open cluster needs no token' has_no_token 'monitoring: {podMonitor: true}'
    check "the user's own login stays" has_no_token "$secrets, monitoring: {podMonitor: true, endpoint: {basicAuth: {password: {name: b, key: c}}}}"
}

check_overridden_settings() {
    local variable host
    check "what the chart's variables would override is refused" refuses_what_it_overrides
    refuses 'with the value clusterId' 'settings: {highwater.cluster.id: a}'
    for variable in KAFKA_{,CFG_}{{HIGHWATER_,KRAFT_,}CLUSTER_ID,BROKER_ID}; do
        refuses 'only the chart can set' "env: [{name: $variable, value: a}]"
    done
    for host in 127.0.0.1 localhost '[::1]'; do
        refuses highwater.http.host "settings: {highwater.http.host: '$host'}"
        refuses highwater.http.host "env: [{name: KAFKA_HIGHWATER_HTTP_HOST, value: '$host'}]"
    done
    check 'the address that holds anyway is taken' render '{settings: {highwater.http.host: 0.0.0.0}}'
    check 'a variable can choose IPv6' render '{env: [{name: KAFKA_HIGHWATER_HTTP_HOST, value: "::"}]}'
    check 'without logins, the users can be a setting' render '{settings: {listener.name.clients.plain.sasl.jaas.config: a}}'
}

check_settings() {
    local values
    check 'replicas follow the nodes' prints default.replication.factor=3 render '{controllers: 1}'
    check 'two controllers are refused' fails_with 'odd number' render '{controllers: 2}'
    check 'the nodes stay super users' prints 'super.users=User:a;User:node' render "{$secrets, settings: {super.users: 'User:a'}}"
    check 'the certificate keeps its provider' prints config.providers=env,dir render "{$secrets, settings: {config.providers: env}}"
    check 'an authorizer needs logins' fails_with 'lock out' render '{settings: {authorizer.class.name: A}}'
    check 'an unknown value is refused' fails_with persistence render '{persistence: {size: 100Gi}}'
    check 'a size needs its unit' fails_with size render '{storage: {size: 10}}'
    check 'the listeners are those of the chart' fails_with 'pod to pod' render '{settings: {listeners: A}}'
    check 'the data stay on the volume' fails_with 'end with the pod' render '{settings: {log.dirs: /tmp/logs}}'
    check 'also with a variable' fails_with 'end with the pod' render '{env: [{name: KAFKA_METADATA_LOG_DIR, value: /tmp/a}]}'
    check 'the probes keep their port' fails_with 'use 9404' render '{settings: {highwater.http.port: 9999}}'
    check 'an update waits between pods' prints 'minReadySeconds: 60' render '{}'
    check 'also before Kubernetes 1.34' prints 'initialDelaySeconds: 60' render '{}' --kube-version 1.33.4-eks-1
    check 'the pods can have another name' prints 0@bus-0.bus.default render '{fullnameOverride: bus}'
    check 'and a priority' prints '"high"' pod_of 'priorityClassName: high' .spec.priorityClassName
    check 'a list has commas' prints log.cleanup.policy=compact,delete render '{settings: {log.cleanup.policy: [compact, delete]}}'
    check 'other letters than ASCII are escaped' prints 'rack=\u00fc\ud83d\ude00' render '{settings: {broker.rack: "\u00fc\U0001f600"}}'
    check 'a large number has no exponent' prints log.retention.bytes=500000000000 render '{settings: {log.retention.bytes: 500000000000}}'
    check 'a number is not rounded' fails_with 'in quotes' render '{settings: {log.retention.ms: 9223372036854775807}}'
    check 'a name is not split at its dots' fails_with 'backslash' render '{settings: {log: {retention: {ms: 1}}}}'
    values='apply: " # a <b>\ntopics:\n  orders: {}\n"'
    check 'the file of apply keeps its text' prints '" # a <b>\ntopics:\n  orders: {}\n"' pod_of "$values" '.metadata.annotations["highwater.io/apply.yaml"]'
    check 'it is mounted' prints '"apply.yaml"' pod_of "$values" '.spec.volumes[0].downwardAPI.items[].path'
    check 'and named' prints /config/apply.yaml pod_of "$values" '.spec.containers[0].env[] | select(.name == "HIGHWATER_APPLY")'
    check 'but only if there is one' has_no 'apply.yaml' ''
    printf %0200001d 0 > large
    check 'a file that is too large is refused' fails_with 'do not fit' render '{}' --set-file apply=large
    check 'an existing account is used' prints 'serviceAccountName: "own"' render '{serviceAccount: {name: own}}'
    check 'a constraint without a selector counts the pods of the release' \
        prints '[{"app.kubernetes.io/instance":"kafka","app.kubernetes.io/name":"highwater"},{"a":"b"}]' pod_of \
        'topologySpreadConstraints: [{maxSkew: 1}, {labelSelector: {matchLabels: {a: b}}}]' '[.spec.topologySpreadConstraints[].labelSelector.matchLabels]'
    check "an empty string removes a container's user" \
        prints false pod_of 'containerSecurityContext: {runAsUser: ""}' '.spec.containers[0].securityContext | has("runAsUser")'
    check 'a null gives the default user' prints 1000 pod_of 'podSecurityContext: null' .spec.securityContext.runAsUser
    for values in 'externalAccess.addresses={a,b,c}' externalAccess.service.type=NodePort; do
        check "$values alone gets a note" prints 'have no effect' helm install kafka "$chart" --dry-run=client --set "$values"
    done
}

check_refusals() {
    local ports='externalAccess: {enabled: true, service: {type: NodePort, nodePorts: [30001, 30002, 30003]}}'
    local mutual='settings: {listener.name.clients.ssl.client.auth: required}' volume='extraVolumes: [{name: a, emptyDir: {}}]'
    refuses 'would open the cluster' "$ports"
    refuses 'would open the cluster' "$ports, tls: {secretName: a}"
    refuses 'would open the cluster' "$ports, logins: {secretName: b}"
    refuses 'would open the cluster' "$ports, $mutual"
    refuses 'would open the cluster' "$ports, tls: {secretName: a}, $mutual, env: [{name: KAFKA_LISTENER_NAME_CLIENTS_SSL_CLIENT_AUTH, value: none}]"
    refuses 'would open the cluster' 'externalAccess: {enabled: true, addresses: [a, b, c], service: {type: LoadBalancer}}'
    refuses 'would open the cluster' 'externalAccess: {enabled: true, addresses: [a, "localhost:2", "localhost:3"]}'
    check 'port forwards need no logins' render '{externalAccess: {enabled: true, addresses: [localhost, "127.0.0.1:2", "[::1]:3"]}}'
    check 'certificates of clients are asked for outside too' \
        prints listener.name.external.ssl.client.auth=required render "{$ports, tls: {secretName: a}, $mutual}"
    check 'also if a variable asks for them' prints '"name":"KAFKA_LISTENER_NAME_EXTERNAL_SSL_CLIENT_AUTH","value":"required"' \
        render "{$ports, tls: {secretName: a}, env: [{name: KAFKA_LISTENER_NAME_CLIENTS_SSL_CLIENT_AUTH, value: required}]}"
    refuses 'security of the listener' "$(outside ''), settings: {listener.name.external.ssl.client.auth: none}"
    refuses 'security of the listener' "$(outside ''), env: [{name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: a}]"
    refuses 'needs externalAccess.service.nodePorts' "$(outside 'service: {type: NodePort}')"
    refuses 'needs externalAccess.addresses' "$(outside 'service: {type: LoadBalancer}')"
    refuses 'each of the 3 pods' "$(outside 'addresses: [a, b]')"
    refuses 'each of the 3 pods' "$(outside 'service: {type: NodePort, nodePorts: [30001]}')"
    refuses 'each of the 3 pods' "$(outside 'addresses: [a, b, c], service: {type: LoadBalancer, loadBalancerAnnotations: [{}]}')"
    refuses 'address of its own' "$(outside 'addresses: [a, b, "a:9094"]')"
    for address in 'a,b' 'SSL://a:1' ::1 a:65536 0.0.0.0 ''; do
        refuses 'allowed is HOST' "$(outside "addresses: [a, b, '$address']")"
    done
    refuses 'does not go with' "$(outside 'service: {nodePorts: [30001, 30002, 30003]}')"
    refuses 'does not go with' "$(outside 'service: {loadBalancerSourceRanges: [10.0.0.0/8]}')"
    refuses 'remove that setting' 'rackAwareness: {enabled: true}, settings: {broker.rack: a}'
    refuses 'remove that setting' 'rackAwareness: {enabled: true}, env: [{name: KAFKA_BROKER_RACK, value: a}]'
    refuses 'in one rack' 'rackAwareness: {enabled: true}, podLabels: {topology.kubernetes.io/zone: a}'
    refuses 'needs serviceAccount.create' 'serviceAccount: {name: a, annotations: {a: b}}'
    refuses runAsNonRoot 'podSecurityContext: {runAsUser: 0}'
    refuses 'by that label' 'podLabels: {app.kubernetes.io/name: a}'
    refuses 'by that label' 'service: {labels: {app.kubernetes.io/instance: a}}'
    refuses 'under that prefix' 'podAnnotations: {highwater.io/start.sh: a}'
    refuses string 'podAnnotations: {a: true}'
    refuses 'is taken' 'extraVolumes: [{name: data}]'
    refuses 'has no volume a' 'extraVolumeMounts: [{name: a, mountPath: /a}]'
    refuses 'only the chart can mount' "$volume, extraVolumeMounts: [{name: a, mountPath: /var/lib/kafka/data/logs}]"
    refuses 'only the chart can mount' "$volume, extraVolumeMounts: [{name: a, mountPath: /etc/highwater/tls/}]"
}

job_of() { render "{$1}" | as_json | jq -c "select(.kind == \"CronJob\").spec | $2"; } # VALUES FILTER
has_no() { render "{$2}" > rendered && ! grep "$1" rendered; } # TEXT VALUES

check_backups() {
    local store='store: "s3://bucket/kafka?region=a&endpoint=https://b:1"' id=20260101T020000Z-1a2b3c4d address
    local new='clusterId: QWxsVmFsdWVzT2ZDaGFydA' mount='extraVolumeMounts: [{name: a, mountPath: /backups}]'
    local shared="extraVolumes: [{name: a, nfs: {server: a, path: /}}], $mount" restore="backup: {$store, restore: $id}"
    check 'without a store there is no CronJob' has_no CronJob ''
    check 'nor without a schedule' has_no CronJob "backup: {$store, schedule: ''}"
    check 'nor during a restore' has_no CronJob "$new, $restore"
    check 'the brokers get the store' prints 'store=s3://bucket/kafka?region=a&endpoint=https://b:1' render "{backup: {$store}}"
    check 'and how many to keep' prints highwater.backup.keep=7 render "{backup: {$store, keep: 7}}"
    check 'and the keys of the bucket' prints '[["a","AWS_ACCESS_KEY_ID"],["a","AWS_SECRET_ACCESS_KEY"]]' \
        pod_of "backup: {$store, secretName: a}" '[.spec.containers[0].env[].valueFrom.secretKeyRef | values | [.name, .key]]'
    check 'backups are daily, and do not overlap' prints '["0 2 * * *","Forbid"]' job_of "backup: {$store}" '[.schedule, .concurrencyPolicy]'
    check 'the schedule can be chosen' prints '"@hourly"' job_of "backup: {$store, schedule: '@hourly'}" .schedule
    check 'and its time zone' prints '"Etc/UTC"' job_of "backup: {$store, timeZone: Etc/UTC}" .timeZone
    check 'a backup has a deadline, also if the values name none' prints 43200 \
        job_of "backup: {$store, activeDeadlineSeconds: null}" .jobTemplate.spec.activeDeadlineSeconds
    check 'its pod takes the usual values' prints '["b","d","high",{"limits":{"cpu":1}},["--wait","9"]]' job_of \
        "priorityClassName: high, backup: {$store, podLabels: {a: b}, podAnnotations: {c: d}, resources: {limits: {cpu: 1}}, extraArgs: [--wait, 9]}" \
        '.jobTemplate.spec.template | [.metadata.labels.a, .metadata.annotations.c, .spec.priorityClassName, (.spec.containers[0] | .resources, .command[-2:])]'
    refuses 'by that label' "backup: {$store, podLabels: {app.kubernetes.io/name: highwater}}"
    refuses 'under that prefix' "backup: {$store, podAnnotations: {highwater.io/start.sh: a}}"
    check 'the pod of a backup does not count as a node' prints '"highwater-backup"' \
        job_of "backup: {$store}" '.jobTemplate.spec.template.metadata.labels["app.kubernetes.io/name"]'
    check 'a long name leaves room for those of Jobs' prints "name: $(printf 'a%.0s' {1..45})-backup" \
        helm template "$(printf 'a%.0s' {1..53})" "$chart" --set backup.store=s3://bucket
    check 'all pods restore for the same brokers' prints "\"$id\",\"--broker-ids\",\"0,1,2,3\"]" \
        pod_of "nodes: 4, $new, $restore" '.spec.containers[0].command'
    check 'a directory can be on a shared volume' render "{$shared, backup: {store: 'file:/backups/kafka'}}"
    refuses 'all pods share' "$shared, backup: {store: 'file:/backups-2'}"
    refuses 'all pods share' "backup: {store: 'file:/var/lib/kafka/data/backups'}"
    refuses 'all pods share' "extraVolumes: [{name: a, emptyDir: {}}], $mount, backup: {store: 'file:/backups'}"
    refuses 'is for a bucket' "$shared, backup: {store: 'file:/backups', secretName: a}"
    for address in bucket s3:// s3://host:9000/bucket file:backups; do
        refuses 'must be s3://BUCKET' "backup: {store: '$address'}"
    done
    refuses 'backup.secretName needs backup.store' 'backup: {secretName: a}'
    refuses 'backup.keep needs backup.store' 'backup: {keep: 1}'
    refuses 'backup.restore needs backup.store' "backup: {restore: $id}"
    refuses keep "backup: {$store, keep: -1}"
    refuses 'five fields' "backup: {$store, schedule: '0 0 2 * * *'}"
    refuses 'remove that setting' "backup: {$store}, settings: {highwater.backup.keep: 1}"
    refuses 'remove that setting' "backup: {$store}, env: [{name: KAFKA_HIGHWATER_BACKUP_STORE, value: a}]"
    refuses 'the same backup' "$new, backup: {$store, restore: latest}"
    refuses 'needs a clusterId' "$restore"
    check 'an upgrade does not restore' fails_with 'only for helm install' render "{$new, $restore}" --is-upgrade
}

# The API server must take the objects, under the restricted policy for pods, and they must say what the values say.
combination_holds() { # PROTOCOL ADDRESSES HAS_RACKS HAS_EXTRAS VALUES
    render "{$5}" | kubectl create --dry-run=server --warnings-as-errors -o json -f - > objects.json || return
    jq -se --arg protocol "$1" --arg addresses "$2" --argjson hasRacks "$3" --argjson hasExtras "$4" '
        (.[] | select(.kind == "StatefulSet").spec) as $set | $set.template as $pod | $pod.spec.containers[0] as $container
        | ($container.env | from_entries) as $env | map(select(.kind == "Service")) as $services
        | ($services | map(select(.spec.clusterIP != "None"))) as $outer
        | ($addresses != "") as $isExternal
        | ($pod.metadata.annotations["highwater.io/server.properties"] | capture("protocol.map=(?<map>.*)").map) as $map
        | $map == "CLIENTS:\($protocol),CONTROLLER:\($protocol)" + (if $isExternal then ",EXTERNAL:\($protocol)" else "" end)
        and ($env.CHART_EXTERNAL_ADDRESSES // "") == $addresses
        and ($outer | map(.spec.selector["statefulset.kubernetes.io/pod-name"]) | sort)
            == (if $isExternal then ["kafka-0", "kafka-1", "kafka-2"] else [] end)
        and all($outer[]; .spec.ports | map(.targetPort) == ["external"])
        and ($set.selector.matchLabels | keys) == ["app.kubernetes.io/instance", "app.kubernetes.io/name"]
        and all($env | has("CHART_ZONE"); . == $hasRacks) and ($pod.spec | has("topologySpreadConstraints")) == $hasRacks
        and all(
            $pod.spec.serviceAccountName == "kafka", any(.[]; .kind == "ServiceAccount" and .metadata.annotations.role == "s3"),
            $pod.metadata.labels.team == "a", $pod.metadata.annotations.note == "b",
            any($services[]; .metadata.labels.team == "c" and .metadata.annotations.note == "d"),
            ($pod.spec.securityContext | [.runAsUser, .runAsGroup, .fsGroup]) == [null, null, null],
            $container.securityContext.readOnlyRootFilesystem == false, any($container.volumeMounts[]; .name == "more");
            . == $hasExtras)' objects.json
}

all_combinations_hold() {
    local protocol addresses has_racks has_extras values
    local -A security=([PLAINTEXT]='nodes: 3' [SSL]='tls: {secretName: a}' [SASL_PLAINTEXT]='logins: {secretName: b}' [SASL_SSL]=$secrets)
    local -A access=(
        ['localhost:19094 localhost:19095 localhost:19096']=''
        [':30001 :30002 :30003']='service: {type: NodePort, nodePorts: [30001, 30002, 30003], externalTrafficPolicy: Local}'
        ['a:30001 a:30002 b:1']='addresses: [a, a, "b:1", spare], service: {type: NodePort, nodePorts: [30001, 30002, 30003]}'
        ['10.7.0.1:443 10.7.0.2:443 [fd00::3]:443']='service: {type: LoadBalancer, port: 443, loadBalancerIPs: [10.7.0.1, 10.7.0.2, "fd00::3"]}'
        ['a:9094 b:9094 c:9094']='addresses: [a, b, c], service: {type: LoadBalancer, loadBalancerClass: a.test/b, labels: {a: b},
            annotations: {a: b}, loadBalancerAnnotations: [{a: c}, {}, {}], loadBalancerSourceRanges: [10.0.0.0/8]}')
    local extras='serviceAccount: {create: true, annotations: {role: s3}}, podLabels: {team: a}, podAnnotations: {note: b},
        service: {labels: {team: c}, annotations: {note: d}}, containerSecurityContext: {readOnlyRootFilesystem: false},
        podSecurityContext: {runAsUser: "", runAsGroup: "", fsGroup: ""},
        extraVolumes: [{name: more, emptyDir: {}}], extraVolumeMounts: [{name: more, mountPath: /more}]'
    for protocol in "${!security[@]}"; do
        for addresses in '' "${!access[@]}"; do
            for has_racks in false true; do
                for has_extras in false true; do
                    values="${security[$protocol]}, rackAwareness: {enabled: $has_racks}"
                    [ -z "$addresses" ] || values+=", externalAccess: {enabled: true, allowInsecure: true, ${access[$addresses]}}"
                    [ $has_extras = false ] || values+=", $extras"
                    combination_holds "$protocol" "$addresses" $has_racks $has_extras "$values" || { echo "$values"; return 1; }
                done
            done
        done
    done
}

pages_without_pods() {
    render '{monitoring: {podMonitor: true, alerts: true}}' | kubectl create --dry-run=client -o json -f - |
        jq 'select(.kind == "PrometheusRule").spec' > rules.json
    promtool test rules /dev/stdin << YAML
rule_files: [$work/rules.json]
tests:
  - input_series: [{series: 'up{namespace="default",pod="kafka-0"}', values: '1x9 stale'}]
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="BrokerMissing",alertstate="firing"})', eval_time: 9m, exp_samples: []}
      - {expr: 'count(ALERTS{alertname="BrokerMissing",alertstate="firing"})', eval_time: 16m, exp_samples: [{value: 1}]}
YAML
}

check_objects() {
    check 'all combinations of security, outside access, racks and extras hold' all_combinations_hold
    check 'an alert fires if no pod has an address' pages_without_pods
}
