package io.highwater.broker.replicas.fetcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.disk.HeldSyncs;
import io.highwater.broker.peer.ScriptedLeader;
import io.highwater.broker.replicas.TestNode;
import io.highwater.storage.log.FetchedRecords;
import io.highwater.storage.log.WritePreparation;
import io.netty.channel.ChannelOption;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.EpochEndOffset;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;

/** Tests a follower with a real log and its fetcher. The test plays the leader. */
class ReplicaFetchersTest extends FetchersFixture {
    /** A fixed size would limit a distant link to that many bytes in each round trip. */
    @Test
    void theSystemSizesTheReceiveBufferByDefault() {
        assertThat(ReplicaFetchers.sockets(PeerSettings.of(config())).getReceiveBufferSize())
                .isEqualTo(-1);
    }

    /** Kafka's default counts as set, too. Linux doubles the configured size. */
    @Test
    void connectionsToLeadersHaveTheConfiguredReceiveBuffer() throws Exception {
        int configured = 65_536;
        Map<String, String> settings = new HashMap<>(settings());
        settings.put("replica.socket.receive.buffer.bytes", Integer.toString(configured));
        NetClientOptions sockets = ReplicaFetchers.sockets(PeerSettings.of(BrokerConfig.of(settings)));
        assertThat(sockets.getReceiveBufferSize()).isEqualTo(configured);
        NetClient client = vertx.createNetClient(sockets);

        NetSocketInternal socket = (NetSocketInternal) client.connect(leader.port(), "127.0.0.1")
                .toCompletionStage()
                .toCompletableFuture()
                .get(20, TimeUnit.SECONDS);

        assertThat(socket.channelHandlerContext().channel().config().getOption(ChannelOption.SO_RCVBUF))
                .isIn(configured, 2 * configured);
    }

    @Test
    void laterFetchesOnlyContainChanges() throws IOException {
        follow(LEADER, EPOCH);

        FetchRequestData first = leader.nextFetch();
        leader.answer(answer(records(0, "a", "b"), 1));
        FetchRequestData second = leader.nextFetch();
        leader.answer(answer(MemoryRecords.EMPTY, 2));
        FetchRequestData third = leader.nextFetch();
        leader.answer(new FetchResponseData().setSessionId(SESSION));
        FetchRequestData fourth = leader.nextFetch();

        assertThat(leader.version()).isEqualTo((short) 18);
        assertThat(first.sessionEpoch()).isZero();
        assertThat(first.replicaState().replicaId()).isEqualTo(TestNode.ID);
        assertThat(first.replicaState().replicaEpoch()).isEqualTo(BROKER_EPOCH);
        assertThat(first.maxWaitMs()).isEqualTo(500);
        assertThat(first.minBytes()).isEqualTo(1);
        assertThat(first.maxBytes()).isEqualTo(10 << 20);
        assertThat(asked(first).partitionMaxBytes()).isEqualTo(1 << 20);
        assertThat(asked(first).fetchOffset()).isZero();
        assertThat(asked(first).currentLeaderEpoch()).isEqualTo(EPOCH);
        assertThat(second.sessionId()).isEqualTo(SESSION);
        assertThat(second.sessionEpoch()).isEqualTo(1);
        assertThat(asked(second).fetchOffset()).isEqualTo(2);
        assertThat(asked(second).lastFetchedEpoch()).isEqualTo(EPOCH);
        assertThat(asked(second).highWatermark()).isEqualTo(1);
        assertThat(asked(third).highWatermark()).isEqualTo(2);
        assertThat(fourth.sessionEpoch()).isEqualTo(3);
        assertThat(fourth.topics()).isEmpty();
        assertThat(partition.logEndOffset()).isEqualTo(2);
        assertThat(partition.highWatermark()).isEqualTo(2);
    }

