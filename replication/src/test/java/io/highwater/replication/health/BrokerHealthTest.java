package io.highwater.replication.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.replication.DiskHealth;
import io.highwater.replication.health.FollowerLinks.Link;
import io.highwater.replication.health.FollowerLinks.Progress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the simulation of broken links does not reach. Broker 1 leads, and 2 and 3 are in sync. */
class BrokerHealthTest {
    private static final Link FETCHES = new Link(Progress.FETCHES, true, false, false);
    private static final Link SILENT = new Link(Progress.SILENT, true, false, false);
    private static final Link LEFT = new Link(Progress.SILENT, true, true, false);
    private static final HealthReport COMPLAINS = new HealthReport(true, false, false, Set.of(1));

    private final BrokerHealth health = new BrokerHealth(1, 9_000, 0);
    private final List<Copy> copies =
            new ArrayList<>(List.of(new Copy("orders-0", Copy.Role.LEADER, List.of(2, 3), 2, 3, true, true)));
    private boolean isNeededVoter;
    private long nowMs;

    @Test
    void aLeaderHandsOverOnlyIfItsSilentFollowersComplainToo() {
        Reports oneComplains = new Reports(Map.of(2, COMPLAINS, 3, HealthReport.NO_TROUBLE));
        assertThat(after(10_000, SILENT, SILENT, true, oneComplains).isAway()).isFalse();

        Reports bothComplain = new Reports(Map.of(2, COMPLAINS, 3, COMPLAINS));
        assertThat(after(100, SILENT, SILENT, true, bothComplain).wantsFence()).isTrue();
    }

    @Test
    void aFollowerThatIsOnlyLateCountsAsSilentBesideOneThatIs() {
        Link late = new Link(Progress.LATE, true, false, false);

        assertThat(after(100, late, FETCHES, true, Reports.NONE).silentFollowers())
                .isEmpty();
        assertThat(after(100, late, SILENT, true, Reports.NONE).silentFollowers())
                .containsExactlyInAnyOrder(2, 3);
    }

    @Test
    void theLastBrokerGoesOnIfTheOthersHaveDied() {
        assertThat(after(20_000, LEFT, LEFT, false, Reports.NONE).isCutOff()).isFalse();
    }

    @Test
    void aBrokerThatHearsNobodyLetsClientsReadAgainAfterAMinute() {
        assertThat(after(100, SILENT, SILENT, false, Reports.NONE).sendsClientsAway())
                .isTrue();

        Verdict later = after(LeadershipDoubt.SEND_AWAY_MS, SILENT, SILENT, false, Reports.NONE);

        assertThat(later.sendsClientsAway()).isFalse();
        assertThat(later.isCutOff()).isTrue();
    }

    /** @param scratchReplicas of a partition in which no other replica is in sync; 0 if there is none */
    @ParameterizedTest
    @CsvSource({
        "2, false, 0, 1, NONE",
        "2, false, 1, 1, REDIRECTS_READERS",
        "2, false, 1, 2, REDIRECTS_READERS",
        "2, false, 3, 1, REDIRECTS_READERS",
        "2, false, 3, 2, NONE",
        "1, false, 0, 1, READS_ONLY",
        "1, false, 1, 1, READS_ONLY",
        "1, true, 0, 1, FULL",
        "2, true, 0, 1, FULL"
    })
    void clientsAreSentAwayOnlyIfOthersCanServeAllOfThem(
            int followers, boolean isVoterOfTwo, int scratchReplicas, int minInSync, ServiceLevel service) {
        isNeededVoter = isVoterOfTwo;
        if (scratchReplicas > 0) {
            copies.add(new Copy("scratch-0", Copy.Role.LEADER, List.of(), minInSync, scratchReplicas, true, true));
        }
        Link third = new Link(Progress.SILENT, followers == 2, false, false);

        for (int tick = 0; tick < 200; tick++) {
            Verdict verdict = after(100, SILENT, third, false, Reports.NONE);
            assertThat(verdict.service())
                    .isIn(
                            service,
                            service == ServiceLevel.FULL || tick > 90 ? service : ServiceLevel.HOLDS_ACKNOWLEDGEMENTS);
        }
    }

    @Test
    void afterAPauseItHoldsAcknowledgementsFromBeforeItsNextTickForAtMostASession() {
        after(100, FETCHES, FETCHES, true, Reports.NONE);
        assertThat(health.leaseEndMs()).isEqualTo(nowMs + BrokerHealth.LONG_PAUSE_MS);

        pause(7_000);

        after(8_900, FETCHES, FETCHES, true, Reports.NONE);
        assertThat(health.leaseEndMs()).isLessThan(nowMs);
        after(100, FETCHES, FETCHES, true, Reports.NONE);
        assertThat(health.leaseEndMs()).isGreaterThan(nowMs);
    }

