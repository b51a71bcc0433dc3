# shellcheck shell=bash
# Runs tests with Maven for a stage of .ci/run.
: "${notes:?}"
export MAVEN_ARGS="-B -ntp -Dstyle.color=never ${MAVEN_ARGS:-}"
first_path=$PATH

# Maven would leave out the modules that need one with a failed test. So it is told to ignore such failures, and its
# errors and reports decide instead: a JVM that has died leaves no report.
test_with() { # ARGUMENT...
    local log=${scratch:?}/maven.log reports=() report status=0
    touch "$scratch/began"
    ./mvnw "$@" --fail-at-end -Dmaven.test.failure.ignore | tee "$log" || status=1
    if grep -aq '^\[ERROR\]' "$log"; then status=1; fi
    mapfile -d '' reports < <(find . -path '*-reports/TEST-*.xml' -newer "$scratch/began" -print0)
    if [ ${#reports[@]} = 0 ]; then
        echo 'No test has run.'
        return 1
    fi
    grep -hm 1 '^<testsuite ' "${reports[@]}" |
        sed -E 's/.* name="([^"]*)" time="([0-9,]*).*/\2 \1/; s/,//' >> "$notes/classes"
    while IFS= read -r report; do
        repeat_with "$(command_for "$report" "$@")"
        status=1
    done < <(grep -lE '^<testsuite .* (errors|failures)="[1-9]' "${reports[@]}")
    .ci/skips .ci/expected-skips "${reports[@]}" || status=1
    [ $status = 0 ] || echo 'These tests have not passed, even if Maven has printed BUILD SUCCESS.'
    return $status
}

# The command that runs only the class of a report, with the same profiles, properties and programs.
command_for() { # REPORT ARGUMENT...
    local module=${1#./} class=${1##*/TEST-} words=() argument
    module=${module%%/target/*}
    class=${class%.xml}
    class=${class%%\$*}
    [ "$PATH" = "$first_path" ] || printf '%s ' "PATH=\"${PATH/"$first_path"/\$PATH}\""
    [ -z "${NEW_LIBRDKAFKA:-}" ] || printf 'NEW_LIBRDKAFKA=%q ' "$NEW_LIBRDKAFKA"
    for argument in "${@:2}"; do
        case $argument in
            -Dtest=* | -Dit.test=* | -Dsurefire.includes=*) ;;
            -P* | -D*) words+=("$(printf %q "$argument")") ;;
        esac
    done
    if [[ $1 == */failsafe-reports/* ]]; then
        echo ./mvnw verify -pl "$module" -am "${words[@]}" -Dsurefire.includes=none "-Dit.test=$class"
    else
        echo ./mvnw test -pl "$module" -am "${words[@]}" "-Dtest=$class"
    fi
}
