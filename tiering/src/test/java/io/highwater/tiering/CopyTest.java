package io.highwater.tiering;

import static io.highwater.tiering.LoneLeader.SEGMENT_BYTES;
import static io.highwater.tiering.LoneLeader.WRITTEN_MS;
import static io.highwater.tiering.plan.Segments.PARTITION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.scheduling.Clock;
import io.highwater.storage.log.LogTiering;
import io.highwater.tiering.access.RemoteStore;
import io.highwater.tiering.metadata.MetadataPartition;
import io.highwater.tiering.plan.Span;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.server.log.remote.metadata.storage.serialization.RemoteLogMetadataSerde;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a leader copies a segment, and under which id. The test runs the rounds. */
@SuppressWarnings("NullAway.Init") // each test opens with its own settings
class CopyTest {
    @TempDir
    Path directory;

    private final List<byte[]> unanswered = new ArrayList<>();
    private boolean confirmationsTimeOut;
    private long nowMs = WRITTEN_MS;

    private final MemoryTopic topic = new MemoryTopic() {
        @Override
        public synchronized long append(int partition, byte[] value) throws IOException {
            if (confirmationsTimeOut
                    && new RemoteLogMetadataSerde().deserialize(value) instanceof RemoteLogSegmentMetadataUpdate) {
                unanswered.add(value);
                throw new IOException("timed out");
            }
            return super.append(partition, value);
        }
    };

    private final MetadataPartition metadata = new MetadataPartition(topic, 0);
    private LoneLeader leader;
    private WatchedStore store;
    private ReplicaTier tier;

    @AfterEach
    void close() {
        leader.close();
    }

    @Test
    void aConfirmationThatWasWrittenAfterAllCounts() throws IOException {
        RemoteLogSegmentId first = copyWithUnknownOutcome();
        topic.append(0, unanswered.get(0));

        round();
        round();

        assertThat(store.copied).containsExactly(first);
        assertThat(store.deleted).isEmpty();
        assertThat(leader.retain()).isOne();
    }

    /** Followers may delete their segments as soon as it arrives. */
    @Test
    void objectsWhoseConfirmationMayStillArriveAreLeftAlone() throws IOException {
        RemoteLogSegmentId first = copyWithUnknownOutcome();
        confirmationsTimeOut = true;
        assertThatThrownBy(this::round).hasMessage("timed out");
        confirmationsTimeOut = false;
        assertThat(store.copied).hasSize(2).doesNotHaveDuplicates();
        assertThat(store.deleted).isEmpty();
        assertThat(leader.retain()).isZero();

        topic.append(0, unanswered.get(0));
        round();

        assertThat(readable()).containsExactly(first);
        assertThat(store.deleted).containsExactly(store.copied.get(1));
    }

    @Test
    void theyGoOnceAnotherCopyCountsAndALateConfirmationDoesNotBringThemBack() throws IOException {
        RemoteLogSegmentId first = copyWithUnknownOutcome();
        round();
        round();
        assertThat(store.deleted).containsExactly(first);

        topic.append(0, unanswered.get(0));
        round();

        assertThat(readable()).containsExactly(store.copied.get(1));
    }

    @Test
    void anUploadThatFailsIsRepeatedUnderItsId() throws IOException {
        open(Map.of(), 1);
        store.beforeCall = () -> {
            throw new NoClassDefFoundError("of/a/Library");
        };
        assertThatThrownBy(this::round).isInstanceOf(IOException.class).hasMessageContaining("of/a/Library");
        store.beforeCall = () -> {};

        round();

        assertThat(metadata.segmentsOf(PARTITION).segments()).hasSize(1);
        assertThat(leader.retain()).isOne();
    }

    /** KAFKA-20732. */
    @Test
    void aNewLeaderCountsSegmentsThatAreInBothTiersOnce() throws IOException {
        open(Map.of("retention.bytes", Integer.toString(2 * SEGMENT_BYTES), "local.retention.bytes", "-2"), 2);
        round();
        leader.onCopied(LogTiering.UNKNOWN, leader.log().epochs());
        tier = new ReplicaTier(leader, metadata, () -> true);

        round();
        assertThat(leader.log().logStartOffset()).isZero();

        leader.write(1);
        round();
        assertThat(leader.log().logStartOffset()).isOne();
    }

    /** Of three sealed segments. The limits of bytes are given in segments; a lag of -1 means the local retention. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            # lag ms, lag bytes, local ms, local bytes, age ms, copied
            0,    -1, -1,   -1, 0,       3
            1000,  0, -1,   -1, 0,       3
            1000, -1, -1,   -1, 999,     0
            1000, -1, -1,   -1, 1000,    3
            1000, -1, -1,   -1, -1,      3
            1000,  2, -1,   -1, 999,     1
            1000,  3, -1,   -1, 999,     0
            1000,  3, -1,   -1, 1000,    3
            -1,   -1, 5000, -1, 4999,    0
            -1,   -1, 5000, -1, 5000,    3
            -1,   -1, -1,    1, 1000000, 2
            """)
    void aCopyWaitsForEitherLag(long lagMs, long lag, long localMs, long local, long ageMs, int copied)
            throws IOException {
        open(
                Map.of(
                        "remote.copy.lag.ms", Long.toString(lagMs),
                        "remote.copy.lag.bytes", Long.toString(lag < 0 ? -1 : lag * SEGMENT_BYTES),
                        "local.retention.ms", Long.toString(localMs),
                        "local.retention.bytes", Long.toString(local < 0 ? -1 : local * SEGMENT_BYTES)),
                3);
        nowMs += ageMs;

        round();

        assertThat(readable()).hasSize(copied);
    }

    private RemoteLogSegmentId copyWithUnknownOutcome() throws IOException {
        open(Map.of(), 1);
        confirmationsTimeOut = true;
        assertThatThrownBy(this::round).hasMessage("timed out");
        confirmationsTimeOut = false;
        assertThat(leader.retain()).isZero();
        return store.copied.get(0);
    }

    private void open(Map<String, String> settings, int segments) throws IOException {
        leader = new LoneLeader(directory.resolve("t-0"), settings);
        store = new WatchedStore(directory.resolve("store"));
        tier = new ReplicaTier(leader, metadata, () -> true);
        leader.write(segments);
    }

    private void round() throws IOException {
        TieringSettings settings = new TieringSettings(1, 1, 1, 1, 1, 1, 1, 0, 1 << 20, 1, 1, 128);
        SegmentWriter writer = new SegmentWriter(new RemoteStore(store, Clock.SYSTEM), metadata, settings, () -> nowMs);
        metadata.follow(Set.of(PARTITION), false);
        tier.expire(nowMs);
        for (RemoteLogSegmentMetadata segment : tier.garbage()) {
            writer.delete(segment);
        }
        while (tier.copyNext(writer, bytes -> true)) {
            // all that are due
        }
    }

    private List<RemoteLogSegmentId> readable() {
        return tier.remote().spans().stream()
                .map(Span::segment)
                .map(RemoteLogSegmentMetadata::remoteLogSegmentId)
                .toList();
    }
}
