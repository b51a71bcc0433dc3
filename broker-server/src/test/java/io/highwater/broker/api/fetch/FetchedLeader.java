package io.highwater.broker.api.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.api.AbortSearches;
import io.highwater.broker.api.LongWork;
import io.highwater.broker.api.Requests;
import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.metrics.Metrics;
import io.highwater.broker.metrics.TestMetrics;
import io.highwater.broker.metrics.TrafficMetrics;
import io.highwater.broker.partition.Batches;
import io.highwater.broker.partition.LeaderSide;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.TestNode;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import io.highwater.replication.health.FollowerLinks;
import io.highwater.scheduling.Clock;
import io.highwater.storage.log.AppendOrigin;
import io.highwater.storage.producer.VerificationGuards;
import io.highwater.storage.validation.ValidationBudget;
import io.highwater.wire.frame.LeasedRecords;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchRequestData.ReplicaState;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchRequest;
import org.jspecify.annotations.Nullable;

/** Broker 1, followed by 2 and 3, and read by a consumer. The events concern partition 0. */
final class FetchedLeader implements AutoCloseable {
    static final int PARTITIONS = 2;
    private static final int WAIT_MS = 500;

    /** Enough for every follower to learn of a change, and to rest again. */
    static final int CALM_ROUNDS = 4;

    private static final long PRODUCER = 7;

    final TestNode node;
    private final TopicView topic;
    final FetchSessions sessions;
    private final FetchHandler handler;
    private final List<Follower> followers;

    /** With more than 1, nothing rests. */
    private final int minBytes;

    /** Runs once, when a fetch has chosen its partitions. */
    Runnable beforeNextRead = () -> {};

    IsolationLevel isolation = IsolationLevel.READ_UNCOMMITTED;

    private int sequence;
    private int leaderId = 1;
    private int leaderEpoch;
    private int partitionEpoch;

    FetchedLeader(Path directory, int minBytes) throws Exception {
        this.minBytes = minBytes;
        node = new TestNode(directory);
        node.readAtOnce();
        topic = node.create("orders", PARTITIONS);
        MemoryBudget memory = MemoryBudget.ofProcess(Clock.SYSTEM);
        sessions = new FetchSessions(10, memory.pool(Pool.FETCH_SESSIONS), node.clock::monotonicMs);
        FetchServices services = new FetchServices(
                node.partitions,
                node::image,
                node.clock,
                node.disk,
                new AbortSearches(new LongWork(memory), node.disk),
                this::maxBytes,
                ReadReplicas.leadersOnly(),
                node.noThrottle(),
                new TrafficMetrics(),
                new Metrics(1, TestMetrics.USUAL).waits(),
                () -> Runnable::run);
        handler = new FetchHandler(services, sessions, new FollowerLinks());
        followers = List.of(new Follower(2), new Follower(3), new Follower(FetchRequest.CONSUMER_REPLICA_ID));
        node.change(view(1, List.of(1, 2, 3)));
        change(1, 1, List.of(1, 2, 3));
    }

    private int maxBytes() {
        Runnable due = beforeNextRead;
        beforeNextRead = () -> {};
        due.run();
        return Integer.MAX_VALUE;
    }

    /** The followers fetch, the event happens, and their fetches end. Returns what everybody knows then. */
    List<String> round(Consumer<FetchedLeader> event) {
        Map<Follower, Future<@Nullable ApiMessage>> responses = new TreeMap<>((a, b) -> a.id - b.id);
        followers.stream().filter(each -> !each.isPaused).forEach(each -> responses.put(each, each.fetch()));
        node.clock.advance(WAIT_MS / 2);
        event.accept(this);
        node.clock.advance(WAIT_MS / 2);
        List<String> known = new ArrayList<>();
        responses.forEach((follower, response) -> known.addAll(follower.take(response)));
        node.proposals.stream().map(Object::toString).sorted().forEach(known::add);
        node.proposals.clear();
        known.add(side().followersInSync() + " " + partition(0).highWatermark());
        return known;
    }

    /** Ends all faults. */
    List<String> calmDown() {
        third().isPaused = false;
        third().leavesOut = false;
        change(1, 1, List.of(1, 2, 3));
        if (isolation == IsolationLevel.READ_COMMITTED) {
            endTransaction(ControlRecordType.ABORT);
        }
        List<String> known = new ArrayList<>();
        for (int round = 0; round <= CALM_ROUNDS; round++) {
            known.addAll(round(none -> {}));
        }
        return known;
    }

    int partitionsToRead() {
        return followers.stream()
                .map(each -> Objects.requireNonNull(sessions.find(each.sessionId)))
                .mapToInt(session -> session.wanted().size())
                .sum();
    }

    Follower third() {
        return followers.get(1);
    }

    Follower consumer() {
        return followers.get(2);
    }

    LeaderSide side() {
        return partition(0).leaderSide();
    }

    void write() {
        writeTo(0);
    }

    void writeTo(int index) {
        produce(index, Batches.of(node.clock.wallMs(), "a"));
    }

    void writeInTransaction() {
        produce(0, Batches.transactional(node.clock.wallMs(), PRODUCER, sequence++, "a"));
    }

    void endTransaction(ControlRecordType outcome) {
        var marker = MemoryRecords.withEndTransactionMarker(
                node.clock.wallMs(), PRODUCER, (short) 0, new EndTransactionMarker(outcome, 0));
        // This call waits if the log needs new files, where endTransaction would leave the marker to a worker.
        assertThat(side().appendAsCoordinator(marker, AppendOrigin.marker((short) 0), leaderEpoch)
                        .error())
                .isEqualTo(Errors.NONE);
    }

