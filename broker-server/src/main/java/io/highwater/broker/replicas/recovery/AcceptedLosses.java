package io.highwater.broker.replicas.recovery;

import io.highwater.broker.config.AcceptedLoss;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.partition.Partition;
import io.highwater.storage.repair.Hole;
import java.util.List;
import java.util.function.Predicate;

/** The entries of {@value AcceptedLoss#SETTING}, for one replica. Any thread. */
record AcceptedLosses(Partition partition, LiveConfig config) {

    /** Tells by the current entries whether an operator has given up a hole. */
    Predicate<Hole> now() {
        List<AcceptedLoss> accepted = entries();
        return hole -> accepted.stream().anyMatch(loss -> loss.covers(entryFor(hole)));
    }

    /** The entries for this partition that cover none of these holes, or are of another topic id. */
    List<AcceptedLoss> useless(List<Hole> holes) {
        return entries().stream()
                .filter(loss ->
                        loss.partition().equals(partition.topicPartition().toString()))
                .filter(loss -> holes.stream().map(this::entryFor).noneMatch(loss::covers))
                .toList();
    }

    AcceptedLoss entryFor(Hole hole) {
        return new AcceptedLoss(
                partition.topicPartition().toString(),
                hole.firstOffset(),
                hole.endOffset() - 1,
                partition.topicId().toString());
    }

    private List<AcceptedLoss> entries() {
        return config.current().getList(AcceptedLoss.SETTING).stream()
                .flatMap(entry -> AcceptedLoss.parse(entry).stream())
                .toList();
    }
}
