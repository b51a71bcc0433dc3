package io.highwater.replication.health;

import static io.highwater.replication.health.StalledDisks.FAST_MS;
import static io.highwater.replication.health.StalledDisks.HUNG;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.replication.DiskHealth;
import io.highwater.replication.health.StalledDisks.Node;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class HandoverTest {
    private static final long SLOW_MS = 200;
    private static final long[] DISKS = {FAST_MS, SLOW_MS, HUNG};

    /** Long enough for a slow disk to be given up, and for a wrong return afterwards to show. */
    private static final long STALL_MS = DiskHealth.CRAWLING_MS + 2 * Handover.FIRST_RETURN_MS;

    private final StalledDisks cluster = new StalledDisks(3, 2);
    private final Node first = cluster.nodes.get(0);
    private Verdict verdict = Verdict.WELL;
    private boolean isFull;

    /** Each number of replicas, minimum, state of three disks, moment of the fault, and delay between their recoveries. */
    @Test
    @Tag("long")
    void aBrokerLeavesExactlyIfEnoughWellReplicasRemain() {
        for (int replicas = 1; replicas <= 3; replicas++) {
            for (int minInSync = 1; minInSync <= replicas; minInSync++) {
                for (int states = 0; states < 27; states++) {
                    long[] disks = {DISKS[states % 3], DISKS[states / 3 % 3], DISKS[states / 9]};
                    for (long faultAtMs = 1_000; faultAtMs < 1_500; faultAtMs += 100) {
                        for (long apartMs : List.of(0L, 200L)) {
                            walk(replicas, minInSync, disks, faultAtMs, apartMs);
                        }
                    }
                }
            }
        }
    }

    private static void walk(int replicas, int minInSync, long[] disks, long faultAtMs, long apartMs) {
        StalledDisks all = new StalledDisks(replicas, minInSync);
        all.run(faultAtMs);
        all.nodes.forEach(node -> node.syncMs = disks[node.id]);
        all.run(STALL_MS);
        for (Node node : all.nodes) {
            node.syncMs = FAST_MS;
            all.run(apartMs);
        }
        all.run(7_000);

        long well =
                Arrays.stream(disks).limit(replicas).filter(ms -> ms == FAST_MS).count();
        for (Node node : all.nodes) {
            boolean leaves = node.id < replicas && disks[node.id] != FAST_MS && well >= minInSync;
            long latestMs = faultAtMs + (disks[node.id] == HUNG ? 2_300 : 11_000);
            assertThat(node.leftAtMs)
                    .as("broker %d of %d, min %d, %s", node.id, replicas, minInSync, Arrays.toString(disks))
                    .hasSize(leaves ? 1 : 0)
                    .hasSameSizeAs(node.returnedAtMs)
                    .allMatch(atMs -> atMs <= latestMs);
        }
    }

    @Test
    void singleSlowSyncsPausesAndABusyDiskStartNothing() {
        for (int i = 0; i < 20; i++) {
            first.syncMs = 1_500;
            cluster.run(2_000);
            first.syncMs = FAST_MS;
            cluster.run(1_100);
        }
        first.syncMs = HUNG;
        cluster.run(600);
        cluster.pass(60_000);
        assertThat(first.health.state().isStalled()).isFalse();

        first.bytesPerTick = 10 << 20;
        cluster.run(1_800_000);
        assertThat(first.leftAtMs).isEmpty();
    }

    /** A device counts a write when it ends, and those of one sync can end close together. */
    @Test
    void aSlowDiskWhoseWritesEndInBurstsIsNotBusy() {
        first.syncMs = SLOW_MS;
        for (int round = 0; round < 20; round++) {
            first.bytesPerTick = 1 << 20;
            cluster.run(1_000);
            first.bytesPerTick = 0;
            cluster.run(1_000);
        }

        assertThat(first.leftAtMs).hasSize(1);
        assertThat(first.health.state().isStalled()).isTrue();
    }

    @Test
    void aFastSyncNowAndThenDoesNotHideThatADiskCrawls() {
        for (int i = 0; i < 6; i++) {
            first.syncMs = SLOW_MS;
            cluster.run(4_500);
            first.syncMs = FAST_MS;
            cluster.run(500);
        }

        assertThat(first.leftAtMs).hasSize(1);
        assertThat(first.returnedAtMs).isEmpty();
    }

    /** Each length of the slow syncs, each share of fast ones among them, and several orders; within two minutes. */
    @Test
    void aDiskThatCrawlsUnevenlyIsGivenUp() {
        for (long slowMs : List.of(SLOW_MS, 400L, 700L)) {
            for (int fastPercent : List.of(10, 20, 30)) {
                for (int seed = 0; seed < 10; seed++) {
                    StalledDisks all = new StalledDisks(3, 2);
                    Node uneven = all.nodes.get(0);
                    Random random = new Random(seed);
                    for (int step = 0; step < 240 && uneven.leftAtMs.isEmpty(); step++) {
                        uneven.syncMs = random.nextInt(100) < fastPercent ? FAST_MS : slowMs;
                        all.run(Math.max(500, uneven.syncMs));
                    }

                    assertThat(uneven.leftAtMs)
                            .as("%d ms, %d %% fast, seed %d", slowMs, fastPercent, seed)
                            .isNotEmpty();
                }
            }
        }
    }

    /** Beside a partition with one replica: each set of other replicas, minimum, and set of well brokers. */
    @ParameterizedTest
    @EnumSource(names = {"HANGS", "CRAWLS"})
    void aBrokerThatIsNeededGivesUpExactlyTheReplicasThatAreNot(DiskHealth.State stalled) {
        List<List<Integer>> sets = List.of(List.of(), List.of(1), List.of(2), List.of(1, 2));
        List<Copy> copies = new ArrayList<>();
        for (List<Integer> others : sets) {
            for (int minInSync = 1; minInSync <= 3; minInSync++) {
                copies.add(copy(others + " " + minInSync, others, minInSync, true));
                copies.add(copy(others + " " + minInSync + " old", others, minInSync, false));
            }
        }
        for (List<Integer> well : sets) {
            BrokerHealth handover = new BrokerHealth(0, 9_000, 0);

            long nowMs = tick(handover, stalled, copies, well, 0, 2_000);

            assertThat(verdict.wantsFence()).isFalse();
            assertThat(verdict.givenUp())
                    .containsExactlyInAnyOrderElementsOf(copies.stream()
                            .filter(copy -> copy.canGoAlone()
                                    && copy.othersInSync().stream()
                                                    .filter(well::contains)
                                                    .count()
                                            >= copy.minInSync())
                            .map(Copy::partition)
                            .toList());
            nowMs = tick(handover, DiskHealth.State.WELL, copies, well, nowMs, 4_000);
            assertThat(verdict.isAway()).isEqualTo(!well.isEmpty());
            tick(handover, DiskHealth.State.WELL, copies, well, nowMs, 1_100);
            assertThat(verdict.isAway()).isFalse();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"HANGS", "CRAWLS"})
    void aSingleReplicaReturnsWhenItIsNeededUnlessItsDiskHangs(DiskHealth.State stalled) {
        BrokerHealth handover = new BrokerHealth(0, 9_000, 0);
        Copy alone = copy("alone", List.of(), 1, true);
        long nowMs = tick(
                handover, stalled, List.of(alone, copy("orders", List.of(1, 2), 2, true)), List.of(1, 2), 0, 2_000);
        assertThat(verdict.givenUp()).containsExactly("orders");

        tick(handover, stalled, List.of(alone, copy("orders", List.of(1), 2, true)), List.of(1), nowMs, 100);

        assertThat(verdict.isAway()).isEqualTo(stalled == DiskHealth.State.HANGS);
    }

    /** For each copy: its role, whether its directory has room, and its other in-sync replicas. Two are needed. */
    @ParameterizedTest
    @CsvSource({
        "LEADER false 12 / FOLLOWER false 1 / LEADER true 12 / FOLLOWER true 12, false, 1",
        "LEADER false 12 / FOLLOWER false 1, true, 0",
        "LEADER false 12 / LEADER false 1, false, 1",
        "LEADER false -, false, 0",
        "FOLLOWER false 12 / FOLLOWER true 1 / LEADER true 12, false, 1",
        "FOLLOWER false 12 / NO_LEADER false -, false, 1"
    })
    void aBrokerLeavesIfAllItsDisksAreFullAndNoPartitionNeedsIt(String described, boolean leaves, int givenUp) {
        List<Copy> copies = new ArrayList<>();
        for (String each : described.split(" / ", -1)) {
            String[] words = each.split(" ", -1);
            List<Integer> others = words[2].chars()
                    .filter(Character::isDigit)
                    .mapToObj(digit -> digit - '0')
                    .toList();
            copies.add(new Copy(each, Copy.Role.valueOf(words[0]), others, 2, 3, Boolean.parseBoolean(words[1]), true));
        }
        BrokerHealth handover = new BrokerHealth(0, 9_000, 0);
        isFull = true;

        long nowMs = tick(handover, DiskHealth.State.WELL, copies, List.of(), 0, 5_000);
        assertThat(verdict.isAway()).as("while the others may be full too").isFalse();
        nowMs = tick(handover, DiskHealth.State.WELL, copies, List.of(1, 2), nowMs, 2_000);

        assertThat(verdict.wantsFence()).isEqualTo(leaves);
        assertThat(verdict.givenUp()).hasSize(givenUp);
        assertThat(verdict.pausesGivenUp()).isTrue();
        nowMs = tick(handover, DiskHealth.State.WELL, copies, List.of(1, 2), nowMs, 60_000);
        assertThat(verdict.pausesGivenUp())
                .as("so that deleted records free the disk")
                .isFalse();
        isFull = false;
        tick(handover, DiskHealth.State.WELL, copies, List.of(1, 2), nowMs, Handover.FIRST_RETURN_MS);
        assertThat(verdict.isAway()).isFalse();
    }

    private static Copy copy(String partition, List<Integer> othersInSync, int minInSync, boolean canGoAlone) {
        return new Copy(partition, Copy.Role.FOLLOWER, othersInSync, minInSync, 3, true, canGoAlone);
    }

    private long tick(
            BrokerHealth handover,
            DiskHealth.State state,
            List<Copy> copies,
            List<Integer> well,
            long fromMs,
            long ms) {
        for (long nowMs = fromMs; nowMs < fromMs + ms; nowMs += StalledDisks.TICK_MS) {
            for (int id : well) {
                handover.onAnswer(id, true, nowMs);
            }
            verdict = handover.onTick(StalledDisks.signs(state, isFull), () -> copies, true, nowMs);
        }
        return fromMs + ms;
    }

    @Test
    void aFlappingDiskReturnsLaterEachTime() {
        List<Long> awaySeconds = new ArrayList<>();
        for (int i = 0; i < 9; i++) {
            cluster.run(i == 8 ? ReturnWait.FORGET_MS : 1_000);
            first.syncMs = HUNG;
            cluster.run(3_000);
            first.syncMs = FAST_MS;
            long wellAtMs = cluster.nowMs;
            while (first.verdict.wantsFence()) {
                cluster.run(StalledDisks.TICK_MS);
            }
            awaySeconds.add((cluster.nowMs - wellAtMs) / 1_000);
        }
        assertThat(awaySeconds).containsExactly(5L, 10L, 20L, 40L, 80L, 160L, 320L, 320L, 5L);
    }

    @Test
    void singleSlowSyncsDoNotKeepABrokerAway() {
        first.syncMs = HUNG;
        cluster.run(3_000);
        for (int i = 0; i < 3; i++) {
            first.syncMs = FAST_MS;
            cluster.run(2_000);
            first.syncMs = 600;
            cluster.run(1_000);
        }
        assertThat(first.returnedAtMs).hasSize(1);
    }

    @Test
    void aDiskThatAnswersSlowlyAfterAHangOnlyCrawls() {
        first.syncMs = HUNG;
        cluster.run(3_000);
        first.syncMs = SLOW_MS;
        cluster.run(1_000);
        assertThat(first.health.state()).isEqualTo(DiskHealth.State.CRAWLS);
    }

    @Test
    void aCrawlingBrokerReturnsWhenAPartitionNeedsItButAHungOneDoesNot() {
        first.syncMs = SLOW_MS;
        cluster.run(12_000);
        var needy = List.of(copy("orders-0", List.of(1), 2, true));

        tick(first.decider, DiskHealth.State.HANGS, needy, List.of(), cluster.nowMs, 100);
        assertThat(verdict.wantsFence()).isTrue();
        tick(first.decider, DiskHealth.State.CRAWLS, needy, List.of(), cluster.nowMs, 100);
        assertThat(verdict.wantsFence()).isFalse();
    }
}