    private void produce(int index, MemoryRecords records) {
        var unused = partition(index)
                .leaderSide()
                .produce(records, VerificationGuards.ANY, (short) 1, 1, ValidationBudget.unbounded());
    }

    void change(int leader, int moreEpochs, List<Integer> inSync) {
        leaderEpoch += leader == leaderId ? moreEpochs : 1;
        leaderId = leader;
        node.change(view(0, inSync));
    }

    Partition partition(int index) {
        return Objects.requireNonNull(node.partitions.lookup("orders", index).partition());
    }

    private PartitionView view(int index, List<Integer> inSync) {
        List<Integer> none = List.of();
        return new PartitionView(
                "orders",
                topic.id(),
                index,
                leaderId,
                leaderEpoch,
                ++partitionEpoch,
                List.of(1, 2, 3),
                inSync,
                none,
                none,
                none,
                none,
                Collections.nCopies(3, Uuid.ZERO_UUID),
                false);
    }

    @Override
    public void close() throws IOException {
        node.close();
    }

    /** Sends only what has changed, as a real one does. */
    final class Follower {
        final int id;
        boolean isPaused;
        boolean leavesOut;
        boolean mayRead = true;
        private final List<FetchPartition> positions = new ArrayList<>();
        private final Map<Integer, FetchPartition> sent = new TreeMap<>();
        private final Map<Integer, String> knows = new TreeMap<>();
        private Promise<Void> connection = Promise.promise();
        private int connections;
        private long brokerEpoch;
        int sessionId;
        private int sessionEpoch;

        Follower(int id) {
            this.id = id;
            for (int index = 0; index < PARTITIONS; index++) {
                positions.add(new FetchPartition().setPartition(index).setPartitionMaxBytes(1 << 20));
            }
            if (id > 0) {
                register();
                positions.forEach(each -> each.setLogStartOffset(0).setHighWatermark(0));
            }
        }

        void register() {
            node.register(id, ++brokerEpoch);
        }

        void disconnect() {
            connection.complete();
            connection = Promise.promise();
            connections++;
        }

        Future<@Nullable ApiMessage> fetch() {
            FetchRequestData request = new FetchRequestData()
                    .setReplicaState(new ReplicaState().setReplicaId(id).setReplicaEpoch(brokerEpoch))
                    .setMaxWaitMs(WAIT_MS)
                    .setMinBytes(minBytes)
                    .setIsolationLevel((byte) (readsCommitted() ? 1 : 0))
                    .setSessionId(sessionId)
                    .setSessionEpoch(sessionEpoch++);
            FetchTopic changed = new FetchTopic().setTopicId(topic.id());
            request.topics().add(changed);
            for (FetchPartition position : positions) {
                int index = position.partition();
                position.setCurrentLeaderEpoch(partition(index).role().leaderEpoch());
                if (index == 0 && leavesOut) {
                    sent.remove(index);
                    request.forgottenTopicsData()
                            .add(new ForgottenTopic().setTopicId(topic.id()).setPartitions(List.of(index)));
                } else if (!position.equals(sent.put(index, position.duplicate()))) {
                    changed.partitions().add(position.duplicate());
                }
            }
            String name = id + "-" + connections;
            return handler.handle(
                    mayRead
                            ? Requests.request(ApiKeys.FETCH, 18, request, name, connection.future())
                            : Requests.request(ApiKeys.FETCH, 18, request, Requests.allowing(any -> false)),
                    request);
        }

        List<String> take(Future<@Nullable ApiMessage> response) {
            FetchResponseData fetched = (FetchResponseData) Objects.requireNonNull(response.await());
            sessionId = fetched.sessionId();
            List<String> told = new ArrayList<>();
            fetched.responses().forEach(each -> each.partitions().forEach(data -> told.add(take(data))));
            LeasedRecords.releaseAll(fetched);
            return told.stream().filter(each -> !each.isEmpty()).sorted().toList();
        }

        private static MemoryRecords recordsOf(PartitionData data) {
            return data.records() instanceof LeasedRecords leased
                    ? MemoryRecords.readableRecords(
                            Objects.requireNonNull(leased.view()).slice())
                    : MemoryRecords.EMPTY;
        }

        private String take(PartitionData data) {
            FetchPartition position = positions.get(data.partitionIndex());
            int batches = 0;
            for (RecordBatch batch : recordsOf(data).batches()) {
                position.setFetchOffset(batch.nextOffset());
                batches++;
            }
            position.setFetchOffset(Math.max(
                    position.fetchOffset(),
                    id > 0 ? 0 : partition(data.partitionIndex()).logStartOffset()));
            if (data.errorCode() == 0 && id > 0) {
                position.setHighWatermark(Math.min(data.highWatermark(), position.fetchOffset()))
                        .setLogStartOffset(Math.min(data.logStartOffset(), position.fetchOffset()));
            }
            String known = "error " + data.errorCode() + ", from " + data.logStartOffset() + " to "
                    + (readsCommitted() ? data.lastStableOffset() : data.highWatermark());
            boolean isNews = !known.equals(knows.put(data.partitionIndex(), known));
            if (readsCommitted() && batches == 0 && !isNews) {
                // Only the high watermark has moved. A resting consumer may learn that a second later.
                return "";
            }
            return id + (batches > 0 ? " has records, " : " has none, ") + known + ", aborted "
                    + data.abortedTransactions() + ": " + position;
        }

        private boolean readsCommitted() {
            return id < 0 && isolation == IsolationLevel.READ_COMMITTED;
        }
    }
}