    /** Each reason for a hold, and each way in which the question to the controller can end. */
    @ParameterizedTest
    @CsvSource({"pause", "followers", "controller", "isolation"})
    void onlyAConfirmationThatBeganAfterTheDoubtEndsTheHold(String reason) {
        after(100, FETCHES, FETCHES, true, Reports.NONE);
        long beforeMs = nowMs;
        Link link = reason.equals("followers") ? SILENT : FETCHES;
        switch (reason) {
            case "pause" -> pause(7_000);
            case "controller" -> after(1_000, SILENT, FETCHES, false, Reports.NONE);
            case "isolation" -> after(1_000, SILENT, SILENT, false, Reports.NONE);
            default -> after(100, SILENT, SILENT, true, Reports.NONE);
        }
        assertThat(health.wantsConfirmation(nowMs)).isEqualTo(reason.equals("followers"));

        health.onConfirmation(true, beforeMs);
        assertThat(after(LeadershipDoubt.WAKE_MS, link, link, true, Reports.NONE)
                        .service())
                .isEqualTo(ServiceLevel.HOLDS_ACKNOWLEDGEMENTS);
        assertThat(health.wantsConfirmation(nowMs)).isTrue();

        health.onConfirmation(true, nowMs);
        assertThat(after(100, link, link, true, Reports.NONE).service()).isEqualTo(ServiceLevel.FULL);
        assertThat(health.wantsConfirmation(nowMs)).isFalse();
    }

    @Test
    void aConfirmationThatFailsIsNotRepeatedAndEndsNothing() {
        after(100, SILENT, SILENT, true, Reports.NONE);

        health.onConfirmation(false, nowMs);

        assertThat(after(1_000, SILENT, SILENT, true, Reports.NONE).service())
                .isEqualTo(ServiceLevel.HOLDS_ACKNOWLEDGEMENTS);
        assertThat(health.wantsConfirmation(nowMs)).isFalse();
    }

    @Test
    void aLeaderWithoutFollowersGivesUpOnlyThePartitionsWithoutUnreplicatedRecords() {
        copies.add(new Copy("clicks-0", Copy.Role.LEADER, List.of(2, 3), 2, 3, true, true, true));

        Verdict verdict = after(1_000, SILENT, SILENT, true, new Reports(Map.of(2, COMPLAINS, 3, COMPLAINS)));

        assertThat(verdict.wantsFence()).isFalse();
        assertThat(verdict.givenUp()).containsExactly("orders-0");
        assertThat(verdict.neededBy()).isEqualTo("clicks-0");
    }

    @ParameterizedTest
    @CsvSource({"HANGS, false", "CRAWLS, false", "WELL, true"})
    void aLeaderWithABadDiskHoldsAcknowledgementsAndLeavesOnceItsRecordsAreReplicated(
            DiskHealth.State disk, boolean isFull) {
        Copy copy = new Copy("orders-0", Copy.Role.LEADER, List.of(2, 3), 2, 3, !isFull, true);
        Signs signs = new Signs(
                disk, isFull, Map.of(2, FETCHES, 3, FETCHES), Set.of(), true, ControllerContact.GOOD, Reports.NONE);
        Verdict verdict = Verdict.WELL;
        for (; nowMs < 30_000; nowMs += 100) {
            health.onAnswer(2, true, nowMs);
            health.onAnswer(3, true, nowMs);
            verdict = health.onTick(signs, () -> List.of(copy.withUncommittedAcks(true)), true, nowMs);
        }
        assertThat(verdict.isAway()).isFalse();
        assertThat(verdict.service()).isEqualTo(ServiceLevel.HOLDS_ACKNOWLEDGEMENTS);
        assertThat(health.wantsConfirmation(nowMs - 100)).isFalse();

        verdict = health.onTick(signs, () -> List.of(copy), true, nowMs);
        assertThat(verdict.service()).isEqualTo(ServiceLevel.HOLDS_ACKNOWLEDGEMENTS);
        assertThat(verdict.wantsFence())
                .as("before a whole tick without acknowledgements")
                .isFalse();
        assertThat(health.onTick(signs, () -> List.of(copy), true, nowMs + 100).wantsFence())
                .isTrue();
    }

