# shellcheck shell=bash disable=SC2154 # packaging/publish sets the other variables
# The part of packaging/publish for Maven Central: https://central.sonatype.org/publish/publish-portal-api

max_validation_seconds=1800
max_publishing_seconds=3600
deployment_file=$release/central-deployment # lets the next attempt go on with the same upload
state=

# Prints the paths of poms and jars in the Maven repository. The portal wants no maven-metadata.xml.
maven_files() { listed_files | sed -En 's,^maven/(.*\.(pom|jar))$,\1,p'; }

check_components() {
    local pom element suffix
    maven_files | grep '\.pom$' > "$work/poms" || problem 'SHA256SUMS lists no pom'
    while read -r pom; do
        for element in name description url license developer scm; do
            grep -q "<${element}[ >]" "$release/maven/$pom" || problem "$pom has no <$element>"
        done
        if grep -q '<packaging>pom<' "$release/maven/$pom"; then continue; fi
        for suffix in .jar -sources.jar -javadoc.jar; do
            maven_files | grep -xF "${pom%.pom}$suffix" > /dev/null || problem "${pom%.pom}$suffix is missing"
        done
    done < "$work/poms"
}

# Sets `answer` to the body and `status` to the HTTP status, and fails unless that is a success.
portal() { # METHOD PATH CURL_OPTION...
    : > "$work/answer"
    status=$(curl --disable --silent --show-error --connect-timeout 30 --max-time 900 --header "@$work/portal-login" \
        --request "$1" --output "$work/answer" --write-out '%{http_code}' "${@:3}" "${CENTRAL_URL%/}/api/v1/publisher/$2") || status=000
    answer=$(< "$work/answer")
    [[ $status == 2?? ]]
}
refusal() { if [ "$status" = 000 ]; then echo 'no answer'; else echo "HTTP $status ${answer:0:500}"; fi; }

# A bundle is published as a whole, so one of its components tells whether that has happened.
check_portal() {
    local folder group
    printf 'Authorization: Bearer %s\n' "$(printf %s "$CENTRAL_USERNAME:$CENTRAL_PASSWORD" | base64 -w 0)" > "$work/portal-login"
    folder=$(head -n 1 "$work/poms")
    folder=${folder%/*/*}
    group=${folder%/*}
    if ! portal GET "published?namespace=${group//\//.}&name=${folder##*/}&version=$version"; then
        problem "the portal does not accept CENTRAL_URL, CENTRAL_USERNAME and CENTRAL_PASSWORD: $(refusal)"
    elif jq -e .published <<< "$answer" > /dev/null; then
        state=PUBLISHED
    fi
}

make_bundle() {
    local file sum
    for file in $(maven_files); do
        install -D -m 644 "$release/maven/$file" "$work/bundle/$file"
        file=$work/bundle/$file
        sign "$file" "$file.asc"
        for sum in md5 sha1; do printf %s "$("${sum}sum" < "$file" | cut -d ' ' -f 1)" > "$file.$sum"; done
    done
    (cd "$work/bundle" && zip -q -r -D -n .jar ../bundle.zip .)
}

# Sets `state` when it is none of the given ones. It is empty if the portal does not know the deployment.
wait_while() { # MAX_SECONDS STATE...
    local begin=$SECONDS pause=0
    while sleep $pause; do
        if ! portal POST "status?id=$deployment"; then
            [ "$status" = 404 ] || die "the portal does not tell the state of the deployment $deployment: $(refusal)"
            state=
            return
        fi
        state=$(jq -r .deploymentState <<< "$answer")
        [[ " ${*:2} " == *" $state "* ]] || return 0
        [ $((SECONDS - begin)) -lt "$1" ] || die "the deployment $deployment is still $state after $1 s"
        say "Maven Central: [$((SECONDS - begin)) s] the deployment $deployment is $state"
        pause=$((pause < 30 ? pause + 1 : pause))
    done
}
await_validation() { wait_while $max_validation_seconds PENDING VALIDATING; }

# Lets the portal check the bundle, which makes nothing public.
stage_bundle() {
    if [[ -z $state && -s $deployment_file ]]; then
        deployment=$(< "$deployment_file")
        await_validation
    fi
    if [[ -z $state || $state == FAILED ]]; then
        make_bundle
        portal POST "upload?name=highwater-$version&publishingType=USER_MANAGED" \
            --form "bundle=@$work/bundle.zip;type=application/octet-stream" || die "the portal does not take the bundle: $(refusal)"
        deployment=$answer
        echo "$deployment" > "$deployment_file"
        await_validation
    fi
    case $state in
        VALIDATED) say 'Maven Central: the bundle is valid' ;;
        PUBLISHING) say 'Maven Central: the portal is publishing the bundle already' ;;
        PUBLISHED) say "Maven Central: $version is published already" ;;
        *) die "the portal refuses the bundle: $(jq '.errors // .' <<< "$answer" 2> /dev/null || refusal)" ;;
    esac
}

# Waits for the end, because until then an attempt without `deployment_file` would upload the bundle again.
publish_bundle() {
    if [ "$state" = PUBLISHED ]; then return; fi
    if [ "$state" = VALIDATED ]; then
        portal POST "deployment/$deployment" || die "the portal does not publish the deployment $deployment: $(refusal)"
    fi
    wait_while $max_publishing_seconds VALIDATED PUBLISHING
    [ "$state" = PUBLISHED ] || die "the portal has not published the deployment $deployment: $(refusal)"
    say "Maven Central: $version is published"
}
