# shellcheck shell=bash disable=SC2034 # `run` sources this file, has say and die, and uses log_dirs
# Finds the folder for the data, if no setting names one: that of the image which this one replaces.

own_folder=/var/lib/kafka/data # also Confluent's
bitnami_folder=/bitnami/kafka/data
# The second is that of apache/kafka with variables, and the third without.
known_folders=("$bitnami_folder" /tmp/kafka-logs /tmp/kraft-combined-logs "$own_folder")

# Sets `mount_point` to the mount that keeps a folder beyond the container. Fails for a tmpfs and for an anonymous volume,
# which every container has for the image's own folder.
find_mount() { # ROOT FOLDER
    local source point rest deepest=
    mount_point=
    [ -r "$1/proc/self/mountinfo" ] || return
    while read -r _ _ _ source point rest; do
        if [[ $point == / || $2/ != "$point"/* || ${#point} -lt ${#deepest} ]]; then continue; fi
        deepest=$point mount_point=$point
        if [[ ($source == / && " $rest" == *' - tmpfs '*) || $source =~ /[0-9a-f]{64}(/_data)?$ ]]; then mount_point=; fi
    done < "$1/proc/self/mountinfo"
    [ -n "$mount_point" ]
}

# Sets `mounted_folders`. A mount of all of /tmp is left out, because it often has another purpose.
find_mounted_folders() { # ROOT METADATA_FOLDER
    local folder
    mounted_folders=()
    for folder in "${known_folders[@]}"; do
        if is_for_metadata "$folder" "$2"; then continue; fi
        if find_mount "$1" "$folder" && [ "$mount_point" != /tmp ]; then mounted_folders+=("$folder"); fi
    done
}

# Nodes of older images have both logs in the folders outside /tmp, also where metadata.log.dir names these.
is_for_metadata() { [[ $1 == /tmp/* && $1 == "${2%/}" ]]; } # FOLDER METADATA_FOLDER

only_one() { # WHAT_THEY_HAVE_IN_COMMON FOLDER...
    [ $# = 2 ] || die "$2 and $3 both $1. Set KAFKA_LOG_DIRS to the one that this node is to use"
    log_dirs=$2
}

# Sets `log_dirs`. Data count before mounts.
choose_data_folder() { # ROOT METADATA_FOLDER
    local folder with_data=()
    for folder in "${known_folders[@]}"; do
        if [ -e "$1$folder/meta.properties" ] && ! is_for_metadata "$folder" "$2"; then with_data+=("$folder"); fi
    done
    find_mounted_folders "$@"
    if [ ${#with_data[@]} != 0 ]; then
        only_one 'have the data of a node' "${with_data[@]}"
    elif [ "${mounted_folders[0]:-}" = $bitnami_folder ]; then
        log_dirs=$bitnami_folder # only that image has /bitnami
    elif [ ${#mounted_folders[@]} != 0 ]; then
        only_one 'are mounted for data' "${mounted_folders[@]}"
    elif find_mount "$1" /tmp/kafka-logs && [ -w "$1/tmp" ] && ! is_for_metadata /tmp/kafka-logs "$2"; then
        log_dirs=/tmp/kafka-logs
    else
        log_dirs=$own_folder
    fi
}

warn_of_unused_mount() { # ROOT METADATA_FOLDER
    local first=${log_dirs%%,*}
    find_mounted_folders "$@"
    if [[ ${#mounted_folders[@]} != 0 && $first == /* ]] && ! find_mount "$1" "${first%/}"; then
        say "the data in $first end with this container, although ${mounted_folders[0]} is mounted." \
            'To keep them, move them there while the node is stopped, and name that folder in KAFKA_LOG_DIRS'
    fi
}
