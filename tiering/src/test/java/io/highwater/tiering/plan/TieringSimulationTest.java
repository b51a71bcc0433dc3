package io.highwater.tiering.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.storage.epoch.LeaderEpoch;
import io.highwater.storage.log.LogSettings;
import io.highwater.tiering.metadata.Catalog;
import io.highwater.tiering.metadata.StoredSegments;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.junit.jupiter.api.Test;

/**
 * Three replicas that roll at different offsets, with unclean elections, and with copies and deletions that stop at any
 * step or end under another leader. A record is the epoch in which it was written.
 */
class TieringSimulationTest {
    private static final int RETAINED_RECORDS = 150;
    private static final LogSettings.Retention LIMITS = new LogSettings.Retention(true, -1, RETAINED_RECORDS * 10, 0);

    @Test
    void aLeaderAlwaysFindsItsOwnRecordsAndLeavesNothingBehind() {
        int remoteReads = 0;
        int restarts = 0;
        for (int seed = 0; seed < 200; seed++) {
            World world = new World(seed);
            for (int step = 0; step < 600; step++) {
                world.step();
            }
            world.deleteEverything();
            remoteReads += world.remoteReads;
            restarts += world.restarts;
        }
        assertThat(remoteReads).isGreaterThan(100_000);
        assertThat(restarts).isGreaterThan(200);
    }

    private static final class Replica {
        /** By offset, also those that have left the disk. */
        final List<Integer> records = new ArrayList<>();

        final NavigableSet<Long> bases = new TreeSet<>(List.of(0L));
        long start;

        long end() {
            return records.size();
        }

        long localStart() {
            return Math.max(start, bases.first());
        }

        Lineage lineage() {
            List<LeaderEpoch> epochs = new ArrayList<>();
            for (int offset = (int) start; offset < records.size(); offset = endOf(records.get(offset))) {
                epochs.add(new LeaderEpoch(records.get(offset), offset));
            }
            return new Lineage(epochs, end());
        }

        /** The offset behind the last record of an epoch. */
        private int endOf(int epoch) {
            return -1 - Collections.binarySearch(records, epoch, (record, last) -> record <= last ? -1 : 1);
        }

        void restart(Replica leader, long offset) {
            records.clear();
            records.addAll(leader.records.subList(0, (int) offset));
            bases.clear();
            bases.add(offset);
            start = leader.start;
        }
    }

    private static final class World {
        final int seed;
        final Random random;
        final List<Replica> replicas = List.of(new Replica(), new Replica(), new Replica());
        final Catalog catalog = new Catalog();
        final Map<RemoteLogSegmentId, List<Integer>> store = new HashMap<>();
        final List<RemoteLogSegmentMetadata> uploaded = new ArrayList<>();
        Replica leader = replicas.get(0);
        int epoch;
        int remoteReads;
        int restarts;

        World(int seed) {
            this.seed = seed;
            random = new Random(seed);
        }

        void step() {
            Replica any = replicas.get(random.nextInt(3));
            switch (random.nextInt(20)) {
                case 0 -> {
                    leader = any;
                    epoch++;
                }
                case 1, 2, 3, 4 -> append(leader, Collections.nCopies(1 + random.nextInt(12), epoch));
                case 5, 6, 7, 8 -> follow(any);
                case 9, 10, 11 -> upload();
                case 12, 13, 14 -> confirm();
                case 15, 16, 17 -> retainLocally(any);
                case 18 -> expire();
                default -> deleteGarbage();
            }
            leader.start = Expiry.startAfterDeletions(
                    remote(leader), leader.start, leader.localStart(), stored().deletedEndOffset());
            readRemotePart();
        }

        StoredSegments stored() {
            return catalog.of(Segments.PARTITION);
        }

        RemoteLog remote(Replica replica) {
            return RemoteLog.of(stored().segments(), replica.lineage(), replica.start);
        }

        void append(Replica replica, List<Integer> records) {
            for (int record : records) {
                replica.records.add(record);
                if (random.nextInt(15) == 0) {
                    replica.bases.add(replica.end());
                }
            }
        }

