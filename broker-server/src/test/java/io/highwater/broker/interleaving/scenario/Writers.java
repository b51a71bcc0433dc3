package io.highwater.broker.interleaving.scenario;

import io.highwater.broker.interleaving.judge.Faults;
import io.highwater.broker.interleaving.judge.SeenRecord.Fate;
import io.highwater.broker.interleaving.judge.Truth;
import io.highwater.broker.interleaving.schedule.JdkSubstitutes;
import io.highwater.broker.interleaving.schedule.Tasks;
import io.highwater.broker.partition.AppendOutcome;
import io.highwater.broker.partition.ForcedRolls;
import io.highwater.storage.producer.VerificationGuards;
import io.highwater.storage.validation.ValidationBudget;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/** The producers of the partition. They write with {@code acks=all}, and note each acknowledgement when it comes. */
final class Writers {
    private static final long FIRST_MS = JdkSubstitutes.currentTimeMillis() - 10_000;
    private static final long TRANSACTIONAL = 1;
    private static final long IDEMPOTENT = 2;
    private static final short EPOCH = 0;
    private static final int TIMEOUT_MS = 60_000;

    private final SweptNode node;
    private final Truth truth;
    private final Map<Long, String> inTransaction = new HashMap<>();
    private final List<Long> idempotentOffsets = new ArrayList<>();
    private int transactionalSequence;
    private long written;
    private int waiting;
    private boolean hasFailed;
    private String lastKept = "none";

    Writers(SweptNode node, Truth truth) {
        this.node = node;
        this.truth = truth;
    }

    void continueFrom(Writers earlier) {
        idempotentOffsets.addAll(earlier.idempotentOffsets);
        transactionalSequence = earlier.transactionalSequence;
        written = earlier.written;
    }

    /** Of the nth batch. As long as one thread writes, that is its offset. */
    static long timestampOf(long number) {
        return FIRST_MS + number;
    }

    static SimpleRecord record(long number, String key, String value) {
        return new SimpleRecord(timestampOf(number), Utils.utf8(key), Utils.utf8(value));
    }

    /**
     * A batch for each letter: {@code p} is plain, {@code i} idempotent, {@code r} replaces the last {@code r}, and
     * {@code L} is too large for the active segment. {@code c} is in a transaction that {@code C} commits, and {@code a}
     * in one that {@code A} aborts; it has the key of an earlier record, which must survive that. A bar rolls.
     */
    void write(String letters) {
        for (int i = 0; i < letters.length(); i++) {
            if (letters.charAt(i) == '|') {
                ForcedRolls.roll(node.partition(), node.clock.wallMs());
            } else {
                write(letters.charAt(i), written++);
            }
            Tasks.finish();
        }
    }

    /** As after a broken connection. */
    void resend() {
        for (int sequence = 0; sequence < idempotentOffsets.size(); sequence++) {
            long offset = idempotentOffsets.get(sequence);
            SimpleRecord record = record(offset, "again", Fate.REPLACED.name());
            produce(MemoryRecords.withIdempotentRecords(Compression.NONE, IDEMPOTENT, EPOCH, sequence, record))
                    .onSuccess(outcome -> {
                        if (offset >= truth.deletedBelow) {
                            truth.checkError("a resent batch", outcome.error(), offset);
                            Faults.check(
                                    outcome.baseOffset() == -1 || outcome.baseOffset() == offset,
                                    "a resent batch is written twice");
                        }
                    });
        }
    }

    private void write(char letter, long number) {
        String key = "key" + number;
        String value = Fate.KEPT + "-" + number + (letter == 'L' ? " ".repeat(SweptLog.SEGMENT_BYTES - 100) : "");
        SimpleRecord kept = record(number, key, value);
        switch (letter) {
            case 'p', 'L' ->
                send(MemoryRecords.withRecords(Compression.NONE, kept), offset -> truth.onAcknowledged(offset, value));
            case 'r' ->
                send(
                        MemoryRecords.withRecords(Compression.NONE, record(number, "same", Fate.REPLACED.name())),
                        offset -> {});
            case 'i' -> {
                send(
                        MemoryRecords.withIdempotentRecords(
                                Compression.NONE, IDEMPOTENT, EPOCH, idempotentOffsets.size(), kept),
                        offset -> truth.onAcknowledged(offset, value));
                idempotentOffsets.add(number);
                lastKept = key;
            }
            case 'c' -> send(transactional(kept), offset -> inTransaction.put(offset, value));
            case 'a' -> send(transactional(record(number, lastKept, Fate.ABORTED.name())), offset -> {});
            case 'C' -> end(ControlRecordType.COMMIT, number);
            case 'A' -> end(ControlRecordType.ABORT, number);
            default -> throw new IllegalArgumentException("no batch is called " + letter);
        }
    }

    private MemoryRecords transactional(SimpleRecord record) {
        return MemoryRecords.withTransactionalRecords(
                Compression.NONE, TRANSACTIONAL, EPOCH, transactionalSequence++, record);
    }

    private void end(ControlRecordType outcome, long number) {
        MemoryRecords marker = MemoryRecords.withEndTransactionMarker(
                timestampOf(number), TRANSACTIONAL, EPOCH, new EndTransactionMarker(outcome, 0));
        whenAcknowledged(() -> node.partition().leaderSide().endTransaction(marker, (short) 0, TIMEOUT_MS), offset -> {
            inTransaction.forEach(truth::onAcknowledged);
            inTransaction.clear();
        });
    }

    private void send(MemoryRecords batch, LongConsumer onAcknowledged) {
        whenAcknowledged(() -> produce(batch), onAcknowledged);
    }

    private Future<AppendOutcome> produce(MemoryRecords batch) {
        return node.partition()
                .leaderSide()
                .produce(batch, VerificationGuards.ANY, (short) -1, TIMEOUT_MS, ValidationBudget.unbounded());
    }

    /** After an error they give up, so that no transaction ends with the marker of the next. */
    private void whenAcknowledged(Supplier<Future<AppendOutcome>> write, LongConsumer then) {
        if (hasFailed) {
            return;
        }
        waiting++;
        write.get().onFailure(Faults::add).onSuccess(outcome -> {
            waiting--;
            truth.checkError("a write", outcome.error(), outcome.baseOffset());
            hasFailed |= outcome.error() != Errors.NONE;
            if (outcome.error() == Errors.NONE) {
                then.accept(outcome.baseOffset());
            }
        });
    }

    /** Once all is replicated, or the node no longer leads. */
    void checkAllAnswered() {
        Faults.check(waiting == 0, "a write waits until its timeout");
    }
}
