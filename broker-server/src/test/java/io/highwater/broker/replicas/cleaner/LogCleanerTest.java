package io.highwater.broker.replicas.cleaner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.metrics.CleanerMetrics;
import io.highwater.broker.metrics.Metrics;
import io.highwater.broker.metrics.TestMetrics;
import io.highwater.broker.partition.Batches;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.TestNode;
import io.highwater.scheduling.Clock;
import io.highwater.storage.producer.VerificationGuards;
import io.highwater.storage.validation.ValidationBudget;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogCleanerTest {
    private static final int RECORDS = 40;
    private static final int SEGMENT_BYTES = 4096;

    @TempDir
    Path directory;

    private TestNode node;
    private LogCleaner cleaner;

    @BeforeEach
    void twoDirtyLogs() throws Exception {
        node = new TestNode(directory);
        cleaner = new LogCleaner(node.config, node.partitions, Clock.SYSTEM);
        for (String topic : new String[] {"orders", "prices"}) {
            node.configure(topic, Map.of("cleanup.policy", "compact", "internal.segment.bytes", "" + SEGMENT_BYTES));
            node.create(topic, 1);
            for (int i = 0; i < RECORDS; i++) {
                produce(topic);
            }
        }
    }

    @AfterEach
    void close() throws IOException {
        cleaner.close();
        node.close();
    }

    @Test
    void everyLogThatIsDueIsCompacted() {
        set("log.cleaner.backoff.ms", "10");
        cleaner.start();

        await().until(() -> isCompacted("orders") && isCompacted("prices"));
        for (int i = 0; i < RECORDS; i++) {
            produce("orders");
        }
        await().until(() -> isCompacted("orders"));
        assertThat(cleaner.sample().passes()).isNotEmpty();
    }

    @Test
    void aDamagedLogIsToldByNameAndHoldsUpNoOther() throws Exception {
        try (FileChannel file =
                FileChannel.open(directory.resolve("orders-0/00000000000000000000.log"), StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[] {1, 2, 3}), 100);
        }
        cleaner.start();

        await().until(() -> isCompacted("prices") && log("orders").cleaning().isUncleanable());

        Metrics metrics = new Metrics(TestNode.ID, TestMetrics.USUAL);
        metrics.add(new CleanerMetrics(cleaner::sample));
        assertThat(TestMetrics.scrape(metrics))
                .contains("highwater_log_uncleanable{topic=\"orders\",partition=\"0\"} 1")
                .contains("kafka_log_logcleanermanager_uncleanable_partitions_count{logDirectory=\""
                        + directory.toString().replace("\\", "\\\\") + "\"} 1")
                .contains("kafka_log_logcleaner_deadthreadcount 0");
    }

    @ParameterizedTest
    @CsvSource({"orders,prices", "prices,orders"})
    void aLogWhosePassAlwaysEndsEarlyHoldsUpNoOther(String blocked, String other) throws IOException {
        Files.createDirectories(directory.resolve(blocked + "-0/00000000000000000000.log.cleaned/in-the-way"));

        cleaner.start();

        await().until(() -> isCompacted(other));
        produce(blocked);
        assertThat(isCompacted(blocked)).isFalse();
    }

    @Test
    void aChangedLimitHoldsForTheCompactionUnderWay() {
        set("log.cleaner.io.max.bytes.per.second", "1");
        cleaner.start();
        await().until(() -> cleaner.sample().ioBytes() > 0);
        assertThat(isCompacted("orders") || isCompacted("prices")).isFalse();

        set("log.cleaner.io.max.bytes.per.second", "1000000000");

        await().until(() -> isCompacted("orders") && isCompacted("prices"));
    }

    @Test
    void theEndDoesNotWaitForTheLimit() {
        set("log.cleaner.io.max.bytes.per.second", "1");
        cleaner.start();
        await().until(() -> cleaner.sample().ioBytes() > 0);

        cleaner.close();

        assertThat(isCompacted("orders") || isCompacted("prices")).isFalse();
    }

    @Test
    void withoutThreadsNothingIsCompactedUntilThereIsOne() {
        set("log.cleaner.threads", "0");
        cleaner.start();
        assertThat(cleaner.sample().ioBytes()).isZero();

        set("log.cleaner.threads", "2");

        await().until(() -> isCompacted("orders") && isCompacted("prices"));
    }

    private void set(String name, String value) {
        assertThat(node.config.applyDynamic(Map.of(name, value), Map.of())).isEmpty();
    }

    private boolean isCompacted(String topic) {
        return log(topic).log().sizeBytes() < 2 * SEGMENT_BYTES;
    }

    private Partition log(String topic) {
        return Objects.requireNonNull(node.partitions.lookup(topic, 0).partition());
    }

    private void produce(String topic) {
        assertThat(log(topic)
                        .leaderSide()
                        .produce(
                                Batches.of(node.clock.wallMs(), "x".repeat(500)),
                                VerificationGuards.ANY,
                                (short) -1,
                                1_000,
                                ValidationBudget.unbounded())
                        .result()
                        .error())
                .isEqualTo(Errors.NONE);
    }
}
