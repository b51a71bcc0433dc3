#!/bin/bash
# Adds the logins, and what differs from pod to pod, to the settings. Then it starts the node.
# With the arguments `backup OPTION...` or `restore ID OPTION...`, it runs that command instead.
set -euo pipefail

# A restarted pod has a new address, and Java would keep the old one for 30 s.
export JAVA_OPTS="-Dsun.net.inetaddr.ttl=2 ${JAVA_OPTS:-}"

# Prints a file's text as a string of JAAS inside a properties file. Each of the two takes one level of backslashes.
# A properties file is Latin-1, so characters other than ASCII become escapes.
quoted() {
    local LC_ALL=C.UTF-8 text at code
    text=\"$(sed -e 's/[\"]/\\&/g' -e 's/\\/\\\\/g' "$1")\"
    for ((at = 0; at < ${#text}; at++)); do
        printf -v code %d "'${text:at:1}"
        if ((code < 0x80)); then printf %s "${text:at:1}"
        elif ((code < 0x10000)); then printf '\\u%04x' "$code"
        else printf '\\u%04x' $((0xd7c0 + (code >> 10))) $((0xdc00 + code % 0x400))
        fi
    done
}

# For stop.sh, backups, and commands that an operator runs in the pod.
client=/tmp/client.properties
(umask 077; : > $client)
protocol=PLAINTEXT
tls=/etc/highwater/tls
if [ -d $tls ]; then
    protocol=SSL
    printf '%s\n' ssl.truststore.{type=PEM,location=$tls/ca.crt} >> $client
    # For ssl.client.auth. Each command reads the Secret anew. Kafka's clients fail on any key but plain PKCS#8.
    if grep -q 'BEGIN PRIVATE KEY' $tls/tls.key; then
        printf '%s\n' config.providers{=dir,.dir.class=org.apache.kafka.common.config.provider.DirectoryConfigProvider} \
            ssl.keystore.{type=PEM,"key=\${dir:$tls:tls.key}","certificate.chain=\${dir:$tls:tls.crt}"} >> $client
    fi
fi

logins=/etc/highwater/logins
if [ -d $logins ]; then
    [ -s $logins/node ] || { echo 'highwater: the Secret with the logins needs a password for the user "node"' >&2; exit 1; }
    password=$(quoted $logins/node)
    own="org.apache.kafka.common.security.plain.PlainLoginModule required username=\"node\" password=$password"
    users=
    for user in "$logins"/*; do
        [ "$user" = $logins/node ] || users+=" user_${user##*/}=$(quoted "$user")"
    done
    export KAFKA_LISTENER_NAME_CLIENTS_PLAIN_SASL_JAAS_CONFIG="$own user_node=$password$users;"
    # The super user cannot log in from outside.
    if [ -n "${CHART_EXTERNAL_ADDRESSES:-}" ]; then export KAFKA_LISTENER_NAME_EXTERNAL_PLAIN_SASL_JAAS_CONFIG="$own$users;"; fi
    export KAFKA_LISTENER_NAME_CONTROLLER_PLAIN_SASL_JAAS_CONFIG="$own user_node=$password;"
    protocol=SASL_$protocol
    printf '%s\n' sasl.mechanism=PLAIN "sasl.jaas.config=$own;" >> $client
fi
echo "security.protocol=$protocol" >> $client
if [ "${1:-}" = backup ]; then exec highwater "$@" --command-config $client; fi

pod=${HOSTNAME%%.*}
export KAFKA_NODE_ID=${pod##*-} KAFKA_PROCESS_ROLES=broker
export KAFKA_LISTENERS=CLIENTS://:9092 KAFKA_ADVERTISED_LISTENERS=CLIENTS://$pod.$DOMAIN:9092
if [ "$KAFKA_NODE_ID" -lt "$CONTROLLERS" ]; then
    KAFKA_PROCESS_ROLES+=,controller
    KAFKA_LISTENERS+=,CONTROLLER://:9093
    KAFKA_ADVERTISED_LISTENERS+=,CONTROLLER://$pod.$DOMAIN:9093
fi
if [ -n "${CHART_EXTERNAL_ADDRESSES:-}" ]; then
    read -ra addresses <<< "$CHART_EXTERNAL_ADDRESSES"
    address=${addresses[KAFKA_NODE_ID]:-}
    [ -n "$address" ] || { echo "highwater: externalAccess has no address for $pod; add pods with the value nodes" >&2; exit 1; }
    if [[ $address == :* ]]; then
        if [[ $CHART_HOST_IP == *:* ]]; then address=[$CHART_HOST_IP]$address; else address=$CHART_HOST_IP$address; fi
    fi
    KAFKA_LISTENERS+=,EXTERNAL://:9094
    KAFKA_ADVERTISED_LISTENERS+=,EXTERNAL://$address
fi
if [ -n "${CHART_ZONE+set}" ]; then
    if [ -z "$CHART_ZONE" ]; then
        echo "highwater: rackAwareness needs the label topology.kubernetes.io/zone on $pod." \
            'Kubernetes copies it from the machine only from 1.35 on' >&2
        exit 1
    fi
    export KAFKA_BROKER_RACK=$CHART_ZONE
fi
# Helm checks this only if it can see the installed release. Other voters could outvote those that have the metadata.
first=/var/lib/kafka/data/controllers
[ -s $first ] || echo "$CONTROLLERS" > $first
[ "$(< $first)" = "$CONTROLLERS" ] || { echo "highwater: controllers must stay $(< $first), as $first says" >&2; exit 1; }

# For the commands that read the store of backups.
server=/tmp/server.properties
if grep -q '^highwater\.backup\.store=' /mnt/shared/config/server.properties; then
    (umask 077; /etc/kafka/docker/run settings > $server)
fi

# A pod either restores or runs a node. So a new volume in a running cluster is never filled from a backup.
restored=/var/lib/kafka/data/restored
if [ "${1:-}" = restore ]; then
    trap 'exit 0' TERM
    if ! grep -qsxF "$* $CLUSTER_ID" $restored; then
        highwater "$@" -c $server -t "$CLUSTER_ID" &
        wait $!
        echo "$* $CLUSTER_ID" > $restored
    fi
    touch /tmp/restored # for the readiness probe
    sleep infinity &
    wait
fi
rm -f $restored
exec /etc/kafka/docker/run
