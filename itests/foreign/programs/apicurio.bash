# Apicurio Registry keeps schemas in a topic, and reads them from there at each start.
program='Apicurio Registry 3.3.3'
checks='3 schemas, one with 2 versions, are there after a restart'

prepare() {
    archive=$(artifact io.apicurio:apicurio-registry-app:3.3.3:tar.gz:all)
}

check() {
    mkdir "$work/registry"
    tar -xzf "$archive" -C "$work/registry"
    start_registry
    for schema in order invoice parcel; do
        post artifacts '{"artifactId": "'$schema'", "artifactType": "AVRO", "firstVersion": '"$(version string)"'}'
    done
    post artifacts/order/versions "$(version bytes)"
    stop registry
    start_registry
    expect '"count":3' total artifacts
    expect '"count":2' total artifacts/order/versions
}

start_registry() {
    start registry "${java[@]}" -Dapicurio.storage.kind=kafkasql \
        "-Dapicurio.kafkasql.bootstrap.servers=$servers" \
        -Dquarkus.http.host=127.0.0.1 "-Dquarkus.http.port=$port" \
        -Dquarkus.management.host=127.0.0.1 "-Dquarkus.management.port=$((port + 1))" \
        -jar "$(find "$work/registry" -name quarkus-run.jar)"
    await curl -sf "http://127.0.0.1:$((port + 1))/health/ready"
}

version() { echo '{"content": {"content": "{\"type\": \"'"$1"'\"}", "contentType": "application/json"}}'; }

group=http://127.0.0.1:$port/apis/registry/v3/groups/default
post() { curl -sSf -H 'Content-Type: application/json' -d "$2" "$group/$1" > "$work/answer.log"; }
total() { curl -sf "$group/$1" | grep -o '"count":[0-9]*'; }
