package io.highwater.itests.storage;

import static io.highwater.itests.storage.TwoDiskCluster.PEER;
import static io.highwater.itests.storage.TwoDiskCluster.TESTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.backup.BackupCommands;
import io.highwater.itests.rig.Background;
import io.highwater.itests.rig.Clients;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * Whatever reads old records of a running node, each from a topic of its own. Those that would hold up others come
 * last: the coordinator serves the share group, and the crowd takes all threads of its directory. The repairs come first,
 * because the backup and the scrub would meet their corruption.
 */
enum ColdReader {
    /** The node writes its own corrupt segment anew. */
    REPAIR,
    /** The node has the good copy that its peer needs. */
    REPAIR_OF_PEER,
    BACKUP,
    FETCH,
    COMMITTED_FETCH,
    FOLLOWER,
    SEARCH_BY_TIME,
    LARGEST_TIMESTAMP,
    SHARE_FETCH,
    RECORD_SEARCH,
    APPEND,
    RETENTION,
    CLEANER,
    TIERING,
    MOVE,
    COORDINATOR,
    SCRUB,
    CROWD;

    /** Far more requests than a log directory has threads. */
    private static final int CROWD_SIZE = 30;

    String topic() {
        return this == COORDINATOR
                ? Topic.GROUP_METADATA_TOPIC_NAME
                : name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    boolean isRepair() {
        return this == REPAIR || this == REPAIR_OF_PEER;
    }

    /** Does what must come before the disk hangs. */
    void prepare(TwoDiskCluster cluster) throws IOException {
        if (this == REPAIR) {
            cluster.corrupt(TESTED, topic());
            // The first attempt reads the segment, and would bring it back into memory after the eviction.
            cluster.awaitFailedRepair(TESTED, topic());
        }
    }

    /** Returns once the read is done, or once the node has been told to begin it. */
    void read(TwoDiskCluster cluster) throws Exception {
        String topic = topic();
        switch (this) {
            case REPAIR -> {
                cluster.acceptLoss(topic);
                cluster.awaitRepair(TESTED, topic);
            }
            case REPAIR_OF_PEER -> {
                cluster.corrupt(PEER, topic);
                cluster.awaitRepair(PEER, topic);
                assertThat(cluster.firstSegment(PEER, topic))
                        .hasSameBinaryContentAs(cluster.firstSegment(TESTED, topic));
            }
            case BACKUP -> BackupCommands.backUp(cluster.address(PEER));
            case FETCH -> cluster.fetch(topic, IsolationLevel.READ_UNCOMMITTED);
            case COMMITTED_FETCH -> cluster.fetch(topic, IsolationLevel.READ_COMMITTED);
            case FOLLOWER -> cluster.assign(topic, TESTED, PEER);
            case SEARCH_BY_TIME -> cluster.search(topic, cluster.middleMs());
            case LARGEST_TIMESTAMP -> cluster.search(topic, ListOffsetsRequest.MAX_TIMESTAMP);
            case SHARE_FETCH -> readAsShareGroup(cluster, topic);
            case RECORD_SEARCH -> searchRecords(cluster, topic);
            case APPEND ->
                Clients.write(
                        cluster.address(PEER),
                        List.of(new ProducerRecord<>(topic, "key", "value")),
                        Map.of("enable.idempotence", "false"));
            case RETENTION -> cluster.set(ConfigResource.Type.TOPIC, topic, "retention.ms", "1");
            case CLEANER -> cluster.set(ConfigResource.Type.TOPIC, topic, "cleanup.policy", "compact");
            case TIERING -> cluster.set(ConfigResource.Type.TOPIC, topic, "remote.storage.enable", "true");
            case MOVE -> cluster.moveToOtherDirectory(topic);
            case COORDINATOR -> {
                cluster.assign(topic, TESTED, PEER);
                cluster.admin()
                        .electLeaders(ElectionType.PREFERRED, Set.of(new TopicPartition(topic, 0)))
                        .all()
                        .get();
            }
            case SCRUB -> cluster.set(ConfigResource.Type.BROKER, "", "highwater.scrub.interval.ms", "1000");
            case CROWD -> readAsCrowd(cluster, topic);
        }
    }

    private static void readAsShareGroup(TwoDiskCluster cluster, String topic) throws Exception {
        cluster.set(ConfigResource.Type.GROUP, topic, "share.auto.offset.reset", "earliest");
        try (var consumer = new KafkaShareConsumer<>(
                Map.<String, Object>of("bootstrap.servers", cluster.address(PEER), "group.id", topic),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            await().pollInSameThread()
                    .atMost(Duration.ofMinutes(3))
                    .until(() -> !consumer.poll(Duration.ofSeconds(1)).isEmpty());
        }
    }

    /** The answer may say that the leader is slow, so only its arrival counts. */
    private static void searchRecords(TwoDiskCluster cluster, String topic) throws Exception {
        try (InputStream answer = cluster.node(TESTED)
                .http("/api/records/" + topic + "?from=start&limit=1")
                .toURL()
                .openStream()) {
            assertThat(answer.readAllBytes()).isNotEmpty();
        }
    }

    private static void readAsCrowd(TwoDiskCluster cluster, String topic) throws Exception {
        List<Background<?>> crowd = new ArrayList<>();
        for (int i = 0; i < CROWD_SIZE; i++) {
            crowd.add(new Background<>(() -> cluster.fetch(topic, IsolationLevel.READ_UNCOMMITTED)));
            crowd.add(new Background<>(() -> cluster.search(topic, cluster.middleMs())));
        }
        for (Background<?> each : crowd) {
            each.result();
        }
    }
}
