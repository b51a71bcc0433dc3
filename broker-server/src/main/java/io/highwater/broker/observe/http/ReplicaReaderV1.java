package io.highwater.broker.observe.http;

import io.highwater.broker.inspection.InspectionResponse.ReplicaAnswer;
import io.highwater.broker.inspection.LeaderState;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.replication.FollowerView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Reads the text that {@link ReplicaWriterV1} describes. It lacks sizes, fetcher lag and reassignments, which only the
 * metrics of the replica's own broker use.
 */
final class ReplicaReaderV1 {
    private static final ReplicaState.LogSize UNKNOWN_SIZE = new ReplicaState.LogSize(-1, 0, -1, -1);

    private final String text;
    private int at;

    private ReplicaReaderV1(String text) {
        this.text = text;
    }

    /** @throws IllegalArgumentException if the text does not have the requested replicas in their order */
    static List<ReplicaAnswer> read(String text, List<PartitionName> requested) {
        ReplicaReaderV1 reader = new ReplicaReaderV1(text);
        List<ReplicaAnswer> replicas = new ArrayList<>();
        while (reader.at < text.length()) {
            int position = reader.nextInt();
            if (position != replicas.size() || position >= requested.size()) {
                throw new IllegalArgumentException("unexpected replica " + position + " of " + requested.size());
            }
            replicas.add(reader.replica(requested.get(position)));
        }
        return replicas;
    }

    private ReplicaAnswer replica(PartitionName name) {
        Errors error = Errors.forCode((short) nextInt());
        if (error != Errors.NONE) {
            return new ReplicaAnswer(null, error.name());
        }
        next(); // whether it leads, which the leader's part says too
        return new ReplicaAnswer(
                new ReplicaState(
                        name.topic(),
                        name.partition(),
                        nextInt(),
                        nextInt(),
                        nextLong(),
                        nextLong(),
                        nextLong(),
                        nextLong(),
                        -1,
                        UNKNOWN_SIZE,
                        leader()),
                null);
    }

    private @Nullable LeaderState leader() {
        int followerCount = nextInt();
        if (followerCount < 0) {
            return null;
        }
        List<FollowerView> followers =
                list(followerCount, () -> new FollowerView(nextInt(), nextLong(), nextLong(), nextLong(), nextLong()));
        int partitionEpoch = nextInt();
        int minInSyncReplicas = nextInt();
        List<Integer> inSyncReplicas = ids();
        LeaderState.PendingIsr pending = nextInt() < 0 ? null : new LeaderState.PendingIsr(ids(), nextLong());
        List<LeaderState.WaitingWrite> waiting =
                list(nextInt(), () -> new LeaderState.WaitingWrite(nextLong(), nextLong(), nextLong(), ids()));
        return new LeaderState(
                partitionEpoch, inSyncReplicas, minInSyncReplicas, followers, false, 0, false, null, pending, waiting);
    }

    private List<Integer> ids() {
        return list(nextInt(), this::nextInt);
    }

    private static <T> List<T> list(int length, Supplier<T> element) {
        List<T> list = new ArrayList<>(); // not sized by a length that may be wrong
        while (list.size() < length) {
            list.add(element.get());
        }
        return list;
    }

    private int nextInt() {
        return Integer.parseInt(next());
    }

    private long nextLong() {
        return Long.parseLong(next());
    }

    private String next() {
        int end = text.indexOf(' ', at);
        if (end < 0) {
            throw new IllegalArgumentException("the replicas end too early, at character " + at);
        }
        String number = text.substring(at, end);
        at = end + 1;
        return number;
    }
}
