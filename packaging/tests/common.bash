# shellcheck shell=bash
# What the tests of a release share. Each takes the folder that packaging/release has filled, and needs root.
set -euo pipefail

tests=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
work=/run/work
passed=0

die() { echo "FAILED  $*" >&2; exit 1; }
usage() { sed -n '/^# shellcheck/q; 2,$s/^# //p' "$0" >&2; exit 2; }

# Goes on in namespaces of its own: only loopback is there, and all processes and mounts end with the test.
# Sets `release` and `version`, and changes to `work`, an empty folder in memory.
isolate() { # MAX_SECONDS FOLDER
    [ -f "${2:-}/SHA256SUMS" ] || usage
    release=$(readlink -f "$2")
    if [ $$ != 1 ]; then
        exec timeout --foreground -s KILL $(($1 + 60)) unshare --net --mount --uts --ipc --pid --fork --kill-child --mount-proc \
            "$(readlink -f "$0")" "$release" "${@:3}"
    fi
    { sleep "$1"; echo "FAILED  no end after $1 s"; kill 1; } >&2 & # before the outer limit, so that a trap can clean up
    disown
    version=$("$tests/../version")
    ip link set lo up
    mount -t tmpfs -o mode=755 work /run
    mkdir $work
    cd $work
}

keep_changes_in_memory() { # FOLDER...: without the first slash
    local folder layer mounted
    for folder in "$@"; do
        layer=$work/layers/$folder
        mkdir -p "$layer"/{upper,work}
        # An overlay hides mounts, such as the /etc/hosts of a container.
        while IFS= read -r mounted; do
            if [[ $mounted == "/$folder"/* && -f $mounted ]]; then
                (cd "/$folder" && cp -a --parents "${mounted#"/$folder/"}" "$layer/upper")
            fi
        done < <(findmnt -lno TARGET)
        mount -t overlay -o "lowerdir=/$folder,upperdir=$layer/upper,workdir=$layer/work" overlay "/$folder"
    done
}

# On a busy machine, all containers of a cgroup together would get the CPU time of one thread. This gives them that of eight.
give_cpu_share() { # CGROUP
    if [ -e /sys/fs/cgroup/cpu/cpu.shares ]; then
        mkdir -p "/sys/fs/cgroup/cpu/$1"
        echo 8192 > "/sys/fs/cgroup/cpu/$1/cpu.shares"
    elif grep -qsw cpu /sys/fs/cgroup/cgroup.subtree_control; then
        mkdir -p "/sys/fs/cgroup/$1"
        echo 800 > "/sys/fs/cgroup/$1/cpu.weight"
    fi
}

check() { # WHAT COMMAND...: ends the test if the command fails
    if ! "${@:2}" > $work/output 2>&1; then
        tail -n 30 $work/output $work/*.log >&2 2> /dev/null || true
        die "$1"
    fi
    passed=$((passed + 1))
    printf 'ok %3d s  %s\n' $SECONDS "$1"
}

prints() { # TEXT COMMAND...: it succeeds, and its output has the text
    local output status=0
    output=$("${@:2}" 2>&1) || status=$?
    echo "$output"
    [[ $status == 0 && $output == *"$1"* ]]
}

fails_with() { # TEXT COMMAND...
    local output status=0
    output=$("${@:2}" 2>&1) || status=$?
    echo "$output"
    [[ $status != 0 && $output == *"$1"* ]]
}

await() { # COMMAND...: waits until it succeeds
    local deadline=$((SECONDS + 240))
    until "$@" > $work/awaited 2>&1; do
        [ $SECONDS -lt $deadline ] || { cat $work/awaited; return 1; }
        sleep 0.2
    done
}

logs() { # PID FILE TEXT: waits until the process has written the text, and fails if it ends before
    until grep -qs -- "$3" "$2"; do
        kill -0 "$1" 2> /dev/null || { grep -qs -- "$3" "$2"; return; }
        sleep 0.1
    done
}

# Unpacks the layers of the image into $work/rootfs: those of the file for `docker load`, or those of the index.
# shellcheck disable=SC2120 # the argument is optional
unpack_image() { # [ARCHITECTURE]
    local layer layers
    mkdir $work/layout $work/rootfs
    if [ $# = 0 ]; then
        tar -x -C $work/layout -f "$release/highwater-$version.oci.tar"
        layers=$(jq -r '.[0].Layers[]' $work/layout/manifest.json)
    else
        skopeo --insecure-policy --override-arch "$1" copy --quiet "oci-archive:$release/highwater-$version.oci-index.tar" dir:$work/layout
        layers=$(jq -r '.layers[].digest[7:]' $work/layout/manifest.json)
    fi
    # Each by itself, as Docker does it: a folder gets the owner and mode that it has in the last layer.
    for layer in $layers; do
        mkdir $work/layer
        tar -x -C $work/layer --numeric-owner -f "$work/layout/$layer"
        cp -alf $work/layer/. $work/rootfs
        rm -r $work/layer
    done
}

first_example() { grep -m 1 -A 1 '^echo hello | bin/highwater' "$tests/../../README.md"; }

# Makes $work/tls with ca.crt, and tls.key and tls.crt for the given names.
make_certificate() { # ALTERNATIVE_NAMES
    local new=(openssl req -x509 -newkey rsa:2048 -nodes -days 90)
    mkdir $work/tls
    "${new[@]}" -subj /CN=authority -keyout $work/ca.key -out $work/tls/ca.crt
    "${new[@]}" -subj /CN=node -CA $work/tls/ca.crt -CAkey $work/ca.key -keyout $work/tls/tls.key -out $work/tls/tls.crt \
        -addext "subjectAltName=$1" -addext basicConstraints=CA:FALSE
    chmod a+r $work/tls/*
} 2> /dev/null

codecs=(none gzip snappy lz4 zstd) # in the order of their numbers

# Writes a record to the topic that is named after the codec, and reads it. kcat compresses only what gets shorter.
serves_with_codec() { # CODEC LOG_DIRECTORY KCAT_OPTION...
    local record attributes
    record=$(printf "$RANDOM%.0s" {1..200})
    kcat "${@:3}" -P -t "$1" -z "$1" <<< "$record" && prints "$record" kcat "${@:3}" -C -t "$1" -e || return
    attributes=$(od -An -tu1 -j 22 -N 1 "$2/$1-0/00000000000000000000.log")
    [ "${codecs[attributes & 7]}" = "$1" ]
}

finish() { echo "$(basename "$0"): $passed checks passed"; }
