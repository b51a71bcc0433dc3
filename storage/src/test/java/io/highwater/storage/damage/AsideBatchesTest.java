package io.highwater.storage.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.storage.dir.AsideFiles;
import io.highwater.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AsideBatchesTest {
    private static final TopicIdPartition ORDERS = new TopicIdPartition(Uuid.randomUuid(), 0, "orders");
    private static final int BATCH_BYTES = batch(0, 0).sizeInBytes();

    @TempDir
    Path directory;

    private long nowMs;

    @Test
    void aReadGivesWholeBatchesFromTheOneWithTheOffset() throws IOException {
        keep(ORDERS, 11, batches(1, 10, 12, 14, 16));
        AsideBatches kept = AsideBatches.of(aside(), ORDERS);

        assertThat(read(kept, 13, 3 * BATCH_BYTES - 1)).containsExactly("12@1", "14@1");
        assertThat(read(kept, 16, 1)).containsExactly("16@1");
        assertThat(read(kept, 11, 1)).containsExactly("10@1");
        assertThat(read(kept, 9, 1000)).isEmpty();
        assertThat(read(kept, 18, 1000)).isEmpty();
    }

    @Test
    void theNewestFolderOfThePartitionAndTopicIdAnswers() throws IOException {
        keep(ORDERS, 0, batches(1, 0, 2, 4));
        keep(ORDERS, 2, batches(2, 2));
        keep(new TopicIdPartition(Uuid.randomUuid(), 0, "orders"), 0, batches(3, 0, 2, 4));
        keep(new TopicIdPartition(ORDERS.topicId(), 1, "orders"), 0, batches(4, 0, 2, 4));
        AsideBatches kept = AsideBatches.of(aside(), ORDERS);

        assertThat(read(kept, 2, 1000)).containsExactly("2@2");
        assertThat(read(kept, 4, 1000)).containsExactly("4@1");
    }

    @Test
    void aReadEndsBeforeDamageAndTheBatchesBehindItServeToo() throws IOException {
        ByteBuffer bytes = batches(1, 0, 2, 4, 6, 8, 74);
        keep(ORDERS, 0, bytes.put(2 * BATCH_BYTES - 3, (byte) 99));
        AsideBatches kept = AsideBatches.of(aside(), ORDERS);

        assertThat(read(kept, 0, 1000)).containsExactly("0@1");
        assertThat(read(kept, 2, 1000)).isEmpty();
        assertThat(read(kept, 4, 1000)).containsExactly("4@1", "6@1", "8@1");
        assertThat(read(kept, 74, 1000)).as("nothing confirms its offset").isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0, 0 4 8", "3, 0 4 8", "4, 4 8", "7, 4 8", "8, 8", "12, ''"})
    void aFileIsErasedWithItsLastRecord(long deletedBelow, String left) throws IOException {
        TopicIdPartition other = new TopicIdPartition(ORDERS.topicId(), 1, "orders");
        keep(other, 0, batches(1, 0));
        for (long offset = 0; offset < 12; offset += 4) {
            keep(ORDERS, offset, batches(1, offset, offset + 2));
        }
        AsideFiles aside = aside();

        AsideBatches.of(aside, ORDERS).eraseBelow(deletedBelow);

        List<String> found = new ArrayList<>();
        for (long offset = 0; offset < 12; offset += 4) {
            if (!read(AsideBatches.of(aside, ORDERS), offset, 1).isEmpty()) {
                found.add(Long.toString(offset));
            }
        }
        assertThat(String.join(" ", found)).isEqualTo(left);
        assertThat(aside.foldersOf(ORDERS)).hasSameSizeAs(found);
        assertThat(aside.foldersOf(other)).hasSize(1);
        assertThat(aside.sizeBytes()).isEqualTo((1L + 2L * found.size()) * BATCH_BYTES);
    }

    @Test
    void recordsWhoseOffsetsWereReusedAreNotErased() throws IOException {
        AsideFiles aside = aside();
        aside.keep(ORDERS, "an unclean election", new AsideFiles.Content() {
            @Override
            public boolean writeTo(Path folder, long maxBytes) throws IOException {
                Files.write(
                        SegmentFiles.file(folder, 0, SegmentFiles.LOG),
                        batches(1, 0).array());
                return true;
            }

            @Override
            public boolean isReplaced() {
                return true;
            }
        });

        AsideBatches.of(aside, ORDERS).eraseBelow(100);

        assertThat(read(AsideBatches.of(aside, ORDERS), 0, 1)).containsExactly("0@1");
    }

    private AsideFiles aside() {
        return new AsideFiles(directory, () -> new AsideFiles.Limits(1 << 20, 1_000), () -> nowMs++);
    }

    private void keep(TopicIdPartition partition, long baseOffset, ByteBuffer bytes) throws IOException {
        Path file =
                Files.write(SegmentFiles.file(directory, baseOffset, SegmentFiles.LOG), Utils.toArray(bytes.clear()));
        assertThat(aside().keep(partition, "a test", file)).exists();
    }

    private static List<String> read(AsideBatches kept, long offset, int maxBytes) throws IOException {
        List<String> found = new ArrayList<>();
        MemoryRecords.readableRecords(kept.read(offset, maxBytes, any -> true))
                .batches()
                .forEach(batch -> found.add(batch.baseOffset() + "@" + batch.partitionLeaderEpoch()));
        return found;
    }

    private static ByteBuffer batches(int epoch, long... offsets) {
        ByteBuffer all = ByteBuffer.allocate(offsets.length * BATCH_BYTES);
        Arrays.stream(offsets).forEach(offset -> all.put(batch(offset, epoch).buffer()));
        return all;
    }

    private static MemoryRecords batch(long offset, int epoch) {
        SimpleRecord record = new SimpleRecord(1, new byte[5]);
        return MemoryRecords.withRecords(offset, Compression.NONE, epoch, record, record);
    }
}
