package io.highwater.itests.share;

import static io.highwater.itests.rig.Program.KAFKA;
import static io.highwater.itests.share.ShareRequests.ACCEPT;
import static io.highwater.itests.share.ShareRequests.GAP;
import static io.highwater.itests.share.ShareRequests.REJECT;
import static io.highwater.itests.share.ShareRequests.RELEASE;
import static io.highwater.itests.share.ShareRequests.RENEW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.rig.Background;
import io.highwater.itests.rig.BrokerProcess;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.share.ShareRequests.Ack;
import io.highwater.testkit.HighwaterTestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** ShareFetch and ShareAcknowledge on the wire. With {@code -Dhighwater.tested=KAFKA}, Kafka answers. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
@Tag("portable")
@Tag("gate")
class ShareRequestsIT {
    private BrokerProcess kafka;
    private HighwaterTestCluster highwater;
    private String address = "";
    private Admin admin;

    /** Of the test's topic and group. */
    private String name = "";

    private Uuid topicId;

    @BeforeAll
    void start(@TempDir Path directory) {
        if (System.getProperty("highwater.tested", "").equals("KAFKA")) {
            kafka = new BrokerProcess(directory);
            kafka.start(KAFKA);
            address = kafka.address();
        } else {
            highwater = HighwaterTestCluster.builder().start();
            address = highwater.bootstrapServers();
        }
        admin = Admin.create(Map.of("bootstrap.servers", address));
    }

    @AfterAll
    void stop() {
        admin.close(Duration.ZERO);
        if (kafka != null) {
            kafka.close();
        } else {
            highwater.close();
        }
    }

    /** The topic has one batch, with the offsets 0 to 4, and the group begins there. */
    @BeforeEach
    void createTopicAndGroup(TestInfo test) throws Exception {
        name = test.getTestMethod().orElseThrow().getName();
        topicId = admin.createTopics(List.of(new NewTopic(name, 1, (short) 1)))
                .topicId(name)
                .get();
        append(5);
        await().ignoreExceptions().untilAsserted(() -> setStartOffset(0));
    }

    @Test
    void aSessionCountsItsRequests() throws IOException {
        try (RawShareConsumer member = member();
                RawShareConsumer stranger = member()) {
            assertThat(stranger.fetch(request -> request.setShareSessionEpoch(7)))
                    .isEqualTo("SHARE_SESSION_NOT_FOUND");
            assertThat(stranger.acknowledge(request -> request.setShareSessionEpoch(0)))
                    .isEqualTo(Errors.INVALID_SHARE_SESSION_EPOCH);
            assertThat(stranger.fetch(request -> request.setShareSessionEpoch(0), new Ack(0, 0, ACCEPT)))
                    .isEqualTo("INVALID_REQUEST");
            assertThat(member.fetch()).isEqualTo("0-4 x1");

            assertThat(member.fetch(request -> request.setShareSessionEpoch(2)))
                    .isEqualTo("INVALID_SHARE_SESSION_EPOCH");
            assertThat(member.acknowledge(request -> request.setShareSessionEpoch(1), new Ack(0, 0, ACCEPT)))
                    .isEqualTo(Errors.NONE);
        }
    }

    @Test
    void onlyTheFirstResponseOfASessionNamesPartitionsWithoutRecords() throws Exception {
        setStartOffset(5);
        try (RawShareConsumer member = member()) {
            ShareFetchResponseData first = member.exchange(request -> request.setMaxWaitMs(0));
            ShareFetchResponseData second = member.exchange(request -> request.setMaxWaitMs(0));

            assertThat(first.responses())
                    .singleElement()
                    .satisfies(topic -> assertThat(topic.partitions())
                            .extracting(ShareFetchResponseData.PartitionData::errorCode)
                            .containsExactly(Errors.NONE.code()));
            assertThat(second.errorCode()).isZero();
            assertThat(second.responses()).isEmpty();
        }
    }

    @Test
    void invalidRequestsAreRefusedAsAWhole() throws IOException {
        List<Consumer<ShareFetchRequestData>> flaws = List.of(
                request -> request.setGroupId(null),
                request -> request.setMemberId(""),
                request -> request.setMemberId("m".repeat(37)),
                request -> request.setIsRenewAck(true));

        for (Consumer<ShareFetchRequestData> flaw : flaws) {
            try (RawShareConsumer member = member()) {
                assertThat(member.fetch(flaw)).isEqualTo("INVALID_REQUEST");
            }
        }
    }

