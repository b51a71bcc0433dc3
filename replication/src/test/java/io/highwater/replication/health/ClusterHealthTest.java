package io.highwater.replication.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.replication.health.BrokerHistory.Presence;
import io.highwater.replication.health.BrokerHistory.Registration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClusterHealthTest {
    private static final long STEP_MS = 500;
    private static final HealthReport MISSES_1 = new HealthReport(true, false, false, Set.of(1));

    private final ClusterHealth health = new ClusterHealth(700, BrokerHistory.FIRST_WAIT_MS);
    private final Map<Integer, Registration> brokers = new HashMap<>();

    /** Of the brokers that send heartbeats. */
    private final Map<Integer, HealthReport> reports = new HashMap<>();

    private long nowMs = 100_000;

    ClusterHealthTest() {
        List.of(1, 2, 3).forEach(this::add);
        pass(BrokerHistory.FIRST_WAIT_MS + STEP_MS);
    }

    @Test
    void eachSetbackDoublesTheWaitForLeadershipsUpToALimit() {
        for (long seconds : List.of(60, 120, 240, 320, 320)) {
            dropOut(Presence.AWAY, 1);

            assertThat(waitUntilItMayLead()).isEqualTo(seconds * 1_000);
        }
    }

    @Test
    void setbacksAreForgottenAfterTenGoodMinutes() {
        dropOut(Presence.AWAY, 1);
        dropOut(Presence.AWAY, 1);
        waitUntilItMayLead();

        pass(ReturnWait.FORGET_MS);
        dropOut(Presence.AWAY, 1);

        assertThat(waitUntilItMayLead()).isEqualTo(60_000);
    }

    @Test
    void aCleanRestartIsNoSetback() {
        for (long epoch = 10; epoch < 13; epoch++) {
            dropOut(Presence.STOPS, epoch);

            assertThat(waitUntilItMayLead()).isEqualTo(60_000);
        }
    }

    @Test
    void aHandOverOfSingleReplicasCountsLikeAFencing() {
        for (long seconds : List.of(60, 120)) {
            reports.put(1, new HealthReport(false, true, false, Set.of()));
            pass(STEP_MS);
            reports.put(1, HealthReport.NO_TROUBLE);
            pass(STEP_MS);

            assertThat(waitUntilItMayLead()).isEqualTo(seconds * 1_000);
        }
    }

    @Test
    void aBrokerDoesNotLeadAgainWhileAnotherCannotReachIt() {
        reports.put(2, MISSES_1);
        pass(ReturnWait.MAX_MS);
        assertThat(health.mayLeadAgain(nowMs)).isEqualTo(Map.of(1, Set.of(2), 2, Set.of(), 3, Set.of()));

        reports.put(2, HealthReport.NO_TROUBLE);
        pass(STEP_MS);
        assertThat(health.mayLeadAgain(nowMs)).containsEntry(1, Set.of());
    }

    @Test
    void brokersWithALongerIntervalThanTheControllersAreHeard() {
        for (int tick = 0; tick < 100; tick++) {
            nowMs += 200;
            if (tick % 10 == 0) {
                reports.forEach((id, report) -> health.onHeartbeat(id, id, report, nowMs));
            }
            health.onBrokers(brokers, nowMs);

            if (tick > 50) {
                assertThat(health.reports(nowMs).byBroker()).hasSize(3);
            }
        }
    }

    @Test
    void aSilentBrokerIsFencedOnlyIfAnotherComplainsAndTheRestWork() {
        reports.remove(1);
        assertThat(mayFenceIt()).isFalse();

        reports.put(2, MISSES_1);
        assertThat(mayFenceIt()).isTrue();

        reports.put(3, new HealthReport(false, false, false, Set.of()));
        assertThat(mayFenceIt()).isFalse();

        reports.put(3, new HealthReport(true, false, false, Set.of(2)));
        assertThat(mayFenceIt()).isFalse();
    }

    @Test
    void aControllerThatMissesMostBrokersFencesNone() {
        List.of(4, 5).forEach(this::add);
        reports.keySet().retainAll(Set.of(2, 3));
        reports.put(2, MISSES_1);

        assertThat(mayFenceIt()).isFalse();
    }

    private boolean mayFenceIt() {
        pass(4_000);
        Copy copy = new Copy("orders-0", Copy.Role.LEADER, List.of(2, 3), 2, 3, true, false);
        return health.mayFenceSilent(1, () -> Stream.of(copy), nowMs);
    }

    private void add(int id) {
        brokers.put(id, new Registration(id, Presence.SERVES));
        reports.put(id, HealthReport.NO_TROUBLE);
    }

    private void dropOut(Presence how, long nextEpoch) {
        brokers.computeIfPresent(1, (id, before) -> new Registration(before.epoch(), how));
        pass(STEP_MS);
        brokers.put(1, new Registration(nextEpoch, Presence.SERVES));
        pass(STEP_MS);
    }

    private long waitUntilItMayLead() {
        long fromMs = nowMs;
        while (!health.mayLeadAgain(nowMs).containsKey(1) && nowMs - fromMs <= ReturnWait.MAX_MS) {
            pass(STEP_MS);
        }
        return nowMs - fromMs;
    }

    private void pass(long ms) {
        for (long passedMs = 0; passedMs < ms; passedMs += STEP_MS) {
            nowMs += STEP_MS;
            reports.forEach((id, report) -> health.onHeartbeat(
                    id, Objects.requireNonNull(brokers.get(id)).epoch(), report, nowMs));
            health.onBrokers(brokers, nowMs);
        }
    }
}
