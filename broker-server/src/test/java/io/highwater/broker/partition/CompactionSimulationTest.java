package io.highwater.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.harness.InMemory;
import io.highwater.storage.log.AppendOrigin;
import io.highwater.storage.producer.VerificationGuards;
import io.highwater.storage.validation.ValidationBudget;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Writes, transactions, compactions, elections and changes of the settings, while followers are slow, stopped or new. */
@Tag("long")
@Tag("gate")
class CompactionSimulationTest {
    private static final int SEEDS = Integer.getInteger("highwater.compaction.seeds", 12);
    private static final int STEPS = 400;
    private static final int KEYS = 8;
    private static final long HOUR_MS = 3_600_000;

    @TempDir(factory = InMemory.class)
    Path directory;

    static LongStream seeds() {
        Long only = Long.getLong("seed");
        return only != null ? LongStream.of(only) : LongStream.range(0, SEEDS);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void allReplicasInSyncGiveTheCommittedValues(long seed) throws Exception {
        try (CompactedCluster cluster = new CompactedCluster(directory, true)) {
            assertThat(new Run(cluster, seed).firstDifference()).isNull();
        }
    }

    @Test
    void withoutTheLeadersMarkAReplicaGivesOtherValues() throws Exception {
        String difference = null;
        for (long seed = 0; seed < SEEDS && difference == null; seed++) {
            try (CompactedCluster cluster = new CompactedCluster(directory.resolve("seed-" + seed), false)) {
                difference = new Run(cluster, seed).firstDifference();
            }
        }

        assertThat(difference).isNotNull();
    }

    /** The copy takes a thousand times {@code delete.retention.ms}, and the leader compacts all the time. */
    @ParameterizedTest
    @MethodSource("seeds")
    void aSlowFirstCopyNeverBeginsAgain(long seed) throws Exception {
        try (CompactedCluster cluster = new CompactedCluster(directory, true)) {
            Run run = new Run(cluster, seed);
            for (int i = 0; i < 50; i++) {
                run.write();
            }
            cluster.empty(3);
            for (int i = 0; i < 60; i++) {
                cluster.fetch(3, 1);
                run.write();
                run.write();
                cluster.catchUp(2);
                cluster.pass(20_000);
                cluster.compact(1);
            }

            assertThat(run.settle()).isNull();
            assertThat(cluster.refusedCopies()).isZero();
        }
    }

    private record Write(String key, @Nullable String value, Transaction transaction) {}

    private static final class Transaction {
        boolean isCommitted;
    }

    private static final class Run {
        private final CompactedCluster cluster;
        private final Random random;
        private final List<Write> writes = new ArrayList<>();
        private final Map<Long, Transaction> open = new TreeMap<>();
        private final Map<Long, Integer> sequences = new HashMap<>();
        private final long[] producerIds = {2, 3};
        private final Set<Integer> throttled = new HashSet<>();
        private final Set<Integer> stopped = new HashSet<>();

        Run(CompactedCluster cluster, long seed) {
            this.cluster = cluster;
            this.random = new Random(seed * 7919);
        }

        @Nullable
        String firstDifference() {
            String difference = null;
            for (int step = 1; step <= STEPS && difference == null; step++) {
                step();
                difference = step % 100 == 0 ? settle() : null;
            }
            return difference;
        }

        private void step() {
            int kind = random.nextInt(100);
            if (kind < 50) {
                write();
            } else if (kind < 70) {
                cluster.compact(random.nextBoolean() ? cluster.leaderId() : pick(CompactedCluster.IDS));
            } else if (kind < 82) {
                cluster.pass(pick(List.of(2_000L, 60_000L, HOUR_MS)));
            } else if (kind < 85) {
                cluster.set("delete.retention.ms", pick(List.of("0", "1000", "1000", "864000000")));
            } else if (kind < 87) {
                cluster.set("cleanup.policy", pick(List.of("compact", "compact", "compact,delete", "delete")));
            } else if (kind < 90) {
                cluster.elect(pick(cluster.inSync()));
                throttled.remove(cluster.leaderId());
            } else {
                disturb(pick(CompactedCluster.IDS));
            }
            for (int id : CompactedCluster.IDS) {
                if (id == cluster.leaderId() || stopped.contains(id)) {
                    continue;
                }
                if (!throttled.contains(id) || cluster.inSync().contains(id)) {
                    cluster.catchUp(id);
                } else if (random.nextInt(4) == 0) {
                    cluster.fetch(id, 1);
                }
            }
        }

        private void disturb(int id) {
            if (id == cluster.leaderId()) {
                return;
            }
            cluster.takeOutOfSync(id);
            switch (random.nextInt(4)) {
                case 0 -> stopped.add(id);
                case 1 -> cluster.empty(id);
                default -> stopped.remove(id);
            }
            throttled.add(id);
        }

        void write() {
            int writer = random.nextInt(4);
            long producer = writer < 2 ? writer : producerIds[writer - 2];
            if (open.containsKey(producer) && random.nextBoolean()) {
                end(producer, random.nextBoolean());
                return;
            }
            String key = "key-" + random.nextInt(KEYS);
            String value = random.nextInt(3) == 0 ? null : "value-" + writes.size();
            SimpleRecord record =
                    new SimpleRecord(cluster.wallMs(), Utils.utf8(key), value == null ? null : Utils.utf8(value));
            Transaction transaction = new Transaction();
            if (producer < 2) {
                transaction.isCommitted = true;
                produce(MemoryRecords.withRecords(Compression.NONE, record), VerificationGuards.NONE);
            } else {
                transaction = open.computeIfAbsent(producer, id -> new Transaction());
                int sequence = sequences.merge(producer, 1, Integer::sum) - 1;
                produce(
                        MemoryRecords.withTransactionalRecords(Compression.NONE, producer, (short) 0, sequence, record),
                        cluster.leader().producers().beginVerification(producer, (short) 0, sequence, false));
            }
            writes.add(new Write(key, value, transaction));
        }

        private void produce(MemoryRecords records, long guard) {
            AppendOutcome outcome = cluster.leader()
                    .leaderSide()
                    .produce(records, guard, (short) 1, 1_000, ValidationBudget.unbounded())
                    .await();
            assertThat(outcome.error()).as("%s", outcome).isEqualTo(Errors.NONE);
        }

        private void end(long producer, boolean commits) {
            EndTransactionMarker marker =
                    new EndTransactionMarker(commits ? ControlRecordType.COMMIT : ControlRecordType.ABORT, 0);
            AppendOutcome outcome = cluster.leader()
                    .leaderSide()
                    .appendAsCoordinator(
                            MemoryRecords.withEndTransactionMarker(cluster.wallMs(), producer, (short) 0, marker),
                            AppendOrigin.marker((short) 1),
                            cluster.leader().role().leaderEpoch());
            assertThat(outcome.error()).as("%s", outcome).isEqualTo(Errors.NONE);
            open.remove(producer).isCommitted = commits;
            if (random.nextBoolean()) { // only the last marker of a producer that has expired is removed
                producerIds[(int) (producer % 2)] += 2;
            }
        }

        /** Ends all transactions, and lets all followers catch up. Null if each replica then has the right values. */
        @Nullable
        String settle() {
            List.copyOf(open.keySet()).forEach(producer -> end(producer, random.nextBoolean()));
            stopped.clear();
            throttled.clear();
            CompactedCluster.IDS.forEach(cluster::catchUp);
            CompactedCluster.IDS.forEach(cluster::catchUp); // the first one learns the high watermark
            Map<String, String> expected = new TreeMap<>();
            writes.stream()
                    .filter(write -> write.transaction.isCommitted)
                    .forEach(write -> expected.compute(write.key, (key, old) -> write.value));
            for (int id : CompactedCluster.IDS) {
                Map<String, String> found = cluster.committedValues(id);
                if (!found.equals(expected)) {
                    return "after " + writes.size() + " writes, replica " + id + " has " + found + ", not " + expected;
                }
            }
            return null;
        }

        private <T> T pick(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }
    }
}
