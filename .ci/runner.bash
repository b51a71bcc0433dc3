# shellcheck shell=bash
# Runs the stages of .ci/run and their steps, goes on after a failure, and remembers results. The script that reads this
# file defines the arrays `gate` and `rest` and the function `run_stage`, and then calls `main`.
#
# Bash ignores `set -e` in all that runs left of `||` or `&&`, or as the condition of `if`. So never call a stage or a step
# there.
declare -a gate rest
notes=$(mktemp -d) # of this run
touch "$notes"/{seconds,classes,repeats}
asked=()
declare -A results=()

announce() {
    printf '\n== %d:%02d %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$*"
}

# ---- steps ----

# A failure ends the step and fails the stage, whose next steps still run.
step() { # COMMAND...
    local name="$stage: $*"
    local TIMEFORMAT="%0R %0U %0S ${name//%/%%}"
    announce "$name"
    set +e
    { time { (set -e; "$@") 2>&3 3>&-; }; } 3>&2 2>> "$notes/seconds"
    step_status=$?
    set -e
    [ $step_status = 0 ] || echo "$*" >> "$scratch/failed"
}

# For a step without which the next ones cannot run.
required_step() { # COMMAND...
    step "$@"
    [ $step_status = 0 ] || exit 1
}

# Runs two steps at the same time, and shows the output of the first one last. Not for tests with brokers.
side_by_side() { # FUNCTION FUNCTION
    step "$1" > "$scratch/beside.log" 2>&1 &
    local first=$!
    step "$2"
    wait $first
    cat "$scratch/beside.log"
}

# Tells the reader how to repeat a part of the running stage.
repeat_with() { # COMMAND
    echo "    $1" >> "$scratch/repeats"
}

# ---- results ----

# Git's name for the files as they are now, committed or not. It adds nothing to the repository.
tree_of_files() (
    GIT_ALTERNATE_OBJECT_DIRECTORIES=$(git rev-parse --path-format=absolute --git-path objects)
    export GIT_ALTERNATE_OBJECT_DIRECTORIES GIT_INDEX_FILE=$notes/index GIT_OBJECT_DIRECTORY=$notes/objects
    mkdir -p "$GIT_OBJECT_DIRECTORY"
    git read-tree HEAD && git add --all && git write-tree
)

# Each user has their own, because some tests run only for root.
result_file() { # TREE STAGE
    echo "$(git rev-parse --git-common-dir)/ci-results-$UID/$1/${2//\//.}"
}

recall_results() {
    local tree stage file
    tree=$(tree_of_files)
    for stage in "${rest[@]}"; do
        file=$(result_file "$tree" "$stage")
        results[$stage]=
        [ ! -e "$file" ] || results[$stage]=$(< "$file")
    done
}

stages_that() { # RESULT: passed, failed, or empty for those that have not run
    local stage
    for stage in "${asked[@]}"; do
        [ "${results[$stage]:-}" != "$1" ] || echo "$stage"
    done
}

# ---- stages ----

# The stage has the empty folder `scratch`, and cannot change the variables of later stages.
try_stage() { # STAGE
    local stage=$1 scratch status
    scratch=$(mktemp -d "$notes/stage.XXXXXX")
    touch "$scratch"/{failed,repeats}
    set +e
    (set -e; run_stage "$stage")
    status=$?
    set -e
    if [[ $status == 0 && ! -s $scratch/failed ]]; then
        results[$stage]=passed
    else
        results[$stage]=failed
        announce "$stage has failed."
        { sed 's/^/# Failed: /' "$scratch/failed"; echo ".ci/run $stage"; cat "$scratch/repeats"; } | tee -a "$notes/repeats"
    fi
    rm -rf "$scratch" || true
}

try_and_remember() { # STAGE
    local before after file
    before=$(tree_of_files)
    file=$(result_file "$before" "$1")
    rm -f "$file"
    results[$1]=
    try_stage "$1"
    after=$(tree_of_files)
    if [ "$before" = "$after" ]; then
        mkdir -p "${file%/*}"
        echo "${results[$1]}" > "$file"
    else
        announce "Files have changed during $1, so its result does not count."
        [ "${results[$1]}" = failed ] || results[$1]=
    fi
}

run_asked() {
    local stage
    for stage in "${asked[@]}"; do
        if [[ " ${rest[*]} " == *" $stage "* ]]; then try_and_remember "$stage"; else try_stage "$stage"; fi
    done
}

# Those that have failed before come last, so that each sitting gets further.
run_rest() {
    local stage
    recall_results
    for stage in $(stages_that '') $(stages_that failed); do
        try_and_remember "$stage"
    done
    recall_results # a later change of a file voids the earlier results
}

ask_for() { # NAME: of a stage, or what comes before a slash in the names of some
    local stage count=${#asked[@]}
    for stage in "${gate[@]}" "${rest[@]}"; do
        if [[ $stage/ == "$1"/* ]]; then asked+=("$stage"); fi
    done
    [ ${#asked[@]} != "$count" ] || { asked=(); echo "There is no stage $1. See .ci/run --help." >&2; exit 2; }
}

# ---- the end, also after a signal ----

print_times() {
    [ -s "$notes/seconds" ] || return 0
    printf '\n== The seconds of each step, and of its CPU time\n'
    awk '{ printf "%6d %6d ", $1, $2 + $3; $1 = $2 = $3 = ""; print substr($0, 3, 100) }' "$notes/seconds"
    [ -s "$notes/classes" ] || return 0
    printf '\n== The seconds of the twenty slowest test classes\n'
    sort -rn "$notes/classes" | awk 'NR <= 20 { printf "%6d  %s\n", $1, $2 }'
}

print_results() {
    local result stages
    [ ${#asked[@]} != 0 ] || return 0
    announce 'The stages'
    for result in passed failed ''; do
        stages=$(stages_that "$result" | xargs)
        [ -z "$stages" ] || echo "${result:-not run}: $stages"
    done
    if [ -s "$notes/repeats" ]; then
        printf '\n== These commands repeat what has failed\n'
        cat "$notes/repeats"
    fi
}

main() { # ARGUMENT...
    local name
    trap 'print_times; print_results; rm -rf "$notes"' EXIT
    exec < /dev/null
    case $* in
        '') asked=("${gate[@]}"); run_asked ;;
        rest) asked=("${rest[@]}"); run_rest ;;
        status) asked=("${rest[@]}"); recall_results ;;
        list) printf '%s\n' "${rest[@]}" ;;
        -h | --help) sed -n '2,/^set /s/^# \{0,1\}//p' .ci/run ;;
        *)
            for name in "$@"; do ask_for "$name"; done
            run_asked
            ;;
    esac
    [ -z "$(stages_that failed)$(stages_that '')" ]
}
