package io.highwater.broker.coordinator.txn;

import io.highwater.broker.partition.Partition;
import io.highwater.storage.producer.ActiveProducer;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the transactions in partitions led here that no coordinator has open. A power loss leaves them if it takes the
 * coordinator's records or the partition's marker. Nothing is ended unless every coordinator has answered.
 *
 * <p>The leader asks all coordinators by producer id, in a tagged field of DescribeTransactions. Then it asks again,
 * and each coordinator proves that it still leads by committing a tombstone for the empty transactional id. In another
 * field it asks for the outcome, which the coordinator searches in its log; if there is none, the coordinator fences
 * the producer. Coordinators of Kafka do not answer.
 */
public final class OrphanSweeper {
    private static final Logger LOG = LoggerFactory.getLogger(OrphanSweeper.class);

    private final Supplier<Collection<Partition>> hosted;
    private final BooleanSupplier mayBeReplaced;
    private final Survey coordinators;
    private final MarkerWriter markers;

    /** The transactions that were open at the last look. */
    private Set<Open> seen = Set.of();

    private Future<?> sweep = Future.succeededFuture();

    /** Finds out which transactions the coordinators have open. */
    @FunctionalInterface
    public interface Survey {
        /**
         * Fails unless all coordinators answer.
         *
         * @param confirms whether each must prove by a write that no other has taken its place
         */
        Future<List<TransactionState>> openOf(Set<Long> producerIds, boolean confirms);
    }

    /** A transaction as it was seen; each write of its producer makes it another. */
    private record Open(Partition partition, ActiveProducer producer) {
        boolean isUnchanged() {
            return producer.equals(partition.producers().openTransaction(producer.producerId()));
        }
    }

    private record Member(TopicPartition partition, long producerId) {}

    /**
     * @param hosted the replicas of this broker
     * @param mayBeReplaced whether others may lead them already, and have markers that these lack
     */
    public OrphanSweeper(
            Supplier<Collection<Partition>> hosted,
            BooleanSupplier mayBeReplaced,
            Survey coordinators,
            MarkerWriter markers) {
        this.hosted = hosted;
        this.mayBeReplaced = mayBeReplaced;
        this.coordinators = coordinators;
        this.markers = markers;
    }

    /**
     * Asks about the transactions that began under an earlier leader, or are idle since the last look. One thread at a time.
     *
     * @return completes when the orphans among them are ended, or when the coordinators could not tell
     */
    public Future<?> look() {
        if (!sweep.isComplete()) {
            return sweep;
        }
        Set<Open> present = new HashSet<>();
        List<Open> old = new ArrayList<>();
        for (Partition partition : hosted.get()) {
            if (!partition.role().leading()) {
                continue;
            }
            for (ActiveProducer producer : partition.producers().openTransactions()) {
                Open open = new Open(partition, producer);
                present.add(open);
                if (seen.contains(open)
                        || producer.openTransactionFirstOffset()
                                < partition.role().epochStartOffset()) {
                    old.add(open);
                }
            }
        }
        seen = present;
        sweep = unknownAmong(old, false)
                .compose(suspects -> unknownAmong(suspects, true))
                .compose(orphans -> Future.join(orphans.stream()
                        // The coordinator fences a producer for whose orphan it finds no outcome.
                        .filter(orphan -> orphan.isUnchanged() && !mayBeReplaced.getAsBoolean())
                        .map(orphan -> markers.endOrphan(orphan.partition, orphan.producer))
                        .toList()))
                .otherwise(failure -> {
                    LOG.debug("{} old transactions stay open: {}", old.size(), failure.getMessage());
                    return null;
                });
        return sweep;
    }

    /** A coordinator knows a transaction from before its first record until after its last marker. */
    private Future<List<Open>> unknownAmong(List<Open> some, boolean confirms) {
        List<Open> stillOpen = some.stream().filter(Open::isUnchanged).toList();
        if (stillOpen.isEmpty()) {
            return Future.succeededFuture(stillOpen);
        }
        Set<Long> producerIds =
                stillOpen.stream().map(open -> open.producer.producerId()).collect(Collectors.toSet());
        return coordinators
                .openOf(producerIds, confirms)
                .map(OrphanSweeper::members)
                .map(known -> stillOpen.stream()
                        .filter(open -> !known.contains(
                                new Member(open.partition.topicPartition(), open.producer.producerId())))
                        .toList());
    }

    private static Set<Member> members(List<TransactionState> transactions) {
        Set<Member> members = new HashSet<>();
        for (TransactionState transaction : transactions) {
            for (TopicData topic : transaction.topics()) {
                for (int index : topic.partitions()) {
                    members.add(new Member(new TopicPartition(topic.topic(), index), transaction.producerId()));
                }
            }
        }
        return members;
    }
}
