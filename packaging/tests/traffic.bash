# shellcheck shell=bash disable=SC2154 # common.bash sets variables
# Kafka's own producer and consumer in pods, on the topic `orders` of the release `kafka`, and what they have seen.
# Their settings are in the folder `client`, which the pods have at /client.

client_options=(--command-config /client/properties --bootstrap-server kafka.default.svc.cluster.local:9092)

start_client() { # POD COMMAND...
    jq -n --arg name "$1" --arg image "highwater/highwater:$version" --arg command "${*:2}" '{
        apiVersion: "v1", kind: "Pod", metadata: {name: $name},
        spec: {
            restartPolicy: "Never", enableServiceLinks: false, volumes: [{name: "client", configMap: {name: "client"}}],
            securityContext: {runAsNonRoot: true, runAsUser: 1000, seccompProfile: {type: "RuntimeDefault"}},
            containers: [{
                name: "client", image: $image, args: ($command | split(" ")), volumeMounts: [{name: "client", mountPath: "/client"}],
                resources: {requests: {cpu: "100m"}}, securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: ["ALL"]}}}]}}' |
        kubectl create -f - && kubectl wait "pod/$1" --for condition=ready --timeout 4m
}

tool() { kubectl exec tools -- "kafka-$1.sh" "${@:2}" "${client_options[@]}"; } # NAME OPTION...

start_tools() {
    # The verifiable producer would not repeat a request.
    printf '%s\n' retries=2147483647 enable.idempotence=true delivery.timeout.ms=600000 >> client/properties
    kubectl create configmap client --from-file client && start_client tools sleep infinity
}

# The values of the records are ROUND.0, ROUND.1 and so on.
start_traffic() { # ROUND
    start_client consumer kafka-console-consumer.sh "${client_options[@]}" --topic orders --group "round-$1" --from-beginning \
        --formatter-property print.timestamp=true &&
        start_client producer kafka-verifiable-producer.sh "${client_options[@]}" --topic orders --throughput 50 --acks -1 \
            --repeating-keys 60 --value-prefix "$1" && round=$1 && flows
}

now() { echo $((${EPOCHREALTIME/./} / 1000)); }

# Each prints lines of a value and one or two times in milliseconds.
acknowledgements() {
    kubectl logs producer | jq -rR 'fromjson? | select(.name == "producer_send_success") | "\(.value) \(.timestamp)"'
}
readings() { # when it was sent, and when it was read
    kubectl logs --timestamps consumer | jq -rR --arg round "$round" '
        capture("^(?<time>[^.]*)(?<part>\\.\\d+)Z CreateTime:(?<sent>\\d+)\t(?<value>\($round)\\.\\d+)$")
        | "\(.value) \(.sent) \((.time + "Z" | fromdate) + ("0" + .part | tonumber) | . * 1000 | floor)"'
}

# A record that was sent after that time has been read, and so have all before it.
has_read_all_until() { # MILLISECONDS
    readings | awk -v time="$1" '{ split($1, value, "."); seen[value[2]]; if ($2 > time && (!last || value[2] < last)) last = value[2] + 0 }
        END { for (n = 0; n < last; n++) if (!(n in seen)) exit 1; exit !last }' || { sleep 2; return 1; }
}
flows() { await has_read_all_until "$(now)"; }

# The records that are sent from now on count for this step.
begin_step() { echo "$(now) $1" >> steps; } # NAME

# Ends the traffic, adds the acknowledged values to the file `acknowledged`, and the waits of the steps to `waits`.
stop_traffic() {
    flows && kubectl exec producer -- bash -c 'kill 1' && await prints shutdown_complete kubectl logs producer --tail 5 || return
    kubectl logs producer > producer.out && ! grep -m 3 producer_send_error producer.out || return
    acknowledgements | tee written >> acknowledged
    await has_read_all_written || return
    readings | awk 'FILENAME == "steps" { begin[++steps] = $1; $1 = ""; name[steps] = $0; next }
        FILENAME == "written" { written[$1] = $2; next }
        { for (step = steps; step > 1 && begin[step] > $2;) step-- }
        seen[$1]++ { again[step]++; next }
        { count[step]++ }
        written[$1] - $2 > write[step] { write[step] = written[$1] - $2 }
        $3 - $2 > read[step] { read[step] = $3 - $2 }
        END { for (step = 1; step <= steps; step++)
            printf "%7.1f %7.1f %8d %11d %s\n", write[step] / 1000, read[step] / 1000, count[step], again[step], name[step] }' \
        steps written - >> waits
    rm steps
    kubectl delete pod producer consumer
}
has_read_all_written() { ! comm -23 <(cut -d ' ' -f 1 written | sort) <(readings | cut -d ' ' -f 1 | sort -u) | grep .; }

print_waits() {
    printf '%s\n' 'The longest waits in seconds, from the sending of a record:' '  write    read  records  read again  step'
    cat waits
}
