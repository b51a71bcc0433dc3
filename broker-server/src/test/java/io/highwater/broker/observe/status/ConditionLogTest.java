package io.highwater.broker.observe.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.inspection.Cause;
import io.highwater.broker.inspection.Condition;
import io.highwater.broker.inspection.Condition.Severity;
import io.highwater.broker.inspection.Conditions;
import io.highwater.broker.inspection.journal.Journal;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ConditionLogTest {
    private static final Condition CRAWLS =
            Condition.of(Cause.DISK_STALLED, "disk a", Severity.TROUBLE, "disk a crawls");
    private static final Condition HANGS = Condition.of(Cause.DISK_STALLED, "disk a", Severity.FAILED, "disk a hangs");
    private static final Condition FULL =
            Condition.trouble(Cause.CONNECTION_LIMIT, "listener L", "it is full", "Wait.");

    private final Journal journal = new Journal(() -> 5);
    private final ConditionLog log = new ConditionLog(journal);

    @AfterEach
    void close() {
        log.close();
    }

    @Test
    void aConditionHasAnEventWhenItBeginsWhenItFailsAndWhenItEnds() {
        List.of(List.of(CRAWLS), List.of(CRAWLS, FULL), List.of(HANGS, FULL), List.of(CRAWLS), List.of(HANGS))
                .forEach(log::look);
        log.look(List.of());

        assertThat(journal.newest(10, entry -> true))
                .extracting(entry -> entry.kind() + " " + entry.text())
                .containsExactly(
                        "DISK_STALLED disk a crawls",
                        "CONDITION_RAISED this node is full. Wait.",
                        "DISK_STALLED disk a hangs",
                        "CONDITION_CLEARED no longer seen: this node is full",
                        "DISK_RECOVERED disk a works again");
    }

    @Test
    void aNodeIsReadyWhileItHasOnlyTrouble() {
        Conditions conditions = new Conditions();
        conditions.add(() -> List.of(CRAWLS, FULL));
        assertThat(conditions.whyNotReady()).isNull();

        conditions.add(() -> List.of(HANGS));

        assertThat(conditions.whyNotReady()).isEqualTo("disk a hangs");
    }
}
