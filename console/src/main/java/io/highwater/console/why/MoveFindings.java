package io.highwater.console.why;

import io.highwater.broker.cluster.balance.plan.MoveStatus;
import io.highwater.broker.cluster.balance.state.StoredMoves;
import io.highwater.broker.inspection.Cause;
import io.highwater.broker.observe.status.PartitionWaits;
import io.highwater.console.why.WhyReport.Finding;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import io.highwater.text.Phrases;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the balancer does, and what moves and elections wait for. None of it is trouble for clients. Pure. */
final class MoveFindings {
    private MoveFindings() {}

    /** @param topic only what names one of its partitions; null for all */
    static List<Finding> of(Evidence evidence, List<PartitionView> partitions, @Nullable String topic) {
        ClusterImage image = evidence.image();
        StoredMoves stored = StoredMoves.of(image);
        MoveStatus status = stored.status();
        List<Finding> findings = new ArrayList<>();
        if (topic == null) {
            stored.drains()
                    .keySet()
                    .forEach(id -> findings.add(fact(Cause.BROKER_DRAINED, drained(image, id))
                            .about(List.of(id))
                            .with(Merge.byExampleOfBrokers(Cause.BROKER_DRAINED))));
        }
        List<String> running = status.running().stream()
                .filter(move -> topic == null
                        ? image.topic(move.topic()) != null
                        : move.topic().equals(topic))
                .map(MoveStatus.Running::name)
                .toList();
        if (!running.isEmpty()) {
            findings.add(fact(
                    Cause.REPLICAS_MOVING,
                    "The balancer copies " + Sentences.names(running) + ". It has "
                            + Sentences.count(status.movesLeft(), "move") + " and " + (status.bytesLeft() >> 20)
                            + " MiB left."));
        }
        status.problems().stream()
                .filter(problem -> problem.partitions().stream()
                        .allMatch(name -> image.topic(name.replaceFirst("-\\d+$", "")) != null))
                .filter(problem -> topic == null
                        || problem.partitions().stream().anyMatch(name -> name.matches(Pattern.quote(topic) + "-\\d+")))
                .forEach(problem -> findings.add(fact(Cause.MOVE_STALLED, problem.sentence())
                        .with(Merge.byExample(
                                Cause.MOVE_STALLED,
                                others -> "\"highwater balance --status\" lists "
                                        + Sentences.count(others.size(), "more problem") + "."))));
        PartitionWaits waits = new PartitionWaits(image, evidence.leaders());
        Stream.of(
                        waits.election(partitions),
                        waits.reassignment(partitions.stream()
                                .filter(each ->
                                        !running.contains(each.topicPartition().toString()))
                                .toList()),
                        waits.preferredLeader(topic == null ? List.of() : partitions))
                .forEach(note -> note.map(Finding::of).ifPresent(findings::add));
        return findings;
    }

    private static String drained(ClusterImage image, int broker) {
        long replicas = 0;
        for (TopicView topic : image.topics()) {
            replicas += topic.partitions().stream()
                    .filter(partition -> partition.assignedTo(broker))
                    .count();
        }
        return "Broker " + broker
                + (replicas == 0
                        ? " is drained: it is empty, and gets no new replicas."
                        : " is being drained, and has " + Sentences.count(replicas, "replica") + " left.");
    }

    private static Finding fact(Cause cause, String text) {
        return Finding.fact(cause, Phrases.printable(text));
    }
}
