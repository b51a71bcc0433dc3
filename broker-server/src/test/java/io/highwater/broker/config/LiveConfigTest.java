package io.highwater.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.scheduling.Clock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.config.ConfigData;
import org.apache.kafka.common.config.provider.FileConfigProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class LiveConfigTest {
    private final LiveConfig live = new LiveConfig(
            BrokerConfig.of(ContradictionsTest.combinedWith("log.retention.hours=1;message.max.bytes=10")),
            Clock.SYSTEM);

    @Test
    void dynamicProvidersAreReportedAsWithoutEffectAndNotAsUsed() {
        LiveConfig config = withProvider();

        config.applyDynamic(Map.of("config.providers", "env"), Map.of("config.providers.env.class", "Env"));

        assertThat(config.current().overridden()).isEmpty();
        assertThat(config.current().warnings())
                .anyMatch(each ->
                        each.contains("without effect in Highwater: config.providers, config.providers.env.class"));
        assertThat(withProvider().current().warnings()).noneMatch(each -> each.contains("config.providers"));
    }

    @Test
    void aBrokersOwnValueWinsOverTheClustersAndThatOverTheFiles() {
        live.applyDynamic(
                Map.of("message.max.bytes", "20", "log.segment.bytes", "2097152"), Map.of("message.max.bytes", "30"));

        assertThat(live.current().getInt("message.max.bytes")).isEqualTo(30);
        assertThat(live.current().topicConfig(Map.of()))
                .containsEntry("max.message.bytes", "30")
                .containsEntry("segment.bytes", "2097152")
                .containsEntry("retention.ms", "3600000");

        live.applyDynamic(Map.of("message.max.bytes", "20"), Map.of());

        assertThat(live.current().getInt("message.max.bytes")).isEqualTo(20);
        assertThat(live.current().overridden()).containsExactly("message.max.bytes");
        assertThat(live.current().topicConfig(Map.of())).containsEntry("segment.bytes", "1073741824");

        live.applyDynamic(Map.of(), Map.of());

        assertThat(live.current().getInt("message.max.bytes")).isEqualTo(10);
        assertThat(live.current().overridden()).isEmpty();
    }

    @Test
    void aNegativeFlushIntervalMeansNever() {
        live.applyDynamic(Map.of("log.flush.interval.ms", "-1"), Map.of());

        assertThat(live.current().topicConfig(Map.of())).containsEntry("flush.ms", String.valueOf(Long.MAX_VALUE));
    }

    @Test
    void theSettingInMillisecondsWinsOverTheOneInHoursWhereverItIsGiven() {
        live.applyDynamic(Map.of("log.retention.ms", "5"), Map.of());

        assertThat(live.current().topicConfig(Map.of())).containsEntry("retention.ms", "5");
    }

    @Test
    void changesAreInForceInTheirOrderWhenTheirWorkHasEndedInAnyWay() {
        CompletableFuture<Void> slow = new CompletableFuture<>();
        live.onSlowChange(config ->
                config.getInt("message.max.bytes") == 20 ? slow : CompletableFuture.<Void>completedFuture(null));

        live.applyDynamic(Map.of("message.max.bytes", "20"), Map.of());
        live.applyDynamic(Map.of("message.max.bytes", "30"), Map.of());

        assertThat(live.current().getInt("message.max.bytes")).isEqualTo(30);
        assertThat(live.inForce().config().getInt("message.max.bytes")).isEqualTo(10);
        slow.completeExceptionally(new IllegalStateException("failed"));
        assertThat(live.inForce().config().getInt("message.max.bytes")).isEqualTo(30);
    }

    @Test
    void whoeverFollowsIsToldOfEachChangeOnce() {
        List<Integer> told = new ArrayList<>();
        live.onChange(config -> told.add(config.getInt("message.max.bytes")));

        live.applyDynamic(Map.of("message.max.bytes", "20"), Map.of());
        live.applyDynamic(Map.of("message.max.bytes", "20"), Map.of());
        live.applyDynamic(Map.of(), Map.of());

        assertThat(told).containsExactly(20, 10);
    }

    @Test
    void whatDoesNotParseOrMayNotChangeIsLeftOut() {
        List<String> leftOut = live.applyDynamic(
                Map.of("message.max.bytes", "much", "node.id", "7", "log.segment.bytes", "2097152"), Map.of());

        assertThat(leftOut).hasSize(2);
        assertThat(live.current().nodeId()).isEqualTo(1);
        assertThat(live.current().getInt("message.max.bytes")).isEqualTo(10);
        assertThat(live.current().getInt("log.segment.bytes")).isEqualTo(2097152);
    }

    @Test
    void onlyWhatContradictsTheOthersIsLeftOut() {
        // With 127 MiB to clean with, 128 threads have less than 1 MiB each.
        List<String> leftOut = live.applyDynamic(
                Map.of("log.retention.ms", "-1", "log.cleaner.threads", "128"),
                Map.of("message.max.bytes", "20", "log.cleaner.dedupe.buffer.size", "133169152"));

        assertThat(leftOut).singleElement().asString().startsWith("log.cleaner.threads=128, because ");
        assertThat(live.current().topicConfig(Map.of())).containsEntry("retention.ms", "-1");
        assertThat(live.current().getInt("message.max.bytes")).isEqualTo(20);
    }

    @Test
    void aFollowerThatFailsDoesNotKeepAChangeFromTheOthers() {
        List<Integer> told = new ArrayList<>();
        live.onChange(config -> {
            throw new IllegalStateException("on purpose");
        });
        live.onChange(config -> told.add(config.getInt("message.max.bytes")));

        live.applyDynamic(Map.of("message.max.bytes", "20"), Map.of());

        assertThat(told).containsExactly(20);
    }

    @Test
    void whatContradictsItselfChangesNothing() {
        List<String> leftOut = live.applyDynamic(Map.of("max.connections.per.ip", "0"), Map.of());

        assertThat(leftOut).singleElement().asString().contains("lets nobody in");
        assertThat(live.current().getInt("max.connections.per.ip")).isEqualTo(2147483647);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Kafka's variables end a path at the colon of its drive")
    void aVariableKeepsItsValueWhileItsProviderFails(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("values"), "ms=123");
        LiveConfig live = withProvider();
        Map<String, String> own = Map.of("log.retention.ms", "${file:" + file + ":ms}");
        assertThat(live.applyDynamic(Map.of(), own)).isEmpty();

        Files.delete(file);
        live.applyDynamic(Map.of("message.max.bytes", "20"), own);

        assertThat(live.current().topicConfig(Map.of()))
                .containsEntry("retention.ms", "123")
                .containsEntry("max.message.bytes", "20");
    }

    @Test
    void aVariableWithoutAValueBringsBackNeitherTheFileNorItsOwnText(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("values"), "folder=new");
        String name = "listener.name.tls.ssl.truststore.location";
        LiveConfig live = withProvider();
        live.applyDynamic(Map.of(), Map.of(name, "stored"));

        live.applyDynamic(Map.of(), Map.of(name, "${file:" + file + ":folder}/${file:" + file + ":missing}"));

        assertThat(live.current().raw()).containsEntry(name, "stored");
    }

    @Test
    void aStoredLoginOfTheListenerForBrokersIsSkippedWithoutShowingIt() {
        LiveConfig secured = new LiveConfig(
                BrokerConfig.of(ContradictionsTest.combinedWith(
                        "listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT")),
                Clock.SYSTEM);

        List<String> leftOut = secured.applyDynamic(
                Map.of(),
                Map.of("listener.name.plaintext.plain.sasl.jaas.config", "secret", "message.max.bytes", "20"));

        assertThat(leftOut)
                .singleElement()
                .asString()
                .contains("change the file and restart")
                .doesNotContain("secret");
        assertThat(secured.current().ofThisBroker()).containsOnlyKeys("message.max.bytes");
    }

    @Test
    void aProviderThatFailsAtTheStartDeletesNoRecords(@TempDir Path directory) {
        LiveConfig started = withProvider();

        started.applyDynamic(Map.of("log.retention.ms", "${file:" + directory.resolve("gone") + ":ms}"), Map.of());

        assertThat(started.current().topicConfig(Map.of())).containsEntry("retention.ms", "-1");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Kafka's variables end a path at the colon of its drive")
    void aClientBringsNoProviderAndSeesNoValueInAnError(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("values"), "key=hidden");
        Map<String, String> request = new HashMap<>(provider());
        request.put("message.max.bytes", "${file:" + file + ":key}");

        assertThatThrownBy(() -> live.resolve(request, true)).hasMessageContaining("in this node's file");
        assertThatThrownBy(() -> withProvider().resolve(request, true))
                .hasMessageContaining("not valid")
                .hasMessageNotContaining("hidden");
    }

    /** Waits until it is interrupted. */
    public static final class SilentProvider extends FileConfigProvider {
        @Override
        public ConfigData get(String path, Set<String> keys) {
            while (!Thread.currentThread().isInterrupted()) {
                LockSupport.park();
            }
            return new ConfigData(Map.of());
        }
    }

    @Test
    void aSilentProviderCostsAChangeOneTimeout() {
        Variables variables = new Variables(
                Map.of("config.providers", "silent", "config.providers.silent.class", SilentProvider.class.getName()),
                50);

        assertThatThrownBy(() -> variables.resolve("first", "${silent:a:b}"))
                .hasMessage("first cannot be resolved: config.providers: no response within 50 ms");
        assertThatThrownBy(() -> variables.resolve("second", "${other:a:b}")).hasMessageContaining("no response");
    }

    private static Map<String, String> provider() {
        return Map.of("config.providers", "file", "config.providers.file.class", FileConfigProvider.class.getName());
    }

    private static LiveConfig withProvider() {
        Map<String, String> settings = new HashMap<>(ContradictionsTest.combinedWith("config.providers=file"));
        settings.putAll(provider());
        return new LiveConfig(BrokerConfig.of(settings), Clock.SYSTEM);
    }
}
