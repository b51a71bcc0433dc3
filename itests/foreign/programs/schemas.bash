# confluent-kafka writes records with the schemas in an Apicurio Registry, and `highwater consume` decodes them.
# shellcheck disable=SC2034,SC2154  # run shares its variables with each program
program='confluent-kafka 2.14 with Apicurio Registry 3.3.3'
checks='highwater consume decodes Avro, Protobuf and JSON Schema to the same values as that library'

prepare() {
    archive=$(artifact io.apicurio:apicurio-registry-app:3.3.3:tar.gz:all)
    need protoc protobuf-compiler
    python=${PYTHON:-$cache/serializers/bin/python}
    if ! "$python" -c 'import confluent_kafka, fastavro, google.protobuf, jsonschema' 2> /dev/null; then
        python=$cache/serializers/bin/python
        python3 -m venv "$cache/serializers" >&2
        "$python" -m pip install -q 'confluent-kafka[avro,json,protobuf]==2.14.*' >&2
    fi
}

check() {
    mkdir "$work/registry"
    tar -xzf "$archive" -C "$work/registry"
    start registry "${java[@]}" -Dquarkus.http.host=127.0.0.1 "-Dquarkus.http.port=$port" \
        -Dquarkus.management.host=127.0.0.1 "-Dquarkus.management.port=$((port + 1))" \
        -jar "$(find "$work/registry" -name quarkus-run.jar)"
    await curl -sf "http://127.0.0.1:$((port + 1))/health/ready"
    "$python" "$home/programs/schemas.py" "$highwater" "$servers" "http://127.0.0.1:$port/apis/ccompat/v7" "$work"
}
