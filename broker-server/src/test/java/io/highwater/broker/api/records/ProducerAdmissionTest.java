package io.highwater.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.limits.StateCounts;
import io.highwater.broker.limits.StateLimit;
import io.highwater.broker.partition.Batches;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.TestNode;
import io.highwater.storage.producer.VerificationGuards;
import io.highwater.storage.validation.ValidationBudget;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Objects;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which idempotent producers a broker at its limit accepts. */
class ProducerAdmissionTest {
    private static final long RUNNING = 7;
    private static final StateCounts COUNTS = new StateCounts(0, 0, 0, 1_000, 0, 0);
    private static final long COUNTED_BYTES = 300_000;

    private final StateLimit limit = new StateLimit(1, () -> 0);
    private TestNode node;
    private long nowMs;

    @BeforeEach
    void writeToTheFirstPartition(@TempDir Path directory) throws Exception {
        node = new TestNode(directory.resolve("a"));
        node.create("orders", 2);
        await().until(() -> node.isServing("orders", 0) && node.isServing("orders", 1));
        partition(0)
                .leaderSide()
                .produce(batch(RUNNING), VerificationGuards.NONE, (short) 1, 1_000, ValidationBudget.unbounded())
                .await();
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @ParameterizedTest(name = "at {0} %, heap full: {1}")
    @CsvSource({
        "99, false, true, true",
        "104, false, true, false",
        "124, false, true, false",
        "126, false, false, false",
        "50, true, false, false"
    })
    void aRunningProducerGetsFurtherPartitionsUpToAQuarterMore(
            int percent, boolean isHeapFull, boolean mayGrow, boolean acceptsNew) {
        ProducerAdmission admission = new ProducerAdmission(limit, node.partitions::hosted, () -> nowMs);

        limit.update(COUNTS, COUNTED_BYTES * 100 / percent, isHeapFull);

        assertThat(admission.refusal(partition(1), batch(RUNNING)) == null).isEqualTo(mayGrow);
        assertThat(admission.refusal(partition(1), batch(RUNNING + 1)) == null).isEqualTo(acceptsNew);
        assertThat(admission.refusal(partition(0), batch(RUNNING))).isNull();
    }

    @ParameterizedTest
    @CsvSource({"124, true", "126, false"})
    void aTransactionGetsFurtherPartitionsUpToAQuarterMore(int percent, boolean mayGrow) {
        ProducerAdmission admission = new ProducerAdmission(limit, node.partitions::hosted, () -> nowMs);
        limit.update(COUNTS, COUNTED_BYTES * 100 / percent, false);

        assertThat(admission.refusal(partition(0), Batches.transactional(0, RUNNING + 1, 0, "x")) == null)
                .isEqualTo(mayGrow);
        assertThat(admission.refusal(partition(0), Batches.transactional(0, RUNNING, 1, "x")))
                .isNull();
    }

    @Test
    void searchesAreLimitedInEachSecond() {
        ProducerAdmission admission = new ProducerAdmission(
                limit, () -> Collections.nCopies(ProducerAdmission.MAX_ASKED_PER_SECOND, partition(0)), () -> nowMs);
        limit.update(COUNTS, COUNTED_BYTES, false);
        assertThat(admission.refusal(partition(1), batch(RUNNING + 1))).isNotNull();

        assertThat(admission.refusal(partition(1), batch(RUNNING))).isNotNull();
        nowMs += 1_000;
        assertThat(admission.refusal(partition(1), batch(RUNNING))).isNull();
    }

    private Partition partition(int index) {
        return Objects.requireNonNull(node.partitions.lookup("orders", index).partition());
    }

    private MemoryRecords batch(long producerId) {
        return Batches.idempotent(node.clock.wallMs(), producerId, 0, 0, "x");
    }
}
