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
import io.highwater.broker.partition.WaitingFetches;
import io.highwater.broker.replicas.TestNode;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import io.highwater.harness.InMemory;
import io.highwater.replication.health.FollowerLinks;
import io.highwater.scheduling.Clock;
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
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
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
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader whose readers' partitions rest is compared with one that reads all of them in each fetch. */
class RestingFetchesTest {
    private static final int PARTITIONS = 2;
    private static final int WAIT_MS = 500;

    /** Enough for every follower to learn of a change, and to rest again. */
    private static final int CALM_ROUNDS = 4;

    private static final Map<String, Consumer<Leader>> EVENTS = new TreeMap<>(Map.ofEntries(
            Map.entry("a write", Leader::write),
            Map.entry("records are deleted", leader -> leader.side().deleteRecords(-1, 1)),
            Map.entry("a new epoch", leader -> leader.change(1, 1, List.of(1, 2, 3))),
            Map.entry("another leader", leader -> leader.change(2, 1, List.of(1, 2, 3))),
            Map.entry("3 is out of sync", leader -> leader.change(1, 0, List.of(1, 2))),
            Map.entry("3 pauses", leader -> leader.third().isPaused = true),
            Map.entry("3 disconnects", leader -> leader.third().disconnect()),
            Map.entry("3 registers anew", leader -> leader.third().register()),
            Map.entry("3 leaves it out", leader -> leader.third().leavesOut = true),
            Map.entry("a long time", leader -> leader.node.clock.advance(31_000)),
            Map.entry("a tick", leader -> leader.side().onTick())));

    @TempDir(factory = InMemory.class)
    Path directory;

    @Test
    void afterAnyThreeEventsReadersAndLeaderKnowTheSame() throws Exception {
        Random pauses = new Random(1);
        try (Leader resting = new Leader(directory.resolve("a"), 1);
                Leader reading = new Leader(directory.resolve("b"), 2)) {
            for (List<String> events : triples()) {
                for (String event : events) {
                    Consumer<Leader> happening = Objects.requireNonNull(EVENTS.get(event));
                    assertThat(resting.round(happening))
                            .as("at %s of %s", event, events)
                            .isEqualTo(reading.round(happening));
                    for (int round = pauses.nextInt(CALM_ROUNDS); round > 0; round--) {
                        assertThat(resting.round(none -> {}))
                                .as("after %s of %s", event, events)
                                .isEqualTo(reading.round(none -> {}));
                    }
                }
                assertThat(resting.calmDown()).as("after %s", events).isEqualTo(reading.calmDown());
                assertThat(resting.partitionsToRead()).as("after %s", events).isZero();
                assertThat(reading.partitionsToRead()).isEqualTo(3 * PARTITIONS);
            }
        }
    }

    @Test
    void aWriteAnswersTheWaitingFetchAtOnce() throws Exception {
        try (Leader leader = new Leader(directory, 1)) {
            var unused = leader.calmDown();
            Future<@Nullable ApiMessage> response = leader.third().fetch();
            assertThat(response.isComplete()).isFalse();

            leader.write();

            assertThat(leader.third().take(response)).singleElement().asString().contains("has records");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, PARTITIONS})
    void aFetchHasTheWritesToPartitionsThatItHasJustSkipped(int written) throws Exception {
        try (Leader leader = new Leader(directory, 1)) {
            var unused = leader.calmDown();
            leader.beforeNextRead = () -> IntStream.range(0, written).forEach(leader::writeTo);

            Future<@Nullable ApiMessage> response = leader.third().fetch();

            assertThat(response.isComplete()).isTrue();
            assertThat(leader.third().take(response)).hasSize(written).allMatch(told -> told.contains("has records"));
        }
    }

    @Test
    void aConsumerIsAnsweredByTheCommitAndNotByTheWrite() throws Exception {
        try (Leader leader = new Leader(directory, 1)) {
            var unused = leader.calmDown();
            Future<@Nullable ApiMessage> response = leader.consumer().fetch();

            leader.write();
            assertThat(response.isComplete()).isFalse();
            leader.change(1, 0, List.of(1));

            assertThat(response.isComplete()).isTrue();
            assertThat(leader.consumer().take(response))
                    .singleElement()
                    .asString()
                    .contains("has records");
        }
    }

