package io.highwater.coordination.txn;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Saves a sync for each partition that a producer writes in one transaction after the other. The first record of a
 * transaction also names the partitions of the last one, so adding one of them needs no further record. Those that the
 * producer does not add are left out again when the transaction ends.
 *
 * <p>Only this coordinator knows which those are. Its successor sends markers to all. One thread at a
 * time.
 */
final class ExpectedPartitions {
    /** Of all producers together, about 3 MB. Beyond that, a producer waits for a sync for each partition. */
    private static final int MAX_REMEMBERED = 50_000;

    private static final int ID_CHARS_PER_PARTITION = 32;

    /** The partitions of each transactional id's last transaction. */
    private final Cache<String, List<TopicPartition>> last;

    private final Map<String, Unused> unused = new HashMap<>();

    /** The partitions that the log has in this producer's open transaction, and that it has not added. */
    private record Unused(Producer producer, Set<TopicPartition> partitions) {}

    /** @param last from {@link #newMemory}; the shards of a broker share it */
    ExpectedPartitions(Cache<String, List<TopicPartition>> last) {
        this.last = last;
    }

    static Cache<String, List<TopicPartition>> newMemory() {
        return Caffeine.newBuilder()
                .executor(Runnable::run)
                .maximumWeight(MAX_REMEMBERED)
                .weigher((String id, List<TopicPartition> partitions) ->
                        2 + id.length() / ID_CHARS_PER_PARTITION + partitions.size())
                .build();
    }

    /**
     * The producer adds these partitions. Returns those that the log must have in its transaction.
     *
     * @param hasOwnEpoch whether the epoch tells this transaction from the producer's others
     */
    Collection<TopicPartition> add(
            String id, TransactionState state, Collection<TopicPartition> added, boolean hasOwnEpoch) {
        if (state.status() == TransactionStatus.ONGOING) {
            Unused known = unused.get(id);
            if (known != null) {
                added.forEach(known.partitions::remove);
            }
            return added;
        }
        List<TopicPartition> expected = hasOwnEpoch ? last.getIfPresent(id) : null;
        Set<TopicPartition> others = new HashSet<>(Objects.requireNonNullElse(expected, List.of()));
        added.forEach(others::remove);
        unused.put(id, new Unused(state.producer(), others));
        Set<TopicPartition> all = new HashSet<>(others);
        all.addAll(added);
        return all;
    }

    /**
     * Whether this coordinator began the open transaction. Any other must log each addition: the one that began it may be
     * elected again, and must then not take the partition for unused.
     */
    boolean hasBegun(String id, TransactionState state) {
        Unused known = unused.get(id);
        return known != null && state.status() == TransactionStatus.ONGOING && known.producer.equals(state.producer());
    }

    /** The same state with only the partitions that its producer has added. */
    TransactionState actual(String id, TransactionState state) {
        Set<TopicPartition> others = hasBegun(id, state) ? Objects.requireNonNull(unused.get(id)).partitions : Set.of();
        return others.isEmpty() ? state : state.without(others);
    }

    /** The markers of this transaction are written. */
    void onCompleted(String id, TransactionState decided) {
        unused.remove(id);
        if (decided.partitions().size() > 1 && decided.clientVersion() >= TransactionState.BUMPS_EPOCH) {
            last.put(id, List.copyOf(decided.partitions()));
        } else {
            last.invalidate(id);
        }
    }

    /** The id has expired, or has another coordinator. */
    void forget(String id) {
        unused.remove(id);
        last.invalidate(id);
    }
}
