package io.highwater.broker.partition;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.highwater.broker.time.ManualClock;
import io.highwater.controlplane.InSyncReplicasAnswer;
import io.highwater.controlplane.TopicDefinition;
import io.highwater.replication.FetchPosition;
import io.highwater.replication.InSyncReplicasProposal;
import io.highwater.replication.LeaderAnswer;
import io.highwater.replication.Leadership;
import io.highwater.storage.compaction.CleanerSettings;
import io.highwater.storage.compaction.CleaningPace;
import io.highwater.storage.log.LogSettings;
import io.highwater.storage.segment.AbortedTxn;
import io.highwater.storage.segment.LogSlice;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;

/** Three replicas of a compacted partition over real logs. The test is their controller, network and clock. */
final class CompactedCluster implements AutoCloseable {
    static final List<Integer> IDS = List.of(1, 2, 3);

    private static final long PRODUCERS_EXPIRE_MS = 3_600_000;
    private static final CleanerSettings CLEANER = new CleanerSettings(1 << 16, 0.9, 1 << 12, Long.MAX_VALUE);

    private final Path directory;
    private final boolean sendsMarks;
    private final ManualClock clock = new ManualClock();
    private final Map<Integer, Replica> replicas = new TreeMap<>();
    private final Map<String, String> settings = new HashMap<>(Map.of(
            "cleanup.policy", "compact",
            "delete.retention.ms", "1000",
            "retention.ms", "-1",
            "internal.segment.bytes", "400"));

    private int leaderId = 1;
    private int leaderEpoch;
    private int partitionEpoch;
    private List<Integer> inSync = IDS;
    private int refusedCopies;

    private final class Replica implements FollowerListener {
        final PartitionRoom room;
        final Partition partition;
        final int generation;
        volatile boolean mustCopyAnew;

        Replica(int id, int generation) {
            this.generation = generation;
            room = new PartitionRoom(directory.resolve(id + "-" + generation));
            room.node = id;
            partition = room.partition(0, settings, clock);
            partition.followerSide().setListener(this);
            partition.maintenance().expireProducersAfter(PRODUCERS_EXPIRE_MS);
        }

        @Override
        public void onAwayTooLong(long fetchOffset) {
            mustCopyAnew = true;
        }
    }

    /** @param sendsMarks false for leaders that say as little as Kafka */
    CompactedCluster(Path directory, boolean sendsMarks) {
        this.directory = directory;
        this.sendsMarks = sendsMarks;
        IDS.forEach(id -> replicas.put(id, new Replica(id, 0)));
        IDS.forEach(this::giveRole);
    }

    Partition leader() {
        return replica(leaderId).partition;
    }

    int leaderId() {
        return leaderId;
    }

    List<Integer> inSync() {
        return inSync;
    }

    /** How often a follower was told to copy anew. */
    int refusedCopies() {
        return refusedCopies;
    }

    long wallMs() {
        return clock.wallMs();
    }

    void pass(long ms) {
        clock.advance(ms);
        if (ms >= PRODUCERS_EXPIRE_MS) {
            replicas.values().forEach(each -> each.partition.maintenance().expireProducers());
        }
    }

    void set(String name, String value) {
        settings.put(name, value);
        LagLimits limits = new LagLimits(PartitionRoom.MAX_LAG_MS, PartitionRoom.GRACE_MS);
        replicas.values()
                .forEach(each -> each.partition
                        .maintenance()
                        .updateSettings(LogSettings.of(TopicDefinition.SETTINGS, settings), limits));
    }

    /** Of a replica in sync, which first gets all records. */
    void elect(int id) {
        inSync.forEach(this::catchUp);
        leaderId = id;
        leaderEpoch++;
        partitionEpoch++;
        IDS.forEach(this::giveRole);
    }

    void takeOutOfSync(int id) {
        inSync = inSync.stream().filter(each -> each != id).toList();
        partitionEpoch++;
        giveRole(leaderId);
    }

    /** A follower begins with an empty log, as a new replica does. */
    void empty(int id) {
        takeOutOfSync(id);
        Replica old = replica(id);
        old.room.close();
        replicas.put(id, new Replica(id, old.generation + 1));
        giveRole(id);
    }

    void compact(int id) {
        LogCleaning cleaning = replica(id).partition.cleaning();
        if (cleaning.dirtyRange() != null) {
            assertThatCode(() -> cleaning.clean(CLEANER, CleaningPace.FREE))
                    .as(() -> "replica " + id + ", with the damage "
                            + replica(id).partition.log().damage().list())
                    .doesNotThrowAnyException();
        }
    }

