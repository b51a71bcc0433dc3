package io.highwater.storage.log;

import io.highwater.storage.producer.ActiveProducer;
import io.highwater.storage.producer.LastBatch;
import io.highwater.storage.producer.OpenTransaction;
import io.highwater.storage.producer.ProducerStates;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What the owner of a {@link PartitionLog} may ask about its producers. Nothing here changes them. */
public interface ProducerQueries {
    /** Whether the producer is among the {@link #active} ones. */
    boolean knows(long producerId);

    /** The known producers of this partition. */
    List<ActiveProducer> active();

    /** See {@link ProducerStates#inTransaction}. */
    @Nullable
    ActiveProducer inTransaction(long producerId);

    /** See {@link ProducerStates#inTransactions}. */
    List<ActiveProducer> inTransactions();

    /** See {@link ProducerStates#hasRecordsOf}. */
    boolean hasRecordsOf(long producerId);

    /** See {@link ProducerStates#oldestTransaction}. */
    @Nullable
    OpenTransaction oldestTransaction(long nowMs);

    /** The last batch of each producer, by producer id; a copy. */
    Map<Long, LastBatch> lastBatches();
}
