# shellcheck shell=bash disable=SC2034,SC2154 # `run` sources this file, has say, die and the variables that it reads, and uses log_dirs
# Finds the folder for the data, if no setting names one: that of the image which this one replaces.

own_folder=/var/lib/kafka/data # also Confluent's
bitnami_folder=/bitnami/kafka/data
# The second is that of apache/kafka with variables, and the third without.
known_folders=("$bitnami_folder" /tmp/kafka-logs /tmp/kraft-combined-logs "$own_folder")

# Sets `mount_point` and `mount_source` to the mount that keeps a folder beyond the container. Fails for a tmpfs and for an anonymous volume,
# which every container has for the image's own folder.
find_mount() { # FOLDER
    local source point rest deepest=
    mount_point=
    [ -r "$image_root/proc/self/mountinfo" ] || return
    while read -r _ _ _ source point rest; do
        if [[ $point == / || $1/ != "$point"/* || ${#point} -lt ${#deepest} ]]; then continue; fi
        deepest=$point mount_point=$point mount_source=$source
        if [[ ($source == / && " $rest" == *' - tmpfs '*) || $source =~ /[0-9a-f]{64}(/_data)?$ ]]; then mount_point=; fi
    done < "$image_root/proc/self/mountinfo"
    [ -n "$mount_point" ]
}

# A mount of all of /tmp says little: it often has another purpose, and may have the files of a Kafka on the host.
is_in_mounted_tmp() { find_mount "$1" && [ "$mount_point" = /tmp ]; } # FOLDER
has_own_mount() { find_mount "$1" && [ "$mount_point" != /tmp ]; }    # FOLDER

is_of_other_node() { # FOLDER
    local owner
    owner=$(sed -n 's/^node\.id=//p' "$image_root$1/meta.properties" 2> /dev/null) || true
    [[ $owner:${node_id:-1} =~ ^[0-9]+:[0-9]+$ ]] && ((10#$owner != 10#${node_id:-1})) &&
        say "$1 is not used: it has the data of node $owner"
}

# Only apache/kafka keeps data in a mounted /tmp. A folder of the host with the sticky bit is made for sharing, and of
# nodes that share another one, only the first gets it.
claim_tmp() {
    local tmp=$image_root/tmp
    [ "${replaces_apache:-yes}" = yes ] && find_mount /tmp/kafka-logs && [ ! -e "$tmp/kafka-logs/meta.properties" ] || return 1
    [[ ! -k $tmp || $mount_source == */_data ]] || return 1
    ln -sT "${node_id:-1}" "$tmp/.highwater-node" 2> /dev/null || [ "$(readlink "$tmp/.highwater-node")" = "${node_id:-1}" ]
}

# Nodes of older images have both logs in the folders outside /tmp, also where metadata.log.dir names these.
is_only_for_metadata() { # FOLDER
    local partition
    [[ $1 == /tmp/* && $1 == "${metadata_dir%/}" ]] || return 1
    for partition in "$image_root$1"/*-[0-9]*/; do
        [[ ! -d $partition || $partition == */__cluster_metadata-0/ ]] || return 1
    done
}

only_one() { # WHAT_THEY_HAVE_IN_COMMON FOLDER...
    [ $# = 2 ] || die "$2 and $3 both $1. Set KAFKA_LOG_DIRS to the one that this node is to use"
    log_dirs=$2
}

# Sets `log_dirs`. Data count before mounts.
choose_data_folder() {
    local folder with_data=() with_data_in_tmp=() mounted=()
    for folder in "${known_folders[@]}"; do
        if is_only_for_metadata "$folder"; then continue; fi
        if has_own_mount "$folder"; then mounted+=("$folder"); fi
        if [ ! -e "$image_root$folder/meta.properties" ]; then continue; fi
        if ! is_in_mounted_tmp "$folder"; then
            with_data+=("$folder")
        elif ! is_of_other_node "$folder"; then
            with_data_in_tmp+=("$folder")
        fi
    done
    if grep -Eqs ' /bitnami(/kafka(/data)?)? ' "$image_root/proc/self/mountinfo" &&
        [ "${with_data[0]:-$bitnami_folder}" = $bitnami_folder ]; then
        log_dirs=$bitnami_folder # only that image has /bitnami
    elif [ ${#with_data[@]} != 0 ]; then
        only_one 'have the data of a node' "${with_data[@]}"
    elif [ $((${#with_data_in_tmp[@]} + ${#mounted[@]})) != 0 ]; then
        only_one 'are mounted for data' "${with_data_in_tmp[@]}" "${mounted[@]}"
    elif claim_tmp; then
        log_dirs=/tmp/kafka-logs
    else
        log_dirs=$own_folder
    fi
}

warn_of_unused_mount() {
    local folder first=${log_dirs%%,*}
    if [[ $first != /* ]] || find_mount "${first%/}"; then return; fi
    for folder in "${known_folders[@]}" /var/lib/kafka; do
        if has_own_mount "$folder"; then
            say "the data in $first end with this container, although $mount_point is mounted." \
                "To keep them, copy them to a volume while the node is stopped, and mount that on $first"
            return
        fi
    done
    if is_in_mounted_tmp /tmp/kafka-logs; then
        say "the data in $first end with this container. To keep them in the mounted /tmp, name a folder of this node in KAFKA_LOG_DIRS"
    fi
}
