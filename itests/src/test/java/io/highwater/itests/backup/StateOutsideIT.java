package io.highwater.itests.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.cli.CommandRun;
import io.highwater.itests.rig.Clients;
import io.highwater.storage.dir.FileTree;
import io.highwater.testkit.HighwaterTestCluster;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An application whose files outlive the cluster is right again after the step that the restore names. */
@Tag("long")
class StateOutsideIT extends WithBackupStore {
    @Test
    void streamsCountsTheRestoredInputOnceItsStateDirIsDeleted() throws Exception {
        String id;
        try (HighwaterTestCluster cluster = cluster(1)
                .topic("counts", 1)
                .config("group.min.session.timeout.ms", "1000")
                .start()) {
            assertThat(countAfter(cluster.bootstrapServers(), 10)).isEqualTo("10");
            id = backUp(cluster).getString("id");
            assertThat(countAfter(cluster.bootstrapServers(), 5)).isEqualTo("15");
        }
        try (RestoredNodes nodes = newNode()) {
            List<String> restore = new ArrayList<>(nodes.restoreCommand(id, nodes.node(1)));
            restore.add("--dry-run");
            assertThat(BackupCommands.run(restore).out()).contains("delete the state.dir", "Flink");
            restore.remove("--dry-run");
            assertThat(CommandRun.of(restore.toArray(String[]::new)).out())
                    .containsSubsequence("is restored", "delete the state.dir", "Flink", "restart the clients");
            nodes.startHighwater();

            FileTree.delete(root.resolve("state"));

            assertThat(countAfter(nodes.servers(), 1)).isEqualTo("11");
        }
    }

    /** Runs an exactly-once application with the default store, until it has counted so many more records. */
    private String countAfter(String servers, int more) {
        int results = Clients.readCommittedValues(servers, "counts").size() + more;
        Clients.write(servers, Collections.nCopies(more, new ProducerRecord<>("orders", "key", "")), Map.of());
        Properties settings = new Properties();
        settings.put("application.id", "counter");
        settings.put("bootstrap.servers", servers);
        settings.put("processing.guarantee", "exactly_once_v2");
        settings.put("session.timeout.ms", "3000"); // the group waits so long for the member of the last run
        settings.put("heartbeat.interval.ms", "300");
        settings.put("statestore.cache.max.bytes", "0"); // every count is written
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        settings.put("state.dir", root.resolve("state").toString());
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream("orders")
                .groupByKey()
                .count()
                .toStream()
                .mapValues(count -> count.toString())
                .to("counts");
        try (KafkaStreams streams = new KafkaStreams(builder.build(), settings)) {
            streams.start();
            return await().until(() -> Clients.readCommittedValues(servers, "counts"), all -> all.size() >= results)
                    .get(results - 1);
        }
    }
}
