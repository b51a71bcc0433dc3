package io.highwater.broker.replicas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.controlplane.TopicView;
import io.highwater.harness.InMemory;
import io.highwater.storage.dir.AsideFiles;
import io.highwater.storage.dir.FileTree;
import io.highwater.storage.dir.PartitionMetadata;
import io.highwater.storage.segment.SegmentFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A start deletes a renamed directory only if its records are elsewhere, or are not this broker's any more. */
class LeftoverDirectoriesTest {
    @TempDir(factory = InMemory.class)
    Path base;

    /** The live log beside a leftover with two records. */
    enum Live {
        NONE(0),
        SHORTER(1),
        EQUAL(2),
        LONGER(3);

        final int records;

        Live(int records) {
            this.records = records;
        }
    }

    /** Where the controller has the replica. */
    enum Place {
        WITH_THE_LEFTOVER,
        IN_THE_OTHER_DIRECTORY,
        NOWHERE
    }

    enum Id {
        GOOD,
        MISSING,
        UNREADABLE,
        GOOD_WITH_A_SHORTENED_NAME
    }

    static List<Arguments> cases() {
        List<Arguments> all = new ArrayList<>();
        for (String suffix : List.of("future", "delete")) {
            for (Live live : Live.values()) {
                for (Place place : Place.values()) {
                    for (Id id : Id.values()) {
                        all.add(Arguments.of(suffix, live, place, id));
                    }
                }
            }
        }
        return all;
    }

    @ParameterizedTest(name = "-{0}, live log: {1}, placed: {2}, topic id: {3}")
    @MethodSource("cases")
    void theOnlyCopyOfARecordStays(String suffix, Live live, Place place, Id id) throws Exception {
        Path first = base.resolve("a");
        Path second = base.resolve("b");
        Map<String, TopicView> topics;
        try (TestNode node = new TestNode(first, second)) {
            node.create("orders", 1, node.partitions.directories().get(0).id());
            node.create("other", 1, node.partitions.directories().get(0).id());
            topics = new HashMap<>(node.topics());
        }
        Uuid topicId = Objects.requireNonNull(topics.get("orders")).id();
        FileTree.delete(first.resolve("orders-0"));
        Path home = place == Place.WITH_THE_LEFTOVER ? first : second;
        Path leftover = home.resolve((id == Id.GOOD_WITH_A_SHORTENED_NAME ? "ord" : "orders") + "-0.abc-" + suffix);
        byte[] records = writeLog(leftover, topicId, 2);
        if (id == Id.MISSING) {
            Files.delete(leftover.resolve(PartitionMetadata.FILE_NAME));
        } else if (id == Id.UNREADABLE) {
            Files.writeString(leftover.resolve(PartitionMetadata.FILE_NAME), "?");
        }
        if (live != Live.NONE) {
            writeLog((home.equals(first) ? second : first).resolve("orders-0"), topicId, live.records);
        }
        if (place == Place.NOWHERE) {
            topics.remove("orders");
        }
        boolean isFuture = suffix.equals("future");
        boolean isReplica = isFuture
                && live == Live.NONE
                && place == Place.WITH_THE_LEFTOVER
                && id != Id.MISSING
                && id != Id.UNREADABLE;
        boolean stays = place == Place.NOWHERE ? isFuture : live.records < 2;

        try (TestNode node = new TestNode(topics, first, second)) {
            await().pollDelay(Duration.ZERO).until(() -> Files.notExists(leftover));

            if (isReplica) {
                assertThat(node.isServing("orders", 0)).isTrue();
                assertThat(Objects.requireNonNull(
                                        node.partitions.lookup("orders", 0).partition())
                                .logEndOffset())
                        .isEqualTo(2);
            }
            List<Path> strays = AsideFiles.list(home).stream()
                    .filter(path -> path.toString().endsWith("-stray"))
                    .toList();
            assertThat(strays).hasSize(stays && !isReplica ? 1 : 0);
            for (Path stray : strays) {
                assertThat(SegmentFiles.file(stray, 0, SegmentFiles.LOG)).hasBinaryContent(records);
                assertThat(PartitionMetadata.match(stray, topicId))
                        .as("Kafka reads it")
                        .isNotEqualTo(PartitionMetadata.Match.UNREADABLE);
            }
        }
    }

    private static byte[] writeLog(Path directory, Uuid topicId, int records) throws IOException {
        PartitionMetadata.write(Files.createDirectory(directory), topicId);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (long offset = 0; offset < records; offset++) {
            bytes.writeBytes(
                    Utils.toArray(MemoryRecords.withRecords(offset, Compression.NONE, 0, new SimpleRecord(new byte[1]))
                            .buffer()));
        }
        Files.write(SegmentFiles.file(directory, 0, SegmentFiles.LOG), bytes.toByteArray());
        return bytes.toByteArray();
    }
}
