package io.highwater.replication.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.replication.DiskHealth;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnreplicatedWritesTest {
    private static final long SESSION_MS = 9_000;
    private static final long TICK_MS = 100;
    private static final long NEVER_MS = 60_000;

    private final UnreplicatedWrites writes = new UnreplicatedWrites(SESSION_MS, 0);
    private long nowMs;

    @ParameterizedTest
    @CsvSource({
        "true, false, false, true, 100",
        "true, false, false, false, 60000",
        "true, true, false, true, 3000",
        "false, false, false, false, 9000",
        "false, false, true, false, 100"
    })
    void aBrokerAcknowledgesAloneOnlyWhenNoControllerWouldFenceItEarly(
            boolean isReachable, boolean isThisNode, boolean needsThisNode, boolean hasReport, long knownMs) {
        var controller = new ControllerContact(isReachable, isThisNode, needsThisNode, false, true, hasReport);

        for (tick(true, controller); !writes.isKnown() && nowMs < NEVER_MS; tick(true, controller)) {
            nowMs += TICK_MS;
        }

        assertThat(nowMs).isEqualTo(knownMs);
        assertThat(writes.isReported()).isTrue();
    }

    @Test
    void itStopsThatSomeSecondsBeforeItsReportChanges() {
        tick(true, ControllerContact.GOOD);
        tick(true, ControllerContact.GOOD);
        assertThat(writes.isKnown()).isTrue();

        nowMs += 2_000;
        tick(false, ControllerContact.GOOD);
        assertThat(writes.isKnown()).isFalse();
        assertThat(writes.isReported()).isTrue();

        nowMs += 1_000;
        tick(false, ControllerContact.GOOD);
        assertThat(writes.isReported()).isFalse();
    }

    private void tick(boolean hasWrites, ControllerContact controller) {
        writes.onTick(
                new Signs(DiskHealth.State.WELL, false, Map.of(), Set.of(), hasWrites, controller, Reports.NONE),
                nowMs);
    }
}
