package io.highwater.broker.net;

import io.highwater.broker.api.ProducedBatch;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Counts for each partition the batches of one connection that a retry would double, see
 * {@link ReadPause#UNANSWERED_BATCHES}. Used on the event loop of the connection. Hot.
 */
final class UnansweredBatches {
    /** One is being replicated, and one is in the log for the followers' next fetch. */
    static final int MAX_PER_PARTITION = 2;

    /** A request with more batches runs alone, which spares the event loop from counting them. */
    static final int MAX_COUNTED = 1_000;

    /** How a request names its partitions. Only those that are named in the same way can be told apart. */
    private enum Naming {
        TOPIC_NAMES,
        TOPIC_IDS,
        UNCOUNTED
    }

    /** The partitions of one request. */
    static final class Write {
        private static final Write UNCOUNTED = new Write(Naming.UNCOUNTED, new long[0]);

        private final Naming naming;

        /** The topic's hash code and the index. Two topics with the same hash code only share their limit. */
        private final long[] partitions;

        private Write(Naming naming, long[] partitions) {
            this.naming = naming;
            this.partitions = partitions;
        }

        /** Null unless the request {@link ProducedBatch#isDoubledByRetry}. */
        static @Nullable Write of(ApiMessage request) {
            if (!(request instanceof ProduceRequestData body) || !ProducedBatch.isDoubledByRetry(body)) {
                return null;
            }
            int batches = 0;
            for (TopicProduceData topic : body.topicData()) {
                batches += topic.partitionData().size();
            }
            if (batches > MAX_COUNTED) {
                return UNCOUNTED;
            }
            long[] partitions = new long[batches];
            boolean hasNames = false;
            for (TopicProduceData topic : body.topicData()) {
                hasNames |= !topic.name().isEmpty();
                long hash = topic.name().hashCode() ^ topic.topicId().hashCode();
                for (PartitionProduceData partition : topic.partitionData()) {
                    partitions[--batches] = (hash << Integer.SIZE) + partition.index();
                }
            }
            return new Write(hasNames ? Naming.TOPIC_NAMES : Naming.TOPIC_IDS, partitions);
        }
    }

    private Map<Long, Integer> counts = Map.of();
    private Naming naming = Naming.UNCOUNTED;
    private int writes;

    /** Counts a write if it may begin now. The first always may. */
    boolean tryAdd(Write write) {
        if (writes == 0) {
            counts = new HashMap<>();
            naming = write.naming;
        } else if (write.naming != naming || naming == Naming.UNCOUNTED) {
            return false;
        }
        writes++;
        int most = 0;
        for (long partition : write.partitions) {
            most = Math.max(most, counts.merge(partition, 1, Integer::sum));
        }
        if (most > MAX_PER_PARTITION && writes > 1) {
            remove(write);
            return false;
        }
        return true;
    }

    /** The write is answered. */
    void remove(Write write) {
        if (--writes == 0) {
            counts = Map.of(); // an idle connection keeps no table
            return;
        }
        for (long partition : write.partitions) {
            counts.computeIfPresent(partition, (same, count) -> count == 1 ? null : count - 1);
        }
    }

    boolean isEmpty() {
        return writes == 0;
    }
}
