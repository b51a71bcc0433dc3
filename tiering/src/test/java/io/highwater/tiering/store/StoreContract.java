package io.highwater.tiering.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.types.Field;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the built-in store promises, with a directory as with a bucket. */
abstract class StoreContract {
    private static final Uuid TOPIC_ID = Uuid.fromString("b3JkZXJzLW9yZGVycy0wMQ");

    @TempDir
    Path temp;

    final BuiltInStorage storage = new BuiltInStorage();

    /** Of a store that is empty at the start of each test. */
    abstract Map<String, String> settings();

    /** All keys, also those of unfinished uploads. */
    abstract List<String> keys() throws Exception;

    @BeforeEach
    void configure() {
        storage.configure(settings());
    }

    @AfterEach
    void close() throws IOException {
        storage.close();
    }

    /** A key as messages have it. */
    String shown(String key) {
        return key;
    }

    @Test
    void aSegmentIsThreeObjectsInTheLayoutOfAivensPlugin() throws Exception {
        Segment segment = copied(100);

        assertThat(keys())
                .containsExactlyInAnyOrder(segment.key(".log"), segment.key(".indexes"), segment.key(".rsm-manifest"));
        assertThat(object(segment.key(".indexes"))).isEqualTo("offsetsnapshotepochsaborted");
        assertThat(object(segment.key(".rsm-manifest"))).isEqualTo("""
                {"version":"1","chunkIndex":{"type":"fixed","originalChunkSize":4194304,"originalFileSize":100,\
                "transformedChunkSize":4194304,"finalTransformedChunkSize":100},"segmentIndexes":{\
                "offset":{"position":0,"size":6},"timestamp":{"position":6,"size":0},\
                "producerSnapshot":{"position":6,"size":8},"transaction":{"position":20,"size":7},\
                "leaderEpoch":{"position":14,"size":6}},"compression":false,"remoteLogSegmentMetadata":{\
                "remoteLogSegmentId":{"topicIdPartition":{"topicId":"b3JkZXJzLW9yZGVycy0wMQ",\
                "topicPartition":{"topic":"orders","partition":3}},"id":"ID"},"startOffset":42,"endOffset":99,\
                "maxTimestampMs":1000,"brokerId":1,"eventTimestampMs":2000,"segmentLeaderEpochs":{"5":42},\
                "txnIdxEmpty":false}}\
                """.replace("\"ID\"", "\"" + segment.id() + "\""));
    }

    @Test
    void rangesIncludeTheirEndAndStopWithTheSegment() throws Exception {
        int size = 3 << 20;
        Segment segment = copied(size);

        assertThat(all(storage.fetchLogSegment(segment.metadata, 0))).isEqualTo(segment.log);
        assertThat(all(storage.fetchLogSegment(segment.metadata, 7, 7))).isEqualTo(segment.range(7, 8));
        assertThat(all(storage.fetchLogSegment(segment.metadata, 5, 1 << 20)))
                .isEqualTo(segment.range(5, (1 << 20) + 1));
        assertThat(all(storage.fetchLogSegment(segment.metadata, size - 9, size + 9)))
                .isEqualTo(segment.range(size - 9, size));
        assertThat(all(storage.fetchLogSegment(segment.metadata, size))).isEmpty();
        assertThatThrownBy(() -> storage.fetchLogSegment(segment.metadata, size + 1))
                .hasMessageContaining("which has " + size);
    }

    @Test
    void theListingHasWhatTheManifestsDescribeAndNamesWhatIsUnusable() throws Exception {
        Segment whole = copied(100);
        Segment damaged = copied(100);
        Segment misplaced = copied(100);
        replace(
                damaged.key(".rsm-manifest"),
                object(damaged.key(".rsm-manifest")).replace("endOffset", "end"));
        replace(misplaced.key(".rsm-manifest"), object(whole.key(".rsm-manifest")));
        Map<String, String> broker =
                new HashMap<>(Map.of("highwater.tiered.store", settings().get("address")));
        settings().forEach((name, value) -> broker.put("rsm.config." + name, value));
        List<String> unusable = new ArrayList<>();

        try (StoreListing listing = new StoreListing(broker, 1)) {
            assertThat(listing.segmentsOf(whole.metadata.topicIdPartition(), unusable::add))
                    .containsExactly(whole.metadata);
            assertThat(listing.segmentsOf(new TopicIdPartition(TOPIC_ID, 33, "orders"), unusable::add))
                    .isEmpty();
        }

        assertThat(unusable)
                .hasSize(2)
                .anyMatch(text -> text.contains("'endOffset' is missing"))
                .anyMatch(text -> text.contains("describes another segment"));
    }

    @Test
    void aBufferIsFilledUpToItsLimit() throws Exception {
        Segment segment = copied(3 << 20);
        ByteBuffer buffer = ByteBuffer.allocateDirect(2 << 20).limit(1_000_001);

        storage.read(segment.metadata, 7, buffer);

        assertThat(buffer).isEqualTo(ByteBuffer.wrap(segment.range(7, 1_000_008)));
    }

