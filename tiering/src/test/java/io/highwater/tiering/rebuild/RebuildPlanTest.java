package io.highwater.tiering.rebuild;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.tiering.plan.Segments;
import io.highwater.tiering.rebuild.RebuildPlan.Gap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RebuildPlanTest {
    @ParameterizedTest(name = "{0} in the index, the disk begins at {1}")
    @CsvSource({
        ", 100, true, false",
        ", 0, false, false",
        "COPY_SEGMENT_STARTED, 100, true, false",
        "COPY_SEGMENT_STARTED, 0, false, false",
        "COPY_SEGMENT_FINISHED, 100, false, false",
        "DELETE_SEGMENT_STARTED, 100, false, true"
    })
    void onlyWhatNobodyCopiesOrDeletesIsRestored(
            RemoteLogSegmentState state, long localStart, boolean isRestored, boolean isGap) {
        RemoteLogSegmentMetadata stored = segment(0, 100);
        List<RemoteLogSegmentMetadata> indexed = state == null
                ? List.of()
                : List.of(
                        state == RemoteLogSegmentState.COPY_SEGMENT_STARTED
                                ? stored
                                : stored.createWithUpdates(Segments.update(stored, state)));

        RebuildPlan plan = RebuildPlan.of(List.of(stored), indexed, 0, localStart);

        assertThat(plan.restored()).hasSize(isRestored ? 1 : 0);
        assertThat(plan.gaps()).hasSize(isGap ? 1 : 0);
    }

    @Test
    void gapsAreNamedBetweenTheLogStartAndTheDisk() {
        List<RemoteLogSegmentMetadata> stored =
                List.of(segment(0, 10), segment(30, 60), segment(35, 50), segment(70, 80));

        RebuildPlan plan = RebuildPlan.of(stored, List.of(), 20, 100);

        assertThat(plan.restored()).isEqualTo(stored);
        assertThat(plan.gaps()).containsExactly(new Gap(20, 30), new Gap(60, 70), new Gap(80, 100));
    }

    @ParameterizedTest(name = "copied anew in epoch {0} up to {1}, the disk begins at {2}")
    @CsvSource({"0, 100, 100, false", "0, 60, 60, false", "0, 60, 100, true", "1, 100, 100, true"})
    void anOldCopyIsLeftIfTheLeaderHasCopiedItsRecordsAnew(int epoch, long end, long localStart, boolean isRestored) {
        RemoteLogSegmentMetadata old = segment(10, 90);
        List<RemoteLogSegmentMetadata> anew = List.of(
                Segments.started(30, end, Map.of(epoch, 30L)),
                Segments.started(2, 8, Map.of(epoch, 2L)),
                Segments.started(0, 30, Map.of(epoch, 0L)));
        List<RemoteLogSegmentMetadata> indexed = anew.stream()
                .map(each -> each.createWithUpdates(Segments.update(each, RemoteLogSegmentState.COPY_SEGMENT_FINISHED)))
                .toList();

        RebuildPlan plan =
                RebuildPlan.of(Stream.concat(Stream.of(old), anew.stream()).toList(), indexed, 0, localStart);

        assertThat(plan.restored()).isEqualTo(isRestored ? List.of(old) : List.of());
    }

    private static RemoteLogSegmentMetadata segment(long start, long end) {
        return Segments.started(start, end, Map.of(0, start));
    }
}
