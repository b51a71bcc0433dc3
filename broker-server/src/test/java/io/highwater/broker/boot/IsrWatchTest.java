package io.highwater.broker.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.api.TestCluster;
import io.highwater.broker.inspection.journal.IsrHistory;
import io.highwater.broker.inspection.journal.Journal;
import io.highwater.broker.inspection.journal.JournalEntry;
import io.highwater.broker.metrics.IsrChangeMetrics.ChangeCause;
import io.highwater.broker.metrics.Metrics;
import io.highwater.broker.metrics.TestMetrics;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ImageBuilder;
import io.highwater.controlplane.ImageChange;
import io.highwater.controlplane.ImageChanges;
import io.highwater.controlplane.PartitionChange;
import io.highwater.controlplane.PartitionView;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class IsrWatchTest {
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    private static final Uuid TOPIC = new Uuid(7, 7);

    private final Journal journal = new Journal(() -> 5);
    private final IsrHistory history = new IsrHistory(() -> 5);
    private final Metrics metrics = new Metrics(1, TestMetrics.USUAL);
    private final IsrWatch watch =
            new IsrWatch(1, journal, history, metrics.replicas().isrChanges());

    @Test
    void aRemovalByTheControllerIsAnEventOfTheLeader() {
        watch.onChange(change(true, partition(1, List.of(1, 2, 3), 4), partition(1, List.of(1, 2), 5)));

        assertThat(journal.newest(Journal.CAPACITY, any -> true))
                .singleElement()
                .returns(
                        "The controller changed the ISR from 1,2,3 to 1,2, partition epoch 5:"
                                + " the controller has fenced broker 3",
                        JournalEntry::text)
                .returns(false, JournalEntry::endsMove)
                .returns(List.of(3), JournalEntry::removed);
        assertThat(reason()).isEqualTo("the controller has fenced broker 3");
    }

    @Test
    void aRemovalThatTheLeaderRequestedIsNoSecondEvent() {
        history.onRemovalRequested(PARTITION, 3, "it lags");

        watch.onChange(change(false, partition(1, List.of(1, 2, 3), 4), partition(1, List.of(1, 2), 5)));

        assertThat(journal.newest(Journal.CAPACITY, any -> true)).isEmpty();
        assertThat(reason()).isEqualTo("it lags");
    }

    @Test
    void aNewLeaderReportsTheRemovalOfItsPredecessor() {
        watch.onChange(change(true, partition(3, List.of(1, 2, 3), 4), partition(1, List.of(1, 2), 5)));

        assertThat(journal.newest(Journal.CAPACITY, any -> true)).hasSize(1);
    }

    @Test
    void theEndOfAMoveIsAnUpdateOfTheIsr() {
        watch.onChange(change(false, partition(1, List.of(1, 2, 3), 4), partition(1, List.of(1, 2), List.of(1, 2), 5)));

        assertThat(journal.newest(Journal.CAPACITY, any -> true))
                .singleElement()
                .returns(JournalEntry.Kind.ISR_UPDATED, JournalEntry::kind)
                .returns(true, JournalEntry::endsMove)
                .returns(List.of(3), JournalEntry::removed);
    }

    @Test
    void otherBrokersOnlyUpdateTheHistory() {
        watch.onChange(change(false, partition(2, List.of(1, 2, 3), 4), partition(2, List.of(1, 2), 5)));

        assertThat(journal.newest(Journal.CAPACITY, any -> true)).isEmpty();
        assertThat(reason()).isEqualTo("the leader, broker 2, asked to remove broker 3");
    }

    @Test
    void eachChangeIsCountedOnceWithItsCause() {
        PartitionView whole = partition(1, List.of(1, 2, 3), 4);
        PartitionView shrunk = partition(1, List.of(1, 2), 5);
        metrics.replicas().isrChanges().onRemovalRequested(PARTITION, ChangeCause.LAGGING);

        watch.onChange(change(false, whole, shrunk));
        watch.onChange(change(false, shrunk, whole));
        watch.onChange(change(true, whole, shrunk));
        watch.onChange(change(true, partition(2, List.of(1, 2, 3), 4), partition(2, List.of(1, 2), 5)));

        assertThat(counted()).containsExactly("lagging 1", "fenced 1", "caught_up 1");
    }

    @Test
    void theLossOfTheLastReplicaAndTheNextElectionAreCounted() {
        PartitionView offline = partition(PartitionView.NO_LEADER, List.of(), 5);

        watch.onChange(change(true, partition(3, List.of(3), 4), offline));
        watch.onChange(change(true, offline, partition(1, List.of(1), 6)));

        assertThat(counted()).containsExactly("fenced 1", "elected 1");
        assertThat(journal.newest(Journal.CAPACITY, each -> each.kind() == JournalEntry.Kind.OFFLINE))
                .extracting(JournalEntry::text)
                .containsExactly(
                        "It has no leader, so clients can neither write nor read: the controller has fenced broker 3");
    }

    @Test
    void eachBrokerRecordsTheLossOfALeader() {
        new IsrWatch(2, journal, history, metrics.replicas().isrChanges())
                .onChange(change(true, partition(3, List.of(3), 4), partition(PartitionView.NO_LEADER, List.of(), 5)));

        assertThat(journal.newest(Journal.CAPACITY, any -> true))
                .extracting(JournalEntry::kind)
                .containsExactly(JournalEntry.Kind.OFFLINE);
        assertThat(counted()).isEmpty();
    }

    private List<String> counted() {
        try (metrics) {
            return TestMetrics.scrape(metrics)
                    .lines()
                    .filter(line -> line.startsWith("highwater_isr_changes_total") && !line.endsWith(" 0"))
                    .map(line -> line.replaceFirst(".*reason=\"(\\w+)\"}", "$1"))
                    .toList();
        }
    }

    private String reason() {
        return Objects.requireNonNull(
                Objects.requireNonNull(history.change(PARTITION, 3)).lastReason());
    }

    private static PartitionView partition(int leader, List<Integer> inSync, int epoch) {
        return partition(leader, List.of(1, 2, 3), inSync, epoch);
    }

    private static PartitionView partition(int leader, List<Integer> replicas, List<Integer> inSync, int epoch) {
        return new PartitionView(
                "orders",
                TOPIC,
                0,
                leader,
                5,
                epoch,
                replicas,
                inSync,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                Collections.nCopies(replicas.size(), Uuid.ONE_UUID),
                false);
    }

    private static ImageChange change(boolean thirdFenced, PartitionView before, PartitionView after) {
        ClusterImage image = new ImageBuilder()
                .broker(TestCluster.broker(1, false, "PLAINTEXT"))
                .broker(TestCluster.broker(2, false, "PLAINTEXT"))
                .broker(TestCluster.broker(3, thirdFenced, "PLAINTEXT"))
                .build();
        return ImageChanges.of(
                ClusterImage.empty(),
                image,
                List.of(),
                List.of(new PartitionChange(before, after)),
                Set.of(),
                Set.of(),
                false,
                false);
    }
}