    @Test
    void unknownPartitionsAreNamed() throws IOException {
        try (RawShareConsumer member = new RawShareConsumer(address, name, Uuid.randomUuid())) {
            assertThat(member.fetch()).isEqualTo("UNKNOWN_TOPIC_ID");
        }
    }

    @Test
    void invalidAcknowledgementsChangeNothing() throws IOException {
        List<Ack[]> invalid = List.of(
                new Ack[] {new Ack(3, 1, ACCEPT)},
                new Ack[] {new Ack(2, 3, ACCEPT), new Ack(0, 1, ACCEPT)},
                new Ack[] {new Ack(0, 4, List.of())},
                new Ack[] {new Ack(0, 4, List.of(ACCEPT, ACCEPT))},
                new Ack[] {new Ack(0, 4, (byte) 9)},
                new Ack[] {new Ack(0, 4, RENEW)},
                new Ack[] {new Ack(0, 1, ACCEPT), new Ack(2, 5, ACCEPT)},
                new Ack[] {new Ack(0, 3, ACCEPT), new Ack(1, 4, ACCEPT)});
        try (RawShareConsumer member = member()) {
            member.fetch();

            for (Ack[] acks : invalid) {
                assertThat(member.acknowledge(acks)).as(Arrays.toString(acks)).isEqualTo(Errors.INVALID_REQUEST);
            }

            assertThat(member.fetch(request -> {}, new Ack(0, 4, RELEASE))).isEqualTo("0-4 x2");
        }
    }

    @Test
    void onlyTheHolderAcknowledgesAndOnlyOnce() throws IOException {
        try (RawShareConsumer holder = member();
                RawShareConsumer other = member()) {
            holder.fetch();
            assertThat(other.fetch(request -> request.setMaxWaitMs(0))).isEmpty();

            assertThat(other.acknowledge(new Ack(1, 1, ACCEPT))).isEqualTo(Errors.INVALID_RECORD_STATE);
            assertThat(holder.acknowledge(request -> request.setIsRenewAck(true), new Ack(0, 4, RENEW)))
                    .isEqualTo(Errors.NONE);
            assertThat(holder.acknowledge(new Ack(1, 4, List.of(ACCEPT, RELEASE, REJECT, GAP))))
                    .isEqualTo(Errors.NONE);
            assertThat(holder.acknowledge(new Ack(1, 1, ACCEPT))).isEqualTo(Errors.INVALID_RECORD_STATE);
            assertThat(other.fetch()).isEqualTo("2-2 x2");
        }
    }

    @Test
    void aStrictLimitLeavesTheRestOfABatchToOthers() throws IOException {
        try (RawShareConsumer strict = member();
                RawShareConsumer other = member()) {
            assertThat(strict.fetch(request -> request.setMaxRecords(2).setShareAcquireMode((byte) 1)))
                    .isEqualTo("0-1 x1");
            assertThat(other.fetch(request -> request.setMaxRecords(1))).isEqualTo("2-4 x1");
        }
    }

    @Test
    void aResponseHasOnlyTheBatchesWithAcquiredRecords() throws IOException {
        append(3);
        append(2);
        try (RawShareConsumer first = member();
                RawShareConsumer second = member()) {
            first.fetch(request -> request.setMaxRecords(1));

            ShareFetchResponseData response = second.exchange(request -> request.setMaxRecords(1));

            assertThat(((Records) ShareRequests.partition(response).records()).batches())
                    .extracting(RecordBatch::baseOffset)
                    .containsExactly(5L);
            assertThat(response.acquisitionLockTimeoutMs()).isEqualTo(30_000);
        }
    }

    @Test
    void aWaitingFetchGetsNewRecordsAndThoseOfAClosedConnection() throws Exception {
        try (RawShareConsumer waiting = member()) {
            Background<String> next;
            try (RawShareConsumer dying = member()) {
                dying.fetch();
                assertThat(waiting.fetch(request -> request.setMaxWaitMs(0))).isEmpty();
                next = new Background<>(waiting::fetch);
            }
            assertThat(next.result()).isEqualTo("0-4 x2");

            next = new Background<>(waiting::fetch);
            append(1);
            assertThat(next.result()).isEqualTo("5-5 x1");
        }
    }

