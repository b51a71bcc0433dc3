package io.highwater.replication.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.replication.health.FencingEffect.ConnectTo;
import io.highwater.replication.health.FencingEffect.Fence;
import io.highwater.replication.health.FencingEffect.Outcome;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a second process with the directories of a broker may take its place. All connections to it are refused. */
class BrokerReplacementTest {
    private static final int SELF = 1;
    private static final long EPOCH = 70;
    private static final long STEP_MS = 50;

    private final FailureDetector detector = new FailureDetector(new FencingSettings(SELF, 200, 700, 9_000));
    private int brokerId = 2;
    private long nowMs;
    private long fencedMs = -1;
    private long sessionEndedMs = -1;
    private boolean replacementAsks = true;
    private boolean isComplainedOf;
    private Outcome outcome = Outcome.REFUSED;

    @ParameterizedTest
    @ValueSource(ints = {SELF, 2})
    void aBrokerThatSendsHeartbeatsIsNotReplaced(int id) {
        brokerId = id;

        for (int i = 0; i < 50; i++) {
            pass(700);
            heartbeat();
        }

        assertThat(List.of(fencedMs, sessionEndedMs)).containsOnly(-1L);
    }

    @Test
    void aBrokerThatLosesItsConnectionAfterEachHeartbeatIsNotReplaced() {
        for (int i = 0; i < 50; i++) {
            heartbeat();
            closeConnection();
            pass(700);
        }

        assertThat(List.of(fencedMs, sessionEndedMs)).containsOnly(-1L);
    }

    @Test
    void aFrozenBrokerIsFencedButKeepsItsSessionUntilTheTimeout() {
        isComplainedOf = true;
        detector.onCheck(true, Map.of(), id -> false, nowMs);
        heartbeat();

        pass(10_000);

        assertThat(fencedMs).isBetween(3_500L, 3_700L);
        assertThat(sessionEndedMs).isBetween(9_000L, 9_200L);
    }

    @Test
    void aBrokerThatWasFencedByMistakeKeepsItsSession() {
        connectAndThenClose(Outcome.REFUSED);

        for (int i = 0; i < 20; i++) {
            pass(700);
            heartbeat();
        }

        assertThat(fencedMs).isPositive();
        assertThat(sessionEndedMs).isNegative();
    }

    @Test
    void aKilledBrokerIsFencedAtOnceAndLosesItsSessionAfterAMissedHeartbeat() {
        long killedMs = connectAndThenClose(Outcome.REFUSED);
        replacementAsks = true;

        pass(1_500);

        assertThat(fencedMs - killedMs).isBetween(200L, 300L);
        assertThat(sessionEndedMs - killedMs).isBetween(1_400L, 1_500L);
    }

    @Test
    void aKilledBrokerBehindAProxyLosesItsSessionWhenItIsFenced() {
        long killedMs = connectAndThenClose(Outcome.CONNECTED);

        pass(4_000);

        assertThat(sessionEndedMs - killedMs).isBetween(3_500L, 3_700L);
    }

    @Test
    void afterAPowerFailureOfAllNodesOneMissedHeartbeatIsEnough() {
        pass(2_000);

        assertThat(sessionEndedMs).isBetween(1_400L, 1_600L);
    }

    /** Returns the time of the last heartbeat. */
    private long connectAndThenClose(Outcome afterwards) {
        replacementAsks = false;
        outcome = Outcome.CONNECTED;
        pass(500);
        heartbeat();
        closeConnection();
        outcome = afterwards;
        return nowMs;
    }

    private void heartbeat() {
        perform(detector.onHeartbeat(brokerId, EPOCH, "connection", nowMs));
        detector.onReport(brokerId, HealthReport.NO_TROUBLE);
    }

    private void closeConnection() {
        detector.onConnectionEnded(brokerId, "connection", nowMs);
    }

    private void pass(long ms) {
        for (long passed = 0; passed < ms; passed += STEP_MS) {
            nowMs += STEP_MS;
            if (replacementAsks) {
                detector.onReplacementRefused(brokerId, EPOCH, nowMs);
            }
            perform(detector.onCheck(
                    true, fencedMs < 0 ? Map.of(brokerId, EPOCH) : Map.of(), id -> isComplainedOf, nowMs));
        }
    }

    private void perform(List<FencingEffect> effects) {
        for (FencingEffect effect : effects) {
            if (effect instanceof ConnectTo connectTo) {
                perform(detector.onConnectResult(connectTo, outcome, nowMs));
            } else if (effect instanceof Fence fence && fencedMs < 0) {
                fencedMs = nowMs;
                detector.onFenced(fence);
            } else if (effect instanceof FencingEffect.EndSession) {
                sessionEndedMs = nowMs;
            }
        }
    }
}
