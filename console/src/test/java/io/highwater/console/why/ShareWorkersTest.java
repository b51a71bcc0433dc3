package io.highwater.console.why;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.config.TopicSettings;
import io.highwater.broker.inspection.AssignedMember;
import io.highwater.broker.inspection.CommitProgress;
import io.highwater.broker.inspection.CoordinatedGroup;
import io.highwater.broker.inspection.GroupFacts;
import io.highwater.broker.inspection.GroupMember;
import io.highwater.broker.inspection.LeaderState;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.broker.inspection.UnfinishedRecord;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.QuorumState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A share group reads two partitions, each with 100 records. Nothing has changed for a minute. */
class ShareWorkersTest {
    private static final GroupMember FIRST = new GroupMember("1", "first", "127.0.0.1");
    private static final GroupMember SECOND = new GroupMember("2", "second", "127.0.0.1");
    private static final long MINUTE_MS = 60_000;

    enum Work {
        /** A member holds the oldest record, with a long lock, or one that it renews. */
        HELD,
        /** The oldest record has lost its lock, and no other is held. */
        LEFT,
        /** No record has been delivered. */
        WAITS,
        MOVES
    }

    @ParameterizedTest
    @CsvSource({
        "1, LEFT, LEFT, UNACKNOWLEDGED_RECORD",
        "1, LEFT, WAITS, UNACKNOWLEDGED_RECORD",
        "1, WAITS, WAITS, COMMIT_STALLED",
        "2, LEFT, MOVES, UNACKNOWLEDGED_RECORD",
        "2, LEFT, HELD, UNACKNOWLEDGED_RECORD",
        "2, WAITS, HELD, COMMIT_STALLED",
        "1, HELD, HELD, ",
        "1, HELD, WAITS, ",
        "1, HELD, LEFT, ",
        "1, LEFT, MOVES, ",
        "2, HELD, MOVES, ",
        "0, LEFT, WAITS, "
    })
    void aMemberThatHangsIsTroubleAndASlowOneIsNot(int members, Work first, Work second, @Nullable String cause) {
        assertThat(ClusterDiagnosis.of(evidence(members, List.of(first, second), "jobs"))
                        .findings())
                .filteredOn(WhyReport.Finding::trouble)
                .extracting(WhyReport.Finding::cause)
                .containsExactlyElementsOf(Stream.ofNullable(cause).toList());
    }

    /** The evidence about one topic does not show the work in another. */
    @ParameterizedTest
    @CsvSource({"1, false", "2, true"})
    void aMemberThatMayBeBusyInAnotherTopicIsNoTroubleInThisOne(int members, boolean isTrouble) {
        Evidence evidence = evidence(members, List.of(Work.WAITS, Work.WAITS), "mails");
        var details = evidence.groups().get(0).details().within("jobs"::equals);

        assertThat(new GroupDiagnosis(evidence, new Evidence.Coordinated(1, details))
                        .inOneSentence()
                        .trouble())
                .isEqualTo(isTrouble);
    }

    private static Evidence evidence(int size, List<Work> work, String secondTopic) {
        List<GroupMember> members = List.of(FIRST, SECOND).subList(0, size);
        List<PartitionName> names = List.of(new PartitionName("jobs", 0), new PartitionName(secondTopic, 1));
        List<CoordinatedGroup.Committed> committed = new ArrayList<>();
        List<CommitProgress> progress = new ArrayList<>();
        List<UnfinishedRecord> unfinished = new ArrayList<>();
        Map<PartitionName, ReplicaState> leaders = new HashMap<>();
        var before = new CommitProgress.Mark(MINUTE_MS, 0, 100);
        var leader = new LeaderState(0, List.of(1), 1, List.of(), true, 0, false, null, null, List.of());
        for (PartitionName name : names) {
            Work here = work.get(name.partition());
            committed.add(new CoordinatedGroup.Committed(name.topic(), name.partition(), here == Work.MOVES ? 50 : 0));
            progress.add(new CommitProgress(name, before, before, null, null));
            if (here == Work.HELD) {
                unfinished.add(new UnfinishedRecord("g", name, 0, "ACQUIRED", 1, "1", MINUTE_MS, false, 0));
            } else if (here == Work.LEFT) {
                unfinished.add(new UnfinishedRecord("g", name, 0, "AVAILABLE", 1, "1", MINUTE_MS, false, 30_000));
            }
            leaders.put(
                    name,
                    new ReplicaState(
                            name.topic(),
                            name.partition(),
                            1,
                            0,
                            0,
                            100,
                            100,
                            100,
                            -1,
                            new ReplicaState.LogSize(0, 0, 1, 0),
                            leader));
        }
        List<AssignedMember> assigned = members.stream()
                .map(each -> new AssignedMember(each, size == 1 ? names : List.of(names.get(members.indexOf(each)))))
                .toList();
        var group = new CoordinatedGroup("g", "share", "Stable", size, committed, assigned);
        var details = new GroupFacts.GroupDetails(group, List.of(), members, null, List.of(), null, false, progress);
        return new Evidence(
                ClusterImage.empty(),
                new TopicSettings(setting -> null),
                MINUTE_MS,
                new Evidence.Nodes(1, new QuorumState(1, List.of()), Set.of(), Map.of(), Map.of(), Map.of()),
                Map.of(
                        1,
                        new GroupFacts(
                                true, false, List.of(details), List.of(), List.of(), unfinished, List.of(), List.of())),
                leaders,
                Map.of(),
                Map.of(),
                Map.of(),
                Map.of(),
                List.of());
    }
}
