package io.highwater.broker.replicas.recovery.sweep;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.partition.AppendOutcome;
import io.highwater.broker.partition.DeleteRecordsOutcome;
import io.highwater.broker.partition.LeaderSide;
import io.highwater.storage.producer.VerificationGuards;
import io.highwater.storage.validation.ValidationBudget;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/** Idempotent and transactional producers, and what they know to be committed. */
final class Workload {
    private static final int PRODUCERS = 3;
    private static final int TIMEOUT_MS = 2_000;
    private static final int HOT_KEYS = 4;

    private final LogKind kind;

    /** The acknowledged records that consumers with read_committed get, by offset. */
    private final NavigableMap<Long, Entry> committed = new TreeMap<>();

    /** By producer: the records of its open transaction. Producer 0 has none. */
    private final Map<Integer, Map<Long, Entry>> open = new TreeMap<>();

    private int[] sequences = new int[PRODUCERS];
    private int written;
    private long deletedBelow;

    /** @param value null for a tombstone */
    record Entry(String key, String value) {
        static Entry of(Record record) {
            return new Entry(Utils.utf8(record.key()), record.hasValue() ? Utils.utf8(record.value()) : null);
        }
    }

    Workload(LogKind kind) {
        this.kind = kind;
    }

    Workload copy() {
        Workload same = new Workload(kind);
        same.committed.putAll(committed);
        open.forEach((producer, records) -> same.open.put(producer, new HashMap<>(records)));
        same.sequences = sequences.clone();
        same.written = written;
        same.deletedBelow = deletedBelow;
        return same;
    }

    NavigableMap<Long, Entry> committed() {
        return committed;
    }

    /** A client has deleted the records below it. */
    long deletedBelow() {
        return deletedBelow;
    }

    /** The files of the records below this offset were deleted on all brokers. */
    void onFilesDeleted(long beforeOffset) {
        deletedBelow = beforeOffset;
    }

    /** Writes batches and markers. Transactions may stay open. */
    void write(SimulatedCluster cluster, Random random, int count, long ageMs) {
        for (int i = 0; i < count; i++) {
            int producer = kind == LogKind.PLAIN ? 0 : random.nextInt(PRODUCERS);
            if (open.containsKey(producer) && random.nextInt(3) == 0) {
                endTransaction(cluster, producer, random.nextBoolean(), ageMs);
            } else {
                writeBatch(cluster, random, producer, ageMs);
            }
        }
    }

    void endTransactions(SimulatedCluster cluster, Random random) {
        List.copyOf(open.keySet()).forEach(producer -> endTransaction(cluster, producer, random.nextBoolean(), 0));
    }

    void deleteRecords(SimulatedCluster cluster, long beforeOffset) {
        Future<DeleteRecordsOutcome> outcome = cluster.leader().leaderSide().deleteRecords(beforeOffset, TIMEOUT_MS);
        cluster.await("records are deleted", outcome::isComplete);
        deletedBelow = beforeOffset;
    }

    private void writeBatch(SimulatedCluster cluster, Random random, int producer, long ageMs) {
        List<Entry> entries = IntStream.rangeClosed(0, random.nextInt(3))
                .mapToObj(i -> nextEntry(random))
                .toList();
        SimpleRecord[] records = entries.stream()
                .map(entry -> new SimpleRecord(
                        timestamp(cluster, ageMs),
                        Utils.utf8(entry.key),
                        entry.value == null ? null : Utils.utf8(entry.value)))
                .toArray(SimpleRecord[]::new);
        int sequence = sequences[producer];
        long baseOffset = send(
                cluster,
                leader -> leader.produce(
                        producer == 0
                                ? MemoryRecords.withIdempotentRecords(
                                        Compression.NONE, idOf(producer), (short) 0, sequence, records)
                                : MemoryRecords.withTransactionalRecords(
                                        Compression.NONE, idOf(producer), (short) 0, sequence, records),
                        VerificationGuards.ANY,
                        (short) -1,
                        TIMEOUT_MS,
                        ValidationBudget.unbounded()));
        sequences[producer] += records.length;
        Map<Long, Entry> target = producer == 0 ? committed : open.computeIfAbsent(producer, none -> new HashMap<>());
        for (int i = 0; i < records.length; i++) {
            assertThat(target.put(baseOffset + i, entries.get(i)))
                    .as("the earlier record at offset %d", baseOffset + i)
                    .isNull();
        }
    }

    private void endTransaction(SimulatedCluster cluster, int producer, boolean commits, long ageMs) {
        EndTransactionMarker marker =
                new EndTransactionMarker(commits ? ControlRecordType.COMMIT : ControlRecordType.ABORT, 0);
        send(
                cluster,
                leader -> leader.endTransaction(
                        MemoryRecords.withEndTransactionMarker(
                                timestamp(cluster, ageMs), idOf(producer), (short) 0, marker),
                        (short) 1,
                        TIMEOUT_MS));
        Map<Long, Entry> records = open.remove(producer);
        if (commits) {
            committed.putAll(records);
        }
    }

    /** Repeats a write as a client does, and returns its offset. */
    private long send(SimulatedCluster cluster, Function<LeaderSide, Future<AppendOutcome>> request) {
        AppendOutcome outcome = null;
        for (int attempt = 0; attempt < 100; attempt++) {
            cluster.await("the partition takes writes", cluster::isWritable);
            Future<AppendOutcome> response = request.apply(cluster.leader().leaderSide());
            cluster.await("a write is answered", response::isComplete);
            outcome = response.result();
            if (outcome.error() == Errors.NONE) {
                written++;
                return outcome.baseOffset();
            }
            cluster.note("a write gets " + outcome.error());
            assertThat(outcome.error().exception()).as(outcome.errorMessage()).isInstanceOf(RetriableException.class);
            cluster.run(SimulatedCluster.STEP_MS);
        }
        throw new AssertionError("a write keeps failing: " + outcome + ", " + cluster);
    }

    private Entry nextEntry(Random random) {
        String value = "value-" + written + "-" + random.nextInt(1_000_000);
        if (kind != LogKind.COMPACTED || random.nextInt(3) > 0) {
            return new Entry("key-" + value, value);
        }
        return new Entry("hot-" + random.nextInt(HOT_KEYS), random.nextInt(3) == 0 ? null : value);
    }

    /** Rises with each write. */
    private long timestamp(SimulatedCluster cluster, long ageMs) {
        return cluster.clock.wallMs() - ageMs + written;
    }

    private static long idOf(int producer) {
        return 1_000L + producer;
    }
}
