# highwater cluster: runs several brokers on this machine in the background, to try things and to test.
#
#   highwater cluster up [N]                   start N nodes (default 1) and wait until all are ready
#             [--base-port P]                  first port to use (default 9092)
#             [--set NAME=VALUE]...            more settings for the nodes of a new cluster
#             [--secure]                       a new cluster with mutual TLS: clients need a certificate, and rights
#   highwater cluster user NAME                make a certificate for one more user of a secure cluster
#   highwater cluster status                   print id, pid, state, client address and HTTP address of each node
#   highwater cluster bootstrap                print the bootstrap servers for clients
#   highwater cluster pids                     print the process ids of the running nodes, separated by commas
#   highwater cluster stop ID                  shut a node down cleanly and wait until its process has ended
#   highwater cluster kill ID                  end a node with SIGKILL and wait until its process has ended
#   highwater cluster pause ID | resume ID     send SIGSTOP | SIGCONT to a node
#   highwater cluster start ID                 start a node again with its data and wait until it is ready
#   highwater cluster down                     stop all nodes; the data stays, and the next `up` uses it again
#
# Options stand in any place, also as in --dir=D. Exit code: 0 if it is done, 1 if not, 2 for wrong usage.
#
# Each command takes --dir D (default: HIGHWATER_CLUSTER_DIR, or ./highwater-cluster). Node I listens for clients on
# port P + 10*(I-1), its controller on the next port, and HTTP on the port after that. The settings of a node are in
# D/node-I/server.properties, its log in D/node-I/broker.log. By default a topic has three replicas, or one on each node
# if there are fewer, and a write with acks=all needs more than half of them. The certificates of a secure cluster are in
# D/security, with a file of client settings for each user. admin.properties is for the user who may do everything.
set -euo pipefail # sourced by `highwater`

