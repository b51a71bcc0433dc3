package io.highwater.itests.why;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.console.Http;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.Scrape;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestBroker;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The metrics, the page's tables, its chart and {@code why} show the same lag. Each case is a group of its own. */
@Tag("long")
@HighwaterCluster(
        brokers = 3,
        config = {
            "highwater.http.port=0",
            "log.initial.task.delay.ms=0",
            "log.retention.check.interval.ms=500",
            "offsets.topic.num.partitions=1",
            "offsets.topic.replication.factor=1",
            "share.coordinator.state.topic.num.partitions=1",
            "transaction.state.log.num.partitions=1"
        })
class OneLagIT {
    private static final List<String> KINDS = List.of("consumer", "share");
    private static final Pattern SAID = Pattern.compile("has no lag|and (\\d+) records? behind");
    private static final int END = 10;

    private final HighwaterTestCluster cluster;
    private final Admin admin;
    private final Map<String, Long> expected = new TreeMap<>();
    private TestBroker coordinator;
    private TestBroker other;

    OneLagIT(HighwaterTestCluster cluster) {
        this.cluster = cluster;
        this.admin = Clients.admin(cluster);
    }

    @Test
    void allPlacesShowOneLagWithoutDeletedRecordsAndTopics() throws Exception {
        coordinator = cluster.coordinatorOf("any");
        other = cluster.broker(coordinator.id() % 3 + 1);
        create("kept", List.of(other.id()), END);
        loseTopics("up", () -> {});
        loseTopics("down", coordinator::stop);
        coordinator.start();
        commitAroundTheEndsOfLogs();
        letOnlyTheFollowerDelete();

        assertShown("metrics", this::inMetrics);
        assertShown("page", this::onPage);
        assertShown("why", this::saidByWhy);
        assertShown("chart", this::inChart);
        for (String group : expected.keySet()) {
            if (group.startsWith("consumer-lost")) {
                assertThat(admin.listConsumerGroupOffsets(group)
                                .partitionsToOffsetAndMetadata()
                                .get())
                        .as("what Kafka's tools get of " + group)
                        .containsOnlyKeys(new TopicPartition("kept", 0));
            }
        }
    }

    /** Each group keeps a lag of 3 in another topic. */
    private void loseTopics(String when, Runnable beforeDeletion) throws Exception {
        List<String> topics = List.of("lost-for-good-" + when, "lost-and-created-again-" + when);
        for (String topic : topics) {
            create(topic, List.of(other.id()), END);
            for (String kind : KINDS) {
                commit(kind, kind + "-" + topic, topic, 4);
                commit(kind, kind + "-" + topic, "kept", END - 3);
                expected.put(kind + "-" + topic, 3L);
            }
        }
        beforeDeletion.run();
        admin.deleteTopics(topics).all().get();
        create(topics.get(1), List.of(other.id()), 2 * END);
    }

