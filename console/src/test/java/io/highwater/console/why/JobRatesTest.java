package io.highwater.console.why;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.config.TopicSettings;
import io.highwater.broker.inspection.CoordinatedGroup;
import io.highwater.broker.inspection.GroupFacts;
import io.highwater.broker.inspection.LeaderState;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.broker.observe.status.CommitMarks;
import io.highwater.console.why.WhyReport.Finding;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.QuorumState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A job without members begins 100 s behind, in partitions that get 10 records a second. */
class JobRatesTest {
    private static final TopicSettings SETTINGS = new TopicSettings(setting -> null);

    private long second;
    private final CommitMarks marks = new CommitMarks(() -> second * 1_000);

    @ParameterizedTest
    @CsvSource({"10, false", "1, true"})
    void onlyItsRateDecidesWhateverThePeriodAndPhaseOfItsCommits(int perSecond, boolean isTrouble) {
        Set<Integer> misjudged = new TreeSet<>();
        for (int period = 1; period <= 300; period++) {
            for (int phase = 0; phase < 15; phase++) {
                if (!new JobRatesTest().isAlwaysJudged(isTrouble, perSecond, period, phase)) {
                    misjudged.add(period);
                }
            }
        }

        assertThat(misjudged).isEmpty();
    }

    /** Asks when the lag is largest, and at the first check after a commit. */
    private boolean isAlwaysJudged(boolean isTrouble, int perSecond, int period, int phase) {
        long knownFrom = isTrouble ? 4L * Math.max(15, period) + 30 : 0;
        for (second = 0; second < 6L * period + 180; second++) {
            long sinceCommit = second % period;
            boolean isChecked = second % 15 == phase;
            if (!isChecked && sinceCommit != period - 1) {
                continue;
            }
            Map<PartitionName, Long> offsets = Map.of(new PartitionName("a", 0), perSecond * (second - sinceCommit));
            if (isChecked) {
                check(offsets);
            }
            if (second >= knownFrom
                    && (sinceCommit < 15 || sinceCommit == period - 1)
                    && findings(offsets).stream().anyMatch(Finding::trouble) != isTrouble) {
                return false;
            }
        }
        return true;
    }

    @Test
    void aPartitionInWhichItIsStuckCountsInItsRates() {
        assertThat(besideACommitThatStandsIn("a")).extracting(Finding::cause).containsExactly("FALLING_BEHIND");
    }

    @Test
    void aTopicThatItHasLeftDoesNot() {
        assertThat(besideACommitThatStandsIn("b")).extracting(Finding::cause).containsExactly("CATCHING_UP");
    }

    private List<Finding> besideACommitThatStandsIn(String topic) {
        Map<PartitionName, Long> offsets = Map.of();
        for (long at = 0; at <= 120; at += 15) {
            second = at;
            offsets = Map.of(new PartitionName("a", 0), 13 * second, new PartitionName(topic, 1), 5L);
            check(offsets);
        }
        return findings(offsets);
    }

    private long end() {
        return 1_000 + 10 * second;
    }

    private void check(Map<PartitionName, Long> offsets) {
        List<CommitMarks.Seen> seen = new ArrayList<>();
        offsets.forEach((name, offset) -> seen.add(new CommitMarks.Seen("g", name, offset, 0, end())));
        marks.onChecked(seen);
    }

    private List<Finding> findings(Map<PartitionName, Long> offsets) {
        List<CoordinatedGroup.Committed> committed = new ArrayList<>();
        Map<PartitionName, ReplicaState> leaders = new HashMap<>();
        var leader = new LeaderState(0, List.of(1), 1, List.of(), true, 0, false, null, null, List.of());
        var size = new ReplicaState.LogSize(0, 0, 1, 0);
        offsets.forEach((name, offset) -> {
            committed.add(new CoordinatedGroup.Committed(name.topic(), name.partition(), offset));
            leaders.put(
                    name,
                    new ReplicaState(name.topic(), name.partition(), 1, 0, 0, end(), end(), end(), -1, size, leader));
        });
        var group = new CoordinatedGroup("g", "classic", "Empty", 0, committed, List.of());
        var nodes = new Evidence.Nodes(1, new QuorumState(1, List.of()), Set.of(), Map.of(), Map.of(), Map.of());
        return ProgressFindings.of(
                new Evidence(
                        ClusterImage.empty(),
                        SETTINGS,
                        0,
                        nodes,
                        Map.of(),
                        leaders,
                        Map.of(),
                        Map.of(),
                        Map.of(),
                        Map.of(),
                        List.of()),
                new GroupFacts.GroupDetails(group, List.of(), List.of(), null, List.of(), null, false, marks.of("g")));
    }
}
