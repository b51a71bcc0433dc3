# shellcheck shell=bash
# Runs the steps of .ci/run, alone or side by side, and ends the run with their times. Keeps its notes in `scratch`.
: "${scratch:?}"
touch "$scratch/seconds" "$scratch/classes"

announce() {
    printf '\n== %d:%02d %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$*"
}

begin() { # COMMAND...
    local name=${*//%/%%}
    TIMEFORMAT="%0R %0U %0S ${name:0:80}"
    announce "$*"
}

# In this shell, whose variables the command can therefore change.
timed() { # COMMAND...
    begin "$@"
    { time "$@" 2>&3 3>&-; } 3>&2 2>> "$scratch/seconds"
}

# The outer shell counts the CPU time of no other step. The inner one ends at a failure, which is then timed too.
step() ( # COMMAND...
    begin "$@"
    set +e
    { time { (set -e; "$@") 2>&3 3>&-; }; } 3>&2 2>> "$scratch/seconds"
)

# Runs a function beside the next steps.
start() { # FUNCTION ARGUMENT...
    set -m # a process group of its own, so that clean_up can end all of it
    { step "$@"; announce "$1 has passed."; } > "$scratch/$1.log" 2>&1 < /dev/null &
    echo $! > "$scratch/$1.pid"
    set +m
}

finish() { # FUNCTION
    local status=0
    wait "$(< "$scratch/$1.pid")" || status=$?
    rm "$scratch/$1.pid"
    cat "$scratch/$1.log"
    return $status
}

note_classes() { # REPORT...
    grep -hm 1 '^<testsuite ' "$@" | sed -E 's/.* name="([^"]*)" time="([0-9,]*).*/\2 \1/; s/,//' >> "$scratch/classes"
}

# The steps of the background overlap with the others, and so do the classes.
print_times() {
    [ -s "$scratch/seconds" ] || return 0
    printf '\n== The seconds of each step, and of its CPU time; %d in all\n' $SECONDS
    awk '{ printf "%6d %6d ", $1, $2 + $3; $1 = $2 = $3 = ""; print substr($0, 3) }' "$scratch/seconds"
    [ -s "$scratch/classes" ] || return 0
    printf '\n== The seconds of the twenty slowest test classes\n'
    sort -rn "$scratch/classes" | awk 'NR <= 20 { printf "%6d  %s\n", $1, $2 }'
}

clean_up() {
    local job
    for job in "$scratch"/*.pid; do
        if [ -e "$job" ]; then
            kill -KILL -- "-$(< "$job")" 2> /dev/null || true
            tail -n 20 "${job%.pid}.log"
        fi
    done
    print_times
    rm -rf "$scratch"
}
trap clean_up EXIT