    /** Until the follower is in sync and knows the high watermark. */
    void catchUp(int id) {
        for (int fetches = 0; id != leaderId; fetches++) {
            assertThat(fetches).as("fetches of replica %d", id).isLessThan(10_000);
            boolean wasAtEnd = inSync.contains(id) && replica(id).partition.logEndOffset() == leader().logEndOffset();
            fetch(id, 1 << 20);
            if (wasAtEnd && inSync.contains(id)) {
                return;
            }
        }
    }

    void fetch(int id, int maxBytes) {
        Replica follower = replica(id);
        FetchPosition asked = requireNonNull(follower.partition.followerSide().next());
        FetchOutcome outcome = leader().fetch(new FetchSpec(
                asked.fetchOffset(),
                maxBytes,
                true,
                asked.leaderEpoch(),
                asked.lastFetchedEpoch(),
                Isolation.LOG_END,
                true,
                new FetchSpec.Follower(id, -1, asked.logStartOffset(), false)));
        assertThat(outcome.error()).isEqualTo(Errors.NONE);
        LeaderAnswer answer = new LeaderAnswer(
                null,
                outcome.highWatermark(),
                outcome.logStartOffset(),
                outcome.diverging(),
                sendsMarks ? outcome.mark() : null);
        FetcherAction action = follower.partition
                .followerSide()
                .onAnswer(asked, answer, take(outcome.slice()))
                .await();
        if (action == FetcherAction.BACK_OFF) {
            clock.advance(1_000);
        }
        answerProposals();
        if (follower.mustCopyAnew) {
            refusedCopies++;
            empty(id);
        }
    }

    /** The newest value of each key, as a consumer with {@code read_committed} would get it from this replica. */
    Map<String, String> committedValues(int id) {
        Partition partition = replica(id).partition;
        Map<String, String> values = new TreeMap<>();
        for (long next = 0; ; ) {
            FetchOutcome outcome = partition.fetch(
                    new FetchSpec(next, 1 << 20, true, -1, -1, Isolation.LAST_STABLE_OFFSET, false, null));
            assertThat(outcome.error()).isEqualTo(Errors.NONE);
            if (outcome.slice().isEmpty()) {
                return values;
            }
            for (RecordBatch batch : take(outcome.slice()).batches()) {
                if (!batch.isControlBatch() && !isAborted(batch, requireNonNull(outcome.aborted()))) {
                    batch.forEach(record -> values.compute(
                            Utils.utf8(record.key()),
                            (key, old) -> record.hasValue() ? Utils.utf8(record.value()) : null));
                }
                next = batch.nextOffset();
            }
        }
    }

    private static boolean isAborted(RecordBatch batch, List<AbortedTxn> aborted) {
        return aborted.stream()
                .anyMatch(each -> each.producerId() == batch.producerId()
                        && each.firstOffset() <= batch.lastOffset()
                        && batch.lastOffset() <= each.lastOffset());
    }

    private static MemoryRecords take(LogSlice slice) {
        ByteBuffer copy =
                ByteBuffer.allocate(slice.sizeBytes()).put(slice.view()).flip();
        slice.release();
        return MemoryRecords.readableRecords(copy);
    }

    private void answerProposals() {
        PartitionRoom room = replica(leaderId).room;
        while (!room.proposals.isEmpty()) {
            InSyncReplicasProposal proposal = room.proposals.removeFirst();
            inSync = proposal.members().stream()
                    .map(InSyncReplicasProposal.Member::replicaId)
                    .toList();
            room.answers
                    .removeFirst()
                    .complete(new InSyncReplicasAnswer(
                            Errors.NONE, leaderId, leaderEpoch, ++partitionEpoch, inSync, false));
        }
    }

    private void giveRole(int id) {
        Partition partition = replica(id).partition;
        if (id == leaderId) {
            partition.lead(new Leadership(leaderEpoch, partitionEpoch, IDS, inSync, List.of(), List.of()));
        } else {
            partition.follow(leaderId, leaderEpoch, partitionEpoch);
            partition.followerSide().onNewLeaderEpoch().await();
        }
    }

    private Replica replica(int id) {
        return requireNonNull(replicas.get(id));
    }

    @Override
    public void close() {
        replicas.values().forEach(each -> each.room.close());
        replicas.values().forEach(each -> assertThat(each.room.failures).isEmpty());
    }
}
