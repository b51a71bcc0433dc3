# shellcheck shell=bash
# Installs the programs that the stages of .ci/run need: from Debian, or once into the folder `cache`.
: "${notes:?}"
cache=${XDG_CACHE_HOME:-~/.cache}/highwater-ci

has() {
    command -v "$1" > /dev/null
}

apt_get() {
    local as_root=()
    [ "$(id -u)" = 0 ] || as_root=(sudo)
    "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get -qq -o DPkg::Lock::Timeout=300 "$@"
}

# Installs those of these programs that are missing.
need() {
    local packages=() program
    for program in "$@"; do
        if ! PATH=$PATH:/usr/sbin has "$program"; then
            case $program in
                gpg) packages+=(gnupg) ;;
                wine) packages+=(wine wine64) ;;
                ip) packages+=(iproute2) ;;
                kadmin.local) packages+=(krb5-kdc krb5-admin-server) ;;
                *) packages+=("$program") ;;
            esac
        fi
    done
    if [ ${#packages[@]} != 0 ]; then
        update_packages "${packages[*]}"
        apt_get install --no-install-recommends "${packages[@]}"
    fi
}

update_packages() { # WHAT IS MISSING
    if ! has apt-get; then
        echo "Install $1: there is no apt-get to do it." >&2
        return 1
    fi
    [ -e "$notes/updated" ] || apt_get update
    touch "$notes/updated"
}

# Sets `prefix` to a folder of the cache that the command has filled. Other arguments get another folder.
cached() { # NAME COMMAND...
    prefix=$cache/$1-$(cksum <<< "${*:2}" | cut -d ' ' -f 1)
    if [ ! -e "$prefix/installed" ]; then
        rm -rf "$prefix"
        mkdir -p "$cache"
        "${@:2}"
        touch "$prefix/installed"
    fi
}

# For programs that an installation would also start as a service.
unpack_packages() { # PACKAGE...
    local package
    update_packages "$*"
    mkdir -p "$prefix"
    for package in "$@"; do
        # Before Debian 13, the package prometheus also has promtool.
        if [ ! -x "$prefix/usr/bin/$package" ]; then
            (cd "$prefix" && apt-get -qq download "$package" && dpkg-deb -x "$package"_*.deb . && rm "$package"_*.deb)
        fi
    done
}

from_debian() { # PACKAGE...
    cached "$1" unpack_packages "$@"
    PATH=$prefix/usr/bin:$prefix/usr/sbin:$PATH
}

create_environment() { # PACKAGE...
    if ! has micromamba; then
        echo "Install $*, or put micromamba on the PATH, which gets that from conda-forge." >&2
        return 1
    fi
    micromamba create -qy -p "$prefix" -c conda-forge "$@"
}

# For what Debian lacks, or has only in old versions.
from_conda_forge() { # NAME PACKAGE...
    cached "$1" create_environment "${@:2}"
    PATH=$prefix/bin:$PATH
}

unpack_prometheus() {
    { has prometheus && has promtool; } || from_debian prometheus promtool
}

# The S3 server of the long tests.
install_seaweedfs() {
    has weed || from_conda_forge seaweedfs seaweedfs
}

install_python() {
    if ! { has pytest && has ruff && has mypy && python3 -c 'import confluent_kafka' 2> /dev/null; }; then
        from_conda_forge python python=3.12 pytest python-confluent-kafka ruff mypy
    fi
}

# Confluent's serializers, with what they need for Avro, Protobuf and JSON Schema.
install_serializers() {
    if [ -z "${PYTHON:-}" ]; then
        cached serializers create_environment python=3.12 python-confluent-kafka=2.14 attrs authlib cachetools httpx \
            avro fastavro requests googleapis-common-protos protobuf jsonschema orjson pyrsistent
        export PYTHON=$prefix/bin/python
    fi
}

# Debian's is older than 2.6.1, and sends a wrong nonce with SCRAM.
install_librdkafka() {
    if [ -z "${NEW_LIBRDKAFKA:-}" ]; then
        cached librdkafka create_environment librdkafka
        export NEW_LIBRDKAFKA=$prefix/lib/librdkafka.so.1
    fi
}

install_kafkajs() {
    install_node
    (cd samples/node && npm ci --no-audit --no-fund --silent)
}

# Debian's is older.
install_node() {
    { has npm && node -e 'process.exit(parseInt(process.versions.node) < 26 ? 1 : 0)'; } || from_conda_forge node 'nodejs>=26'
}

install_windows_jdk() {
    local PATH=$PATH
    if [[ ! $(wine --version 2> /dev/null) =~ ^wine-[1-9][0-9] ]]; then
        echo "Debian 12's Wine 8 cannot run Java 25: run this stage on Debian 13, or put Wine 10 on the PATH." >&2
        return 1
    fi
    if [ -z "${WINDOWS_JDK:-}" ]; then
        from_conda_forge windows --platform win-64 --no-deps openjdk=25
        export WINDOWS_JDK=$prefix/Library/lib/jvm
    fi
}

install_helm() {
    has helm || from_conda_forge helm kubernetes-helm
}

install_registry_and_helm() {
    has docker-registry || from_debian docker-registry
    install_helm
}

unpack_docker() {
    need iptables
    has dockerd || from_debian docker.io containerd runc
}

# Gradle runs on the JDK of the PATH, not on the one that its package brings.
install_gradle() {
    local PATH=$PATH
    has gradle || from_conda_forge gradle gradle
    GRADLE=$(command -v gradle)
    export GRADLE
}

# The kubelet takes the containerd of Docker.
install_kubernetes() {
    has kubelet || from_conda_forge kubernetes kubernetes-{server,node,client}=1.34 etcd coredns
    if [ ! -x "${CNI_PLUGINS:-/usr/lib/cni}/bridge" ]; then
        cached cni unpack_packages containernetworking-plugins
        export CNI_PLUGINS=$prefix/usr/lib/cni
    fi
}

install_for() { # STAGE
    case $1 in
        lint-scripts)
            need shellcheck; install_node; install_python
            has actionlint || from_conda_forge actionlint --no-deps actionlint
            ;;
        long | soak)
            need kcat jq openssl ip kadmin.local
            unpack_prometheus; install_seaweedfs; install_python; install_librdkafka; install_kafkajs; install_helm
            ;;
        page | browser | sweeps) need chromium ;;
        dashboards) need chromium; install_node; unpack_prometheus ;;
        samples) need kcat curl; install_node; install_python ;;
        release)
            need kcat jq openssl ip skopeo gpg curl zip unzip
            install_node; install_registry_and_helm; unpack_docker; install_kubernetes
            ;;
        upgrade | takeover | measure) need kcat openssl ;;
        foreign) need kcat jq curl; install_node; install_serializers ;;
        windows) need wine kcat; install_windows_jdk ;;
        all-samples) install_for release; install_gradle ;;
        all-packages)
            install_for release
            need debootstrap kadmin.local
            unpack_prometheus
            has docker-compose || from_conda_forge compose docker-compose
            ;;
    esac
}
