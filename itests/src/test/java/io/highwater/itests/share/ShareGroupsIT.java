package io.highwater.itests.share;

import static io.highwater.itests.share.ShareGroups.consume;
import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.REJECT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.console.Http;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.Scrape;
import io.highwater.itests.rig.ToolRuns;
import io.highwater.itests.share.ShareRequests.Ack;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Share groups on one node, with Java's consumer and administrator. */
@HighwaterCluster(
        config = {
            "highwater.http.port=0",
            "group.share.max.share.sessions=8",
            "group.share.max.size=8",
            "group.share.min.record.lock.duration.ms=1000",
            "group.share.assignment.interval.ms=0",
            "errors.deadletterqueue.auto.create.topics.enable=true"
        })
@Tag("long")
class ShareGroupsIT {
    private static final String RESET = "share.auto.offset.reset";
    private static final String DEAD_LETTER_TOPIC = "errors.deadletterqueue.topic.name";

    private final HighwaterTestCluster cluster;
    private final Admin admin;

    /** Of the test's topic and group. */
    private String name = "";

    ShareGroupsIT(HighwaterTestCluster cluster) {
        this.cluster = cluster;
        this.admin = Clients.admin(cluster);
    }

    @BeforeEach
    void createTopic(TestInfo test) {
        name = test.getTestMethod().orElseThrow().getName();
        cluster.createTopic(name, 1);
    }

    @Test
    @Tag("portable")
    void aNewGroupBeginsAtTheEndAndKeepsThatOffsetThroughAKill() throws Exception {
        write(0, 3);
        try (KafkaShareConsumer<String, String> consumer = consumer()) {
            await().pollInSameThread()
                    .until(() -> consumer.poll(Duration.ofMillis(20)).isEmpty() && startOffset() == 3);
        }
        List<String> later = write(3, 6);
        cluster.broker(1).kill();
        cluster.broker(1).start();

        assertThat(acceptValues(3)).isEqualTo(later);
    }

    @Test
    @Tag("portable")
    void aGroupCanBeginAtAnAge() throws Exception {
        configure(Map.of(RESET, "by_duration:PT1H"));
        long nowMs = System.currentTimeMillis();
        Clients.write(
                cluster.bootstrapServers(),
                List.of(
                        new ProducerRecord<>(name, 0, nowMs - 7_200_000, "old", "old"),
                        new ProducerRecord<>(name, 0, nowMs, "new", "new")),
                Map.of());

        assertThat(acceptValues(1)).containsExactly("new");
    }

