package io.highwater.broker.interleaving.scenario;

import io.highwater.broker.api.AbortSearches;
import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.LongWork;
import io.highwater.broker.api.Requests;
import io.highwater.broker.api.fetch.FetchHandler;
import io.highwater.broker.api.fetch.FetchServices;
import io.highwater.broker.api.fetch.FetchSessions;
import io.highwater.broker.api.fetch.ReadReplicas;
import io.highwater.broker.api.records.ListOffsetsHandler;
import io.highwater.broker.interleaving.judge.Faults;
import io.highwater.broker.interleaving.judge.Fetched;
import io.highwater.broker.interleaving.judge.Truth;
import io.highwater.broker.interleaving.schedule.Tasks;
import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.limits.quota.ReplicationThrottle;
import io.highwater.broker.limits.quota.ThrottledCopies;
import io.highwater.broker.metrics.TrafficMetrics;
import io.highwater.replication.health.FollowerLinks;
import io.highwater.scheduling.Clock;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** Consumers and the follower, at the real handlers of Fetch and ListOffsets. Each response is judged. */
final class Readers {
    private static final int MAX_BYTES = 1 << 20;
    private static final int WAIT_MS = 500;

    final MemoryBudget memory = MemoryBudget.ofProcess(Clock.SYSTEM);
    final AbortSearches searches;

    private final SweptNode node;
    private final Truth truth;
    private final FetchHandler fetches;
    private final ListOffsetsHandler offsets;
    private final List<Runnable> checksOfWaits = new ArrayList<>();
    private int sessionId;
    private int sessionEpoch;

    Readers(SweptNode node, Truth truth) {
        this.node = node;
        this.truth = truth;
        LongWork work = new LongWork(memory);
        searches = new AbortSearches(work, node.disk);
        var throttle = new ReplicationThrottle(
                -1, () -> ReplicationThrottle.UNLIMITED, topic -> null, ThrottledCopies.NONE, 1, 1_000, node.clock);
        fetches = new FetchHandler(
                new FetchServices(
                        node.partitions,
                        node::image,
                        node.clock,
                        node.disk,
                        searches,
                        () -> MAX_BYTES,
                        ReadReplicas.leadersOnly(),
                        throttle,
                        new TrafficMetrics(),
                        SweptNode.METRICS.waits(),
                        EventLoop::current),
                new FetchSessions(1, memory.pool(Pool.FETCH_SESSIONS), node.clock::monotonicMs),
                new FollowerLinks());
        offsets = new ListOffsetsHandler(node.partitions, node.disk, work);
    }

    Fetched consume(long offset, IsolationLevel isolation) {
        return fetch(ofConsumer(offset, isolation));
    }

    /** From the log start until nothing comes. */
    List<RecordBatch> consumeAll(IsolationLevel isolation) {
        List<RecordBatch> all = new ArrayList<>();
        Fetched fetched = consume(node.partition().logStartOffset(), isolation);
        while (fetched.nextOffset() > fetched.offset()) {
            all.addAll(fetched.batches());
            fetched = consume(fetched.nextOffset(), isolation);
        }
        return all;
    }

    void replicate(long offset) {
        fetch(ofFollower(offset));
    }

    /** The follower's response waits in its socket until the result is run. */
    Runnable replicateSlowly(long offset) {
        FetchRequestData request = ofFollower(offset);
        FetchResponseData response = Tasks.await(send(request));
        return () -> judge(request, response);
    }

    void waitAsConsumer(int minBytes) {
        park(ofConsumer(truth.replicatedEnd, IsolationLevel.READ_COMMITTED), minBytes);
    }

    void waitAsFollower(int minBytes) {
        park(ofFollower(truth.replicatedEnd), minBytes);
    }

    /** The follower, which has all records, fetches so often in a new session. In the second, its partition begins to rest. */
    void openSession(int rounds) {
        for (int round = 0; round < rounds; round++) {
            sessionId = Tasks.await(send(inSession())).sessionId();
        }
    }

    void waitInSession() {
        FetchRequestData alone = ofFollower(truth.replicatedEnd);
        Future<FetchResponseData> response =
                send(inSession().setMaxWaitMs(WAIT_MS).setMinBytes(1));
        response.onSuccess(news -> Faults.check(
                !news.responses().isEmpty() || truth.mayRefuse,
                "a follower's fetch is answered early and without news"));
        watch(response, alone, 1);
    }

    /** No time has passed, so a fetch that still waits must have nothing to get. */
    void judgeWaits() {
        checksOfWaits.forEach(Runnable::run);
    }

    /** The record at that offset must be found by its time. */
    void findByTime(long offset) {
        ListOffsetsPartitionResponse found = listOffset(Writers.timestampOf(offset));
        Faults.check(
                found.errorCode() != 0
                        || found.offset() == offset
                        || truth.owed(offset, offset + 1).isEmpty(),
                "a search by time finds offset " + found.offset() + " instead of " + offset);
    }

