package io.highwater.broker.replicas;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.partition.Batches;
import io.highwater.broker.partition.Partition;
import io.highwater.storage.compaction.CleanerSettings;
import io.highwater.storage.compaction.CleaningPace;
import io.highwater.storage.producer.VerificationGuards;
import io.highwater.storage.validation.ValidationBudget;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogCopyTest {
    private static final String FIRST = "00000000000000000000.log";
    private static final String SECOND = "00000000000000000001.log";

    @TempDir
    Path base;

    private TestNode node;
    private Partition partition;
    private Path from;
    private Path to;
    private LogCopy copy;

    @BeforeEach
    void aLogOfThreeSegments() throws Exception {
        node = new TestNode(base.resolve("from"));
        node.configure("orders", Map.of("internal.segment.bytes", "100", "file.delete.delay.ms", "0"));
        node.create("orders", 1);
        partition = Objects.requireNonNull(node.partitions.lookup("orders", 0).partition());
        from = partition.log().directory();
        to = Files.createDirectory(base.resolve("to"));
        copy = new LogCopy(partition.log(), to);
        append("a", "b", "c");
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @Test
    void fullSegmentsAreCopiedFirst() throws IOException {
        copy.copyFull(bytes -> bytes);

        assertThat(contents(to)).containsOnlyKeys(FIRST, SECOND);
        assertThat(copy.copiedTo()).isEqualTo(2);
        assertThat(copy.copiedBytes()).isEqualTo(Files.size(from.resolve(FIRST)) + Files.size(from.resolve(SECOND)));
    }

    @Test
    void inTheEndTheCopyIsTheSame() throws IOException {
        copy.copyFull(bytes -> bytes);
        deleteBelow(1);
        append("written meanwhile");

        complete();

        assertThat(contents(to)).isEqualTo(contents(from));
    }

    @Test
    void aSegmentThatChangedAfterItWasCopiedIsCopiedAgain() throws Exception {
        copy.copyFull(bytes -> bytes);
        node.configure("orders", Map.of("cleanup.policy", "compact", "internal.segment.bytes", "100"));
        partition.cleaning().clean(new CleanerSettings(1 << 16, 0.9, 1 << 12, Long.MAX_VALUE), CleaningPace.FREE);

        complete();

        assertThat(contents(to)).isEqualTo(contents(from));
    }

    @Test
    void oneThatDidNotChangeIsNot() throws IOException {
        copy.copyFull(bytes -> bytes);
        Files.writeString(to.resolve(FIRST), "Z".repeat(FIRST.length()));

        complete();

        assertThat(to.resolve(FIRST)).hasContent("Z".repeat(FIRST.length()));
    }

    @Test
    void copyingEndsWhenItIsToldTo() throws IOException {
        copy.copyFull(bytes -> 0);

        assertThat(contents(to)).isEmpty();
    }

    @Test
    void segmentsMayBeDeletedDuringTheCopying() throws IOException {
        copy.copyFull(bytes -> {
            if (copy.copiedTo() == 1) {
                deleteBelow(2);
            }
            return bytes;
        });

        complete();

        assertThat(contents(to)).isEqualTo(contents(from)).doesNotContainKeys(FIRST, SECOND);
    }

    private void append(String... values) {
        for (String value : values) {
            partition
                    .leaderSide()
                    .produce(
                            Batches.of(node.clock.wallMs(), value),
                            VerificationGuards.NONE,
                            (short) 1,
                            0,
                            ValidationBudget.unbounded())
                    .await();
        }
    }

    private void deleteBelow(long offset) {
        partition.leaderSide().deleteRecords(offset, 1_000).await();
        partition.maintenance().retain();
    }

    private void complete() throws IOException {
        partition.stop(Errors.NOT_LEADER_OR_FOLLOWER);
        partition.maintenance().close();
        copy.complete();
    }

    private static Map<String, String> contents(Path directory) throws IOException {
        Map<String, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : (Iterable<Path>) files::iterator) {
                contents.put(file.getFileName().toString(), Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
        contents.keySet().removeIf(name -> name.endsWith(".deleted"));
        return contents;
    }
}