    @Test
    void noLongPollBeginsWhileAPartitionIsBeingFlushed() throws Exception {
        node.configure("orders", Map.of("flush.messages", "1"));
        Uuid idle = node.create("others", 1).id();
        follow(LEADER, EPOCH);
        leader.nextFetch();
        followWithAnotherTopic(idle);
        follow(LEADER, EPOCH); // returns when the fetcher knows both

        HeldSyncs disk = holdSyncs();

        leader.answer(answer(records(0, "a"), 0));
        FetchRequestData duringFlush = leader.nextFetch();
        disk.allowAll();

        assertThat(duringFlush.topics()).extracting(topic -> topic.topicId()).containsExactly(idle);
        assertThat(duringFlush.maxWaitMs()).isOne();
    }

    @Test
    void existingFollowersAreSpreadOverANewNumberOfFetchers() throws IOException {
        follow(LEADER, EPOCH);
        leader.nextFetch();

        config.applyDynamic(Map.of("num.replica.fetchers", "2"), Map.of());

        awaitSecondFetcher();
    }

    /** Its first fetch would tell the leader that the records are flushed. */
    @Test
    void anotherFetcherTakesOverOnlyAfterAFlush() throws Exception {
        node.configure("orders", Map.of("flush.messages", "1"));
        follow(LEADER, EPOCH);
        leader.nextFetch();
        leader.answer(answer(records(0, "a"), 0));
        leader.nextFetch();
        HeldSyncs disk = holdSyncs();
        leader.answer(answer(records(1, "b"), 0));
        await().until(() -> partition.logEndOffset() == 2);

        config.applyDynamic(Map.of("num.replica.fetchers", "2"), Map.of());
        awaitEventLoops();
        var duringFlush = fetchers.sample();
        disk.allowAll();

        assertThat(duringFlush).isEmpty();
        awaitSecondFetcher();
    }

    private HeldSyncs holdSyncs() {
        HeldSyncs held = new HeldSyncs();
        node.partitions.disks().forEach(disk -> disk.setFaults(held));
        return held;
    }

    private void awaitSecondFetcher() {
        await().untilAsserted(() -> assertThat(fetchers.sample())
                .extracting(fetcher -> fetcher.number())
                .containsExactly(1));
    }

    @Test
    void fetchesOnlyAfterTheRegistration() throws IOException {
        checksBeforeRegistration.set(3);
        follow(LEADER, EPOCH);

        FetchRequestData first = leader.nextFetch();

        assertThat(first.replicaState().replicaEpoch()).isEqualTo(BROKER_EPOCH);
    }

    @Test
    void theHighWatermarkIsNotAboveTheLogEnd() throws IOException {
        follow(LEADER, EPOCH);

        leader.nextFetch();
        leader.answer(answer(records(0, "a"), 100));
        leader.nextFetch();

        assertThat(partition.highWatermark()).isEqualTo(1);
    }

    @Test
    void truncatesADivergingLog() throws IOException {
        follow(LEADER, EPOCH);
        leader.nextFetch();
        leader.answer(answer(records(0, "a"), 1));
        leader.nextFetch();
        leader.answer(answer(records(1, "b", "c"), 1));
        leader.nextFetch();

        leader.answer(answer(new PartitionData()
                .setPartitionIndex(0)
                .setHighWatermark(1)
                .setLogStartOffset(0)
                .setDivergingEpoch(new EpochEndOffset().setEpoch(EPOCH).setEndOffset(1))
                .setRecords(MemoryRecords.EMPTY)));
        FetchRequestData after = leader.nextFetch();

        assertThat(asked(after).fetchOffset()).isEqualTo(1);
        assertThat(partition.logEndOffset()).isEqualTo(1);
    }