    @Test
    void theLastRequestOfASessionAcknowledgesAndReleasesTheRest() throws IOException {
        try (RawShareConsumer leaving = member();
                RawShareConsumer next = member()) {
            leaving.fetch();

            assertThat(leaving.acknowledge(request -> request.setShareSessionEpoch(-1), new Ack(0, 2, ACCEPT)))
                    .isEqualTo(Errors.NONE);

            assertThat(next.fetch()).isEqualTo("3-4 x2");
            assertThat(leaving.fetch()).isEqualTo("SHARE_SESSION_NOT_FOUND");
        }
    }

    @Test
    void recordsThatKeepComingBackAreIsolatedAndThenArchived() throws Exception {
        List<String> deliveries = new ArrayList<>();
        try (RawShareConsumer member = member()) {
            while (deliveries.size() < 11) {
                String range = member.fetch();
                deliveries.add(range);
                Ack all = new Ack(Character.digit(range.charAt(0), 10), Character.digit(range.charAt(2), 10), RELEASE);
                assertThat(member.acknowledge(all)).isEqualTo(Errors.NONE);
            }
        }

        assertThat(String.join("; ", deliveries))
                .isEqualTo("0-4 x1; 0-4 x2; 0-4 x3; 0-1 x4; 0-0 x5; 1-1 x5; 2-3 x4; 2-2 x5; 3-3 x5; 4-4 x4; 4-4 x5");
        await().until(() -> offset().lag().equals(Optional.of(0L)));
    }

    @Test
    void theLagLeavesOutFinishedRecordsAboveTheStartOffset() throws Exception {
        try (RawShareConsumer member = member()) {
            member.fetch();

            member.acknowledge(new Ack(0, 0, ACCEPT), new Ack(3, 4, ACCEPT));

            await().untilAsserted(() ->
                    assertThat(List.of(offset().startOffset(), offset().lag())).containsExactly(1L, Optional.of(2L)));
        }
    }

    /** Kafka still counts them. Of the offsets 0 to 4, the group has finished 1 and 3. */
    @Test
    @DisabledIfSystemProperty(named = "highwater.tested", matches = "KAFKA")
    void theLagLeavesOutDeletedRecordsAlsoWithoutMembers() throws Exception {
        try (RawShareConsumer member = member()) {
            member.fetch();
            member.acknowledge(
                    request -> request.setShareSessionEpoch(-1), new Ack(1, 1, ACCEPT), new Ack(3, 3, REJECT));
        }
        List<Long> lags = new ArrayList<>();

        for (int logStart = 0; logStart <= 5; logStart++) {
            admin.deleteRecords(Map.of(new TopicPartition(name, 0), RecordsToDelete.beforeOffset(logStart)))
                    .all()
                    .get();
            lags.add(offset().lag().orElseThrow());
        }

        assertThat(lags).containsExactly(3L, 2L, 2L, 1L, 1L, 0L);
    }

    @Test
    void deletedRecordsAreSkipped() throws Exception {
        append(5);
        admin.deleteRecords(Map.of(new TopicPartition(name, 0), RecordsToDelete.beforeOffset(7)))
                .all()
                .get();

        try (RawShareConsumer member = member()) {
            assertThat(await().until(() -> member.fetch(request -> request.setMaxWaitMs(100)), got -> !got.isEmpty()))
                    .isEqualTo("7-9 x1");
        }
    }

    private RawShareConsumer member() throws IOException {
        return new RawShareConsumer(address, name, topicId);
    }

    private SharePartitionOffsetInfo offset() throws Exception {
        return ShareGroups.offsets(admin, name).get(new TopicPartition(name, 0));
    }

    private void setStartOffset(long offset) throws Exception {
        admin.alterShareGroupOffsets(name, Map.of(new TopicPartition(name, 0), offset))
                .all()
                .get();
    }

    /** One batch. */
    private void append(int count) {
        try (KafkaProducer<String, String> producer = Clients.producer(address, Map.of("linger.ms", "60000"))) {
            for (int i = 0; i < count; i++) {
                var unused = producer.send(new ProducerRecord<>(name, 0, null, "record"));
            }
        }
    }
}
