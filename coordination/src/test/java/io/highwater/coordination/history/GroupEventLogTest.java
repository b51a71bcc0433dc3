package io.highwater.coordination.history;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class GroupEventLogTest {
    private final GroupEventLog log = new GroupEventLog();

    @Test
    void aRestlessGroupPushesOutOnlyItsOwnEvents() {
        add("calm", 0);

        for (int i = 0; i < GroupEventLog.MAX_EVENTS; i++) {
            add("restless", i);
        }

        assertThat(log.of("calm"::equals)).hasSize(1);
        assertThat(log.of("restless"::equals))
                .hasSize(GroupEventLog.MAX_EVENTS_PER_GROUP)
                .last()
                .returns(GroupEventLog.MAX_EVENTS - 1L, GroupEvent::wallMs);
    }

    @Test
    void manyGroupsPushOutTheOldestEvents() {
        for (int i = 0; i <= GroupEventLog.MAX_EVENTS; i++) {
            add("group-" + i, i);
        }

        assertThat(log.of(group -> true))
                .hasSize(GroupEventLog.MAX_EVENTS)
                .first()
                .returns(1L, GroupEvent::wallMs);
        assertThat(log.others(GroupCause.COORDINATOR_MOVED)).isEqualTo(GroupEventLog.MAX_EVENTS + 1);
    }

    private void add(String group, long wallMs) {
        log.add(new GroupEvent(wallMs, group, false, GroupCause.COORDINATOR_MOVED, null, -1, "moved"));
    }
}
