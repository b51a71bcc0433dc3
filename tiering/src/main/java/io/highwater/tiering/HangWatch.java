package io.highwater.tiering;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.highwater.tiering.access.Activity;
import io.highwater.tiering.access.RemoteStore;
import io.highwater.tiering.access.RemoteStore.Call;
import java.io.IOException;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;

/**
 * Reports calls to the store that do not return, and then ends them. A dead mount, or a plug-in, may never give an error.
 * One thread.
 *
 * <p>A call of a plug-in that ignores the interrupt blocks its partition.
 */
final class HangWatch {
    /** A call is reported after this time, and a second for each {@link #MIN_BYTES_PER_SECOND}. After twice that it is ended. */
    static final long MAX_SECONDS = 30;

    private static final long MIN_BYTES_PER_SECOND = 1 << 20;

    private static final int MAX_REMEMBERED = 10_000;
    private static final int MAX_DOUBLINGS = 10;

    private final Problems problems;
    private final RemoteStore store;
    /** How often each work was ended. It gets twice the time at each attempt, so that a slow store makes progress. */
    private final Cache<Work, Integer> endings = Caffeine.newBuilder()
            .maximumSize(MAX_REMEMBERED)
            .executor(Runnable::run)
            .build();

    private Set<Call> reported = Set.of();

    private record Work(Activity activity, RemoteLogSegmentId segment) {}

    HangWatch(Problems problems, RemoteStore store) {
        this.problems = problems;
        this.store = store;
    }

    /** The number of calls that were ended, and have kept their threads all the same. */
    int stuck(Activity activity) {
        return (int) store.running().stream()
                .filter(call -> call.guard().isGivenUp() && call.activity() == activity)
                .count();
    }

    /** @param hosted the problems of other partitions are forgotten in each round, so they are reported only once */
    void check(Set<TopicIdPartition> hosted) {
        Set<Call> hanging = new HashSet<>();
        for (Call call : store.running()) {
            TopicIdPartition partition = call.segment().topicIdPartition();
            long seconds = TimeUnit.MILLISECONDS.toSeconds(call.guard().silentMs());
            long maxSeconds = MAX_SECONDS + call.recordBytes() / MIN_BYTES_PER_SECOND;
            if (seconds < maxSeconds) {
                continue;
            }
            hanging.add(call);
            if (!reported.contains(call) || hosted.contains(partition)) {
                String cause =
                        RemoteStore.nameOf(call.segment()) + ": the store has not answered for " + seconds + " s";
                // Other reads may succeed meanwhile. Copies and deletions wait, and report their own end.
                problems.onFailure(
                        partition,
                        call.activity(),
                        new IOException(cause),
                        call.activity() == Activity.FETCH ? call : null);
            }
            if (!call.guard().isGivenUp() && !store.endsHungCalls()) {
                endIfDue(call, seconds, maxSeconds);
            }
        }
        reported.stream()
                .filter(call -> !hanging.contains(call))
                .forEach(call -> problems.onEnd(call.segment().topicIdPartition(), call.activity(), call));
        reported = hanging;
    }

    private void endIfDue(Call call, long seconds, long maxSeconds) {
        Work work = new Work(call.activity(), call.segment().remoteLogSegmentId());
        int before = Objects.requireNonNullElse(endings.getIfPresent(work), 0);
        if (seconds >= (2 * maxSeconds) << before) {
            endings.put(work, Math.min(before + 1, MAX_DOUBLINGS));
            call.guard().giveUp();
        }
    }
}
