package io.highwater.console.why;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.inspection.CoordinatedGroup;
import io.highwater.broker.inspection.LogRange;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.observe.status.CoordinatedGroups;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LagTotalsTest {
    private static final Map<PartitionName, LogRange> ENDS =
            Map.of(new PartitionName("a", 0), new LogRange(0, 10), new PartitionName("b", 0), new LogRange(0, 20));

    @Test
    void aLagThatIsNotKnownInAllPartitionsIsLeftOut() {
        var groups = List.of(
                group("whole", List.of("a", "b")), group("part", List.of("a", "offline")), group("new", List.of()));

        assertThat(LagTotals.of(groups, ENDS, false)).isEqualTo(new LagTotals(Map.of("whole", 24L), false));
    }

    @Test
    void soIsTheGroupWhoseOffsetsWereCutOff() {
        var groups = List.of(
                group("whole", List.of("a")),
                group("cut", Collections.nCopies(CoordinatedGroups.MOST_OFFSETS - 1, "a")));

        assertThat(LagTotals.of(groups, ENDS, true)).isEqualTo(new LagTotals(Map.of("whole", 7L), true));
    }

    private static CoordinatedGroup group(String id, List<String> topics) {
        var committed = topics.stream()
                .map(topic -> new CoordinatedGroup.Committed(topic, 0, 3))
                .toList();
        return new CoordinatedGroup(id, "classic", "Empty", 0, committed, List.of());
    }
}