    @Test
    void eachIndexComesBack() throws Exception {
        Segment segment = copied(10);

        assertThat(index(segment, IndexType.OFFSET)).isEqualTo("offset");
        assertThat(index(segment, IndexType.TIMESTAMP)).isEmpty();
        assertThat(index(segment, IndexType.PRODUCER_SNAPSHOT)).isEqualTo("snapshot");
        assertThat(index(segment, IndexType.LEADER_EPOCH)).isEqualTo("epochs");
        assertThat(index(segment, IndexType.TRANSACTION)).isEqualTo("aborted");
    }

    @Test
    void aDamagedIndexIsRefusedOrLeftOutIfItOnlySavesTime() throws Exception {
        Segment segment = new Segment("orders", 10, true);
        RemoteLogSegmentMetadata finished = segment.metadata.createWithUpdates(new RemoteLogSegmentMetadataUpdate(
                segment.metadata.remoteLogSegmentId(),
                2000,
                storage.copyLogSegmentData(segment.metadata, segment.files),
                RemoteLogSegmentState.COPY_SEGMENT_FINISHED,
                1));

        replace(segment.key(".indexes"), "OffsetsnapshotepochsAborted");

        assertThat(all(storage.fetchIndex(finished, IndexType.OFFSET))).isEmpty();
        assertThat(all(storage.fetchIndex(finished, IndexType.LEADER_EPOCH)))
                .asString(UTF_8)
                .isEqualTo("epochs");
        assertThatThrownBy(() -> storage.fetchIndex(finished, IndexType.TRANSACTION))
                .isExactlyInstanceOf(RemoteStorageException.class)
                .hasMessageContaining(shown(segment.key(".indexes")) + " is damaged: its TRANSACTION index");
    }

    /** As Aiven's plug-in reads it. */
    @Test
    void theCustomMetadataIsOneUnknownTaggedField() throws Exception {
        Segment segment = new Segment("orders", 10, true);
        ByteBuffer custom = ByteBuffer.wrap(storage.copyLogSegmentData(segment.metadata, segment.files)
                .orElseThrow()
                .value());

        Map<Integer, Object> fields =
                TaggedFields.of(0, new Field("remote_size", Type.VARLONG)).read(custom);

        assertThat(fields).containsOnlyKeys(72);
        assertThat(custom.remaining()).isZero();
    }

    @Test
    void aSegmentWithoutAbortsHasNoTransactionIndex() throws Exception {
        Segment segment = new Segment("orders", 10, false);
        storage.copyLogSegmentData(segment.metadata, segment.files);

        assertThatThrownBy(() -> index(segment, IndexType.TRANSACTION))
                .isInstanceOf(RemoteResourceNotFoundException.class);
    }

    @ParameterizedTest
    @CsvSource({".indexes", ".rsm-manifest"})
    void aLostObjectDoesNotPassAsASegmentWithoutAborts(String suffix) throws Exception {
        Segment segment = copied(10);
        try (ObjectStore objects = ObjectStores.open(settings())) {
            objects.delete(segment.key(suffix));
        }

        assertThatThrownBy(() -> index(segment, IndexType.TRANSACTION))
                .isExactlyInstanceOf(RemoteStorageException.class)
                .hasMessageContaining(shown(segment.key(suffix)) + " does not exist");
    }

    @Test
    void theSameAttemptMayBeCopiedTwice() throws Exception {
        Segment segment = copied(1000);

        storage.copyLogSegmentData(segment.metadata, segment.files);

        assertThat(keys()).hasSize(3);
        assertThat(all(storage.fetchLogSegment(segment.metadata, 0))).isEqualTo(segment.log);
        assertThat(index(segment, IndexType.LEADER_EPOCH)).isEqualTo("epochs");
    }

    @Test
    void deletingTwiceRemovesOneSegment() throws Exception {
        Segment kept = copied(10);
        Segment deleted = copied(10);
        index(deleted, IndexType.OFFSET);

        storage.deleteLogSegmentData(deleted.metadata);
        storage.deleteLogSegmentData(deleted.metadata);

        assertThat(keys()).hasSize(3).allMatch(key -> key.startsWith(kept.key("")));
        assertThatThrownBy(() -> storage.fetchLogSegment(deleted.metadata, 0))
                .isInstanceOf(RemoteResourceNotFoundException.class);
    }

    @Test
    void deletingRemovesACopyThatDidNotFinish() throws Exception {
        Segment segment = new Segment("orders", 10, true);
        replace(segment.key(".log"), "0123456789");

        storage.deleteLogSegmentData(segment.metadata);

        assertThat(keys()).isEmpty();
    }