    @Test
    void aHungDiskShutsOutNoFollowerThatIsStillCopyingAcknowledgedRecords() {
        copies.add(new Copy("clicks-0", Copy.Role.LEADER, List.of(2, 3), 2, 3, true, true, true));
        Signs signs = new Signs(
                DiskHealth.State.HANGS,
                false,
                Map.of(2, FETCHES, 3, FETCHES),
                Set.of(),
                true,
                ControllerContact.GOOD,
                Reports.NONE);

        for (; nowMs <= Handover.MAX_COPY_MS; nowMs += 100) {
            health.onAnswer(2, true, nowMs);
            health.onAnswer(3, true, nowMs);
            assertThat(health.onTick(signs, () -> copies, true, nowMs).closesListeners())
                    .isEqualTo(nowMs == Handover.MAX_COPY_MS);
        }
    }

    @Test
    void aPartitionThatIsGivenUpAfterTheOthersGetsItsOwnHold() {
        Copy clicks = new Copy("clicks-0", Copy.Role.LEADER, List.of(2, 3), 2, 3, true, true);
        copies.add(clicks.withUncommittedAcks(true));
        Reports complain = new Reports(Map.of(2, COMPLAINS, 3, COMPLAINS));
        assertThat(after(20_000, SILENT, SILENT, true, complain).service()).isEqualTo(ServiceLevel.FULL);

        copies.set(1, clicks);
        Verdict verdict = after(100, SILENT, SILENT, true, complain);

        assertThat(verdict.givenUp()).contains("clicks-0");
        assertThat(verdict.service()).isEqualTo(ServiceLevel.HOLDS_ACKNOWLEDGEMENTS);
        assertThat(health.wantsConfirmation(nowMs)).isFalse();
    }

    @Test
    void afterASleepTheOthersGetASessionToConnectAgain() {
        pause(60_000);

        for (int tick = 1; tick <= 90; tick++) {
            health.onAnswer(2, true, nowMs);
            assertThat(after(100, LEFT, SILENT, false, Reports.NONE).isCutOff()).isEqualTo(tick == 90);
        }
    }

    @Test
    void silentFollowersHoldAcknowledgementsBackOnlyIfBothAreAndForABoundedTime() {
        assertThat(after(5_000, SILENT, FETCHES, true, Reports.NONE).service()).isEqualTo(ServiceLevel.FULL);
        assertThat(after(5_000, LEFT, LEFT, false, Reports.NONE).service()).isEqualTo(ServiceLevel.FULL);
        assertThat(after(9_000, SILENT, SILENT, true, Reports.NONE).service())
                .isEqualTo(ServiceLevel.HOLDS_ACKNOWLEDGEMENTS);
        assertThat(after(LeadershipDoubt.HOLD_BEYOND_SESSION_MS + 100, SILENT, SILENT, true, Reports.NONE)
                        .service())
                .isEqualTo(ServiceLevel.FULL);
    }

    @ParameterizedTest
    @ValueSource(longs = {100, 5_000, 30_000})
    void aControllerThatIsBackDoesNotEndTheHoldBecauseItMayHaveNews(long awayMs) {
        after(awayMs, SILENT, SILENT, false, Reports.NONE);

        assertThat(after(4_000, FETCHES, FETCHES, true, Reports.NONE).service())
                .isEqualTo(ServiceLevel.HOLDS_ACKNOWLEDGEMENTS);
    }

    @Test
    void aFollowerWithALargeResponseIsSilentOnlyIfItKeepsComplaining() {
        Link receiving = new Link(Progress.SILENT, true, false, true);
        Reports complains = new Reports(Map.of(2, COMPLAINS));

        Verdict onFullLink = after(20_000, receiving, receiving, true, Reports.NONE);

        assertThat(onFullLink.silentFollowers()).isEmpty();
        assertThat(onFullLink.service()).isEqualTo(ServiceLevel.FULL);
        assertThat(after(1_000, receiving, receiving, true, complains).silentFollowers())
                .isEmpty();
        assertThat(after(1_000, receiving, receiving, true, complains).silentFollowers())
                .containsExactly(2);
    }

    private void pause(long ms) {
        nowMs += ms;
        health.onOwnPause(ms, nowMs);
    }

    private Verdict after(long ms, Link second, Link third, boolean hasController, Reports reports) {
        ControllerContact controller = new ControllerContact(hasController, false, isNeededVoter, false, true, true);
        Signs signs = new Signs(
                DiskHealth.State.WELL, false, Map.of(2, second, 3, third), Set.of(), false, controller, reports);
        Verdict verdict = Verdict.WELL;
        for (long passedMs = 0; passedMs < ms; passedMs += 100) {
            nowMs += 100;
            verdict = health.onTick(signs, () -> copies, true, nowMs);
        }
        return verdict;
    }
}