        void follow(Replica follower) {
            int same = 0;
            while (same < Math.min(follower.end(), leader.end())
                    && follower.records.get(same).equals(leader.records.get(same))) {
                same++;
            }
            if (same < leader.start || (same < follower.end() && same <= follower.localStart())) {
                follower.restart(leader, leader.start);
            } else {
                follower.records.subList(same, follower.records.size()).clear();
                follower.bases.tailSet((long) same, false).clear();
            }
            if (follower.end() >= leader.localStart()) {
                append(follower, List.copyOf(leader.records.subList((int) follower.end(), (int) leader.end())));
                follower.start = Math.max(follower.start, leader.start);
                return;
            }
            for (var point : RestartPoints.among(stored().segments(), leader.localStart(), random.nextBoolean())) {
                if (point.endOffset() < leader.end()
                        && leader.records.get((int) point.endOffset()) == Lineage.lastEpochOf(point)) {
                    follower.restart(leader, point.endOffset() + 1);
                    restarts++;
                    return;
                }
            }
        }

        void upload() {
            long next = remote(leader).endFrom(leader.localStart());
            Long end = leader.bases.higher(next);
            if (end != null) {
                long base = leader.bases.floor(next);
                var attempt = Segments.started(base, end, leader.lineage().within(base, end));
                catalog.apply(attempt, 0);
                store.put(
                        attempt.remoteLogSegmentId(), List.copyOf(leader.records.subList((int) base, end.intValue())));
                if (random.nextInt(5) > 0) { // else its broker has crashed
                    uploaded.add(attempt);
                }
            }
        }

        void confirm() {
            if (!uploaded.isEmpty()) {
                write(uploaded.remove(random.nextInt(uploaded.size())), RemoteLogSegmentState.COPY_SEGMENT_FINISHED);
            }
        }

        void retainLocally(Replica replica) {
            long copied = remote(replica).endFrom(replica.localStart());
            replica.bases.headSet(replica.bases.floor(copied), false).clear();
        }

        void expire() {
            RemoteLog remote = remote(leader);
            Long uncopied = leader.bases.ceiling(remote.endOffset());
            long uncopiedBytes = uncopied == null ? 0 : (leader.end() - uncopied) * 10;
            long start = Expiry.startByRetention(remote, LIMITS, uncopiedBytes, 0);
            if (start > leader.start) {
                assertThat(leader.end() - start).as("retained, seed %d", seed).isGreaterThanOrEqualTo(RETAINED_RECORDS);
                leader.start = start;
            }
        }

        void deleteGarbage() {
            for (var segment : Expiry.garbage(stored().segments(), remote(leader), leader.start, epoch)) {
                write(segment, RemoteLogSegmentState.DELETE_SEGMENT_STARTED);
                if (random.nextInt(8) == 0) {
                    return; // a crash
                }
                store.remove(segment.remoteLogSegmentId());
                write(segment, RemoteLogSegmentState.DELETE_SEGMENT_FINISHED);
            }
        }

        void write(RemoteLogSegmentMetadata segment, RemoteLogSegmentState state) {
            catalog.apply(Segments.update(segment, state), 0);
        }

        void readRemotePart() {
            RemoteLog remote = remote(leader);
            for (long offset = leader.start; offset < leader.localStart(); offset++) {
                Span span = remote.at(offset);
                List<Integer> object =
                        span == null ? null : store.get(span.segment().remoteLogSegmentId());
                if (span == null
                        || object == null
                        || !object.get((int) (offset - span.segment().startOffset()))
                                .equals(leader.records.get((int) offset))) {
                    throw new AssertionError("seed " + seed + ": offset " + offset + " is lost, or another; " + span);
                }
                remoteReads++;
            }
        }

        /** Segments of other lineages go when the log start has passed them. */
        void deleteEverything() {
            long end = stored().segments().stream()
                    .mapToLong(segment -> segment.endOffset() + 1)
                    .max()
                    .orElse(0);
            append(leader, Collections.nCopies((int) Math.max(0, end - leader.end()), epoch));
            leader.start = leader.end();
            for (int tries = 0; tries < 200; tries++) {
                deleteGarbage();
            }
            assertThat(store).as("seed %d", seed).isEmpty();
            assertThat(stored().segments()).isEmpty();
        }
    }
}
