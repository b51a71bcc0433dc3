package io.highwater.itests.backup;

import static io.highwater.itests.backup.BackupCommands.resultOf;
import static io.highwater.testkit.PartitionCondition.highWatermark;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HeldRequests;
import io.highwater.testkit.HighwaterTestCluster;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The time of {@code --until} lies between the markers of one transaction. */
@Tag("long")
class RestoreUntilIT extends WithBackupStore {
    @ParameterizedTest
    @CsvSource({"1, CreateTime", "1, LogAppendTime", "2, CreateTime", "2, LogAppendTime"})
    void aTransactionComesBackWhole(short protocol, String timestampType) throws Exception {
        try (HighwaterTestCluster cluster =
                cluster(2).config("transaction.state.log.num.partitions", "1").start()) {
            String servers = cluster.bootstrapServers();
            var level = new FeatureUpdate(protocol, FeatureUpdate.UpgradeType.SAFE_DOWNGRADE);
            Clients.admin(cluster)
                    .updateFeatures(Map.of("transaction.version", level), new UpdateFeaturesOptions())
                    .all()
                    .get();
            cluster.awaitSameMetadata();
            long untilMs;
            try (KafkaProducer<String, String> producer = Clients.producer(servers, Map.of("transactional.id", "t"))) {
                producer.initTransactions();
                int coordinator = cluster.leaderOf("__transaction_state", 0).id();
                Map<String, String> settings = Map.of("message.timestamp.type", timestampType, "retention.ms", "-1");
                cluster.createTopic("near", List.of(List.of(coordinator)), settings);
                cluster.createTopic("far", List.of(List.of(3 - coordinator)), settings);
                commit(producer, "first");
                cluster.await("far", 0, highWatermark(2));
                try (HeldRequests markers = cluster.broker(3 - coordinator)
                        .requests("WRITE_TXN_MARKERS")
                        .hold()) {
                    commit(producer, "split");
                    markers.await(1);
                    cluster.await("near", 0, highWatermark(4));
                    untilMs = nextMillisecond();
                    nextMillisecond();
                }
                commit(producer, "late");
            }
            String id = backUp(cluster).getString("id");
            Clients.admin(cluster).deleteTopics(List.of("near", "far")).all().get();
            cluster.awaitSameMetadata();
            String until = Instant.ofEpochMilli(untilMs).toString();

            resultOf(commands()
                    .onStore("restore", id, "--topics", "near,far", "--until", until, "--bootstrap-server", servers));

            assertThat(Clients.readValues(servers, "near")).containsExactly("first", "split");
            assertThat(Clients.readValues(servers, "far")).containsExactly("first", "split");
        }
    }

    /** The records have the time of an old event, so only a broker's timestamps tell when they were written. */
    private static void commit(KafkaProducer<String, String> producer, String value) {
        nextMillisecond();
        producer.beginTransaction();
        for (String topic : List.of("near", "far")) {
            var unused = producer.send(new ProducerRecord<>(topic, 0, DeletedTopics.OLD_MS, "key", value));
        }
        producer.flush();
        nextMillisecond();
        producer.commitTransaction();
    }

    private static long nextMillisecond() {
        long nowMs = System.currentTimeMillis();
        return await().until(System::currentTimeMillis, laterMs -> laterMs > nowMs);
    }
}
