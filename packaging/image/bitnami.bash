# shellcheck shell=bash disable=SC2154,SC2034 # `run` sources this file, sets kafka_home and file, and uses the options of format
# The conventions of the image bitnami/kafka: its defaults, and the variables that are not settings. They only add
# settings that the user has not given.
declare -A settings
mounted_config=${KAFKA_MOUNTED_CONF_DIR:-/bitnami/kafka/config}
# shellcheck source=bitnami-security.bash
. "${BASH_SOURCE[0]%/*}/bitnami-security.bash"

is_bitnami_variable() {
    case ${1#KAFKA_} in
        CERTIFICATE_PASSWORD | TLS_TYPE | TLS_TRUSTSTORE_FILE | TLS_*CLIENT_AUTH) ;;
        CLIENT_USERS | CLIENT_PASSWORDS | CLIENT_LISTENER_NAME | CLIENT_SASL_MECHANISM) ;;
        INTER_BROKER_USER | INTER_BROKER_PASSWORD | CONTROLLER_USER | CONTROLLER_PASSWORD) ;;
        NODE_ID_COMMAND | BROKER_ID_COMMAND | CONTROLLER_QUORUM_VOTERS_COMMAND) ;;
        INITIAL_CONTROLLERS | MOUNTED_CONF_DIR) ;;
        *) false ;;
    esac
}

uses_bitnami() {
    local variable
    for variable in "${!KAFKA_@}"; do
        if [[ $variable == KAFKA_CFG_* ]] || is_bitnami_variable "${variable%_FILE}"; then return 0; fi
    done
    [ -d "$mounted_config" ]
}

# NAME_FILE names a file with the value of NAME, and NAME_COMMAND a command that prints it.
resolve_bitnami_variables() {
    local variable name value others='^KAFKA_(OPTS|HEAP_OPTS|(KRAFT_)?CLUSTER_ID|CFG_SASL_ENABLED_MECHANISMS)_FILE$'
    for variable in "${!KAFKA_@}"; do
        name=${variable%_*}
        if [ -z "${!variable}" ]; then
            continue
        elif [[ $variable =~ $others ]] || { [[ $variable == *_FILE ]] && is_bitnami_variable "$name"; }; then
            [ -r "${!variable}" ] || die "$variable: cannot read ${!variable}"
            declare -g "$name=$(< "${!variable}")"
            if [[ $name == *_OPTS ]]; then export "${name?}"; fi
            unset "$variable"
        elif [[ $variable == *_COMMAND ]] && is_bitnami_variable "$variable"; then
            value=$(bash -c "${!variable}") || die "$variable has failed: ${!variable}"
            declare -g "KAFKA_CFG_${name#KAFKA_}=$value"
        fi
    done
}

default() { settings[$1]=${settings[$1]-$2}; }

# Prints the path of a file in one of the two folders for configuration; fails if it is in neither.
config_file() {
    local path
    for path in "$mounted_config/$1" "$kafka_home/config/$1"; do
        if [ -f "$path" ]; then echo "$path"; return; fi
    done
    false
}

# Without voters and bootstrap servers, the initial controllers are the quorum, or else a controller is alone.
default_quorum() {
    local controller=${settings[controller.listener.names]:-} host
    local address="(^|[, ])${controller%%,*}://([^,]*):([0-9]+)"
    if [ -n "${settings[controller.quorum.voters]:-}${settings[controller.quorum.bootstrap.servers]:-}" ]; then
        return
    elif [ -n "${KAFKA_INITIAL_CONTROLLERS:-}" ]; then
        settings[controller.quorum.bootstrap.servers]=$(sed -E 's/[0-9]+@([^,]*):[^,:]*/\1/g' <<< "$KAFKA_INITIAL_CONTROLLERS")
    elif [[ ${settings[process.roles]:-} == *controller* && ${settings[listeners]:-} =~ $address ]]; then
        [ -n "${settings[node.id]:-}" ] || die 'KAFKA_CFG_NODE_ID is missing'
        host=${BASH_REMATCH[2]#0.0.0.0}
        host=${host#'[::]'}
        settings[controller.quorum.voters]=${settings[node.id]}@${host:-localhost}:${BASH_REMATCH[3]}
    fi
}

name_ignored() { # REASON VARIABLE...
    local variable
    for variable in "${@:2}"; do
        if [ -n "${!variable:-}" ]; then say "$variable is ignored: $1"; fi
    done
}

apply_bitnami_conventions() {
    local name jaas generated=-Djava.security.auth.login.config=/opt/bitnami/kafka/config/kafka_jaas.conf
    # Settings may name mounted files by the place to which Bitnami copies them.
    if [[ -d $mounted_config && -w $kafka_home/config ]]; then
        cp -RLsn "$mounted_config/." "$kafka_home/config" || say "not all of $mounted_config is linked into $kafka_home/config"
    fi
    if jaas=$(config_file kafka_jaas.conf); then
        export KAFKA_OPTS="-Djava.security.auth.login.config=$jaas ${KAFKA_OPTS:-}"
    elif [[ -z $file && -n ${KAFKA_CLIENT_PASSWORDS:-} && "${KAFKA_OPTS:-} " == *"$generated "* ]]; then
        # Bitnami's older images wrote this file, and compose files still name it.
        say "${generated#*=} does not exist: the users are those of the variables"
        KAFKA_OPTS=${KAFKA_OPTS//$generated/}
    fi
    if compgen -G '/docker-entrypoint-initdb.d/*' > /dev/null; then
        say "/docker-entrypoint-initdb.d is ignored: run its scripts in the container's command, before $0"
    fi
    name_ignored 'no settings files for clients are written' KAFKA_CLIENT_{LISTENER_NAME,SASL_MECHANISM}
    if [ -n "${KAFKA_INITIAL_CONTROLLERS:-}" ]; then voter_options=(--initial-controllers "$KAFKA_INITIAL_CONTROLLERS"); fi
    if [ -n "$file" ]; then
        name_ignored "the settings are in $file" "${!KAFKA_TLS_@}" KAFKA_CERTIFICATE_PASSWORD \
            KAFKA_CLIENT_{USERS,PASSWORDS} KAFKA_{INTER_BROKER,CONTROLLER}_{USER,PASSWORD}
        return
    fi
    # With three controllers or more, internal topics keep their three replicas.
    if [[ ${settings[controller.quorum.voters]:-${settings[controller.quorum.bootstrap.servers]:-}} != *,*,* ]]; then
        # A node without roles has this default anyway, and only the user's own value shows that it is meant to be alone.
        if [ -n "${settings[process.roles]:-}" ]; then default offsets.topic.replication.factor 1; fi
        for name in replication.factor min.isr; do
            default "transaction.state.log.$name" 1
            default "share.coordinator.state.topic.$name" 1
        done
    fi
    default_quorum
    secure_listeners
    # Voters and first users belong to the metadata, which only controllers format.
    if [[ ${settings[process.roles]:-controller} != *controller* ]]; then format_options=() voter_options=(); fi
}
