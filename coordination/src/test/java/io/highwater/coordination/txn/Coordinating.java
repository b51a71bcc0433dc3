package io.highwater.coordination.txn;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;
import org.apache.kafka.server.common.TransactionVersion;
import org.jspecify.annotations.Nullable;

/**
 * A transaction coordinator of one partition, over and over again on the same log; partitions take every marker unless
 * the test says otherwise.
 */
final class Coordinating {
    static final String ID = "transfer";
    static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    static final TopicPartition PAYMENTS = new TopicPartition("payments", 3);
    static final short OLD = 0;
    static final short NEW = TransactionState.BUMPS_EPOCH;
    static final int TIMEOUT_MS = 60_000;

    final SimulatedLog log = new SimulatedLog();
    final VirtualTime time = new VirtualTime();
    final List<TxnMarkerEntry> markers = new ArrayList<>();

    /** What partitions answer to markers, for a while. */
    final Map<TopicPartition, Errors> markerErrors = new HashMap<>();

    final AtomicLong producerIds = new AtomicLong(1_000);
    boolean producerIdsAtHand = true;
    TransactionVersion clusterVersion = TransactionVersion.TV_2;
    final Set<Integer> inDoubt = new HashSet<>();
    boolean takesWrites = true;
    private SimulatedRuntime runtime = elected();

    /** The broker leads from now on, with what the log says. */
    private SimulatedRuntime elected() {
        SimulatedRuntime[] self = new SimulatedRuntime[1];
        MarkerSender sender = new MarkerSender(
                marker -> {
                    markers.add(marker);
                    Map<TopicPartition, Errors> errors = new HashMap<>();
                    marker.partitions()
                            .forEach(partition ->
                                    errors.put(partition, markerErrors.getOrDefault(partition, Errors.NONE)));
                    return CompletableFuture.completedFuture(errors);
                },
                () -> self[0].epoch(),
                (id, decided) -> self[0].write(shard -> shard.complete(id, decided)),
                retry -> time.after(100, retry));
        self[0] = new SimulatedRuntime(
                log,
                time,
                context -> new TransactionShard(
                        context,
                        TransactionSettings.of(Map.of()),
                        () -> clusterVersion,
                        this::newProducerId,
                        sender,
                        new DoubtedLogs(inDoubt, partition -> takesWrites),
                        FencingListener.NONE,
                        new ExpectedPartitions(ExpectedPartitions.newMemory())));
        self[0].start();
        return self[0];
    }

    private long newProducerId() {
        if (!producerIdsAtHand) {
            throw new CoordinatorLoadInProgressException("no producer ids");
        }
        return producerIds.getAndIncrement();
    }

    /** Another broker takes over. */
    void failOver() {
        runtime.close();
        runtime = elected();
        time.advance(0);
    }

    /** While false, nothing that is written is committed. */
    void replicating(boolean now) {
        log.replicating(now);
        runtime.onCommitted();
    }

    ProducerAnswer init(@Nullable Producer caller) {
        return get(initLater(caller));
    }

    CompletableFuture<ProducerAnswer> initLater(@Nullable Producer caller) {
        return runtime.write(shard -> shard.initProducer(ID, TIMEOUT_MS, caller));
    }

    /** A producer with an open transaction. */
    Producer begun(short clientVersion) {
        Producer producer = init(null).producer();
        add(producer, clientVersion, ORDERS);
        return producer;
    }

    Errors add(Producer producer, short clientVersion, TopicPartition... partitions) {
        return get(addLater(producer, clientVersion, partitions));
    }

    CompletableFuture<Errors> addLater(Producer producer, short clientVersion, TopicPartition... partitions) {
        return runtime.write(shard -> shard.addPartitions(ID, producer, List.of(partitions), clientVersion));
    }

    Map<TopicPartition, Errors> verify(Producer producer, TopicPartition... partitions) {
        return get(verifyLater(producer, partitions));
    }

    CompletableFuture<Map<TopicPartition, Errors>> verifyLater(Producer producer, TopicPartition... partitions) {
        return runtime.read(shard -> shard.verify(ID, producer, List.of(partitions)));
    }

    CompletableFuture<ProducerAnswer> endLater(Producer producer, TransactionResult result, short clientVersion) {
        return runtime.write(shard -> shard.end(ID, producer, result, clientVersion));
    }

    ProducerAnswer end(Producer producer, TransactionResult result, short clientVersion) {
        return get(endLater(producer, result, clientVersion));
    }

    @Nullable
    TransactionState state() {
        return runtime.shard().find(ID);
    }

    @Nullable
    Set<TopicPartition> waitingForMarkers() {
        return runtime.shard().markers().waiting(ID);
    }

    RetriedTransactions retried() {
        return runtime.shard().markers().retried();
    }

    static <T> T get(CompletableFuture<T> answer) {
        if (!answer.isDone()) {
            throw new AssertionError("not answered");
        }
        return answer.join();
    }
}
