package io.highwater.broker.replicas;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.partition.Batches;
import io.highwater.broker.partition.FollowerSide;
import io.highwater.broker.partition.Partition;
import io.highwater.replication.EpochEnd;
import io.highwater.replication.LeaderAnswer;
import io.highwater.storage.compaction.CleanerSettings;
import io.highwater.storage.compaction.CleaningPace;
import io.highwater.storage.log.LogCopy;
import io.highwater.storage.producer.VerificationGuards;
import io.highwater.storage.validation.ValidationBudget;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
    void theActiveSegmentIsCopiedAtThePaceToo() throws IOException {
        copy.catchUp(bytes -> bytes);

        assertThat(contents(to)).containsKeys(FIRST, SECOND).hasSize(3);
        assertThat(copy.copiedTo()).isEqualTo(3);
        assertThat(copy.copiedBytes()).isEqualTo(partition.log().sizeBytes());
        assertThat(copy.missingBytes()).isZero();
    }

    @Test
    void ofASegmentThatHasGrownOnlyTheNewBytesAreCopied() throws IOException {
        node.configure("orders", Map.of("internal.segment.bytes", "100000"));
        copy.catchUp(bytes -> bytes);
        long before = partition.log().sizeBytes();
        append("d");
        List<Long> asked = new ArrayList<>();

        assertThat(copy.missingBytes()).isEqualTo(partition.log().sizeBytes() - before);
        copy.catchUp(bytes -> {
            asked.add(bytes);
            return bytes;
        });
        assertThat(asked).containsExactly(partition.log().sizeBytes() - before);
        append("e");
        complete();

        assertThat(partition.log().segmentVersions()).hasSize(3);
        assertThat(contents(to)).isEqualTo(contents(from));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSegmentThatIsTruncatedAndGrowsAgainIsCopiedAgain(boolean isDuringCopy) throws IOException {
        node.configure("orders", Map.of("internal.segment.bytes", "100000"));
        node.change(TestNode.view("orders", partition.topicId(), 0, 1, 1, 2, List.of(TestNode.ID, 2), Uuid.ZERO_UUID));
        fetch("d", "e", "f");
        copy.catchUp(bytes -> {
            if (isDuringCopy && copy.copiedTo() == 2 && partition.logEndOffset() == 6) {
                truncateTo(4);
            }
            return 1;
        });
        if (!isDuringCopy) {
            truncateTo(4);
        }
        assertThat(partition.logEndOffset()).isEqualTo(4);
        fetch("other", "records", "now");

        complete();

        assertThat(contents(to)).isEqualTo(contents(from));
    }

    private void truncateTo(long offset) {
        answer(new EpochEnd(1, offset), MemoryRecords.EMPTY);
    }

    private void fetch(String... values) {
        for (String value : values) {
            MemoryRecords records = Batches.of(node.clock.wallMs(), value);
            records.batches().forEach(batch -> {
                batch.setLastOffset(partition.logEndOffset());
                batch.setPartitionLeaderEpoch(1);
            });
            answer(null, records);
        }
    }

    private void answer(@Nullable EpochEnd diverging, MemoryRecords records) {
        FollowerSide follower = partition.followerSide();
        follower.onAnswer(Objects.requireNonNull(follower.next()), new LeaderAnswer(null, 3, 0, diverging), records)
                .await();
    }

    @Test
    void aCopyThatNeverEndsDoesNotOutgrowItsLog() throws IOException {
        for (int round = 1; round <= 3; round++) {
            copy.catchUp(bytes -> bytes);

            assertThat(contents(to)).hasSize(3);
            assertThat(copy.copiedBytes()).isEqualTo(partition.log().sizeBytes());
            append("d");
            deleteBelow(round);
        }
    }

    @Test
    void inTheEndTheCopyIsTheSame() throws IOException {
        copy.catchUp(bytes -> bytes);
        deleteBelow(1);
        append("written meanwhile");

        complete();

        assertThat(contents(to)).isEqualTo(contents(from));
    }

    @Test
    void aSegmentThatChangedAfterItWasCopiedIsCopiedAgain() throws Exception {
        copy.catchUp(bytes -> bytes);
        node.configure("orders", Map.of("cleanup.policy", "compact", "internal.segment.bytes", "100"));
        partition.cleaning().clean(new CleanerSettings(1 << 16, 0.9, 1 << 12, Long.MAX_VALUE), CleaningPace.FREE);

        complete();

        assertThat(contents(to)).isEqualTo(contents(from));
    }

    @Test
    void oneThatDidNotChangeIsNot() throws IOException {
        copy.catchUp(bytes -> bytes);
        Files.writeString(to.resolve(FIRST), "Z".repeat(FIRST.length()));

        complete();

        assertThat(to.resolve(FIRST)).hasContent("Z".repeat(FIRST.length()));
    }

    @Test
    void copyingEndsWhenItIsToldTo() throws IOException {
        copy.catchUp(bytes -> 0);

        assertThat(contents(to)).isEmpty();
    }

    @Test
    void segmentsMayBeDeletedDuringTheCopying() throws IOException {
        copy.catchUp(bytes -> {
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
