# Three brokers with the traffic of `highwater demo`, Prometheus with the alerts, and Grafana with the dashboards.
# From the root of the archive, or of a clone in which bin/highwater has run:
#
#   docker compose -f grafana/compose.yaml up
#
# The data stay in volumes until `down -v`.
# Grafana http://127.0.0.1:3000, Prometheus http://127.0.0.1:9090, live view http://127.0.0.1:9404, clients 127.0.0.1:19092,127.0.0.1:29092,127.0.0.1:39092.
x-java: &java
  image: eclipse-temurin:25-jre
  working_dir: /tmp
  stop_grace_period: 60s

# The jars are in lib in the archive, and in console/target/dist/lib in a clone.
x-jars: &jars ..:/opt/highwater:ro

# With a settings file, internal topics have Kafka's three replicas. Without one they would have a single node's one.
x-broker: &broker
  <<: *java
  entrypoint:
    - /bin/sh
    - -c
    - |
      cat > server.properties << END
      process.roles=broker,controller
      node.id=$$ID
      controller.quorum.voters=1@broker-1:9093,2@broker-2:9093,3@broker-3:9093
      highwater.cluster.id=aGlnaHdhdGVyLWNvbXBvcw
      listeners=INTERNAL://broker-$$ID:9092,CLIENTS://0.0.0.0:$${ID}9092,CONTROLLER://broker-$$ID:9093
      advertised.listeners=INTERNAL://broker-$$ID:9092,CLIENTS://127.0.0.1:$${ID}9092
      listener.security.protocol.map=INTERNAL:PLAINTEXT,CLIENTS:PLAINTEXT,CONTROLLER:PLAINTEXT
      inter.broker.listener.name=INTERNAL
      controller.listener.names=CONTROLLER
      log.dirs=/var/lib/highwater
      highwater.http.host=0.0.0.0
      initial.broker.registration.timeout.ms=2147483647
      group.initial.rebalance.delay.ms=0
      group.streams.initial.rebalance.delay.ms=0
      default.replication.factor=3
      min.insync.replicas=2
      offsets.topic.num.partitions=3
      offsets.topic.segment.bytes=1048576
      transaction.state.log.num.partitions=3
      transaction.state.log.segment.bytes=1048576
      share.coordinator.state.topic.num.partitions=3
      metadata.log.segment.bytes=8388608
      metadata.max.retention.bytes=16777216
      END
      exec java -Xmx512m -XX:+UseSerialGC -XX:+ExitOnOutOfMemoryError \
        --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow \
        -cp '/opt/highwater/lib/*:/opt/highwater/console/target/dist/lib/*' \
        io.highwater.broker.boot.HighwaterMain start --format -c server.properties

services:
  broker-1:
    <<: *broker
    hostname: broker-1
    environment: {ID: "1"}
    volumes: [*jars, "highwater-broker-1:/var/lib/highwater"]
    ports: ["127.0.0.1:19092:19092", "127.0.0.1:9404:9404"]
  broker-2:
    <<: *broker
    hostname: broker-2
    environment: {ID: "2"}
    volumes: [*jars, "highwater-broker-2:/var/lib/highwater"]
    ports: ["127.0.0.1:29092:29092", "127.0.0.1:9405:9404"]
  broker-3:
    <<: *broker
    hostname: broker-3
    environment: {ID: "3"}
    volumes: [*jars, "highwater-broker-3:/var/lib/highwater"]
    ports: ["127.0.0.1:39092:39092", "127.0.0.1:9406:9404"]
  clients:
    <<: *java
    depends_on: [broker-1, broker-2, broker-3]
    # The clients end if they cannot begin in time. They start again without a limit, because the brokers' start has none.
    restart: on-failure
    volumes: [*jars]
    entrypoint:
      - /bin/sh
      - -c
      - >-
        exec java -Xmx96m -XX:+UseSerialGC -XX:+ExitOnOutOfMemoryError -XX:TieredStopAtLevel=1
        -cp '/opt/highwater/lib/*:/opt/highwater/console/target/dist/lib/*'
        io.highwater.cli.demo.DemoTraffic broker-1:9092,broker-2:9092,broker-3:9092 aGlnaHdhdGVyLWNvbXBvcw
  prometheus:
    image: prom/prometheus:v2.53.2
    ports: ["127.0.0.1:9090:9090"]
    command: [--config.file=/etc/prometheus/prometheus.yml, --storage.tsdb.path=/prometheus, --storage.tsdb.retention.time=1d]
    volumes:
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./alerts/highwater.rules.yml:/etc/prometheus/rules/highwater.rules.yml:ro
      - highwater-prometheus:/prometheus
  grafana:
    image: grafana/grafana:13.2.8
    ports: ["127.0.0.1:3000:3000"]
    environment:
      GF_SECURITY_DISABLE_INITIAL_ADMIN_CREATION: "true" # to edit, replace this line by GF_SECURITY_ADMIN_PASSWORD
      GF_AUTH_ANONYMOUS_ENABLED: "true" # on loopback only, to look
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /var/lib/grafana/dashboards/cluster.json
    volumes:
      - ./provisioning:/etc/grafana/provisioning:ro
      - ./dashboards:/var/lib/grafana/dashboards:ro

volumes:
  highwater-broker-1:
  highwater-broker-2:
  highwater-broker-3:
  highwater-prometheus:
