package io.highwater.replication.health;

import static io.highwater.replication.health.FencingEffect.Outcome.CONNECTED;
import static io.highwater.replication.health.FencingEffect.Outcome.REFUSED;
import static io.highwater.replication.health.FencingEffect.Outcome.UNCLEAR;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.replication.health.FencingEffect.ConnectTo;
import io.highwater.replication.health.FencingEffect.Dismiss;
import io.highwater.replication.health.FencingEffect.Fence;
import io.highwater.replication.health.FencingEffect.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FailureDetectorTest {
    private static final int SELF = 1;
    private static final int BROKER = 2;
    private static final long EPOCH = 70;
    private static final long GRACE_MS = 200;
    private static final long OVERDUE_MS = 4_000;
    private static final FencingSettings SETTINGS = new FencingSettings(SELF, GRACE_MS, 2_000, 9_000);

    private final FailureDetector detector = new FailureDetector(SETTINGS);
    private final Map<Integer, Long> unfenced = new HashMap<>(Map.of(SELF, 60L, BROKER, EPOCH));
    private boolean active = true;
    private long nowMs = 1_000_000;

    /** The controller has connected to the broker and received its heartbeat, and does not suspect it. */
    @BeforeEach
    void connectToBroker() {
        active = false;
        assertThat(connectResult(CONNECTED)).isEmpty();
        active = true;
        only(Dismiss.class, connectResult(CONNECTED));
        detector.onHeartbeat(BROKER, EPOCH, "connection", nowMs);
        assertThat(check()).isEmpty();
    }

    @Test
    void aBrokerThatClosesItsConnectionAndRefusesTwoIsFenced() {
        pass(700);
        detector.onConnectionEnded(BROKER, "connection", nowMs);

        assertThat(detector.onConnectResult(only(ConnectTo.class, check()), REFUSED, nowMs))
                .isEmpty();
        assertThat(detector.nextAttemptMs()).isEqualTo(nowMs + GRACE_MS);
        pass(GRACE_MS - 1);
        assertThat(check()).as("during the grace period").isEmpty();
        pass(1);
        List<FencingEffect> effects = detector.onConnectResult(only(ConnectTo.class, check()), REFUSED, nowMs);

        assertThat(effects)
                .containsExactly(new Fence(BROKER, EPOCH, SuspicionCause.CONNECTION_ENDED, GRACE_MS, 9_000 - 900));
        assertThat(check()).as("only once").isEmpty();
    }

    @Test
    void aListenerThatClosesLaterThanTheConnectionIsNoticed() {
        detector.onConnectionEnded(BROKER, "connection", nowMs);

        assertThat(connectResult(CONNECTED)).isEmpty();
        pass(GRACE_MS);
        assertThat(connectResult(UNCLEAR)).isEmpty();
        pass(GRACE_MS);
        assertThat(connectResult(REFUSED)).isEmpty();
        pass(GRACE_MS);
        assertThat(connectResult(REFUSED)).hasOnlyElementsOfType(Fence.class).hasSize(1);
    }

    @Test
    void aBrokerThatOnlyLostItsConnectionIsNotFenced() {
        detector.onConnectionEnded(BROKER, "connection", nowMs);

        for (int connectTo = 1; connectTo < FailureDetector.MAX_ATTEMPTS; connectTo++) {
            assertThat(connectResult(CONNECTED)).isEmpty();
            pass(GRACE_MS);
        }
        only(Dismiss.class, connectResult(CONNECTED));
        pass(GRACE_MS);
        assertThat(check()).isEmpty();
    }

    @Test
    void onlyRefusalsInARowCount() {
        detector.onConnectionEnded(BROKER, "connection", nowMs);

        for (Outcome outcome : List.of(REFUSED, CONNECTED, REFUSED, UNCLEAR, REFUSED)) {
            assertThat(connectResult(outcome)).isEmpty();
            pass(GRACE_MS);
        }
        only(Fence.class, connectResult(REFUSED));
    }

    @Test
    void aHeartbeatBetweenTheRefusalsEndsTheSuspicion() {
        detector.onConnectionEnded(BROKER, "connection", nowMs);
        connectResult(REFUSED);
        pass(GRACE_MS);
        ConnectTo second = only(ConnectTo.class, check());

        only(Dismiss.class, detector.onHeartbeat(BROKER, EPOCH, "another", nowMs));

        assertThat(detector.onConnectResult(second, REFUSED, nowMs))
                .as("too late")
                .isEmpty();
        assertThat(check()).isEmpty();
    }

    @Test
    void theEndOfAnOldConnectionIsIgnored() {
        detector.onHeartbeat(BROKER, EPOCH, "another", nowMs);
        detector.onConnectionEnded(BROKER, "connection", nowMs);

        assertThat(check()).isEmpty();
    }

    /** A firewall that refuses connections lets those that are open fall silent, or resets them. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBrokerThatHasNotClosedItsConnectionIsNotChecked(boolean isReset) {
        if (isReset) {
            detector.onConnectionBroke(BROKER, "connection");
        }

        for (int second = 0; second < 9; second++) {
            pass(1_000);
            assertThat(detector.onCheck(true, unfenced, id -> false, nowMs)).isEmpty();
            assertThat(detector.nextFencingMs()).isGreaterThan(nowMs);
        }
    }

    @ParameterizedTest
    @CsvSource({"300, false, 1", "2100, true, 1", "2100, false, 0"})
    void aSuccessorChecksBrokersUnlessTheFormerControllerOnlyFellSilent(long silentMs, boolean hasEnded, int checks) {
        active = false;
        check();
        detector.onLeaderContact(BROKER, nowMs, hasEnded);
        pass(silentMs);
        active = true;

        assertThat(check()).hasSize(checks).hasOnlyElementsOfType(ConnectTo.class);
    }

    @Test
    void earlierMistakesDoNotDelayTheFencingOfADeadBroker() {
        for (int i = 0; i < 10; i++) {
            fence();
            detector.onHeartbeat(BROKER, EPOCH, "connection", nowMs);
            detector.onConnectResult(only(ConnectTo.class, check()), CONNECTED, nowMs);
        }

        assertThat(fence().causeAgeMs()).isEqualTo(GRACE_MS);
    }

    @Test
    void aNewActiveControllerChecksAllBrokersAtOnce() {
        active = false;
        check();
        active = true;

        assertThat(connectResult(REFUSED)).isEmpty();
        pass(GRACE_MS);
        assertThat(only(Fence.class, connectResult(REFUSED)).cause()).isEqualTo(SuspicionCause.NEW_CONTROLLER);
    }

    @Test
    void onlyTheActiveControllerSuspectsBrokers() {
        detector.onConnectionEnded(BROKER, "connection", nowMs);
        connectResult(REFUSED);
        active = false;
        pass(GRACE_MS);
        assertThat(check()).isEmpty();

        detector.onHeartbeat(BROKER, EPOCH, "another", nowMs);
        detector.onConnectionEnded(BROKER, "another", nowMs);
        pass(60_000);
        assertThat(check()).isEmpty();
    }

    @Test
    void aFencedBrokerIsNotChecked() {
        detector.onConnectionEnded(BROKER, "connection", nowMs);
        connectResult(REFUSED);
        unfenced.remove(BROKER);
        pass(GRACE_MS);

        only(Dismiss.class, check());
    }

    @Test
    void refusalsOfAListenerThatNeverAcceptedAConnectionAreIgnored() {
        unfenced.put(BROKER, EPOCH + 1);
        for (int attempt = 0; attempt < 3; attempt++) {
            assertThat(connectResult(REFUSED)).isEmpty();
            detector.onHeartbeat(BROKER, EPOCH + 1, "behind a firewall", nowMs);
            detector.onConnectionEnded(BROKER, "behind a firewall", nowMs);
            assertThat(check()).isEmpty();
            pass(FailureDetector.FIRST_CONTACT_RETRY_MS);
            detector.onHeartbeat(BROKER, EPOCH + 1, "behind a firewall", nowMs);
        }
    }

    @Test
    void afterAWrongDecisionRefusalsOnlyCountAfterANewConnection() {
        fence();
        detector.onHeartbeat(BROKER, EPOCH, "connection", nowMs);
        detector.onConnectionEnded(BROKER, "connection", nowMs);

        ConnectTo firstContact = only(ConnectTo.class, check());
        assertThat(detector.onConnectResult(firstContact, REFUSED, nowMs)).isEmpty();
        pass(GRACE_MS);
        assertThat(check()).isEmpty();
    }

    @Test
    void failedFencingIsTriedAgainWhenTheBrokerStaysSilent() {
        Fence fence = fence();
        detector.onReport(BROKER, HealthReport.NO_TROUBLE);
        detector.onFencingFailed(fence, nowMs);

        pass(8_001);
        only(Fence.class, check());
    }

    @Test
    void aFrozenBrokerIsFencedAlthoughItsListenerAcceptsConnections() {
        FailureDetector withHeartbeats = heartbeatsEvery(700);

        assertThat(withHeartbeats.onCheck(true, Map.of(BROKER, EPOCH), id -> true, nowMs + 3_500))
                .doesNotHaveAnyElementsOfTypes(Fence.class);
        assertThat(withHeartbeats.onCheck(true, Map.of(BROKER, EPOCH), id -> true, nowMs + 3_501))
                .containsExactly(new Fence(BROKER, EPOCH, SuspicionCause.FROZEN, 3_501, 9_000 - 3_501));
    }

    @Test
    void aBrokerWhoseHeartbeatsAreUsuallyLateMayBeSilentForLonger() {
        FailureDetector withHeartbeats = heartbeatsEvery(1_500);

        assertThat(withHeartbeats.onCheck(true, Map.of(BROKER, EPOCH), id -> true, nowMs + 6_000))
                .doesNotHaveAnyElementsOfTypes(Fence.class);
        assertThat(withHeartbeats.onCheck(true, Map.of(BROKER, EPOCH), id -> true, nowMs + 6_001))
                .hasAtLeastOneElementOfType(Fence.class);
    }

    @ParameterizedTest(name = "the former controller was silent for {0} ms")
    @CsvSource({"2100, 9000", "300, 3601"})
    void aBrokerHasTimeToLeaveAControllerThatHangs(long silentMs, long fencedAfterMs) {
        FailureDetector successor = new FailureDetector(new FencingSettings(SELF, GRACE_MS, 700, 9_000));
        successor.onLeaderContact(7, nowMs - silentMs, false);
        successor.onCheck(true, unfenced, id -> true, nowMs);

        successor.onHeartbeat(BROKER, EPOCH, "connection", nowMs + 100);
        successor.onReport(BROKER, HealthReport.NO_TROUBLE);

        assertThat(successor.nextFencingMs()).isEqualTo(nowMs + fencedAfterMs);
    }

    @Test
    void aControllerThatWasFrozenDoesNotFenceBrokersForThatTime() {
        FailureDetector withHeartbeats = heartbeatsEvery(700);

        withHeartbeats.onOwnPause(20_000, nowMs + 20_000);

        assertThat(withHeartbeats.onCheck(true, Map.of(BROKER, EPOCH), id -> true, nowMs + 20_000 + 3_000))
                .doesNotHaveAnyElementsOfTypes(Fence.class);
    }

    /** A controller that has received heartbeats for some minutes, the last one just now. */
    private FailureDetector heartbeatsEvery(long intervalMs) {
        FailureDetector withHeartbeats = new FailureDetector(new FencingSettings(SELF, GRACE_MS, 700, 9_000));
        withHeartbeats.onCheck(true, Map.of(BROKER, EPOCH), id -> true, nowMs);
        for (int i = 0; i < 300; i++) {
            pass(intervalMs);
            withHeartbeats.onHeartbeat(BROKER, EPOCH, "connection", nowMs);
        }
        withHeartbeats.onReport(BROKER, HealthReport.NO_TROUBLE);
        return withHeartbeats;
    }

    @Test
    void aBrokerThatAnotherProcessReplacesIsFencedIfItsListenerRefuses() {
        unfenced.put(BROKER, EPOCH + 1); // no controller has connected to that process
        detector.onReplacementRefused(BROKER, EPOCH + 1, nowMs);

        assertThat(connectResult(REFUSED)).isEmpty();
        pass(OVERDUE_MS);

        assertThat(connectResult(REFUSED))
                .containsExactly(new Fence(BROKER, EPOCH + 1, SuspicionCause.REPLACED, OVERDUE_MS, 9_000 - OVERDUE_MS));
    }

    @Test
    void aBrokerThatWasKilledDuringItsStartIsReplacedToo() {
        unfenced.remove(BROKER);
        detector.onConnectionEnded(BROKER, "connection", nowMs);
        detector.onReplacementRefused(BROKER, EPOCH, nowMs);

        assertThat(connectResult(REFUSED)).isEmpty();
        pass(OVERDUE_MS);
        only(Fence.class, connectResult(REFUSED));
    }

    @Test
    void aLiveBrokerIsNotReplacedAndCheckedOnlyOnceASecond() {
        unfenced.remove(BROKER);
        detector.onConnectionEnded(BROKER, "connection", nowMs);
        for (int second = 0; second < 3; second++) {
            detector.onReplacementRefused(BROKER, EPOCH, nowMs);
            only(Dismiss.class, connectResult(CONNECTED));
            pass(FailureDetector.REPLACEMENT_CHECK_INTERVAL_MS - 1);
            detector.onReplacementRefused(BROKER, EPOCH, nowMs);
            assertThat(check()).isEmpty();
            pass(1);
        }
    }

    @Test
    void onlyEightConnectionAttemptsRunAtATime() {
        for (int id = 10; id < 30; id++) {
            unfenced.put(id, 500L + id);
        }

        List<FencingEffect> first = check();
        assertThat(first).hasSize(FailureDetector.MAX_ATTEMPTS_AT_ONCE);
        assertThat(check()).isEmpty();
        detector.onConnectResult((ConnectTo) first.get(0), UNCLEAR, nowMs);
        assertThat(check()).hasSize(1);
    }

    /** Otherwise it would check again and again without a pause. */
    @Test
    void anAttemptThatWaitsForAnotherOneIsNotDueBeforeThatEnds() {
        for (int id = 10; id < 10 + FailureDetector.MAX_ATTEMPTS_AT_ONCE; id++) {
            unfenced.put(id, 500L + id);
        }
        List<FencingEffect> others = check();
        detector.onConnectionEnded(BROKER, "connection", nowMs);

        assertThat(check()).isEmpty();
        assertThat(detector.nextAttemptMs()).isEqualTo(FailureDetector.NEVER);

        detector.onConnectResult((ConnectTo) others.get(0), UNCLEAR, nowMs);
        assertThat(detector.nextAttemptMs()).isEqualTo(nowMs);
    }

    @ParameterizedTest
    @CsvSource({"true, false", "true, true", "false, false", "false, true"})
    void aSilentBrokerKeepsItsSessionIfItHasUnreplicatedWrites(boolean hasSuchWrites, boolean hasClosed) {
        FailureDetector watching = heartbeatsEvery(700);
        watching.onReport(BROKER, new HealthReport(true, false, hasSuchWrites, Set.of()));
        if (hasClosed) {
            watching.onConnectionEnded(BROKER, "connection", nowMs);
        }

        assertThat(watching.onCheck(true, Map.of(BROKER, EPOCH), id -> true, nowMs + 8_999))
                .filteredOn(Fence.class::isInstance)
                .hasSize(hasSuchWrites ? 0 : 1);
    }

    @ParameterizedTest
    @CsvSource({"true, false, true", "true, true, false", "false, false, false"})
    void aNewControllerTrustsOnlyTheReportThatItsPredecessorHasPassedOnOfItself(
            boolean wasController, boolean hasSuchWrites, boolean isFenced) {
        active = false;
        assertThat(check()).isEmpty();
        detector.onLeaderContact(wasController ? BROKER : 3, nowMs, false);
        detector.onReport(BROKER, new HealthReport(true, false, hasSuchWrites, Set.of()));
        active = true;
        pass(2_000);

        assertThat(check()).isEmpty();
        assertThat(detector.nextFencingMs() < FailureDetector.NEVER).isEqualTo(isFenced);
    }

    /** A firewall that resets and refuses connections looks the same to the next controller. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFormerControllerWithUnreplicatedWritesIsNotTakenForDead(boolean hasSuchWrites) {
        active = false;
        assertThat(check()).isEmpty();
        detector.onLeaderContact(BROKER, nowMs, true);
        detector.onReport(BROKER, new HealthReport(true, false, hasSuchWrites, Set.of()));
        active = true;

        assertThat(check()).filteredOn(ConnectTo.class::isInstance).hasSize(hasSuchWrites ? 0 : 1);
    }

    @Test
    void aControllerDoesNotSuspectItself() {
        detector.onHeartbeat(SELF, 60, "own", nowMs);
        detector.onConnectionEnded(SELF, "own", nowMs);

        assertThat(check()).isEmpty();
    }

    /** The broker closes its connection and refuses new ones. */
    private Fence fence() {
        detector.onHeartbeat(BROKER, EPOCH, "connection", nowMs);
        detector.onConnectionEnded(BROKER, "connection", nowMs);
        connectResult(REFUSED);
        pass(GRACE_MS);
        return only(Fence.class, connectResult(REFUSED));
    }

    private List<FencingEffect> connectResult(Outcome outcome) {
        return detector.onConnectResult(only(ConnectTo.class, check()), outcome, nowMs);
    }

    private List<FencingEffect> check() {
        return new ArrayList<>(detector.onCheck(active, unfenced, id -> true, nowMs));
    }

    private void pass(long ms) {
        nowMs += ms;
    }

    private static <E> E only(Class<E> type, List<FencingEffect> effects) {
        assertThat(effects).hasSize(1).hasOnlyElementsOfType(type);
        return type.cast(effects.get(0));
    }
}
