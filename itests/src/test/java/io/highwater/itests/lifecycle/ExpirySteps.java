package io.highwater.itests.lifecycle;

import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.util.List;
import org.apache.kafka.clients.admin.DescribeProducersOptions;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.OffsetCommitRequest;

/** Steps in which clients fall silent, and the brokers have to forget them. */
final class ExpirySteps {
    static final String PRODUCER_MS = "producer.id.expiration.ms";
    static final String TRANSACTIONAL_ID_MS = "transactional.id.expiration.ms";

    /** The session timeout of a member, and the retention of an offset. */
    static final int GROUP_MS = 1000;

    private static final String OFFSET_GROUP = "short-retention";
    private static final String MEMBER_GROUP = "silent-member";

    /** The last version with a retention time; {@code offsets.retention.minutes} is at least a minute. */
    private static final short OFFSET_COMMIT_VERSION = 4;

    /** The last version in which the first request joins. */
    private static final short JOIN_GROUP_VERSION = 3;

    private ExpirySteps() {}

    /** One group gets an offset with a short retention, another one a member that sends no heartbeats. */
    record AbandonGroups(String topic, int partition) implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            ExpectedLog log = tested.log(topic, partition);
            if (log != null) {
                OffsetCommitRequestData commit = new OffsetCommitRequestData()
                        .setGroupId(OFFSET_GROUP)
                        .setRetentionTimeMs(GROUP_MS)
                        .setTopics(List.of(new OffsetCommitRequestTopic()
                                .setName(topic)
                                .setPartitions(List.of(new OffsetCommitRequestPartition()
                                        .setPartitionIndex(log.name().partition())))));
                send(tested, OFFSET_GROUP, new OffsetCommitRequest(commit, OFFSET_COMMIT_VERSION));
                JoinGroupRequestData join = new JoinGroupRequestData()
                        .setGroupId(MEMBER_GROUP)
                        .setProtocolType("test")
                        .setSessionTimeoutMs(GROUP_MS)
                        .setRebalanceTimeoutMs(Integer.MAX_VALUE);
                join.protocols().add(new JoinGroupRequestProtocol().setName("test"));
                send(tested, MEMBER_GROUP, new JoinGroupRequest(join, JOIN_GROUP_VERSION));
                tested.coverage().add(Coverage.Event.GROUP_OFFSET_EXPIRED);
                tested.coverage().add(Coverage.Event.GROUP_MEMBER_EXPIRED);
            }
        }
    }

    /** No client writes until all has expired that can. Open transactions and their producers stay. */
    record AwaitExpiry(int broker) implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            tested.awaitAllReplicas();
            awaitLogin(tested, broker);
            awaitGroups(tested);
            if (tested.expirationMs(TRANSACTIONAL_ID_MS) < Long.MAX_VALUE) {
                awaitTransactionalIds(tested);
            }
            if (tested.expirationMs(PRODUCER_MS) < Long.MAX_VALUE) {
                tested.forEachLog(log -> awaitProducers(tested, log));
            }
            tested.check();
        }
    }

    private static void send(TestedCluster tested, String group, AbstractRequest request) {
        TopicPartition state = AgedLogs.partitionOf(Topic.GROUP_METADATA_TOPIC_NAME, group);
        ClientFutures.await(
                "the coordinator accepts " + request,
                () -> tested.logins()
                        .send(
                                tested.cluster().leaderOf(state.topic(), state.partition()),
                                request,
                                AbstractResponse.class));
    }

    private static void awaitLogin(TestedCluster tested, int broker) throws IOException {
        long startMs = System.currentTimeMillis();
        try (RawConnection connection = tested.logins().connect(tested.cluster().broker(broker))) {
            ClientFutures.await(
                    "a connection that does not log in again is closed", () -> isClosed(connection), closed -> closed);
        }
        if (System.currentTimeMillis() - startMs < tested.expirationMs(Logins.SESSION_MS) / 2) {
            throw new AssertionError("a connection was closed in the first half of its session");
        }
        tested.coverage().add(Coverage.Event.LOGIN_EXPIRED);
    }

    private static boolean isClosed(RawConnection connection) throws IOException {
        try {
            connection.send(new MetadataRequest.Builder(List.of(), false).build(), MetadataResponse.class);
            return false;
        } catch (EOFException | SocketException e) {
            return true;
        }
    }

    /** A group is deleted when it has neither members nor offsets. */
    private static void awaitGroups(TestedCluster tested) {
        List<String> abandoned = List.of(OFFSET_GROUP, MEMBER_GROUP, AgedLogs.GROUP);
        ClientFutures.await(
                "the groups %s have expired".formatted(abandoned),
                () -> ClientFutures.of(tested.admin().listGroups().all()),
                groups -> groups.stream().noneMatch(group -> abandoned.contains(group.groupId())));
    }

    private static void awaitTransactionalIds(TestedCluster tested) {
        Transactions transactions = tested.transactions();
        List<String> open = transactions.openIds();
        if (transactions.usedIds().size() > open.size()) {
            ClientFutures.await(
                    "all transactional ids have expired but " + open,
                    () -> List.copyOf(
                            transactions.describe(transactions.usedIds()).keySet()),
                    open::equals);
            tested.coverage().add(Coverage.Event.TRANSACTIONAL_ID_EXPIRED);
        }
    }

    private static void awaitProducers(TestedCluster tested, ExpectedLog log) {
        for (int broker : tested.state(log).assignedReplicas()) {
            DescribeProducersOptions options = new DescribeProducersOptions().brokerId(broker);
            ClientFutures.await(
                    "%s on broker %d knows only producers with an open transaction".formatted(log.name(), broker),
                    () -> ClientFutures.of(tested.admin()
                                    .describeProducers(List.of(log.name()), options)
                                    .partitionResult(log.name()))
                            .activeProducers(),
                    producers -> producers.stream()
                            .allMatch(producer ->
                                    producer.currentTransactionStartOffset().isPresent()));
        }
        tested.coverage().add(Coverage.Event.PRODUCER_EXPIRED);
    }
}