# Makes `dir` an absolute path without symbolic links: a node's process is recognized by this path in its command line.
resolve_dir() {
    if [ -d "$dir" ]; then dir=$(cd "$dir" && pwd -P); elif [[ $dir != /* ]]; then dir=$PWD/$dir; fi
}

# ---- state of the nodes ----

nodes() { # prints the number of nodes, 0 if there is no cluster
    local count
    count=$(sed -n 's/^nodes=//p' "$dir/cluster" 2> /dev/null || true)
    echo "${count:-0}"
}
first_port() { sed -n 's/^base-port=//p' "$dir/cluster"; }
secure() { grep -qx secure=yes "$dir/cluster" 2> /dev/null; }
port() { echo $(($(first_port) + 10 * ($1 - 1))); }
pid_file() { echo "$dir/node-$1/pid"; }

# Prints the command line of a process, or nothing if there is no such process.
command_of() {
    if [ -d /proc/self ]; then
        { tr '\0' ' ' < "/proc/$1/cmdline" || true; } 2> /dev/null # the process may just have ended
    else
        ps -p "$1" -o command= 2> /dev/null || true
    fi
}

# Prints the pid of node ID if it runs. The pid in the file may belong to another program by now, so the command line is
# checked too.
pid_of() {
    local pid
    pid=$(cat "$(pid_file "$1")" 2> /dev/null) || return 1
    [[ $(command_of "${pid:-0}") == *"-c $dir/node-$1/server.properties"* ]] && echo "$pid"
}

paused() {
    local state
    if [ -d /proc/self ]; then
        state=$(sed -n 's/^State:[[:space:]]*\(.\).*/\1/p' "/proc/$1/status" 2> /dev/null || true)
    else
        state=$(ps -p "$1" -o state= 2> /dev/null || true)
    fi
    [[ $state == T* ]]
}

# True if node ID answers on its HTTP port that it is ready.
ready() {
    local answer
    if secure; then
        curl --silent --fail --max-time 2 --cacert "$dir/security/ca.pem" --output /dev/null \
            "https://127.0.0.1:$(($(port "$1") + 2))/readyz"
        return
    fi
    { answer=$(
        exec 3<> "/dev/tcp/127.0.0.1/$(($(port "$1") + 2))" &&
            printf 'GET /readyz HTTP/1.0\r\nHost: localhost\r\n\r\n' >&3 && read -r -t 2 answer <&3 && echo "$answer"
    ); } 2> /dev/null && [[ $answer == *" 200 "* ]]
}

check_id() { # ends with an error unless $1 is a node of this cluster
    local count
    count=$(nodes)
    [ "$count" -gt 0 ] || die "no cluster in $dir: start one with highwater cluster up"
    [ -n "${1:-}" ] || wrong_usage "which node? Its id is missing: the nodes in $dir are 1 to $count"
    [[ $1 =~ ^[0-9]+$ ]] && [ "$1" -ge 1 ] && [ "$1" -le "$count" ] ||
        die "no node '$1' in $dir: its nodes are 1 to $count"
}

running() { # prints the pid of node ID, or ends with an error if it does not run
    check_id "${1:-}"
    pid_of "$1" || die "node $1 is not running"
}

# ---- certificates ----

# Runs the JDK's keytool on D/security/STORE.p12. The password of all stores is in an environment variable, because
# others can read command lines.
key() { # STORE OPTION...
    local store=$1 tool
    shift
    tool=${JAVA_HOME:+$JAVA_HOME/bin/}keytool
    command -v "$tool" > /dev/null || tool=$(dirname "$(readlink -f "$(command -v "$java")")")/keytool
    STORE_PASSWORD=$(cat "$dir/security/password") "$tool" -J-XX:TieredStopAtLevel=1 "$@" \
        -keystore "$dir/security/$store.p12" -storetype PKCS12 -storepass:env STORE_PASSWORD 2>> "$dir/security/keytool.log"
}

make_authority() {
    mkdir -p "$dir/security"
    chmod 700 "$dir/security"
    random_uuid > "$dir/security/password"
    key ca -genkeypair -alias ca -keyalg EC -dname CN=highwater-cluster-ca -validity 3650 -ext bc:c -ext ku=keyCertSign
    key ca -exportcert -alias ca -rfc > "$dir/security/ca.pem"
}

make_certificate() { # NAME
    local name=$1 ca=$dir/security/ca.pem
    key "$name" -genkeypair -alias "$name" -keyalg EC -dname "CN=$name"
    key "$name" -certreq -alias "$name" |
        key ca -gencert -alias ca -rfc -validity 3650 -ext san=dns:localhost,ip:127.0.0.1 > "$dir/security/$name.pem"
    cat "$dir/security/$name.pem" "$ca" | key "$name" -importcert -noprompt -alias "$name"
}

make_user() { # NAME: a certificate, and the settings for clients
    make_certificate "$1"
    cat > "$dir/security/$1.properties" << PROPERTIES
bootstrap.servers=$(each address)
security.protocol=SSL
ssl.truststore.type=PEM
ssl.truststore.location=$dir/security/ca.pem
ssl.keystore.type=PKCS12
ssl.keystore.location=$dir/security/$1.p12
ssl.keystore.password=$(cat "$dir/security/password")
PROPERTIES
}

print_user() { # NAME
    printf '\nClients connect as the user %s with these settings, which are also in\n%s:\n\n' \
        "$1" "$dir/security/$1.properties"
    cat "$dir/security/$1.properties"
}

# ---- settings ----

random_uuid() { head -c 16 /dev/urandom | base64 | tr '+/' 'AB' | tr -d '='; }

write_settings() { # ID COUNT
    local id=$1 count=$2 voters='' i protocol=PLAINTEXT
    local replicas=$((count < 3 ? count : 3))
    for ((i = 1; i <= count; i++)); do voters+=${voters:+,}$i@127.0.0.1:$(($(port $i) + 1)); done
    if secure; then protocol=SSL; fi
    mkdir -p "$dir/node-$id"
    cat > "$dir/node-$id/server.properties" << PROPERTIES
# Node $id of $count, written by highwater cluster up. You can edit this file; changes apply from the node's next start.
# Relative paths are relative to this folder, because highwater cluster starts the node here.
process.roles=broker,controller
node.id=$id
controller.quorum.voters=$voters
controller.listener.names=CONTROLLER
listeners=$protocol://127.0.0.1:$(port "$id"),CONTROLLER://127.0.0.1:$(($(port "$id") + 1))
listener.security.protocol.map=$protocol:$protocol,CONTROLLER:$protocol
inter.broker.listener.name=$protocol
log.dirs=data
group.initial.rebalance.delay.ms=0
default.replication.factor=$replicas
min.insync.replicas=$((replicas / 2 + 1))
offsets.topic.replication.factor=$replicas
transaction.state.log.replication.factor=$replicas
transaction.state.log.min.isr=$((replicas / 2 + 1))
share.coordinator.state.topic.replication.factor=$replicas
share.coordinator.state.topic.min.isr=$((replicas / 2 + 1))
highwater.cluster.id=$(sed -n 's/^cluster-id=//p' "$dir/cluster")
highwater.http.port=$(($(port "$id") + 2))
PROPERTIES
    if secure; then
        chmod 600 "$dir/node-$id/server.properties"
        cat >> "$dir/node-$id/server.properties" << PROPERTIES

# Everybody needs a certificate of ../security/ca.pem. CN=alice is the user alice, who may do nothing until an ACL says so.
ssl.client.auth=required
ssl.truststore.type=PEM
ssl.truststore.location=../security/ca.pem
ssl.keystore.type=PKCS12
ssl.keystore.location=../security/broker.p12
ssl.keystore.password=$(cat "$dir/security/password")
ssl.principal.mapping.rules=RULE:^CN=([^,]+)\$/\$1/,DEFAULT
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:admin;User:broker
PROPERTIES
    fi
    if [ ${#extra[@]} -gt 0 ]; then printf '%s\n' "${extra[@]}" >> "$dir/node-$id/server.properties"; fi
}

# ---- commands ----

# The nodes of a demo or lesson are never busy. For them, the optimizing compiler would need more CPU than it saves.
prepare_nodes() {
    prepare
    flags cluster
    use_archive
    if [ -e "$dir/demo-pid" ] || grep -qsx lesson=yes "$dir/cluster"; then jvm=("$java" -XX:TieredStopAtLevel=1 "${jvm[@]:1}"); fi
}

# Starts node ID and returns as soon as pid_of can find it, or when it has ended.
launch() { # ID [OPTION]...
    local node=$dir/node-$1 id=$1 pid tries
    shift
    if pid_of "$id" > /dev/null; then return; fi
    if ready "$id"; then
        die "another broker answers on port $(($(port "$id") + 2)): stop it, or use another --base-port"
    fi
    (
        cd "$node"
        # Gives the node its own process group: Ctrl-C in this terminal must not end it.
        set -m
        "${jvm[@]}" io.highwater.broker.boot.HighwaterMain start -c "$node/server.properties" "$@" \
            >> "$node/broker.log" 2>&1 < /dev/null &
        echo $! > "$node/pid"
    )
    pid=$(cat "$node/pid")
    # The new process first has the command line of this script, then that of java.
    for ((tries = 500; tries > 0; tries--)); do
        if pid_of "$id" > /dev/null || ! kill -0 "$pid" 2> /dev/null; then return; fi
        sleep 0.01
    done
}

ready_seconds=60

await_ready() { # ID
    local until=$((SECONDS + ready_seconds)) pid
    while [ $SECONDS -lt $until ]; do
        if ! pid=$(pid_of "$1"); then
            tail -n 5 "$dir/node-$1/broker.log" >&2
            die "node $1 did not start: see $dir/node-$1/broker.log; $(running_count) other nodes still run" \
                "(highwater cluster down --dir '$dir' stops them)"
        fi
        if paused "$pid"; then die "node $1 is paused: highwater cluster resume $1 --dir '$dir'"; fi
        if ready "$1"; then return; fi
        sleep 0.1
    done
    die "node $1 was not ready within $ready_seconds s: see $dir/node-$1/broker.log"
}

await_gone() { # ID PID, up to 60 s
    local tries
    for ((tries = 1200; tries > 0; tries--)); do
        if [ "$(pid_of "$1")" != "$2" ]; then
            rm -f "$(pid_file "$1")"
            return
        fi
        sleep 0.05
    done
    die "node $1 (pid $2) did not end within 60 s"
}

up() {
    local count=$1 base=$2 known id first=()
    known=$(nodes)
    if [ "$known" -gt 0 ]; then
        [ -z "$count" ] || [ "$count" = "$known" ] || die "$dir contains a cluster of $known nodes: use another --dir"
        [ -z "$base" ] || [ "$base" = "$(first_port)" ] ||
            die "the cluster in $dir uses base port $(first_port): use another --dir, or stop it and delete $dir"
        [ ${#extra[@]} -eq 0 ] ||
            die "--set is only for a new cluster: edit $dir/node-*/server.properties, or use another --dir"
        [ -z "$secured" ] || secure || die "the cluster in $dir is not secure: --secure is only for a new one, in another --dir"
        count=$known
    else
        count=${count:-1}
        local max_base=$((65533 - 10 * (count - 1)))
        [[ -z $base || $base =~ ^[1-9][0-9]{0,4}$ && $base -le $max_base ]] ||
            wrong_usage "--base-port is 1 to $max_base for this number of nodes, not '$base'"
        mkdir -p "$dir"
        resolve_dir
        printf '%s\n' "nodes=$count" "base-port=${base:-9092}" "cluster-id=$(random_uuid)" \
            "secure=${secured:-no}" > "$dir/cluster"
        touch "$dir/new"
    fi
    if secure; then
        command -v curl > /dev/null || die "a secure cluster needs curl, to ask its nodes whether they are ready"
        [ -e "$dir/security/ca.pem" ] || make_authority
        [ -e "$dir/security/broker.pem" ] || make_certificate broker
        [ -e "$dir/security/admin.properties" ] || make_user admin
    fi
    # Data directories are only formatted before the first start: later, an empty one means that a disk is missing.
    if [ -e "$dir/new" ]; then first=(--format); fi
    for ((id = 1; id <= count; id++)); do
        if [ ! -e "$dir/node-$id/server.properties" ]; then write_settings "$id" "$count"; fi
    done
    prepare_nodes
    for ((id = 1; id <= count; id++)); do launch "$id" ${first[@]+"${first[@]}"}; done
    for ((id = 1; id <= count; id++)); do await_ready "$id"; done
    rm -f "$dir/new"
    status
    if secure; then print_user admin; fi
}

down() {
    local id pid tries left
    for ((id = 1; id <= $(nodes); id++)); do
        if pid=$(pid_of "$id"); then kill -CONT "$pid" && kill "$pid" || true; fi
    done
    for ((tries = 200; tries > 0; tries--)); do
        left=
        for ((id = 1; id <= $(nodes); id++)); do left+=$(pid_of "$id" || true); done
        if [ -z "$left" ]; then break; fi
        sleep 0.05
    done
    for ((id = 1; id <= $(nodes); id++)); do
        # When all controllers stop together, the last one has no quorum for a clean shutdown and may not end.
        if pid=$(pid_of "$id"); then kill -9 "$pid" 2> /dev/null || true; fi
        rm -f "$(pid_file "$id")"
    done
}

status() {
    local id pid state scheme=http
    if secure; then scheme=https; fi
    for ((id = 1; id <= $(nodes); id++)); do
        state=stopped
        if pid=$(pid_of "$id"); then
            if paused "$pid"; then state=paused; elif ready "$id"; then state=ready; else state=starting; fi
        fi
        printf '%s\tpid %s\t%s\t127.0.0.1:%s\t%s://127.0.0.1:%s\n' \
            "$id" "${pid:--}" "$state" "$(port "$id")" "$scheme" "$(($(port "$id") + 2))"
    done
}

each() { # calls FUNCTION for each node and prints the results, separated by commas
    local id one all=
    for ((id = 1; id <= $(nodes); id++)); do
        if one=$("$1" "$id"); then all+=${all:+,}$one; fi
    done
    echo "$all"
}

running_count() {
    local id count=0
    for ((id = 1; id <= $(nodes); id++)); do if pid_of "$id" > /dev/null; then count=$((count + 1)); fi; done
    echo "$count"
}

address() { echo "127.0.0.1:$(port "$1")"; }

wrong_usage() { say "$* (see highwater cluster --help)"; exit 2; }

# Options stand in any place, and a value follows its option as the next word or after =.
cluster() {
    local verb='' base='' what='' name value pid one
    extra=()
    secured=
    dir=${HIGHWATER_CLUSTER_DIR:-highwater-cluster}
    for one in "$@"; do
        case $one in -h | --help) usage "${BASH_SOURCE[0]}"; return ;; esac
    done
    while [ $# -gt 0 ]; do
        name=${1%%=*}
        case $name in
            --dir | --base-port | --set)
                if [ "$name" != "$1" ]; then
                    value=${1#*=}
                else
                    [ $# -gt 1 ] || wrong_usage "$name needs a value"
                    shift
                    value=$1
                fi
                case $name in
                    --dir) dir=$value ;;
                    --base-port) base=$value ;;
                    --set) extra+=("$value") ;;
                esac ;;
            --secure) [ "$name" = "$1" ] || wrong_usage "--secure takes no value"
                secured=yes ;;
            -*) wrong_usage "unknown option $name; cluster has --dir, --base-port, --set and --secure" ;;
            *) [ -z "$what" ] || wrong_usage "cluster $verb takes one argument at most: what is '$1'?"
                if [ -z "$verb" ]; then verb=$1; else what=$1; fi ;;
        esac
        shift
    done
    [ -n "$verb" ] || [ -z "$base$secured${extra[*]+x}" ] || wrong_usage "a command is missing, such as cluster up"
    verb=${verb:-help}
    resolve_dir
    for one in ${extra[@]+"${extra[@]}"}; do [[ $one == *?=* ]] || wrong_usage "--set takes NAME=VALUE, not '$one'"; done
    [ ${#extra[@]} -eq 0 ] || [ "$verb" = up ] || wrong_usage "cluster $verb does not take --set: it is for cluster up"
    [ -z "$secured" ] || [ "$verb" = up ] || wrong_usage "cluster $verb does not take --secure: it is for cluster up"
    [[ $base =~ ^[0-9]*$ ]] || wrong_usage "--base-port is a number, not '$base'"
    # Released versions accept these two, so they are no errors.
    [ -z "$base" ] || [ "$verb" = up ] || say "--base-port is ignored: it is for cluster up"
    case $verb in
        down | status | bootstrap | pids) [ -z "$what" ] || say "'$what' is ignored: cluster $verb is for all nodes" ;;
    esac
    case $verb in
        up) [[ $what =~ ^([1-9]|[1-9][0-9])?$ ]] || wrong_usage "cluster up takes a number of nodes, 1 to 99, not '$what'"
            up "$what" "$base" ;;
        down) down ;;
        status) [ "$(nodes)" -gt 0 ] || say "no cluster in $dir"
            status ;;
        bootstrap) each address ;;
        pids) each pid_of ;;
        kill) pid=$(running "$what"); kill -9 "$pid"; await_gone "$what" "$pid" ;;
        stop) pid=$(running "$what"); kill -CONT "$pid"; kill "$pid"; await_gone "$what" "$pid" ;;
        pause) pid=$(running "$what"); kill -STOP "$pid" ;;
        resume) pid=$(running "$what"); kill -CONT "$pid" ;;
        start) check_id "$what"; prepare_nodes; launch "$what"; await_ready "$what" ;;
        user) secure || die "users are for secure clusters: highwater cluster up --secure"
            [[ $what =~ ^[A-Za-z0-9._-]+$ ]] ||
                wrong_usage "a user has a name of letters, digits, dots, dashes, not '$what'"
            [ ! -e "$dir/security/$what.p12" ] || die "there is a certificate of $what already: $dir/security/$what.p12"
            make_user "$what"
            print_user "$what" ;;
        help) usage "${BASH_SOURCE[0]}" ;;
        *) wrong_usage "there is no command cluster $verb" ;;
    esac
}
