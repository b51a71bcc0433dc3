# shellcheck shell=bash disable=SC2154 # packaging/publish sets the other variables
# The part of packaging/publish for the registry. It gets the image, the chart, and the files for download.

index=highwater-$version.oci-index.tar
chart=highwater-chart-$version.tgz
downloads=("highwater-$version.tar.gz" "highwater_${version}_all.deb" "highwater-$version.cdx.json")
confluent_tag=8.0.0 # for Testcontainers, as in image/pack
# Each is made in OCI layout, in the folder of its name.
repositories=(highwater highwater-chart highwater-files)
unpublished=()

registry() { # SKOPEO_COMMAND OPTION...
    skopeo --insecure-policy "$1" --authfile "$work/registry-login.json" "${@:2}"
}

check_architectures() {
    local architectures
    mkdir "$work/highwater"
    tar -x -C "$work/highwater" -f "$release/$index"
    architectures=$(skopeo inspect --raw "oci:$work/highwater" | jq -r '[.manifests[].platform.architecture] | sort | join(" ")')
    [[ -n $native || $architectures == 'amd64 arm64' ]] ||
        problem "the image is only for $architectures: build the release without --native"
}

# Otherwise the chart would pull an image that somebody else may own. It is signed, so it is not changed here.
check_image_of_chart() {
    local image
    image=$(tar -xzOf "$release/$chart" highwater/values.yaml | sed -n 's/^  repository: //p')
    [[ $image == "$REGISTRY/highwater" || docker.io/$image == "$REGISTRY/highwater" ]] ||
        problem "the chart pulls $image: set image.repository in its values.yaml to $REGISTRY/highwater, and build the release again"
}

check_registry() {
    echo '{}' > "$work/registry-login.json"
    printf %s "$REGISTRY_PASSWORD" | registry login --username "$REGISTRY_USERNAME" --password-stdin "${REGISTRY%%/*}" > /dev/null ||
        problem 'the registry does not accept REGISTRY, REGISTRY_USERNAME and REGISTRY_PASSWORD'
}

# As `helm push` stores it: https://helm.sh/blog/helm-oci-mediatypes
make_chart() {
    local config content
    new_layout "$work/highwater-chart"
    config=$(tar -xzOf "$release/$chart" highwater/Chart.yaml |
        jq -cRn '[inputs | capture("^(?<key>apiVersion|name|description|type|version|appVersion): (?<value>.*)")] | from_entries' |
        blob application/vnd.cncf.helm.config.v1+json)
    content=$(blob application/vnd.cncf.helm.chart.content.v1.tar+gzip < "$release/$chart")
    index_of "$(manifest "$config" "$content")" > "$layout/index.json"
}

# As `oras push` stores them.
make_files() {
    local file config content layers=()
    new_layout "$work/highwater-files"
    for file in "${downloads[@]/#/$release/}" "$release/SHA256SUMS" "$work/SHA256SUMS.asc"; do
        content=$(blob application/octet-stream < "$file")
        layers+=("$(with_field "$content" "\"annotations\":{\"org.opencontainers.image.title\":\"${file##*/}\"}")")
    done
    config=$(printf '{}' | blob application/vnd.unknown.config.v1+json)
    index_of "$(manifest "$config" "${layers[@]}")" > "$layout/index.json"
}

make_artifacts() {
    make_chart
    make_files
}

without_signature() { jq -cS 'del(.layers[]? | select(.annotations["org.opencontainers.image.title"] == "SHA256SUMS.asc"))'; }

# Sets `unpublished` to the repositories that lack this version.
check_tags() {
    local name there
    # The standard's two answers, and Harbor's. "Denied" is none of them: a login may have the right to push but not to read.
    local absent='reading manifest [^ ]+ in [^ ]+: ((manifest|name) unknown|unknown: (artifact|repository) [^ ]+ not found)'
    for name in "${repositories[@]}"; do
        if there=$(registry inspect --raw "docker://$REGISTRY/$name:$version" 2> "$work/error"); then
            [ "$(without_signature <<< "$there")" = "$(skopeo inspect --raw "oci:$work/$name" | without_signature)" ] ||
                problem "$REGISTRY/$name:$version exists with other content: publish the files of that build, or a new version"
        elif grep -Eq "$absent" "$work/error"; then
            unpublished+=("$name")
        else
            problem "cannot look for $REGISTRY/$name:$version; check that the repository exists and that the login may read it: $(< "$work/error")"
        fi
    done
}

push() { # REPOSITORY TAG
    registry copy --quiet --all --preserve-digests "oci:$work/$1" "docker://$REGISTRY/$1:$2" || die "cannot push $REGISTRY/$1:$2"
    say "pushed $REGISTRY/$1:$2"
}

push_versions() {
    local name
    for name in "${unpublished[@]}"; do push "$name" "$version"; done
}

# Not for a release candidate, nor for a patch of an older release.
move_tags() {
    local newest
    newest=$(registry list-tags "docker://$REGISTRY/highwater" |
        jq -r --arg other $confluent_tag '.Tags - [$other] | .[] | select(test("^[0-9]+(\\.[0-9]+){2}$"))' | sort -V | tail -n 1)
    if [ "$newest" = "$version" ]; then
        push highwater latest
        push highwater $confluent_tag
    else
        say "the tag latest stays, because $version is not the newest release"
    fi
}
