# shellcheck shell=bash disable=SC2154 # bitnami.bash sources this file
# Makes the settings for TLS and SASL from the certificates and the users of the image bitnami/kafka.
declare -A settings scram_users=()
default_mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512

secure_listeners() {
    local entry listener variable tls='' listeners=${settings[listeners]:-},${settings[controller.listener.names]:-}
    local map=${settings[listener.security.protocol.map]:-}
    local -A protocols=()
    listeners=${listeners^^} map=${map^^}
    for entry in ${listeners//,/ }; do protocols[${entry%%:*}]=${entry%%:*}; done
    for entry in ${map//,/ }; do
        if [ -n "${protocols[${entry%%:*}]:-}" ]; then protocols[${entry%%:*}]=${entry#*:}; fi
    done
    for listener in "${!protocols[@]}"; do
        if [[ ${protocols[$listener]} =~ ^(SASL_)?SSL$ ]]; then
            tls=yes variable=KAFKA_TLS_${listener//[^A-Z0-9]/_}_CLIENT_AUTH
            if [ -n "${!variable:-}" ]; then default "listener.name.${listener,,}.ssl.client.auth" "${!variable}"; fi
        fi
        if [[ ${protocols[$listener]} == SASL_* ]]; then use_logins "$listener"; fi
    done
    if [ -n "$tls" ]; then
        use_certificates
    else
        name_ignored 'no listener uses TLS' "${!KAFKA_TLS_@}" KAFKA_CERTIFICATE_PASSWORD
    fi
    if [[ ${protocols[*]} == *SASL_* || (${settings[process.roles]:-} == controller && $map == *:SASL_*) ]]; then
        add_given_scram_users
    else
        name_ignored 'no listener uses SASL' KAFKA_{CLIENT_USERS,INTER_BROKER_USER,CONTROLLER_USER}
    fi
    for entry in "${!scram_users[@]}"; do
        format_options+=(--add-scram "${entry%% *}=[name=${entry#* },password=\"${scram_users[$entry]}\"]")
    done
}

# Like `default`, for a value in which a backslash stands for itself.
default_literal() {
    if [ -n "${KAFKA_PROCESS_ROLES:-}" ]; then default "$1" "${2//\\/\\\\}"; else default "$1" "$2"; fi
}

# ---- TLS ----

use_certificates() {
    local type=${KAFKA_TLS_TYPE:-JKS} password=${KAFKA_CERTIFICATE_PASSWORD:-} name
    type=${type^^}
    [[ $type =~ ^(JKS|PEM)$ ]] || die "KAFKA_TLS_TYPE is JKS or PEM, not '$KAFKA_TLS_TYPE'"
    if [ -n "${KAFKA_TLS_CLIENT_AUTH:-}" ]; then default ssl.client.auth "$KAFKA_TLS_CLIENT_AUTH"; fi
    if [[ ${!settings[*]} =~ ssl\.keystore\.(location|key) ]] && ! config_file "certs/kafka.keystore.${type,,}" > /dev/null; then
        name_ignored 'the settings name a keystore of their own' KAFKA_CERTIFICATE_PASSWORD KAFKA_TLS_{TYPE,TRUSTSTORE_FILE}
        return
    fi
    default ssl.client.auth required
    if [ -n "$password" ]; then default_literal ssl.key.password "$password"; fi
    for name in keystore truststore; do
        default "ssl.$name.type" "$type"
        if [[ $type == JKS && -n $password ]]; then default_literal "ssl.$name.password" "$password"; fi
    done
    if [ "$type" = JKS ]; then
        default_from_file ssl.keystore.location kafka.keystore.jks
    elif [ -z "${settings[ssl.keystore.location]:-}" ]; then
        default_from_file ssl.keystore.certificate.chain kafka.keystore.pem
        default_from_file ssl.keystore.key kafka.keystore.key
    fi
    if [ -n "${KAFKA_TLS_TRUSTSTORE_FILE:-}" ]; then
        default ssl.truststore.location "$KAFKA_TLS_TRUSTSTORE_FILE"
    elif [ -z "${settings[ssl.truststore.certificates]:-}" ]; then
        default_from_file ssl.truststore.location "kafka.truststore.${type,,}"
    fi
}

default_from_file() { # SETTING FILE: a location gets the path of the file, another setting its content
    local path
    if [ -n "${settings[$1]:-}" ]; then return; fi
    path=$(config_file "certs/$2") || die "a listener uses TLS, but $2 is not in $mounted_config/certs"
    [ -r "$path" ] || die "user $UID cannot read $path"
    if [[ $1 == *.location ]]; then settings[$1]=$path; else settings[$1]=$(< "$path"); fi
}

# ---- SASL ----

use_logins() { # LISTENER
    local prefix=listener.name.${1,,} role=CLIENT mechanisms mechanism
    local controllers=${settings[controller.listener.names]:-}
    local brokers=${settings[inter.broker.listener.name]:-${settings[security.inter.broker.protocol]:-}}
    if [[ ,${controllers^^}, == *,$1,* ]]; then
        role=CONTROLLER
        default "$prefix.sasl.enabled.mechanisms" \
            "${settings[sasl.mechanism.controller.protocol]:-${settings[sasl.enabled.mechanisms]:-GSSAPI}}"
    elif [ "${brokers^^}" = "$1" ]; then
        role=INTER_BROKER
    fi
    default sasl.enabled.mechanisms $default_mechanisms
    mechanisms=${settings[$prefix.sasl.enabled.mechanisms]:-${settings[sasl.enabled.mechanisms]}}
    for mechanism in ${mechanisms//,/ }; do
        case $mechanism in PLAIN | SCRAM-*) use_mechanism "$prefix.${mechanism,,}.sasl.jaas.config" "$mechanism" $role ;; esac
    done
}

# Sets `users` and `passwords`. Succeeds if the passwords are given, and not Bitnami's default.
read_users() { # CLIENT | INTER_BROKER | CONTROLLER
    local user=KAFKA_$1_USER password=KAFKA_$1_PASSWORD
    case $1 in
        CONTROLLER) users=("${!user:-controller_user}") passwords=("${!password:-bitnami}") ;;
        INTER_BROKER) users=("${!user:-user}") passwords=("${!password:-bitnami}") ;;
        CLIENT)
            user+=S password+=S
            IFS=',; ' read -r -a users <<< "${!user:-user}"
            IFS=',; ' read -r -a passwords <<< "${!password:-bitnami}"
            [ ${#users[@]} = ${#passwords[@]} ] || die "$user has ${#users[@]} entries, but $password has ${#passwords[@]}"
            ;;
    esac
    [ -n "${!password:-}" ]
}

quoted() {
    local value=${1//\\/\\\\}
    printf '"%s"' "${value//\"/\\\"}"
}

# Makes the JAAS entry of one mechanism of a listener, unless the user has one.
use_mechanism() { # SETTING MECHANISM ROLE
    local entry=plain.PlainLoginModule roles=() role users passwords n
    if [[ -n ${settings[$1]:-} || "${KAFKA_OPTS:-} ${JAVA_OPTS:-} ${JAVA_TOOL_OPTIONS:-}" == *auth.login.config=* ]]; then
        return
    fi
    if [ "$2" != PLAIN ]; then entry=scram.ScramLoginModule; fi
    entry="org.apache.kafka.common.security.$entry required"
    if [[ $3 == CONTROLLER || ($3 == INTER_BROKER && $2 == "${settings[sasl.mechanism.inter.broker.protocol]:-}") ]]; then
        roles=("$3")
    fi
    if [ "$3" != CONTROLLER ]; then roles=(CLIENT "${roles[@]}"); fi
    for role in "${roles[@]}"; do
        read_users "$role" || say "$1: '${users[0]}' has the default password, which is public; see KAFKA_${role}_PASSWORD*"
        if [ "$role" != CLIENT ]; then entry+=" username=$(quoted "${users[0]}") password=$(quoted "${passwords[0]}")"; fi
        for n in "${!users[@]}"; do
            if [ "$2" = PLAIN ]; then
                entry+=" $(quoted "user_${users[n]}")=$(quoted "${passwords[n]}")"
            else
                scram_users["$2 ${users[n]}"]=${passwords[n]}
            fi
        done
    done
    default_literal "$1" "$entry;"
}

# Users with a password of their own exist also where the JAAS entries are the user's, or those of other nodes.
add_given_scram_users() {
    local role mechanisms mechanism users passwords n
    for role in CLIENT INTER_BROKER CONTROLLER; do
        read_users $role || continue
        case $role in
            CLIENT) mechanisms=${settings[sasl.enabled.mechanisms]:-$default_mechanisms} ;;
            INTER_BROKER) mechanisms=${settings[sasl.mechanism.inter.broker.protocol]:-} ;;
            CONTROLLER) mechanisms=${settings[sasl.mechanism.controller.protocol]:-} ;;
        esac
        for mechanism in ${mechanisms//,/ }; do
            [[ $mechanism == SCRAM-* ]] || continue
            for n in "${!users[@]}"; do scram_users["$mechanism ${users[n]}"]=${passwords[n]}; done
        done
    done
}
