package io.highwater.coordination.txn;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.highwater.coordination.pattern.PatternLimits;
import io.highwater.scheduling.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidRegularExpression;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.jspecify.annotations.Nullable;

/** The filters of one ListTransactions, all of which an id has to pass; and how tools see transactions. */
final class TransactionListing {
    /** States that Kafka knows and never has in its log: they match nothing, but are no mistake of the caller's. */
    private static final Set<String> MEMORY_ONLY = Set.of("Dead", "PrepareEpochFence");

    /** For matching all ids. */
    private static final long MAX_MATCHING_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Set<String> states;
    private final Set<Long> producerIds;
    private final long longerThanMs;
    private final @Nullable Pattern pattern;
    private final long nowMs;

    /** @throws InvalidRegularExpression if the pattern is invalid or too large */
    TransactionListing(ListTransactionsRequestData request, long nowMs) {
        this.states = Set.copyOf(request.stateFilters());
        this.producerIds = Set.copyOf(request.producerIdFilters());
        this.longerThanMs = request.durationFilter();
        this.pattern = hasPattern(request) ? compile(request.transactionalIdPattern()) : null;
        this.nowMs = nowMs;
    }

    static boolean hasPattern(ListTransactionsRequestData request) {
        return request.transactionalIdPattern() != null
                && !request.transactionalIdPattern().isEmpty();
    }

    private static Pattern compile(String text) {
        String excess = PatternLimits.excess(text);
        if (excess != null) {
            throw new InvalidRegularExpression(excess);
        }
        try {
            return Pattern.compile(text);
        } catch (PatternSyntaxException e) {
            throw new InvalidRegularExpression(e.getDescription());
        }
    }

    /** @param shards the ids of each partition */
    ListTransactionsResponseData answer(Collection<Map<String, TransactionState>> shards) {
        List<ListTransactionsResponseData.TransactionState> listed = new ArrayList<>();
        long startNanos = Clock.SYSTEM.nanos();
        shards.forEach(shard -> shard.forEach((id, state) -> {
            if (pattern != null && Clock.SYSTEM.nanos() - startNanos > MAX_MATCHING_NANOS) {
                throw new InvalidRegularExpression("it takes too long to match");
            }
            if (includes(id, state)) {
                listed.add(new ListTransactionsResponseData.TransactionState()
                        .setTransactionalId(id)
                        .setProducerId(state.producer().id())
                        .setTransactionState(state.status().shown()));
            }
        }));
        return new ListTransactionsResponseData()
                .setUnknownStateFilters(
                        states.stream().filter(name -> !isKnown(name)).toList())
                .setTransactionStates(listed);
    }

    private boolean includes(String id, TransactionState state) {
        return (states.isEmpty() || states.contains(state.status().shown()))
                && (producerIds.isEmpty()
                        || producerIds.contains(state.producer().id()))
                && (longerThanMs < 0 || nowMs - state.startedAtMs() > longerThanMs)
                && (pattern == null || pattern.matches(id));
    }

    private static boolean isKnown(String name) {
        for (TransactionStatus status : TransactionStatus.values()) {
            if (status.shown().equals(name)) {
                return true;
            }
        }
        return MEMORY_ONLY.contains(name);
    }

    /** @param waiting partitions that have no marker yet; null if no marker is being sent */
    static DescribeTransactionsResponseData.TransactionState describe(
            String id, TransactionState state, @Nullable Set<TopicPartition> waiting) {
        DescribeTransactionsResponseData.TransactionState described =
                new DescribeTransactionsResponseData.TransactionState()
                        .setTransactionalId(id)
                        .setProducerId(state.producer().id())
                        .setProducerEpoch(state.producer().epoch())
                        .setTransactionState(state.status().shown())
                        .setTransactionTimeoutMs(state.timeoutMs())
                        .setTransactionStartTimeMs(state.startedAtMs());
        for (TopicPartition partition : state.status().isPrepared() && waiting != null ? waiting : state.partitions()) {
            TopicData topic = described.topics().find(partition.topic());
            if (topic == null) {
                topic = new TopicData().setTopic(partition.topic());
                described.topics().add(topic);
            }
            topic.partitions().add(partition.partition());
        }
        return described;
    }
}
