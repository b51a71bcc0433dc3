package io.highwater.tiering;

import io.highwater.tiering.access.Activity;
import io.highwater.tiering.access.RemoteStore;
import io.highwater.tiering.access.RemoteStore.Call;
import java.io.IOException;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicIdPartition;

/** Reports calls to the store that do not return. A dead mount, or a plug-in, may never give an error. One thread. */
final class HangWatch {
    /** A call is reported after this time, and a second for each {@link #MIN_BYTES_PER_SECOND}. It is not ended. */
    static final long MAX_SECONDS = 30;

    private static final long MIN_BYTES_PER_SECOND = 1 << 20;

    private final Problems problems;
    private final LongSupplier nanos;
    private IdentityHashMap<Call, Seen> calls = new IdentityHashMap<>();

    private record Seen(long firstNanos, boolean isReported) {}

    HangWatch(Problems problems, LongSupplier nanos) {
        this.problems = problems;
        this.nanos = nanos;
    }

    /** @param hosted the problems of other partitions are forgotten in each round, so they are reported only once */
    void check(List<Call> running, Set<TopicIdPartition> hosted) {
        long now = nanos.getAsLong();
        IdentityHashMap<Call, Seen> next = new IdentityHashMap<>();
        for (Call call : running) {
            Seen seen = calls.getOrDefault(call, new Seen(now, false));
            TopicIdPartition partition = call.segment().topicIdPartition();
            long seconds = TimeUnit.NANOSECONDS.toSeconds(now - seen.firstNanos);
            boolean hangs = seconds >= MAX_SECONDS + call.recordBytes() / MIN_BYTES_PER_SECOND;
            if (hangs && (!seen.isReported || hosted.contains(partition))) {
                String cause =
                        RemoteStore.nameOf(call.segment()) + ": the store has not answered for " + seconds + " s";
                // Other reads may succeed meanwhile. Copies and deletions wait, and report their own end.
                problems.onFailure(
                        partition,
                        call.activity(),
                        new IOException(cause),
                        call.activity() == Activity.FETCH ? call : null);
            }
            next.put(call, new Seen(seen.firstNanos, hangs));
        }
        calls.forEach((call, seen) -> {
            if (seen.isReported && !next.containsKey(call)) {
                problems.onEnd(call.segment().topicIdPartition(), call.activity(), call);
            }
        });
        calls = next;
    }
}