    @Test
    void startsAgainAtTheLeadersStartOffsetIfItIsTooFarBehind() throws IOException {
        follow(LEADER, EPOCH);
        leader.nextFetch();
        leader.answer(answer(records(0, "a"), 1));
        leader.nextFetch();

        leader.answer(refused(Errors.OFFSET_OUT_OF_RANGE));
        ListOffsetsRequestData latest = leader.nextListOffsets();
        leader.answer(offset(50));
        ListOffsetsRequestData earliest = leader.nextListOffsets();
        leader.answer(offset(40));
        FetchRequestData after = leader.nextFetch();

        assertThat(latest.topics().get(0).partitions().get(0).timestamp()).isEqualTo(-1);
        assertThat(earliest.topics().get(0).partitions().get(0).timestamp()).isEqualTo(-2);
        assertThat(asked(after).fetchOffset()).isEqualTo(40);
        assertThat(partition.logStartOffset()).isEqualTo(40);
    }

    @Test
    void theThrottleOnlyLimitsListedReplicasThatLag() throws IOException {
        throttledReplicas.put("orders", "0:" + TestNode.ID);
        bytesPerSecond = 1;
        Uuid others = followBoth();

        leader.answer(answer(records(0, "a", "b"), 100));
        FetchRequestData without = leader.nextFetch();
        leader.answer(answer(others, records(0, "x"), 100));
        FetchRequestData next = leader.nextFetch();
        rateClock.advance(60_000);
        leader.answer(answer(others, records(1, "y"), 100));
        FetchRequestData again = leader.nextFetch();

        assertThat(without.forgottenTopicsData()).hasSize(1);
        assertThat(without.forgottenTopicsData().get(0).topicId()).isEqualTo(topicId);
        assertThat(without.topics()).isEmpty();
        assertThat(without.maxWaitMs()).isLessThan(500);
        assertThat(next.topics()).extracting(FetchTopic::topicId).containsExactly(others);
        assertThat(next.topics().get(0).partitions().get(0).fetchOffset()).isEqualTo(1);
        assertThat(again.topics()).extracting(FetchTopic::topicId).containsExactlyInAnyOrder(topicId, others);
        assertThat(partition.logEndOffset()).isEqualTo(2);
    }

    @Test
    void aThrottledReplicaThatHasCaughtUpStaysInSync() throws IOException {
        throttledReplicas.put("orders", "*");
        bytesPerSecond = 1;
        followBoth();

        leader.answer(answer(records(0, "a", "b"), 2));
        FetchRequestData next = leader.nextFetch();

        assertThat(asked(next).fetchOffset()).isEqualTo(2);
        assertThat(next.forgottenTopicsData()).isEmpty();
    }

    /** Fetches two topics in one session. Returns after the request for "orders", which has no response yet. */
    private Uuid followBoth() throws IOException {
        // Otherwise a worker makes the first append, and the next fetch may leave without "orders".
        WritePreparation files = partition.log().preparation();
        files.run(() -> files.isReadyFor(FetchedRecords.of(records(0, "a", "b"), EPOCH), node.clock.wallMs()));
        Uuid others = node.create("others", 1).id();
        followWithAnotherTopic(others);
        leader.nextFetch();
        follow(LEADER, EPOCH);
        leader.answer(new FetchResponseData().setSessionId(SESSION));
        asked(leader.nextFetch());
        return others;
    }

    @Test
    void stopsFetchingADeletedPartition() throws IOException {
        follow(LEADER, EPOCH);
        leader.nextFetch();

        node.delete("orders");

        await().until(this::isDisconnected);
    }

    @Test
    void usesAnOlderVersionForAnOlderLeader() throws IOException {
        leader.close();
        leader = new ScriptedLeader((short) 14);
        follow(LEADER, EPOCH);

        FetchRequestData first = leader.nextFetch();

        assertThat(leader.version()).isEqualTo((short) 14);
        assertThat(first.replicaId()).isEqualTo(TestNode.ID);
    }

    private boolean isDisconnected() {
        try {
            leader.nextFetch();
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    private static ListOffsetsResponseData offset(long offset) {
        return new ListOffsetsResponseData()
                .setTopics(List.of(new ListOffsetsTopicResponse()
                        .setName("orders")
                        .setPartitions(List.of(new ListOffsetsPartitionResponse()
                                .setPartitionIndex(0)
                                .setOffset(offset)))));
    }
}