    @Test
    void aCutObjectIsAnError() throws Exception {
        Segment segment = copied(100);
        replace(segment.key(".log"), "0123456789");

        assertThatThrownBy(() -> all(storage.fetchLogSegment(segment.metadata, 0)))
                .hasMessageContaining(shown(segment.key(".log")) + " ends 90 bytes too early");
        assertThatThrownBy(() -> storage.read(segment.metadata, 0, ByteBuffer.allocate(100)))
                .hasMessageContainingAll(shown(segment.key(".log")), "ends 90 bytes too early");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "\"compression\":false | \"compression\":true | the segment is compressed",
                "\"compression\":false | \"encryption\":{\"aad\":\"\"} | the segment is encrypted",
                "\"version\":\"1\" | \"version\":\"2\" | no manifest of version 1",
                "\"size\":6 | \"size\":-6 | 'size' is missing or invalid",
                "false}} | false | is damaged"
            })
    void aManifestThatCannotBeUsedSaysWhy(String part, String replacement, String cause) throws Exception {
        Segment segment = copied(10);
        String key = segment.key(".rsm-manifest");
        replace(key, object(key).replace(part, replacement));

        assertThatThrownBy(() -> storage.fetchLogSegment(segment.metadata, 0))
                .isExactlyInstanceOf(RemoteStorageException.class)
                .hasMessageContainingAll(shown(key), cause);
    }

    @Test
    void theSizeOfAnIndexInAManifestIsNotAllocatedInAdvance() throws Exception {
        Segment segment = copied(10);
        String key = segment.key(".rsm-manifest");
        replace(key, object(key).replace("\"size\":6", "\"size\":" + Integer.MAX_VALUE));

        assertThatThrownBy(() -> index(segment, IndexType.OFFSET))
                .isExactlyInstanceOf(RemoteStorageException.class)
                .hasMessageContainingAll(shown(segment.key(".indexes")), "too early");
    }

    @Test
    void threadsCopyReadAndDeleteInOnePartition() throws Exception {
        List<Callable<Void>> tasks = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            tasks.add(() -> {
                Segment segment = copied(10_000);
                assertThat(all(storage.fetchLogSegment(segment.metadata, 0))).isEqualTo(segment.log);
                storage.deleteLogSegmentData(segment.metadata);
                return null;
            });
        }
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try {
            for (Future<Void> task : threads.invokeAll(tasks, 2, TimeUnit.MINUTES)) {
                task.get();
            }
        } finally {
            threads.shutdownNow();
        }

        assertThat(keys()).isEmpty();
    }

    Segment copied(int sizeBytes) throws Exception {
        Segment segment = new Segment("orders", sizeBytes, true);
        storage.copyLogSegmentData(segment.metadata, segment.files);
        return segment;
    }

    static byte[] all(InputStream stream) throws IOException {
        try (stream) {
            return stream.readAllBytes();
        }
    }

    private String index(Segment segment, IndexType type) throws Exception {
        return new String(all(storage.fetchIndex(segment.metadata, type)), UTF_8);
    }

    private String object(String key) throws IOException {
        try (ObjectStore objects = ObjectStores.open(settings())) {
            return new String(objects.getAll(key, 10_000), UTF_8);
        }
    }

    private void replace(String key, String content) throws IOException {
        try (ObjectStore objects = ObjectStores.open(settings())) {
            objects.put(key, content.getBytes(UTF_8));
        }
    }

    /** A local segment of random bytes, whose indexes hold their names. */
    final class Segment {
        final byte[] log;
        final RemoteLogSegmentMetadata metadata;
        final LogSegmentData files;

        Segment(String topic, int sizeBytes, boolean withAborts) throws IOException {
            log = new byte[sizeBytes];
            new Random(sizeBytes).nextBytes(log);
            RemoteLogSegmentId id = RemoteLogSegmentId.generateNew(new TopicIdPartition(TOPIC_ID, 3, topic));
            metadata = new RemoteLogSegmentMetadata(id, 42, 99, 1000, 1, 2000, sizeBytes, Map.of(5, 42L));
            Path folder = Files.createTempDirectory(temp, "segment");
            files = new LogSegmentData(
                    Files.write(folder.resolve("log"), log),
                    Files.writeString(folder.resolve("index"), "offset"),
                    Files.writeString(folder.resolve("timeindex"), ""),
                    withAborts
                            ? Optional.of(Files.writeString(folder.resolve("txnindex"), "aborted"))
                            : Optional.empty(),
                    Files.writeString(folder.resolve("snapshot"), "snapshot"),
                    ByteBuffer.wrap("epochs".getBytes(UTF_8)));
        }

        Uuid id() {
            return metadata.remoteLogSegmentId().id();
        }

        String key(String suffix) {
            return "orders-" + TOPIC_ID + "/3/00000000000000000042-" + id() + suffix;
        }

        byte[] range(int from, int toExclusive) {
            return Arrays.copyOfRange(log, from, toExclusive);
        }
    }
}
