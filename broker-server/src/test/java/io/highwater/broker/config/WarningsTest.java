package io.highwater.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class WarningsTest {
    private static final String THREE_VOTERS = "controller.quorum.voters=1@h:9093,2@h:9094,3@h:9095";

    @ParameterizedTest(name = "{0}")
    @MethodSource("warned")
    void isAllowedWithAWord(String changes, String sentence) {
        BrokerConfig config = BrokerConfig.of(ContradictionsTest.combinedWith(changes));

        assertThat(config.warnings()).anySatisfy(warning -> assertThat(warning).contains(sentence));
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs /tmp")
    void dataBelowTmpGetAWord() {
        isAllowedWithAWord("log.dirs=/tmp/kafka-logs", "empty /tmp");
    }

    static Stream<Arguments> warned() {
        return Stream.of(
                arguments("log.retention.hour=1", "there is no such setting, did you mean log.retention.hours?"),
                arguments("socket.recieve.buffer.bytes=1", "did you mean socket.receive.buffer.bytes?"),
                arguments("com.example.unheard.of=1", "com.example.unheard.of is ignored; there is no such setting"),
                arguments("zookeeper.connect=h:2181", "runs alone"),
                arguments("zookeeper.session.timeout.ms=1", "Kafka 4 no longer has this setting"),
                arguments("num.io.threads=8", "without effect in Highwater: num.io.threads"),
                arguments("unstable.feature.versions.enable=true", "without effect in Highwater: unstable.feature"),
                arguments(
                        "share.fetch.purgatory.purge.interval.requests=9",
                        "share.fetch.purgatory.purge.interval.requests (a waiting request is removed as soon as it ends)"),
                arguments(
                        "listener.name.x.num.network.threads=9", "x.num.network.threads (requests run on event loops"),
                arguments(
                        "authorizer.class.name=a.B;policy.url=u",
                        "policy.url is no setting of the broker; only plugins"),
                arguments("listener.name.x.connections.max.idle.ms=9", "cannot be set for one listener"),
                arguments("unclean.leader.election.enable=true", "are lost"),
                arguments("default.replication.factor=3", "when a single replica holds the record"),
                arguments("min.insync.replicas=2", "acks=all waits for no more copies"),
                arguments(
                        THREE_VOTERS + ";offsets.topic.replication.factor=1",
                        "committed offsets are lost with one node"),
                arguments(
                        THREE_VOTERS + ";share.coordinator.state.topic.replication.factor=1",
                        "share groups are lost with one node"),
                arguments(THREE_VOTERS, "default.replication.factor=1 in a cluster of several nodes"),
                arguments("message.max.bytes=209715200", "is more than a request may have"),
                arguments("broker.session.timeout.ms=1000", "one late heartbeat"),
                arguments("controller.quorum.voters=1@h:9093,2@h:9094", "no more losses than with 1"),
                arguments("highwater.step.enabled=true", "never in production"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        STORE=file:/s;rlmm.config.remote.log.metadata.topic.num.partition=1 | did you mean rlmm.config.remote.log.metadata.topic.num.partitions?
        STORE=file:/s;rlmm.config.remote.log.metadata.common.client.sasl.mechanism=PLAIN | use the connections between brokers
        STORE=file:/s;rlmm.config.remote.log.metadata.consume.wait.ms=1 | is made again after
        STORE=file:/s;rlmm.config.remote.log.metadata.topic.min.isr=1 |
        STORE=s3://b;rsm.config.storage.aws.acess.key.id=k | did you mean rsm.config.storage.aws.access.key.id?
        STORE=s3://b;rsm.config.chunk.size=1 | rsm.config.chunk.size is ignored; the built-in tiered store has no such setting
        STORE=s3://b;rsm.config.storage.aws.access.key.id=k;rsm.config.storage.aws.secret.access.key=s;rsm.config.storage.s3.api.call.timeout=100 |
        STORE=file:/s;rsm.config.storage.s3.api.call.timeout=100 | the tiered store is a directory
        STORE=file:/s;remote.log.metadata.manager.impl.prefix=m.;m.remote.log.metadata.topic.min.isr=1 |
        STORE=file:/s;remote.log.metadata.manager.impl.prefix=m.;rlmm.config.remote.log.metadata.topic.min.isr=1 | impl.prefix is m.
        remote.log.storage.system.enable=true;remote.log.storage.manager.class.name=a.B;rsm.config.chunk.size=1 |
        """)
    void aNameOfTieredStorageIsObeyedOrExplained(String changes, @Nullable String sentence) {
        BrokerConfig config =
                BrokerConfig.of(ContradictionsTest.combinedWith(changes.replace("STORE", "highwater.tiered.store")));

        if (sentence == null) {
            assertThat(config.warnings()).isEmpty();
        } else {
            assertThat(config.warnings()).singleElement().asString().contains(sentence);
        }
    }

    @Test
    void namesForListenersAndPluginsAreNoTypingErrors() {
        String settings = "listener.name.plaintext.max.connections=9;"
                + "listener.name.x.plain.sasl.jaas.config=y;"
                + "super.users=User:a;rsm.config.bucket=b;highwater.http.port=1";
        BrokerConfig config = BrokerConfig.of(ContradictionsTest.combinedWith(settings));

        assertThat(config.warnings()).isEmpty();
    }

    @Test
    void whatHoldsWithoutAFileIsWorthNoWarning() throws java.io.IOException {
        // Wherever the build runs: the default directory is relative to it, and one below /tmp is worth a warning.
        java.util.Map<String, String> elsewhere = java.util.Map.of("log.dirs", "/var/lib/highwater");

        assertThat(BrokerConfig.load(null, elsewhere).warnings()).isEmpty();
    }
}
