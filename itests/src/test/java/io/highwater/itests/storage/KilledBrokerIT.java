package io.highwater.itests.storage;

import static io.highwater.itests.rig.Program.HIGHWATER;
import static io.highwater.itests.rig.Program.KAFKA;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.harness.OwnThread;
import io.highwater.itests.rig.BrokerProcess;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.KafkaReference;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The broker is killed in the middle of compactions, while producers update a compacted topic and write to another. */
@Tag("long")
class KilledBrokerIT {
    private static final String TOPIC = "prices";
    private static final String NUMBERS = "numbers";
    private static final int KILLS = Integer.getInteger("highwater.kills", 3);
    private static final int UPDATES = Integer.getInteger("highwater.updates", 40_000);
    private static final int KEYS = Integer.getInteger("highwater.keys", 2_000);
    private static final int SEGMENT_BYTES = 1 << 20;
    private static final int ACKNOWLEDGED_BETWEEN_KILLS = 3_000;

    @Test
    void everyRecordIsStoredOnceAndInOrderAndTheNewestValueOfEachKeyStaysAtItsOffset(
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
        try (BrokerProcess broker = new BrokerProcess(directory)) {
            broker.start(HIGHWATER);
            compactWithoutRest(broker.address());
            broker.createTopic(NUMBERS, Map.of());
            broker.createTopic(
                    TOPIC,
                    Map.of(
                            "cleanup.policy", "compact",
                            "segment.bytes", Integer.toString(SEGMENT_BYTES),
                            "min.cleanable.dirty.ratio", "0.01",
                            "file.delete.delay.ms", "100"));
            KeyUpdates updates = new KeyUpdates(broker.address(), TOPIC, KEYS);
            AtomicBoolean killed = new AtomicBoolean();
            CompletableFuture<Void> written = OwnThread.run(() -> {
                updates.write(UPDATES);
                while (!killed.get()) { // each kill needs a compaction, and a compaction needs updates
                    updates.write(KEYS);
                }
            });
            NumberedRecords numbers = new NumberedRecords(broker.address(), NUMBERS);
            try (numbers) {
                for (int kill = 1; kill <= KILLS; kill++) {
                    // Both writers get through between two kills, or their records could expire.
                    long before = Math.max((long) UPDATES * kill / (KILLS + 1), updates.acknowledged() + KEYS);
                    numbers.awaitMore(ACKNOWLEDGED_BETWEEN_KILLS);
                    await().until(() -> updates.acknowledged() >= before || written.isDone());
                    awaitCompaction(broker, written);
                    broker.node().kill();
                    broker.start(HIGHWATER);
                }
                killed.set(true);
                numbers.awaitMore(ACKNOWLEDGED_BETWEEN_KILLS);
            }
            written.get();
            updates.close();

            numbers.assertStoredOnceAndInOrder();
            assertThat(newest(broker)).isEqualTo(updates.newest());
            broker.node().stop();
            assertThat(Arrays.stream(dump(broker.data()).split("\n")))
                    .isNotEmpty()
                    .noneMatch(
                            line -> line.matches("(?i).*(corrupt|mismatch|isvalid: false|out of order|not found).*"));

            broker.start(KAFKA);
            assertThat(newest(broker)).isEqualTo(updates.newest());
        }
    }

    private static void compactWithoutRest(String servers) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.BROKER, ""),
                            List.of(new AlterConfigOp(new ConfigEntry("log.cleaner.backoff.ms", "1"), OpType.SET))))
                    .all()
                    .get();
        }
    }

    private static ConditionFactory await() {
        return Awaitility.await()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofMinutes(5));
    }

    private static void awaitCompaction(BrokerProcess broker, CompletableFuture<Void> written) {
        try {
            await().until(() -> isCompacting(broker.data()) || written.isDone());
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(
                    "no compaction of " + files(broker.data()) + ":\n"
                            + broker.node().consoleSinceStart(),
                    e);
        }
        assertThat(written).as(broker.node()::consoleSinceStart).isNotDone();
    }

    /** Whether there is a file that only a compaction has. */
    private static boolean isCompacting(Path data) {
        return files(data).stream().anyMatch(file -> file.matches(".*(cleaned|swap)"));
    }

    private static Map<String, KeyUpdates.Update> newest(BrokerProcess broker) {
        return Clients.readAll(broker.address(), TOPIC).stream()
                .collect(Collectors.toMap(ConsumerRecord::key, KeyUpdates.Update::of, (older, newer) -> newer));
    }

    private static String dump(Path data) {
        return KafkaReference.tool(
                "org.apache.kafka.tools.DumpLogSegments",
                "--files",
                files(data).stream()
                        .filter(file -> file.matches(".*\\.(log|index|timeindex)"))
                        .collect(Collectors.joining(",")));
    }

    private static List<String> files(Path data) {
        try (Stream<Path> files = Files.list(data.resolve(TOPIC + "-0"))) {
            return files.map(Path::toString).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
