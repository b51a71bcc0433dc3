package io.highwater.console.why;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.inspection.GroupEventReport;
import io.highwater.broker.inspection.GroupMember;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecentEventsTest {
    private final List<GroupEventReport> events = new ArrayList<>();

    @Test
    void aRollingRestartOfMembersWithOneClientIdIsNoFlapping() {
        for (int member = 0; member < 5; member++) {
            restart("old" + member, "new" + member);
        }

        assertThat(RecentEvents.of(events, 100).flapping()).isNull();
    }

    @Test
    void aMemberFlapsIfEachOfItsSuccessorsGoesToo() {
        for (int start = 0; start < 3; start++) {
            restart("m" + start, "m" + (start + 1));
        }

        assertFlaps();
    }

    @Test
    void aMemberFlapsAlsoIfItHasNoIdYetWhenItJoins() {
        for (int start = 0; start < 3; start++) {
            restart("m" + start, "");
        }

        assertFlaps();
    }

    private void assertFlaps() {
        assertThat(RecentEvents.of(events, 100).flapping()).asString().contains("come back 3 times");
    }

    private void restart(String oldId, String newId) {
        add("MEMBER_LEFT", oldId);
        add("MEMBER_JOINED", newId);
    }

    private void add(String cause, String memberId) {
        events.add(
                new GroupEventReport(events.size(), "g", true, cause, new GroupMember(memberId, "app", "host"), 0, ""));
    }
}
