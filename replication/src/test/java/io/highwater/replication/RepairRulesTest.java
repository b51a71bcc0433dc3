package io.highwater.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.replication.RepairRules.Verdict;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules for compaction and wrong offsets, which the simulation lacks. */
class RepairRulesTest {
    private static final List<OfferedBatch> WHOLE_THEN_COMPACTED =
            List.of(batch(10, 12, true), batch(12, 14, false), batch(16, 18, true));

    @ParameterizedTest(name = "compacted topic {0}, compacted range {1}, loss accepted {2}: {3} batches")
    @CsvSource({
        "false,false,false,1",
        "false,false,true,1",
        "true,false,false,1",
        "true,true,false,0",
        "false,true,false,0",
        "true,true,true,3"
    })
    void compactedLogsAreMixedOnlyInPlaceOfALoss(boolean topic, boolean range, boolean accepted, int usable) {
        assertThat(RepairRules.usable(WHOLE_THEN_COMPACTED, 10, 20, RepairRules.fit(topic, range, accepted)))
                .isEqualTo(usable);
    }

    @Test
    void aBatchWhoseOffsetHasFlippedToTheWantedOneIsRefused() {
        assertThat(RepairRules.usable(
                        List.of(batch(10, 11, true), batch(9, 10, true)), 10, 11, RepairRules.Fit.COMPLETE))
                .isZero();
    }

    @ParameterizedTest(name = "leader {0}, broker 2 {1}, broker 3 {2}: {3}")
    @CsvSource({
        "2,WHOLE,UNKNOWN_DAMAGE,true",
        "2,WHOLE,SILENT,true",
        "2,KNOWN_DAMAGE,WHOLE,true",
        "2,UNKNOWN_DAMAGE,WHOLE,false",
        "2,SILENT,WHOLE,false",
        "2,KNOWN_DAMAGE,KNOWN_DAMAGE,false",
        "2,KNOWN_DAMAGE,SILENT,false",
        "1,WHOLE,WHOLE,true",
        "1,WHOLE,KNOWN_DAMAGE,true",
        "1,WHOLE,UNKNOWN_DAMAGE,false",
        "1,WHOLE,SILENT,false",
        "-1,WHOLE,WHOLE,false"
    })
    void broker1CopiesOnlyIfItsLeaderWillBeWhole(int leaderId, Verdict second, Verdict third, boolean mayCopy) {
        assertThat(RepairRules.mayCopy(1, leaderId, Map.of(2, second, 3, third)))
                .isEqualTo(mayCopy);
    }

    @Test
    void theOnlyInSyncReplicaDoesNotCopy() {
        assertThat(RepairRules.mayCopy(1, 1, Map.of())).isFalse();
    }

    @Test
    void ofTwoDamagedReplicasOneIsCopiedFirst() {
        assertThat(RepairRules.isNextToCopy(1, List.of(3))).isTrue();
        assertThat(RepairRules.isNextToCopy(3, List.of(1))).isFalse();
    }

    private static OfferedBatch batch(long first, long end, boolean hasAllRecords) {
        return new OfferedBatch(first, end, 4, 4, hasAllRecords);
    }
}
