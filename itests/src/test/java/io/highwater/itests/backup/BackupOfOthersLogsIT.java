package io.highwater.itests.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.security.Kcat;
import io.highwater.storage.segment.SegmentFiles;
import io.highwater.testkit.HighwaterTestCluster;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Logs that the Java client of today does not write: those of old clusters, and of librdkafka. */
@Tag("long")
class BackupOfOthersLogsIT extends WithBackupStore {

    /** A compacted log can have few records, and more offsets between them than one segment can number. */
    @Test
    void eachFormatAndDistanceOfOffsetsComesBack() throws Exception {
        Map<String, List<MemoryRecords>> logs = new TreeMap<>();
        for (byte magic = 0; magic <= RecordBatch.CURRENT_MAGIC_VALUE; magic++) {
            for (Compression compression :
                    List.of(Compression.NONE, Compression.gzip().build())) {
                for (long distance : List.of(2L, 1_500_000_000L, 3_000_000_000L)) {
                    List<MemoryRecords> batches = new ArrayList<>();
                    for (long offset = 0; offset <= 2 * distance; offset += distance) {
                        batches.add(MemoryRecords.withRecords(
                                magic, offset, compression, record(offset), record(offset + 1)));
                    }
                    logs.put("v" + magic + "-" + compression.type() + "-" + distance, batches);
                }
            }
        }
        try (HighwaterTestCluster cluster =
                cluster(1).config("log.cleaner.enable", "false").start()) {
            logs.keySet().forEach(topic -> cluster.createTopic(topic, 1, 1, Map.of("cleanup.policy", "compact")));
            cluster.broker(1).kill();
            for (Map.Entry<String, List<MemoryRecords>> log : logs.entrySet()) {
                for (MemoryRecords batch : log.getValue()) {
                    long offset = batch.records().iterator().next().offset();
                    Path folder = cluster.broker(1).directory().resolve(log.getKey() + "-0");
                    Files.write(SegmentFiles.file(folder, offset, SegmentFiles.LOG), Utils.toArray(batch.buffer()));
                }
            }
            cluster.broker(1).start();
            Map<TopicPartition, List<String>> before =
                    seen(cluster, logs.keySet().toArray(String[]::new));
            assertThat(before.values()).hasSize(18).allMatch(lines -> lines.size() == 7);
            backUp(cluster);

            JsonObject second = backUp(cluster);

            assertThat(second.getLong("uploadedBytes")).isZero();
            assertRestored(second, before);
        }
    }

    @Test
    void librdkafkaGoesOnWithItsGroupAndItsTransactionalId() throws Exception {
        assumeTrue(Kcat.isInstalled(), "kcat is not installed");
        JsonObject backup;
        try (HighwaterTestCluster cluster = cluster(1).start()) {
            commit(cluster.bootstrapServers(), "a\nb\n");
            await().until(() -> Clients.readCommittedValues(cluster.bootstrapServers(), "orders")
                            .size()
                    == 2);
            assertThat(readInGroup(cluster.bootstrapServers())).containsExactly("0:a", "1:b");
            commit(cluster.bootstrapServers(), "c\n");
            backup = backUp(cluster);
        }
        try (RestoredNodes nodes = restored(backup)) {
            commit(nodes.servers(), "d\n");
            await().until(() ->
                    Clients.readCommittedValues(nodes.servers(), "orders").size() == 4);

            assertThat(readInGroup(nodes.servers())).containsExactly("3:c", "5:d");
        }
    }

    private static void commit(String servers, String lines) {
        assertThat(Kcat.run(lines, List.of("-b", servers, "-P", "-t", "orders", "-X", "transactional.id=writer")))
                .contains("Transaction successfully committed");
    }

    private static List<String> readInGroup(String servers) {
        String options = "-G readers -X auto.offset.reset=earliest -X fetch.wait.max.ms=20 -e -q -f %o:%s\\n orders";
        return Kcat.run("", List.of(("-b " + servers + " " + options).split(" ")))
                .lines()
                .toList();
    }

    private static SimpleRecord record(long offset) {
        byte[] text = Long.toString(offset).getBytes(StandardCharsets.UTF_8);
        return new SimpleRecord(System.currentTimeMillis(), text, text);
    }
}
