package io.highwater.tiering;

import static io.highwater.tiering.LoneLeader.WRITTEN_MS;
import static io.highwater.tiering.plan.Segments.PARTITION;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.scheduling.Clock;
import io.highwater.tiering.access.RemoteStore;
import io.highwater.tiering.metadata.MetadataPartition;
import io.highwater.tiering.plan.Segments;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Deletions have a thread of their own, so the store can change between their choice and their end. */
@SuppressWarnings("NullAway.Init")
class DeletionBesideCopyTest {
    private static final long RETENTION_MS = 3_600_000;
    private static final long EXPIRED_MS = WRITTEN_MS - 2 * RETENTION_MS;
    private static final int SEGMENTS = 3;

    private final MetadataPartition metadata = new MetadataPartition(new MemoryTopic(), 0);
    private LoneLeader leader;
    private WatchedStore store;
    private SegmentWriter writer;
    private ReplicaTier tier;

    /** When the chosen segments are deleted. */
    enum Moment {
        DURING_THE_UPLOAD,
        AFTER_THE_COPY,
        AFTER_LOCAL_RETENTION
    }

    private record Choice(List<RemoteLogSegmentMetadata> garbage, List<RemoteLogSegmentMetadata> leftovers) {}

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        leader = new LoneLeader(directory.resolve("t-0"), Map.of("retention.ms", Long.toString(RETENTION_MS)));
        store = new WatchedStore(directory.resolve("store"));
        TieringSettings settings = new TieringSettings(1, 1, 1, 1, 1, 1, 1, 0, 1 << 20, 1, 1, 128);
        writer = new SegmentWriter(new RemoteStore(store, Clock.SYSTEM), metadata, settings, () -> WRITTEN_MS);
        tier = new ReplicaTier(leader, metadata, () -> true);
        metadata.follow(Set.of(PARTITION), false);
    }

    @AfterEach
    void close() {
        leader.close();
    }

    static List<Arguments> copies() {
        List<Arguments> all = new ArrayList<>();
        for (int leaderEpoch = 0; leaderEpoch <= 1; leaderEpoch++) {
            for (int expired = 1; expired < SEGMENTS; expired++) {
                for (Moment moment : Moment.values()) {
                    all.add(Arguments.of(leaderEpoch, expired, moment));
                }
            }
        }
        return all;
    }

    /** Retention stops at the first segment, which is young. */
    @ParameterizedTest
    @MethodSource("copies")
    void aCopyOfExpiredRecordsBehindYoungerOnesStays(int leaderEpoch, int expired, Moment moment) throws IOException {
        for (int i = 0; i < SEGMENTS; i++) {
            leader.write(1, i == expired ? EXPIRED_MS : WRITTEN_MS);
        }
        leader.ledEpoch = leaderEpoch;
        tier.expire(WRITTEN_MS);

        for (int i = 0; i < SEGMENTS; i++) {
            copyBesideADeletion(moment);
        }
        tier.expire(WRITTEN_MS);

        assertThat(leader.log().logStartOffset()).isZero();
        assertThat(tier.remote().endFrom(0)).isEqualTo(SEGMENTS);
        assertThat(store.deleted).isEmpty();
    }

    /** A former leader's copy is confirmed late. */
    @Test
    void theDeletionOfASecondCopySaysNothingAboutTheLogStart() throws IOException {
        leader.write(1);
        RemoteLogSegmentMetadata late = Segments.started(0, 1, Map.of(0, 0L));
        metadata.write(late);
        assertThat(tier.copyNext(writer, bytes -> true)).isTrue();
        Choice choice = choose();
        assertThat(choice.garbage).containsExactly(late);

        metadata.write(Segments.update(late, RemoteLogSegmentState.COPY_SEGMENT_FINISHED));
        delete(choice);

        assertThat(metadata.segmentsOf(PARTITION).deletedEndOffset()).isZero();
    }

    @Test
    void aNewLeaderDoesNotJudgeByTheShorterLogThatItHadAsAFollower() throws IOException {
        leader.ledEpoch = -1;
        leader.write(1);
        RemoteLogSegmentMetadata ahead = Segments.started(1, 2, Map.of(0, 1L));
        metadata.write(ahead);
        metadata.write(Segments.update(ahead, RemoteLogSegmentState.COPY_SEGMENT_FINISHED));
        tier.expire(WRITTEN_MS);

        leader.write(1, EXPIRED_MS);
        leader.ledEpoch = 1;

        assertThat(tier.leftovers(WRITTEN_MS)).isEmpty();
    }

    private void copyBesideADeletion(Moment moment) throws IOException {
        List<Choice> chosen = new ArrayList<>();
        store.beforeCall = () -> {
            store.beforeCall = () -> {};
            try {
                chosen.add(choose());
                if (moment == Moment.DURING_THE_UPLOAD) {
                    delete(chosen.get(0));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
        tier.copyNext(writer, bytes -> true);
        if (moment == Moment.AFTER_THE_COPY) {
            delete(chosen.get(0));
        }
        leader.retain();
        if (moment == Moment.AFTER_LOCAL_RETENTION) {
            delete(chosen.get(0));
        }
    }

    private Choice choose() throws IOException {
        tier.expire(WRITTEN_MS);
        return new Choice(tier.garbage(), tier.leftovers(WRITTEN_MS));
    }

    private void delete(Choice choice) throws IOException {
        for (RemoteLogSegmentMetadata segment : choice.garbage) {
            writer.delete(segment);
        }
        for (RemoteLogSegmentMetadata segment : choice.leftovers) {
            writer.deleteLeftover(segment);
        }
    }
}