    @Test
    @Tag("portable")
    void withReadCommittedAbortedRecordsAndMarkersAreNeitherDeliveredNorLag() throws Exception {
        configure(Map.of(RESET, "earliest", "share.isolation.level", "read_committed"));
        try (KafkaProducer<String, String> producer =
                Clients.producer(cluster.bootstrapServers(), Map.of("transactional.id", name))) {
            producer.initTransactions();
            for (String value : List.of("aborted", "committed", "aborted", "open")) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(name, value)).get();
                if (value.equals("aborted")) {
                    producer.abortTransaction();
                } else if (value.equals("committed")) {
                    producer.commitTransaction();
                }
            }
            try (KafkaShareConsumer<String, String> consumer = consumer()) {
                assertThat(consume(consumer, 1, record -> ACCEPT))
                        .extracting(ConsumerRecord::value)
                        .containsExactly("committed");
                producer.commitTransaction();
                assertThat(consume(consumer, 1, record -> ACCEPT))
                        .extracting(ConsumerRecord::value)
                        .containsExactly("open");
                await().pollInSameThread()
                        .until(() -> consumer.poll(Duration.ofMillis(20)).isEmpty() && startOffset() == 8);
            }
        }
    }

    @Test
    @Tag("portable")
    void rejectedAndTooOftenReleasedRecordsGoToANewDeadLetterTopic() throws Exception {
        String topic = "dlq." + name;
        configure(Map.of(
                RESET,
                "earliest",
                DEAD_LETTER_TOPIC,
                topic,
                "errors.deadletterqueue.copy.record.enable",
                "true",
                "share.delivery.count.limit",
                "2"));
        List<String> values = write(0, 3);

        try (KafkaShareConsumer<String, String> consumer = consumer()) {
            consume(consumer, 4, record -> List.of(ACCEPT, REJECT, RELEASE).get((int) record.offset()));
        }

        await().until(() -> startOffset() == 3);
        assertThat(Clients.readAll(cluster.bootstrapServers(), topic))
                .extracting(letter -> letter.value() + ": "
                        + Stream.of("topic", "partition", "offset", "group", "delivery.count", "message")
                                .map(header -> ShareGroups.header(letter, header))
                                .collect(Collectors.joining(" ")))
                .containsExactly(
                        values.get(1) + ": " + name + " 0 1 " + name + " 1 Offset rejected by client.",
                        values.get(2) + ": " + name + " 0 2 " + name
                                + " 2 Offset delivery count exceeded the threshold.");
        Scrape scrape = Scrape.of(cluster.broker(1));
        ToDoubleFunction<String> ofGroup = series ->
                scrape.value("kafka_server_sharegroupmetrics_deadletterqueue" + series + "{group=\"" + name + "\"}");
        assertThat(ofGroup.applyAsDouble("recordcount_count")).isEqualTo(2);
        assertThat(ofGroup.applyAsDouble("totalproducerequests_total")
                        - ofGroup.applyAsDouble("failedproducerequests_total"))
                .isBetween(1.0, 2.0);
    }

    @Test
    @Tag("portable")
    void deadLettersWaitUntilTheirTopicTakesThem() throws Exception {
        String topic = "dlq." + name;
        rejectTwoFor(topic);

        awaitWhy(topic, "DEAD_LETTERS_WAIT", "errors.deadletterqueue.group.enable=true");
        assertThat(startOffset()).isLessThan(1);
        Clients.admin(cluster)
                .incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.TOPIC, topic),
                        List.of(new AlterConfigOp(
                                new ConfigEntry("errors.deadletterqueue.group.enable", "true"),
                                AlterConfigOp.OpType.SET))))
                .all()
                .get();

        assertThat(cluster.awaitRecords(topic, 2)).hasSize(2);
        await().until(() -> startOffset() == 2);
        assertThat(Http.json(cluster.broker(1), "/api/why?topic=" + topic).encode())
                .doesNotContain("DEAD_LETTERS");
    }

    @Test
    void waitingDeadLettersAreGivenUpWithTheGroupsSettingAndTheLossIsCounted() throws Exception {
        String topic = "dlq." + name;
        rejectTwoFor(topic);
        awaitWhy(topic, "DEAD_LETTERS_WAIT");

        configure(Map.of(DEAD_LETTER_TOPIC, ""));

        await().until(() -> startOffset() == 2);
        assertThat(Scrape.of(cluster.broker(1)).value("highwater_share_dead_letters_total{result=\"lost\"}"))
                .isEqualTo(2);
        assertThat(Http.json(cluster.broker(1), "/api/why?group=" + name).encode())
                .contains("DEAD_LETTERS_LOST", "archived 2 records", "errors.deadletterqueue.topic.name")
                .doesNotContain("DEAD_LETTERS_WAIT");
    }

    /** The topic does not take dead letters. */
    private void rejectTwoFor(String deadLetterTopic) throws Exception {
        cluster.createTopic(deadLetterTopic, 1);
        configure(Map.of(RESET, "earliest", DEAD_LETTER_TOPIC, deadLetterTopic));
        write(0, 2);
        try (KafkaShareConsumer<String, String> consumer = consumer()) {
            consume(consumer, 2, record -> REJECT);
        }
    }

    private void awaitWhy(String topic, String... words) {
        await().untilAsserted(() -> assertThat(
                        Http.get(cluster.broker(1), "/api/why?topic=" + topic).body())
                .contains(words));
    }

    @Test
    @Tag("portable")
    void aLockThatRunsOutWakesAnotherMember() throws Exception {
        configure(Map.of("share.record.lock.duration.ms", "1000"));
        write(0, 1);
        setStartOffset(0);
        try (RawShareConsumer sleeper = raw();
                RawShareConsumer other = raw()) {
            assertThat(sleeper.fetch()).isEqualTo("0-0 x1");

            assertThat(other.fetch()).isEqualTo("0-0 x2");

            assertThat(sleeper.acknowledge(new Ack(0, 0, ShareRequests.ACCEPT))).isEqualTo(Errors.INVALID_RECORD_STATE);
        }
    }

    @Test
    @Tag("portable")
    void requestsAreCountedForTheirTopic() throws Exception {
        write(0, 1);
        setStartOffset(0);
        try (RawShareConsumer member = raw()) {
            member.fetch();
            member.acknowledge(new Ack(0, 9, ShareRequests.ACCEPT));
            member.acknowledge(new Ack(0, 0, ShareRequests.ACCEPT));
        }

        Scrape scrape = Scrape.of(cluster.broker(1));
        assertThat(Stream.of("totalsharefetch", "totalshareacknowledgement", "failedshareacknowledgement")
                        .map(what -> scrape.value(
                                "kafka_server_brokertopicmetrics_" + what + "requests_total{topic=\"" + name + "\"}")))
                .containsExactly(1.0, 2.0, 1.0);
    }

    @Test
    @Tag("portable")
    void whileShareGroupsAreOffAFetchIsRefusedOnlyAfterItsWait() throws Exception {
        setShareVersion(0, UpgradeType.SAFE_DOWNGRADE);
        try (RawShareConsumer member = raw()) {
            long before = System.nanoTime();

            assertThat(member.fetch(request -> request.setMaxWaitMs(300))).isEqualTo("UNSUPPORTED_VERSION");

            assertThat(Duration.ofNanos(System.nanoTime() - before)).isGreaterThan(Duration.ofMillis(200));
        } finally {
            setShareVersion(2, UpgradeType.UPGRADE);
        }
    }

    /** Kafka goes on with what it has in memory while any session is open. */
    @Test
    @Tag("portable")
    void newOffsetsHoldAlthoughAFormerMemberKeepsItsSession() throws Exception {
        write(0, 1);
        setStartOffset(0);
        try (RawShareConsumer former = raw()) {
            former.fetch();
            former.acknowledge(new Ack(0, 0, ShareRequests.ACCEPT));

            setStartOffset(0);
            assertThat(acceptValues(1)).hasSize(1);

            await().ignoreExceptions()
                    .untilAsserted(
                            () -> admin.deleteShareGroups(List.of(name)).all().get());
            configure(Map.of(RESET, "earliest"));
            assertThat(acceptValues(1)).hasSize(1);
        }
    }

    @Test
    @Tag("portable")
    void offsetsOfAGroupWithMembersStayAndThoseOfAnEmptyOneCanBeDeleted() throws Exception {
        configure(Map.of(RESET, "earliest"));
        write(0, 2);
        try (KafkaShareConsumer<String, String> consumer = consumer()) {
            consume(consumer, 2, record -> ACCEPT);

            assertThat(admin.describeShareGroups(List.of(name))
                            .all()
                            .get()
                            .get(name)
                            .members())
                    .singleElement()
                    .satisfies(member -> assertThat(member.assignment().topicPartitions())
                            .containsExactly(new TopicPartition(name, 0)));
            assertThatThrownBy(() -> setStartOffset(0)).hasCauseInstanceOf(GroupNotEmptyException.class);
        }

        admin.deleteShareGroupOffsets(name, Set.of(name)).all().get();

        assertThat(ShareGroups.offsets(admin, name)).isEmpty();
    }

    @Test
    @Tag("portable")
    void aSessionBeyondTheLimitIsRefusedUntilAConnectionCloses() throws Exception {
        setStartOffset(0);
        List<RawShareConsumer> members = new ArrayList<>();
        try (RawShareConsumer late = raw()) {
            await().until(() ->
                    Scrape.of(cluster.broker(1)).value("kafka_server_sharesessioncache_sharesessionscount") == 0);
            for (int i = 0; i < 8; i++) {
                members.add(raw());
                assertThat(members.get(i).fetch(request -> request.setMaxWaitMs(0)))
                        .isEmpty();
            }
            Callable<String> open =
                    () -> late.fetch(request -> request.setShareSessionEpoch(0).setMaxWaitMs(10));
            assertThat(open.call()).isEqualTo("SHARE_SESSION_LIMIT_REACHED");

            members.get(0).close();

            await().until(open, String::isEmpty);
        } finally {
            for (RawShareConsumer member : members) {
                member.close();
            }
        }
    }

    @Test
    @Tag("portable")
    void aGroupThatNeverJoinedIsToldSo() throws Exception {
        setStartOffset(0);
        try (RawShareConsumer stranger = new RawShareConsumer(cluster.bootstrapServers(), "unknown", topicId())) {
            String error =
                    await().until(() -> stranger.fetch(request -> request.setMaxWaitMs(200)), got -> !got.isEmpty());

            assertThat(error).isEqualTo("UNKNOWN_SERVER_ERROR");
        }
    }

    @Test
    @Tag("portable")
    void theQuotaOfConsumersHolds() throws Exception {
        var client = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "raw"));
        Clients.write(cluster.bootstrapServers(), List.of(new ProducerRecord<>(name, "x".repeat(500_000))), Map.of());
        setStartOffset(0);
        setQuota(client, 1000.0);
        try (RawShareConsumer member = raw()) {
            assertThat(member.exchange(request -> {}).throttleTimeMs()).isPositive();
        } finally {
            setQuota(client, null);
        }
    }

    @Test
    void kafkasToolsReadDescribeResetAndDelete() throws Exception {
        configure(Map.of(RESET, "earliest"));
        List<String> values = write(0, 3);

        String servers = cluster.bootstrapServers();
        String group = "--group " + name;

        List<String> consumed = ToolRuns.of(
                "org.apache.kafka.tools.consumer.ConsoleShareConsumer",
                servers,
                group + " --topic " + name + " --max-messages 3");
        List<String> printed = ToolRuns.of(
                "org.apache.kafka.tools.consumer.group.ShareGroupCommand",
                servers,
                group + " --describe --offsets",
                group + " --reset-offsets --topic " + name + " --to-earliest --execute",
                group + " --describe --offsets",
                group + " --delete");

        assertThat(consumed.get(0)).contains(values);
        assertThat(printed.get(0)).containsPattern(name + "\\s+0\\s+3\\s+0");
        assertThat(printed.get(1)).containsPattern(name + "\\s+0\\s+0");
        assertThat(printed.get(2)).containsPattern(name + "\\s+0\\s+0\\s");
        assertThat(printed.get(3)).contains("successful");
    }

    private void setShareVersion(int version, UpgradeType type) throws Exception {
        admin.updateFeatures(
                        Map.of("share.version", new FeatureUpdate((short) version, type)), new UpdateFeaturesOptions())
                .all()
                .get();
        cluster.createTopic(name + version, 1); // returns when the broker has applied later metadata
    }

    private void setQuota(ClientQuotaEntity client, Double bytesPerSecond) throws Exception {
        var change = new ClientQuotaAlteration.Op("consumer_byte_rate", bytesPerSecond);
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(client, List.of(change))))
                .all()
                .get();
        cluster.createTopic(name + bytesPerSecond, 1); // returns when the broker has applied later metadata
    }

    private List<String> acceptValues(int count) {
        try (KafkaShareConsumer<String, String> consumer = consumer()) {
            return consume(consumer, count, record -> ACCEPT).stream()
                    .map(ConsumerRecord::value)
                    .toList();
        }
    }

    private KafkaShareConsumer<String, String> consumer() {
        return ShareGroups.consumer(cluster.bootstrapServers(), name, name, Map.of());
    }

    private RawShareConsumer raw() throws Exception {
        return new RawShareConsumer(cluster.bootstrapServers(), name, topicId());
    }

    private Uuid topicId() throws Exception {
        return admin.describeTopics(List.of(name))
                .allTopicNames()
                .get()
                .get(name)
                .topicId();
    }

    private List<String> write(int from, int to) {
        return Clients.writeNumbered(cluster.bootstrapServers(), name, from, to, Map.of());
    }

    private void configure(Map<String, String> settings) throws Exception {
        ShareGroups.configure(admin, name, settings);
    }

    private void setStartOffset(long offset) throws Exception {
        admin.alterShareGroupOffsets(name, Map.of(new TopicPartition(name, 0), offset))
                .all()
                .get();
    }

    /** -1 while the group has none. */
    private long startOffset() throws Exception {
        SharePartitionOffsetInfo info = ShareGroups.offsets(admin, name).get(new TopicPartition(name, 0));
        return info == null ? -1 : info.startOffset();
    }
}
