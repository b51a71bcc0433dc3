package io.highwater.broker.replicas;

import io.highwater.broker.partition.AppendOutcome;
import io.highwater.broker.partition.AppendOutcome.Unconfirmed;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.peer.LeaderAnswers;
import io.highwater.broker.peer.PeerRequest;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.replication.EpochEnd;
import io.highwater.replication.WriteFate;
import io.highwater.scheduling.Backoff;
import io.highwater.scheduling.Clock;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchResponse;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@link WriteFate} of writes without idempotence whose leader has lost its partition before their commit, and
 * answers them accordingly. It fetches from the present leader as a consumer does. That needs neither this broker's
 * replica, which a reassignment may have removed, nor its disk, and a broker of Kafka answers too.
 *
 * <p>A write waits here until its own timeout at most, and its connection limits how many there are. Any thread. Hot:
 * {@link #follow}.
 */
public final class UnconfirmedWrites {
    private static final Backoff BACKOFF = new Backoff(1, 100);
    private static final BinaryOperator<EpochEnd> LATER =
            BinaryOperator.maxBy(Comparator.comparingInt(EpochEnd::epoch).thenComparingLong(EpochEnd::offset));

    private final Supplier<ClusterImage> image;
    private final Leaders leaders;
    private final Clock clock;
    private final BiConsumer<Long, Runnable> timer;
    private final AtomicInteger unanswered = new AtomicInteger();

    // Guarded by this.
    private final List<Write> waiting = new ArrayList<>();
    private final Set<Integer> askedLeaders = new HashSet<>();
    private int rounds;
    private boolean isRoundPlanned;

    /** Sends a fetch to a broker. */
    public interface Leaders {
        Future<Map<TopicIdPartition, PartitionData>> send(
                int brokerId, PeerRequest<Map<TopicIdPartition, PartitionData>> fetch);
    }

    private record Write(
            TopicIdPartition partition, Unconfirmed outcome, long deadlineNanos, Promise<AppendOutcome> answer) {
        EpochEnd end() {
            return new EpochEnd(outcome.leaderEpoch(), outcome.nextOffset());
        }
    }

    /**
     * Asks nobody yet.
     *
     * @param image the newest
     * @param timer runs a task after so many milliseconds
     */
    public UnconfirmedWrites(
            Supplier<ClusterImage> image, Leaders leaders, Clock clock, BiConsumer<Long, Runnable> timer) {
        this.image = image;
        this.leaders = leaders;
        this.clock = clock;
        this.timer = timer;
    }

    /** Whether a write without idempotence is in a log, and has no answer yet. */
    public boolean hasAny() {
        return unanswered.get() > 0;
    }

    /** The answer for the client, if {@code ofLeader} is that of the partition to a write without idempotence. */
    public Future<AppendOutcome> follow(
            Partition partition, Future<AppendOutcome> ofLeader, long arrivalNanos, int timeoutMs) {
        if (ofLeader.result() instanceof AppendOutcome.Queued queued) {
            return Future.succeededFuture(new AppendOutcome.Queued(
                    queued.released(), follow(partition, queued.answer(), arrivalNanos, timeoutMs)));
        }
        if (ofLeader.isComplete() && !(ofLeader.result() instanceof Unconfirmed)) {
            return ofLeader;
        }
        unanswered.incrementAndGet();
        Promise<AppendOutcome> answer = Promise.promise();
        ofLeader.onComplete(done -> {
            if (done.result() instanceof Unconfirmed outcome && outcome.error() != Errors.REQUEST_TIMED_OUT) {
                var name = new TopicIdPartition(partition.topicId(), partition.topicPartition());
                add(new Write(name, outcome, arrivalNanos + TimeUnit.MILLISECONDS.toNanos(timeoutMs), answer));
            } else {
                answer.handle(done);
                unanswered.decrementAndGet();
            }
        });
        return answer.future();
    }

    private synchronized void add(Write write) {
        waiting.add(write);
        rounds = 0;
        planRound();
    }

    private synchronized void planRound() {
        if (!isRoundPlanned && !waiting.isEmpty()) {
            isRoundPlanned = true;
            timer.accept(BACKOFF.pauseMs(rounds++), this::runRound);
        }
    }

    /** Each leader gets one question at a time, about the last write of each partition. */
    private void runRound() {
        ClusterImage now = image.get();
        Map<Integer, List<Write>> byLeader = new HashMap<>();
        for (Write write : beginRound()) {
            PartitionView view = viewOf(write.partition, now);
            if (view == null || isOfflineWithoutSuccessor(view) || clock.nanos() - write.deadlineNanos >= 0) {
                answer(write, write.outcome);
            } else if (view.leader() != PartitionView.NO_LEADER) {
                byLeader.computeIfAbsent(view.leader(), id -> new ArrayList<>()).add(write);
            }
        }
        byLeader.forEach((leader, writes) -> {
            if (beginQuestion(leader)) {
                ask(leader, writes, now);
            }
        });
        planRound();
    }

    private void ask(int leader, List<Write> writes, ClusterImage now) {
        Map<TopicIdPartition, EpochEnd> last = new HashMap<>();
        writes.forEach(write -> last.merge(write.partition, write.end(), LATER));
        Map<TopicIdPartition, FetchPartition> wanted = new HashMap<>();
        last.forEach((partition, end) -> wanted.put(
                partition,
                new FetchPartition()
                        .setCurrentLeaderEpoch(
                                Objects.requireNonNull(viewOf(partition, now)).leaderEpoch())
                        .setLastFetchedEpoch(end.epoch())
                        .setFetchOffset(end.offset())));
        leaders.send(leader, PeerRequest.fetch(wanted, 0, 0))
                .onSuccess(found -> writes.forEach(write -> {
                    PartitionData data = found.get(write.partition);
                    if (data != null) {
                        conclude(write, fate(write, Objects.requireNonNull(last.get(write.partition)), data));
                    }
                }))
                .onComplete(done -> endQuestion(leader));
    }

    private static boolean isOfflineWithoutSuccessor(PartitionView view) {
        return view.leader() == PartitionView.NO_LEADER && view.replicas().size() == 1;
    }

    private static WriteFate fate(Write write, EpochEnd asked, PartitionData data) {
        // In both cases the leader has not compared the epochs.
        return data.errorCode() == Errors.TOPIC_AUTHORIZATION_FAILED.code() || FetchResponse.isPreferredReplica(data)
                ? WriteFate.UNKNOWABLE
                : WriteFate.of(write.end(), asked, LeaderAnswers.of(data));
    }

    private void conclude(Write write, WriteFate fate) {
        if (fate != WriteFate.PENDING) {
            answer(write, fate == WriteFate.COMMITTED ? write.outcome.confirmed() : write.outcome);
        }
    }

    private void answer(Write write, AppendOutcome outcome) {
        if (write.answer.tryComplete(outcome)) {
            unanswered.decrementAndGet();
        }
    }

    private synchronized List<Write> beginRound() {
        isRoundPlanned = false;
        waiting.removeIf(write -> write.answer.future().isComplete());
        return List.copyOf(waiting);
    }

    private synchronized boolean beginQuestion(int leader) {
        return askedLeaders.add(leader);
    }

    private synchronized void endQuestion(int leader) {
        askedLeaders.remove(leader);
    }

    private static @Nullable PartitionView viewOf(TopicIdPartition partition, ClusterImage now) {
        return now.partition(partition.topicId(), partition.partition());
    }
}