    private void commitAroundTheEndsOfLogs() throws Exception {
        Map<String, List<Integer>> placements = Map.of(
                "led", List.of(coordinator.id()),
                "followed", List.of(other.id(), coordinator.id()),
                "elsewhere", List.of(other.id()));
        for (var placement : placements.entrySet()) {
            for (int logStart : List.of(5, END)) {
                String topic = placement.getKey() + "-from-" + logStart;
                create(topic, placement.getValue(), END);
                admin.deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(logStart)))
                        .all()
                        .get();
                Map<Integer, Long> lags = Map.of(2, 5L, 5, 5L, 7, 3L, END, 0L, END + 2, 0L);
                for (var lag : lags.entrySet()) {
                    for (String kind : KINDS) {
                        String group = kind + "-" + topic + "-at-" + lag.getKey();
                        commit(kind, group, topic, lag.getKey());
                        expected.put(group, logStart == END ? 0 : lag.getValue());
                    }
                }
            }
        }
        cluster.createTopic("marked", List.of(List.of(other.id())), Map.of());
        try (var producer = Clients.producer(cluster.bootstrapServers(), Map.of("transactional.id", "teller"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("marked", "value")).get();
            producer.commitTransaction();
        }
        for (int offset = 0; offset <= 2; offset++) {
            commit("consumer", "marked-at-" + offset, "marked", offset);
            expected.put("marked-at-" + offset, 2L - offset);
        }
    }

    /** The coordinator's replica has a shorter retention than the leader's. */
    private void letOnlyTheFollowerDelete() throws Exception {
        String topic = "expired-on-the-follower";
        cluster.createTopic(topic, List.of(List.of(other.id(), coordinator.id())), Map.of());
        var retention = new AlterConfigOp(new ConfigEntry("log.retention.ms", "3600000"), AlterConfigOp.OpType.SET);
        var broker = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(coordinator.id()));
        admin.incrementalAlterConfigs(Map.of(broker, List.of(retention))).all().get();
        long twoHoursAgoMs = System.currentTimeMillis() - Duration.ofHours(2).toMillis();
        Clients.write(other.address(), List.of(new ProducerRecord<>(topic, 0, twoHoursAgoMs, "key", "old")), Map.of());
        Stage.eventually().until(() -> Scrape.of(coordinator).of("kafka_log_log_logstartoffset", topic, 0) == 1);
        commit("consumer", topic, topic, 0);
        expected.put(topic, 1L);
    }

    private void create(String topic, List<Integer> replicas, int records) {
        cluster.createTopic(topic, List.of(replicas), Map.of("min.insync.replicas", "1"));
        Clients.writeNumbered(other.address(), topic, 0, records, Map.of());
    }

    private void commit(String kind, String group, String topic, long offset) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        if (kind.equals("share")) {
            admin.alterShareGroupOffsets(group, Map.of(partition, offset)).all().get();
        } else {
            admin.alterConsumerGroupOffsets(group, Map.of(partition, new OffsetAndMetadata(offset)))
                    .all()
                    .get();
        }
    }

    private void assertShown(String place, Supplier<Map<String, Long>> lags) {
        Stage.eventually()
                .atMost(Duration.ofSeconds(45))
                .pollInterval(Duration.ofSeconds(1))
                .pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertThat(lags.get()).as(place).containsAllEntriesOf(expected));
    }

    private Map<String, Long> inMetrics() {
        Map<String, Long> lags = new HashMap<>();
        Scrape.of(coordinator).series().forEach((name, value) -> {
            if (name.startsWith("kafka_consumergroup_lag{")) {
                lags.merge(name.split("\"", -1)[1], value.longValue(), Long::sum);
            }
        });
        return lags;
    }

    /** Each group must be listed with one partition, which has all its lag. */
    private Map<String, Long> onPage() {
        Map<String, Long> lags = new HashMap<>();
        for (JsonObject group : Stage.objects(Http.json(other, "/api/groups"), "groups")) {
            List<Long> parts = Stage.objects(group, "partitions").stream()
                    .map(each -> each.getLong("lag", -1L))
                    .toList();
            if (parts.equals(List.of(group.getLong("lag")))) {
                lags.put(group.getString("id"), group.getLong("lag"));
            }
        }
        return lags;
    }

    private Map<String, Long> saidByWhy() {
        Map<String, Long> lags = new HashMap<>();
        for (String group : expected.keySet()) {
            Matcher said =
                    SAID.matcher(Http.json(other, "/api/why?group=" + group).getString("summary"));
            if (said.find()) {
                lags.put(group, said.group(1) == null ? 0 : Long.parseLong(said.group(1)));
            }
        }
        return lags;
    }

    private Map<String, Long> inChart() {
        Map<String, Long> lags = new HashMap<>();
        for (String group : expected.keySet()) {
            for (JsonObject point : Stage.objects(Http.json(coordinator, "/api/history?group=" + group), "points")) {
                Long lag = point.getJsonObject("values").getLong("lag");
                if (lag != null) {
                    lags.put(group, lag);
                }
            }
        }
        return lags;
    }
}
