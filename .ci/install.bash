# shellcheck shell=bash
# Installs the programs that the stages of .ci/run need: from Debian, or into the folder `scratch`.
: "${scratch:?}"
updated=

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
    [ -n "$updated" ] || apt_get update
    updated=yes
}

# An installation would also start it as a service.
unpack_prometheus() {
    local package
    if has prometheus && has promtool; then
        return
    fi
    update_packages 'prometheus and promtool'
    for package in prometheus promtool; do
        # Before Debian 13, the first package has both programs.
        if [ ! -x "$scratch/usr/bin/$package" ]; then
            (cd "$scratch" && apt-get -qq download "$package" && dpkg-deb -x "$package"_*.deb .)
        fi
    done
    PATH=$scratch/usr/bin:$PATH
}

# For what Debian lacks, or has only in old versions.
from_conda_forge() { # NAME PACKAGE...
    local prefix=$scratch/$1
    shift
    if ! has micromamba; then
        echo "Install $*, or put micromamba on the PATH, which gets that from conda-forge." >&2
        return 1
    fi
    micromamba create -qy -p "$prefix" -c conda-forge "$@"
    PATH=$prefix/bin:$PATH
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

# Debian's is older than 2.6.1, and sends a wrong nonce with SCRAM.
install_librdkafka() {
    local PATH=$PATH prefix
    if [ -z "${NEW_LIBRDKAFKA:-}" ]; then
        prefix=$scratch/python
        [ -d "$prefix" ] || { prefix=$scratch/librdkafka; from_conda_forge librdkafka librdkafka; }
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

# Stays off the PATH, because all else runs on the JDK that is there.
install_java_17() {
    local PATH=$PATH
    if [ -z "${JAVA17_HOME:-}" ]; then
        from_conda_forge java openjdk=17
        export JAVA17_HOME=$scratch/java/lib/jvm
    fi
}

# Version 17, because 21 calls a function that Wine 8 lacks.
install_windows_jdk() {
    local PATH=$PATH
    if [ -z "${WINDOWS_JDK:-}" ]; then
        from_conda_forge windows --platform win-64 --no-deps openjdk=17
        export WINDOWS_JDK=$scratch/windows/Library/lib/jvm
    fi
}

install_helm() {
    has helm || from_conda_forge helm kubernetes-helm
}

# An installation of the registry would also start it as a service.
install_registry_and_helm() {
    if ! has docker-registry; then
        update_packages docker-registry
        (cd "$scratch" && apt-get -qq download docker-registry && dpkg-deb -x docker-registry_*.deb .)
        PATH=$PATH:$scratch/usr/bin
    fi
    install_helm
}

# An installation would also start the engine as a service.
unpack_docker() {
    local package
    need iptables
    if ! has dockerd; then
        update_packages docker.io
        mkdir "$scratch/docker"
        (cd "$scratch/docker" && apt-get -qq download docker.io containerd runc)
        for package in "$scratch"/docker/*.deb; do
            dpkg-deb -x "$package" "$scratch/docker"
        done
        PATH=$scratch/docker/usr/bin:$scratch/docker/usr/sbin:$PATH
    fi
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
        update_packages containernetworking-plugins
        (cd "$scratch" && apt-get -qq download containernetworking-plugins && dpkg-deb -x containernetworking-plugins_*.deb .)
        export CNI_PLUGINS=$scratch/usr/lib/cni
    fi
}

install_for() { # STAGE
    case $1 in
        lint) need shellcheck; install_node; install_python ;;
        long | soak)
            need kcat jq openssl ip kadmin.local
            unpack_prometheus; install_seaweedfs; install_python; install_librdkafka; install_kafkajs; install_helm
            ;;
        browser | sweeps) need chromium ;;
        dashboards) need chromium; install_node; unpack_prometheus ;;
        samples) need kcat curl; install_node; install_python ;;
        release)
            need kcat jq openssl ip skopeo gpg curl zip unzip
            install_node; install_registry_and_helm; unpack_docker; install_kubernetes
            ;;
        upgrade | takeover | measure) need kcat openssl ;;
        foreign) need kcat jq curl; install_node ;;
        windows) need wine kcat; install_windows_jdk ;;
        java-17) install_java_17 ;;
        all-samples) install_for release; install_gradle ;;
        all-packages)
            install_for release
            need debootstrap kadmin.local
            unpack_prometheus
            has docker-compose || from_conda_forge compose docker-compose
            ;;
    esac
}
