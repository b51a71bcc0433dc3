package io.highwater.console.why;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.config.TopicSettings;
import io.highwater.broker.inspection.AssignedMember;
import io.highwater.broker.inspection.CoordinatedGroup;
import io.highwater.broker.inspection.GroupFacts;
import io.highwater.broker.inspection.GroupMember;
import io.highwater.broker.inspection.LeaderState;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.broker.inspection.journal.PartitionReaders;
import io.highwater.broker.inspection.journal.ReaderWatch;
import io.highwater.broker.observe.status.CommitMarks;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.QuorumState;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One group with one member and one partition, which is checked every 15 s for two minutes. */
class ProgressFindingsTest {
    private static final PartitionName ORDERS = new PartitionName("orders", 0);
    private static final InetSocketAddress CONNECTION = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    private static final GroupMember MEMBER = new GroupMember("m", "app", "127.0.0.1");

    /** What the consumer does each second, with 10 records a second behind 1,000 that were there before. */
    enum Behaviour {
        KEEPS_UP(null),
        KEEPS_UP_BEFORE_A_MARKER(null),
        COMMITS_EVERY_30_S(null),
        CATCHES_UP("CATCHING_UP"),
        FALLS_BEHIND("FALLING_BEHIND"),
        STAYS_BEHIND("STAYS_BEHIND"),
        REPEATS("MEMBER_REPEATS"),
        SLEEPS("MEMBER_NOT_FETCHING"),
        NEVER_COMMITS_AGAIN("COMMIT_STALLED");

        final @Nullable String cause;

        Behaviour(@Nullable String cause) {
            this.cause = cause;
        }

        long position(long second, long end) {
            return switch (this) {
                case KEEPS_UP, COMMITS_EVERY_30_S, NEVER_COMMITS_AGAIN -> end;
                case KEEPS_UP_BEFORE_A_MARKER -> end - 1;
                case CATCHES_UP -> 12 * second;
                case FALLS_BEHIND -> 2 * second;
                case STAYS_BEHIND -> 10 * (second - second % 5);
                case REPEATS, SLEEPS -> 5;
            };
        }

        boolean commits(long second) {
            return this == COMMITS_EVERY_30_S ? second % 30 == 0 : this != NEVER_COMMITS_AGAIN || second == 0;
        }
    }

    private final AtomicLong nowMs = new AtomicLong();
    private final CommitMarks marks = new CommitMarks(nowMs::get);
    private final ReaderWatch watch = new ReaderWatch(nowMs::get);

    /** The product of what a consumer does, when the checks fall, and when the question comes. */
    @ParameterizedTest
    @EnumSource(Behaviour.class)
    void theCauseIsNamedWithinAMinuteAndNoOtherTroubleEver(Behaviour consumer) {
        for (int phase = 0; phase < 15; phase++) {
            new ProgressFindingsTest().play(consumer, phase);
        }
    }

    private void play(Behaviour consumer, int phase) {
        long committed = 0;
        for (long second = 0; second < 120; second++) {
            nowMs.set(second * 1000);
            long end = 1_000 + 10 * second;
            long position = consumer.position(second, end);
            committed = consumer.commits(second) ? position : committed;
            if (consumer != Behaviour.SLEEPS) {
                watch.onFetch(ORDERS.asKafkas(), CONNECTION, "app", position, position < end);
            }
            if (second % 15 == phase) {
                var unused = findings(committed, end);
                marks.onChecked(List.of(new CommitMarks.Seen("g", ORDERS, committed, 0, end)));
            }

            List<WhyReport.Finding> found = findings(committed, end);

            String moment = consumer + " at " + second + " s, checked from " + phase + " s";
            assertThat(found)
                    .as(moment)
                    .noneMatch(each -> each.trouble() && !each.cause().equals(consumer.cause));
            if (consumer.cause != null && end - committed > CommitMarks.MARKERS && second >= 60) {
                assertThat(found)
                        .as(moment)
                        .extracting(WhyReport.Finding::cause)
                        .containsExactly(consumer.cause);
            }
            if (consumer == Behaviour.STAYS_BEHIND && second >= 60) {
                assertThat(found).as(moment).noneMatch(WhyReport.Finding::trouble);
            }
            if (consumer == Behaviour.REPEATS || consumer == Behaviour.SLEEPS) {
                assertThat(found).as(moment).isNotEmpty();
            }
            if (consumer == Behaviour.CATCHES_UP && second == 100) {
                assertThat(found.get(0).text())
                        .endsWith(
                                "committed 12 records a second, while 10 were written. At these rates it catches up in about 6 min.");
            }
        }
    }

    private List<WhyReport.Finding> findings(long committed, long end) {
        var group = new CoordinatedGroup(
                "g",
                "classic",
                "Stable",
                1,
                List.of(new CoordinatedGroup.Committed("orders", 0, committed)),
                List.of(new AssignedMember(MEMBER, List.of(ORDERS))));
        var details =
                new GroupFacts.GroupDetails(group, List.of(), List.of(), null, List.of(), null, false, marks.of("g"));
        Map<PartitionName, Map<Integer, PartitionReaders>> readers = new HashMap<>();
        ProgressFindings.suspects(details)
                .forEach(name ->
                        readers.put(name, Map.of(1, watch.ask(name.asKafkas()).orElseThrow())));
        LeaderState leader = new LeaderState(0, List.of(1), 1, List.of(), true, 0, false, null, null, List.of());
        ReplicaState state =
                new ReplicaState("orders", 0, 1, 0, 0, end, end, end, -1, new ReplicaState.LogSize(0, 0, 1, 0), leader);
        var nodes = new Evidence.Nodes(1, new QuorumState(1, List.of()), Set.of(), Map.of(), Map.of(), Map.of());
        return ProgressFindings.of(
                new Evidence(
                        ClusterImage.empty(),
                        new TopicSettings(setting -> null),
                        0,
                        nodes,
                        Map.of(),
                        Map.of(ORDERS, state),
                        Map.of(),
                        Map.of(),
                        readers,
                        Map.of(),
                        List.of()),
                details);
    }
}