    @Test
    void aConsumerLearnsThatItHasLostItsRightToIdlePartitions() throws Exception {
        try (Leader leader = new Leader(directory, 1)) {
            var unused = leader.calmDown();
            leader.consumer().mayRead = false;
            leader.node.clock.advance(FetchSession.CONSUMER_REST_MS);

            assertThat(leader.consumer().take(leader.consumer().fetch()))
                    .hasSize(PARTITIONS)
                    .allMatch(told -> told.contains("error " + Errors.TOPIC_AUTHORIZATION_FAILED.code()));
        }
    }

    @Test
    void theEndOfASessionAnswersItsFetchAndLeavesNothingAtThePartitions() throws Exception {
        try (Leader leader = new Leader(directory, 1)) {
            var unused = leader.calmDown();
            Future<@Nullable ApiMessage> response = leader.consumer().fetch();
            assertThat(WaitingFetches.at(leader.partition(0))).isOne();

            leader.sessions.close(leader.consumer().sessionId);

            assertThat(response.isComplete()).isTrue();
            assertThat(WaitingFetches.at(leader.partition(0))).isZero();
        }
    }

    private static List<List<String>> triples() {
        List<List<String>> all = new ArrayList<>();
        for (String first : EVENTS.keySet()) {
            for (String second : EVENTS.keySet()) {
                EVENTS.keySet().forEach(third -> all.add(List.of(first, second, third)));
            }
        }
        return all;
    }

    /** Broker 1, followed by 2 and 3, and read by a consumer. The events concern partition 0. */
    private static final class Leader implements AutoCloseable {
        final TestNode node;
        private final TopicView topic;
        private final FetchSessions sessions;
        private final FetchHandler handler;
        private final List<Follower> followers;

        /** With more than 1, nothing rests. */
        private final int minBytes;

        /** Runs once, when a fetch has chosen its partitions. */
        Runnable beforeNextRead = () -> {};

        private int leaderId = 1;
        private int leaderEpoch;
        private int partitionEpoch;

        Leader(Path directory, int minBytes) throws Exception {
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
        List<String> round(Consumer<Leader> event) {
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
            var records = Batches.of(node.clock.wallMs(), "a");
            var unused = partition(index)
                    .leaderSide()
                    .produce(records, VerificationGuards.ANY, (short) 1, 1, ValidationBudget.unbounded());
        }

        void change(int leader, int moreEpochs, List<Integer> inSync) {
            leaderEpoch += leader == leaderId ? moreEpochs : 1;
            leaderId = leader;
            node.change(view(0, inSync));
        }

        private Partition partition(int index) {
            return Objects.requireNonNull(
                    node.partitions.lookup("orders", index).partition());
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
        private final class Follower {
            final int id;
            boolean isPaused;
            boolean leavesOut;
            boolean mayRead = true;
            private final List<FetchPartition> positions = new ArrayList<>();
            private final Map<Integer, FetchPartition> sent = new TreeMap<>();
            private Promise<Void> connection = Promise.promise();
            private int connections;
            private long brokerEpoch;
            private int sessionId;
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
                return told.stream().sorted().toList();
            }

            private String take(PartitionData data) {
                FetchPartition position = positions.get(data.partitionIndex());
                int batches =
                        FetchResponse.recordsSize(data) / Batches.of(0, "a").sizeInBytes();
                position.setFetchOffset(Math.max(
                        position.fetchOffset() + batches,
                        id > 0 ? 0 : partition(data.partitionIndex()).logStartOffset()));
                if (data.errorCode() == 0 && id > 0) {
                    position.setHighWatermark(Math.min(data.highWatermark(), position.fetchOffset()))
                            .setLogStartOffset(Math.min(data.logStartOffset(), position.fetchOffset()));
                }
                return id + (batches > 0 ? " has records" : " has none") + ", error " + data.errorCode() + ", from "
                        + data.logStartOffset() + " to " + data.highWatermark() + ": " + position;
            }
        }
    }
}
