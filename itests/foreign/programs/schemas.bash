# Serializers write records with the schemas in an Apicurio Registry that has TLS and a login. `highwater consume` decodes
# them, `highwater produce` encodes that again, and the deserializers read it.
# shellcheck disable=SC2034,SC2154  # run shares its variables with each program
program='confluent-kafka 2.14 and Apicurio Serdes 3.1.7 with Apicurio Registry 3.3.3'
checks='highwater decodes and encodes Avro, Protobuf and JSON Schema with the same values as those libraries'

prepare() {
    archive=$(artifact io.apicurio:apicurio-registry-app:3.3.3:tar.gz:all)
    serdes=$(jars io.apicurio:apicurio-registry-{avro,protobuf,jsonschema}-serde-kafka:3.1.7)
    need openssl openssl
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
    local url=https://127.0.0.1:$port
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=registry -addext subjectAltName=IP:127.0.0.1 \
        -keyout "$work/key.pem" -out "$work/ca.pem" 2> "$work/openssl.log"
    start registry "${java[@]}" -Dquarkus.http.host=127.0.0.1 -Dquarkus.http.insecure-requests=disabled \
        "-Dquarkus.http.ssl-port=$port" "-Dquarkus.http.ssl.certificate.files=$work/ca.pem" \
        "-Dquarkus.http.ssl.certificate.key-files=$work/key.pem" -Dquarkus.http.auth.basic=true \
        -Dquarkus.security.users.embedded.enabled=true -Dquarkus.security.users.embedded.plain-text=true \
        -Dquarkus.security.users.embedded.users.shop=password -Dquarkus.security.users.embedded.roles.shop=sr-admin \
        -Dquarkus.management.host=127.0.0.1 "-Dquarkus.management.port=$((port + 1))" \
        -jar "$(find "$work/registry" -name quarkus-run.jar)"
    await curl -sf "http://127.0.0.1:$((port + 1))/health/ready"
    expect 401 curl -s -o /dev/null -w '%{http_code}' --cacert "$work/ca.pem" "$url/apis/ccompat/v7/subjects"
    cat > "$work/client.properties" << END
bootstrap.servers=$servers
schema.registry.url=$url/apis/ccompat/v7
basic.auth.user.info=shop:password
schema.registry.ssl.truststore.type=PEM
schema.registry.ssl.truststore.location=$work/ca.pem
END
    "$python" "$home/programs/schemas.py" "$highwater" "$servers" "$url/apis/ccompat/v7" "$work"
    "${java[@]}" -cp "$(compiled "$home/programs/ApicurioSerdes.java" "$serdes")" ApicurioSerdes \
        "$highwater" "$servers" "$url/apis/registry/v3" "$work"
}
