package io.highwater.broker.observe.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupTurnsTest {
    private long nowMs;
    private final GroupTurns turns = new GroupTurns(() -> nowMs);

    @ParameterizedTest
    @CsvSource({"0, 300", "90, 200", "25, 1000", "300, 0"})
    void allGroupsGetTheirTurnAndThoseWithMembersFirst(int active, int idle) {
        List<ListedGroup> all = IntStream.range(0, active + idle)
                .mapToObj(each -> group("g" + each, each >= idle))
                .toList();

        for (int check = 0; check < 80; check++) {
            nowMs += CommitMarks.PERIOD_MS;
            List<ListedGroup> taken = turns.forCheck(all).subList(0, 100);
            taken.forEach(each -> check(each, false, 0));
            if (check == 0) {
                assertThat(taken.subList(0, Math.min(100, active)))
                        .allMatch(each -> each.groupState().equals("Stable"));
            }
        }

        assertThat(all).allMatch(each -> turns.cleared(each) != null);
    }

    @Test
    void anAnswerTakesWhatIsNotClearedAndThenTheLargestLags() {
        List<ListedGroup> all = List.of(
                group("idle", false),
                group("near", true),
                group("far", true),
                group("new", false),
                group("stuck", true));
        check(all.get(0), false, 99);
        check(all.get(1), false, 1);
        check(all.get(2), false, 9);
        check(all.get(4), true, 0);

        assertThat(turns.forAnswer(all, null))
                .extracting(ListedGroup::groupId)
                .containsExactly("stuck", "new", "far", "near", "idle");
        assertThat(turns.cleared(group("idle", true))).isNull();
        assertThat(turns.cleared(group("near", true).setGroupState("PreparingRebalance")))
                .isNull();
        nowMs += 5 * CommitMarks.PERIOD_MS;
        assertThat(turns.cleared(all.get(1))).isNull();
    }

    private void check(ListedGroup group, boolean isSuspect, long lag) {
        turns.onChecked(
                group.groupId(),
                new GroupTurns.Result(isSuspect, group.groupState().equals("Stable"), lag, List.of()));
    }

    private static ListedGroup group(String id, boolean hasMembers) {
        return new ListedGroup().setGroupId(id).setGroupState(hasMembers ? "Stable" : "Empty");
    }
}
