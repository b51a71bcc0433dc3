package io.highwater.cli.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.ListenerEndpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LoneBrokerTest {
    private static final String MAP = "listener.security.protocol.map=PLAINTEXT:PLAINTEXT";
    private static final String ACLS = "authorizer.class.name=kafka.security.authorizer.AclAuthorizer";

    private final List<String> notes = new ArrayList<>();

    @Test
    void everyUsualBrokerGetsAControllerOnLoopback() throws IOException {
        for (String id : List.of("", "node.id=0", "node.id=-1", "broker.id=101", "broker.id=1001")) {
            for (String listeners :
                    List.of("", "listeners=PLAINTEXT://:9093", "listeners=PLAINTEXT://:9094,SSL://:9093,")) {
                for (String map : List.of("", MAP + ",SSL:SSL", MAP + ", SSL:SSL, CONTROLLER:SSL,")) {
                    for (String authorizer : List.of("", ACLS)) {
                        BrokerConfig config = load(id, listeners, map, authorizer);

                        assertThat(config.controllerListeners())
                                .extracting(ListenerEndpoint::host)
                                .containsExactly("127.0.0.1");
                        assertThat(config.listeners())
                                .extracting(ListenerEndpoint::port)
                                .doesNotHaveDuplicates();
                    }
                }
            }
        }
        assertThat(notes).noneMatch(note -> note.contains("several"));
    }

    @ParameterizedTest
    @CsvSource({
        "log.segment.bytes, 40000, 1048576",
        "num.replica.fetchers, 0, 1",
        "remote.log.manager.copier.thread.pool.size, -1, 10",
        "authorizer.class.name, kafka.security.auth.SimpleAclAuthorizer, org.apache.kafka.metadata.authorizer.StandardAuthorizer"
    })
    void aValueThatOnlyOlderKafkasTakeIsChangedAndNamed(String name, String old, String now) throws IOException {
        assertThat(load(name + "=" + old).raw()).containsEntry(name, now);
        assertThat(notes).anyMatch(note -> note.startsWith(name + " is " + now + " in place of " + old));
    }

    @Test
    void theZooKeeperStaysNamedForTheLogLineThatTestContainersAwait() throws IOException {
        assertThat(load().raw()).containsKey("zookeeper.connect");
    }

    @Test
    void noClientGainsARight() throws IOException {
        assertThat(load(ACLS, "super.users=User:admin").raw().get("super.users"))
                .matches("User:admin;User:node-[-0-9a-f]{36}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "node.id=2",
                "broker.id=102",
                "offsets.topic.replication.factor=3",
                "min.insync.replicas=2",
                "advertised.listeners=PLAINTEXT://kafka-1:9092"
            })
    void oneOfSeveralEndsUnlessItsSettingsNeedNoChange(String sign) throws IOException {
        assertThatThrownBy(() -> load(sign, MAP))
                .hasMessageContainingAll("suggests several brokers", "KAFKA_CONTROLLER_QUORUM_VOTERS=");

        load(sign.replace("broker.id", "node.id"));
        assertThat(notes).anyMatch(note -> note.startsWith("warning: each broker is a cluster of its own"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ACLS,
                "listeners=SASL_PLAINTEXT://:9092",
                "listeners=PLAINTEXT://:9092,SSL://:9094",
                "listener.security.protocol.map=PLAINTEXT:SASL_SSL"
            })
    void securedBrokersAreAdvisedNoOpenController(String security) {
        assertThatThrownBy(() -> load("broker.id=2", security))
                .hasMessageContainingAll("suggests several brokers", "docs/operate/security.md")
                .hasMessageNotContaining("PLAINTEXT");
    }

    @Test
    void aRefusalBeginsWithItsOwnCause() {
        assertThatThrownBy(() -> load("num.partitions=many"))
                .hasMessageContaining("num.partitions")
                .hasMessageNotContaining("ZooKeeper");
    }

    @Test
    void aFileKeepsItsIdAndItsDirectory(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(
                directory.resolve("server.properties"), "zookeeper.connect=zoo:2181\nbroker.id=0\nlog.dir=mine");

        BrokerConfig config = LoneBroker.configOf(BrokerConfig.read(file, Map.of()), true, notes::add);

        assertThat(config.nodeId()).isZero();
        assertThat(config.logDirs()).containsExactly(Path.of("mine").toAbsolutePath());
    }

    private BrokerConfig load(String... lines) throws IOException {
        Map<String, String> given = new HashMap<>(Map.of("zookeeper.connect", "zoo:2181"));
        for (String line : lines) {
            if (!line.isEmpty()) {
                given.put(line.split("=", 2)[0], line.split("=", 2)[1]);
            }
        }
        return LoneBroker.configOf(given, false, notes::add);
    }
}
