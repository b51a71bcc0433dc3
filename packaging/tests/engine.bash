# shellcheck shell=bash disable=SC2154,SC2034 # common.bash sets variables, and the tests use `image`
# A Docker engine for a test that `isolate` has given its own network, mounts and processes. It can pull nothing.

image=highwater/highwater
cgroup=/highwater-test-$RANDOM$RANDOM

# Starts the engine, and loads the image of the release.
start_engine() {
    local program
    for program in docker dockerd containerd runc iptables; do
        command -v $program > /dev/null || die "$program is missing: Debian has it with docker.io"
    done
    # Where the engine writes without being told. The kernel's settings stay as they are, except for this network.
    keep_changes_in_memory etc opt var/lib
    mount --bind -o ro /proc/sys/kernel /proc/sys/kernel
    echo 20000 32767 > /proc/sys/net/ipv4/ip_local_port_range
    echo '{}' > "$work/daemon.json"
    export DOCKER_HOST=unix:///run/docker.sock DOCKER_CONFIG=$work/client
    # Each saves an image that Testcontainers would pull.
    export TESTCONTAINERS_RYUK_DISABLED=true TESTCONTAINERS_CHECKS_DISABLE=true TESTCONTAINERS_HOST_OVERRIDE=localhost
    unset DOCKER_CONTEXT DOCKER_TLS_VERIFY
    give_cpu_share "$cgroup"
    dockerd --config-file "$work/daemon.json" --data-root "$work/engine" --exec-opt native.cgroupdriver=cgroupfs \
        --cgroup-parent "$cgroup" -H $DOCKER_HOST > "$work/engine.out" 2>&1 &
    engine=$!
    trap stop_engine EXIT
    logs $engine "$work/engine.out" 'API listen on' || die "the engine has not started: $(tail -n 5 "$work/engine.out")"
    check 'the image loads' docker load -qi "$release/highwater-$version.oci.tar"
}

# All else ends with the namespaces.
stop_engine() {
    local status=$? container
    if [ $status != 0 ]; then
        for container in $(docker ps -aq); do
            docker logs "$container" 2>&1 | awk '!/^\tat / { frames = -1 } ++frames <= 3' | tail -n 30 || true
            docker inspect -f '{{.Name}} {{json .State}}' "$container" || true
        done >&2
    fi
    docker swarm leave --force > /dev/null 2>&1 || true
    remove_containers || true
    rmdir /sys/fs/cgroup{,/*}"$cgroup"{/*,} 2> /dev/null || true
}

remove_containers() { docker ps -aq | xargs -r docker rm -fv > /dev/null; }

state_of() { docker inspect -f "{{.State.$2}}" "$1"; } # CONTAINER FIELD

stops_cleanly() { docker stop -t 120 "$1" && [ "$(state_of "$1" ExitCode)" = 0 ]; } # CONTAINER

has_logged() { docker logs "$1" 2>&1 | grep -F -- "$2" > /dev/null; } # CONTAINER TEXT
has_logged_or_ended() { has_logged "$@" || [ "$(state_of "$1" Running)" = false ]; }

# Waits until the container has written the text, and fails if it ends before.
says() { await has_logged_or_ended "$@" && has_logged "$@"; } # CONTAINER TEXT

has_health() { [ "$(state_of "$1" Health.Status)" = "$2" ]; } # CONTAINER STATUS