    void listBounds() {
        long start = listOffset(ListOffsetsRequest.EARLIEST_TIMESTAMP).offset();
        Faults.check(start <= truth.deletedBelow, "the earliest offset is " + start);
        long end = listOffset(ListOffsetsRequest.LATEST_TIMESTAMP).offset();
        Faults.check(end <= truth.replicatedEnd || truth.isDeposed, "the latest offset " + end + " is not committed");
        long newest = listOffset(ListOffsetsRequest.MAX_TIMESTAMP).offset();
        Faults.check(
                newest < truth.replicatedEnd || truth.isDeposed,
                "the newest record, at " + newest + ", is not committed");
    }

    ListOffsetsPartitionResponse listOffset(long timestamp) {
        var body = new ListOffsetsRequestData().setReplicaId(ListOffsetsRequest.CONSUMER_REPLICA_ID);
        body.topics()
                .add(new ListOffsetsTopic()
                        .setName(node.name.topic())
                        .setPartitions(List.of(new ListOffsetsPartition().setTimestamp(timestamp))));
        var found = Tasks.await(
                        EventLoop.handle(ListOffsetsResponseData.class, () -> offsets.handle(request(body), body)))
                .topics()
                .get(0)
                .partitions()
                .get(0);
        truth.checkError("ListOffsets", Errors.forCode(found.errorCode()), found.offset());
        return found;
    }

    private void park(FetchRequestData request, int minBytes) {
        watch(send(request.duplicate().setMaxWaitMs(WAIT_MS).setMinBytes(minBytes)), request, minBytes);
    }

    private void watch(Future<FetchResponseData> response, FetchRequestData withoutWait, int minBytes) {
        response.onFailure(Faults::add).onSuccess(answer -> Faults.guard(() -> judge(withoutWait, answer)));
        checksOfWaits.add(() -> {
            if (!response.isComplete()) {
                Fetched now = fetch(withoutWait);
                Faults.check(
                        now.batches().stream()
                                        .mapToInt(RecordBatch::sizeInBytes)
                                        .sum()
                                < minBytes,
                        "a fetch sleeps through a write");
                Faults.check(now.error() == Errors.NONE, "a fetch sleeps although it would get " + now.error());
            }
        });
    }

    /** A fetch that finds the store not ready waits for its deadline. */
    private Fetched fetch(FetchRequestData request) {
        Future<FetchResponseData> response = send(request);
        if (!response.isComplete()) {
            Faults.check(truth.isTiered, "an offset counts as remote without tiered storage");
            node.clock.advance(WAIT_MS);
        }
        return judge(request, Tasks.await(response));
    }

    private Fetched judge(FetchRequestData request, FetchResponseData response) {
        Faults.check(response.errorCode() == 0, "a fetch gets " + Errors.forCode(response.errorCode()));
        FetchPartition asked = request.topics().get(0).partitions().get(0);
        PartitionData data = response.responses().isEmpty()
                ? new PartitionData()
                : response.responses().get(0).partitions().get(0);
        Fetched fetched = Fetched.receive(asked.fetchOffset(), data);
        if (request.replicaState().replicaId() == SweptNode.OTHER) {
            fetched.judgeAsFollower(truth, asked.currentLeaderEpoch());
        } else {
            fetched.judgeAsConsumer(truth, IsolationLevel.forId(request.isolationLevel()));
        }
        return fetched;
    }

    private Future<FetchResponseData> send(FetchRequestData body) {
        return EventLoop.handle(FetchResponseData.class, () -> fetches.handle(request(body), body));
    }

    static ApiRequest request(ApiMessage body) {
        ApiKeys api = ApiKeys.forId(body.apiKey());
        return Requests.request(api, api.latestVersion(), body);
    }

    private FetchRequestData inSession() {
        FetchRequestData request =
                ofFollower(truth.replicatedEnd).setSessionId(sessionId).setSessionEpoch(sessionEpoch++);
        return sessionId == 0 ? request : request.setTopics(List.of());
    }

    private static FetchRequestData ofConsumer(long offset, IsolationLevel isolation) {
        return of(new FetchPartition().setFetchOffset(offset)).setIsolationLevel(isolation.id());
    }

    private static FetchRequestData ofFollower(long offset) {
        return of(new FetchPartition()
                        .setFetchOffset(offset)
                        .setCurrentLeaderEpoch(SweptLog.EPOCH)
                        .setLogStartOffset(0)
                        .setHighWatermark(offset))
                .setReplicaState(new FetchRequestData.ReplicaState()
                        .setReplicaId(SweptNode.OTHER)
                        .setReplicaEpoch(SweptNode.BROKER_EPOCH));
    }

    private static FetchRequestData of(FetchPartition partition) {
        return new FetchRequestData()
                .setTopics(List.of(new FetchTopic()
                        .setTopicId(SweptNode.TOPIC_ID)
                        .setPartitions(List.of(partition.setPartitionMaxBytes(MAX_BYTES)))));
    }
}
