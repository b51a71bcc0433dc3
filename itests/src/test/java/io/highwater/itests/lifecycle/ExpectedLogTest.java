package io.highwater.itests.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The model allows what compaction and transactions do to a log, and no more. */
class ExpectedLogTest {
    private final ExpectedLog log = new ExpectedLog(new TopicPartition("a", 0));
    private final List<SentRecord> written = new ArrayList<>();
    private final ExpectedTransaction transaction = new ExpectedTransaction("t");

    @Test
    void compactionMayRemoveAllButTheNewestRecordOfAKey() {
        write(1, null);
        write(1, null);
        log.onCompaction(false);

        assertThat(read(1)).isEmpty();
        assertThatThrownBy(() -> read(0)).hasMessageContaining("acknowledged at 1");
    }

    @Test
    void aRecordAfterTheLastCompactionOverwritesNothing() {
        write(1, null);
        log.onCompaction(false);
        write(1, null);

        assertThatThrownBy(() -> read(1)).hasMessageContaining("acknowledged at 0");
    }

    @Test
    void anAbortedRecordIsNotReadAndOverwritesNothing() {
        write(1, null);
        write(1, transaction);
        transaction.onEnded(false);
        log.onCompaction(false);

        assertThat(read(0)).isEmpty();
        assertThatThrownBy(() -> read(0, 1)).hasMessageContaining("an aborted transaction");
        assertThatThrownBy(() -> read()).hasMessageContaining("acknowledged at 0");
    }

    @Test
    void theLastStableOffsetMustNotPassAnOpenTransaction() {
        write(1, transaction);

        assertThatThrownBy(() -> read()).hasMessageContaining("a transaction is open at 0");
    }

    @Test
    void aTombstoneStaysUnlessTombstonesExpire() {
        write(Batch.TOMBSTONE, null);
        log.onCompaction(false);

        assertThatThrownBy(() -> read()).hasMessageContaining("acknowledged at 0");
    }

    @Test
    void aValueThatOutlivesItsTombstoneIsReported() {
        write(1, null);
        write(Batch.TOMBSTONE, null);
        log.onCompaction(true);

        assertThat(read()).isEmpty();
        assertThat(read(0)).containsExactly(0L);
    }

    /** All records have the same key. */
    private void write(int valueBytes, @Nullable ExpectedTransaction in) {
        SentRecord one = new SentRecord("r" + written.size(), "k", valueBytes, ConsumerRecord.NO_TIMESTAMP, false, in);
        log.onSent(one);
        log.onAcknowledged(written.size(), one);
        written.add(one);
    }

    /** Checks a read of the whole log that returned the records at these offsets. */
    private Set<Long> read(int... offsets) {
        List<ConsumerRecord<String, byte[]>> records = new ArrayList<>();
        for (int offset : offsets) {
            SentRecord one = written.get(offset);
            ConsumerRecord<String, byte[]> read = new ConsumerRecord<>("a", 0, offset, one.key(), one.value());
            read.headers().add(one.toSimpleRecord().headers()[0]);
            records.add(read);
        }
        return log.check(new ReadLog(0, written.size(), written.size(), records), new Coverage());
    }
}
