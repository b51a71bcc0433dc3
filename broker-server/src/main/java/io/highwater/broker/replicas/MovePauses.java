package io.highwater.broker.replicas;

import io.highwater.broker.partition.Partition;
import io.highwater.controlplane.ClusterImage;
import io.highwater.scheduling.Clock;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The leaders that stop for a moment, because they change their log directory. Requests that began before a pause are
 * answered first; later ones wait for its end. So none waits for a pause that waits for it. Any thread. Hot: {@link
 * #enter}, {@link #isEmpty}.
 */
public final class MovePauses {
    /** After this time a replica stops although earlier requests are not answered. Its own are then refused. */
    static final long MAX_DRAIN_MS = 5_000;

    private final Clock clock;
    private final Runnable onEnd;

    /** Each pause is here twice: with its topic's name, and with the id. */
    private final Map<Key, Pause> pauses = new ConcurrentHashMap<>();

    private volatile RunningRequests newest = new RunningRequests(0);

    /** Of the newest pause. Guarded by this. */
    private CompletableFuture<Void> drained = CompletableFuture.completedFuture(null);

    private record Key(Object topic, int index) {}

    /**
     * The pause of one leader.
     *
     * @param replica as it is before the move
     * @param number 1 for the first pause of this broker
     * @param drained completes when the replica may stop; never fails
     * @param ended completes when the replica has its role again, or cannot get it; never fails
     */
    public record Pause(
            Partition replica, long number, CompletableFuture<Void> drained, CompletableFuture<Void> ended) {
        /** Whether these requests began during this pause. */
        public boolean holds(RunningRequests requests) {
            return number <= requests.number();
        }
    }

    MovePauses(Clock clock, Runnable onEnd) {
        this.clock = clock;
        this.onEnd = onEnd;
    }

    /** A request begins. It must {@link RunningRequests#leave} when it is answered. */
    public RunningRequests enter() {
        while (true) {
            RunningRequests requests = newest;
            requests.enter();
            if (requests == newest) {
                return requests;
            }
            requests.leave(); // a pause has begun, and may not have seen this request
        }
    }

    /** Whether no leader pauses. */
    public boolean isEmpty() {
        return pauses.isEmpty();
    }

    /** By name or by id, as a request gives the topic; null if that partition does not pause. */
    public @Nullable Pause of(String topic, Uuid topicId, int index) {
        return pauses.get(new Key(ClusterImage.isByName(topicId) ? topic : topicId, index));
    }

    /** The caller must {@link #end} it. */
    synchronized Pause begin(Partition replica) {
        RunningRequests earlier = newest;
        Pause pause = new Pause(replica, earlier.number() + 1, new CompletableFuture<>(), new CompletableFuture<>());
        pauses.put(byName(replica), pause);
        pauses.put(byId(replica), pause);
        newest = new RunningRequests(pause.number());
        var unused = CompletableFuture.allOf(drained, earlier.close())
                .thenRun(() -> pause.drained().complete(null));
        drained = clock.completeOnTimeout(pause.drained(), null, MAX_DRAIN_MS);
        return pause;
    }

    void end(Pause pause) {
        pauses.remove(byName(pause.replica()), pause);
        pauses.remove(byId(pause.replica()), pause);
        pause.ended().complete(null);
        onEnd.run();
    }

    private static Key byName(Partition replica) {
        return new Key(
                replica.topicPartition().topic(), replica.topicPartition().partition());
    }

    private static Key byId(Partition replica) {
        return new Key(replica.topicId(), replica.topicPartition().partition());
    }
}
