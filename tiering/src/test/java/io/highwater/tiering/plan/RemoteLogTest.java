package io.highwater.tiering.plan;

import static io.highwater.tiering.plan.Segments.finished;
import static io.highwater.tiering.plan.Segments.started;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.storage.epoch.LeaderEpoch;
import io.highwater.storage.log.LogSettings;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.junit.jupiter.api.Test;

class RemoteLogTest {
    private static final List<LeaderEpoch> EPOCHS =
            List.of(new LeaderEpoch(0, 0), new LeaderEpoch(2, 50), new LeaderEpoch(5, 120));
    private static final Lineage LINEAGE = new Lineage(EPOCHS, 300);

    private final RemoteLogSegmentMetadata first = finished(0, 100, Map.of(0, 0L, 2, 50L));

    @Test
    void aSegmentOfAnotherLineageIsReadOnlyAsFarAsItIsOurs() {
        RemoteLog log = of(first, finished(100, 200, Map.of(2, 100L, 3, 140L)), finished(200, 250, Map.of(3, 200L)));

        assertThat(log.endFrom(0)).isEqualTo(120);
        assertThat(log.at(220)).isNull();
    }

    @Test
    void anUnfinishedCopyIsNotReadAndGoesOnceItIsMadeAgain() {
        RemoteLogSegmentMetadata failed = started(0, 100, Map.of(0, 0L, 2, 50L));

        assertThat(of(failed).endFrom(0)).isZero();
        assertThat(Expiry.garbage(List.of(failed), of(failed), 0, 5)).isEmpty();
        assertThat(Expiry.garbage(List.of(failed, first), of(failed, first), 0, 5))
                .containsExactly(failed);
    }

    /** KAFKA-15479. */
    @Test
    void aSegmentWithSeveralEpochsCountsOnce() {
        RemoteLog log = of(first, finished(100, 200, Map.of(2, 100L, 5, 120L)));

        assertThat(Expiry.startByRetention(log, bytes(1001), 0, 0)).isZero();
        assertThat(Expiry.startByRetention(log, bytes(1000), 0, 0)).isEqualTo(100);
    }

    /** KAFKA-20732. */
    @Test
    void whatTwoLeadersHaveCopiedCountsOnce() {
        RemoteLog log = of(first, finished(10, 110, Map.of(0, 10L, 2, 50L)), finished(0, 100, Map.of(0, 0L, 2, 50L)));

        assertThat(Expiry.startByRetention(log, bytes(900), 0, 0)).isZero();
    }

    @Test
    void segmentsThatAllOverlapStillCount() {
        RemoteLog log = of(first, finished(50, 150, Map.of(2, 50L, 5, 120L)), finished(125, 225, Map.of(5, 125L)));

        assertThat(Expiry.startByRetention(log, bytes(751), 0, 0)).isEqualTo(100);
        assertThat(Expiry.startByRetention(log, bytes(750), 0, 0)).isEqualTo(150);
    }

    @Test
    void aSegmentOfALostHistoryGoesOnlyByItsAge() {
        RemoteLogSegmentMetadata lost = finished(400, 500, Map.of(3, 400L));
        List<RemoteLogSegmentMetadata> all = List.of(first, lost, finished(500, 600, Map.of(6, 500L)));
        LogSettings.Retention second = new LogSettings.Retention(true, 1_000, -1, 0);

        assertThat(Expiry.leftovers(all, LINEAGE, second, 5, 1_499)).isEmpty();
        assertThat(Expiry.leftovers(all, LINEAGE, second, 5, 9_000)).containsExactly(lost);
        assertThat(Expiry.leftovers(all, LINEAGE, second, -1, 9_000))
                .as("on a follower")
                .isEmpty();
        assertThat(Expiry.leftovers(all, new Lineage(List.of(), 0), bytes(1), 7, 9_000))
                .as("on a leader with an empty log")
                .isEmpty();
    }

    @Test
    void aSegmentThatIsPartlyOursIsALeftoverOnceTheLogStartsBehindThatPart() {
        List<RemoteLogSegmentMetadata> partly = List.of(finished(100, 400, Map.of(2, 100L, 3, 140L)));
        LogSettings.Retention second = new LogSettings.Retention(true, 1_000, -1, 0);
        Lineage later = new Lineage(List.of(new LeaderEpoch(5, 120)), 300);

        assertThat(Expiry.leftovers(partly, LINEAGE, second, 5, 9_000)).isEmpty();
        assertThat(Expiry.leftovers(partly, later, second, 5, 9_000)).isEqualTo(partly);
    }

    @Test
    void missingMetadataMovesTheStartOnlyIfADeletionExplainsIt() {
        RemoteLog log = of(finished(100, 200, Map.of(2, 100L, 5, 120L)));

        assertThat(Expiry.startAfterDeletions(log, 0, 200, 0)).isZero();
        assertThat(Expiry.startAfterDeletions(log, 0, 200, 100)).isEqualTo(100);
        RemoteLog withRest = of(finished(0, 20, Map.of(0, 0L)), finished(100, 200, Map.of(2, 100L, 5, 120L)));
        assertThat(Expiry.startAfterDeletions(withRest, 0, 200, 99)).isZero();
        assertThat(Expiry.startAfterDeletions(withRest, 0, 200, 100)).isEqualTo(100);
    }

    @Test
    void lostEpochsComeBackFromTheSegments() {
        Lineage local = new Lineage(List.of(new LeaderEpoch(5, 200)), 300);

        assertThat(local.extendedBackTo(0, List.of(first, finished(100, 200, Map.of(2, 100L, 5, 120L)))))
                .isEqualTo(EPOCHS);
    }

    @Test
    void aWrongEpochOfRemoteRecordsIsTakenFromTheSegments() {
        List<RemoteLogSegmentMetadata> all = List.of(first, finished(100, 200, Map.of(2, 100L, 5, 120L)));
        List<LeaderEpoch> wrong = EPOCHS.stream()
                .map(epoch -> epoch.epoch() == 5 ? new LeaderEpoch(4, epoch.startOffset()) : epoch)
                .collect(Collectors.toList());
        wrong.add(new LeaderEpoch(5, 200));

        assertThat(new Lineage(EPOCHS, 300).agreedWith(all, 0, 200)).isEqualTo(EPOCHS);
        assertThat(new Lineage(wrong, 300).agreedWith(all, 0, 200)).isEqualTo(EPOCHS);
    }

    @Test
    void aFollowerSkipsNothingThatTheStoreLacks() {
        RemoteLogSegmentMetadata second = finished(100, 150, Map.of(2, 100L, 5, 120L));
        List<RemoteLogSegmentMetadata> all = List.of(first, second, finished(160, 200, Map.of(5, 160L)));

        assertThat(RestartPoints.among(all, 100, false)).containsExactly(first, second);
        assertThat(RestartPoints.among(all, 100, true)).containsExactly(second, first);
    }

    private static RemoteLog of(RemoteLogSegmentMetadata... segments) {
        return RemoteLog.of(List.of(segments), LINEAGE, 0);
    }

    private static LogSettings.Retention bytes(long bytes) {
        return new LogSettings.Retention(true, -1, bytes, 0);
    }
}
