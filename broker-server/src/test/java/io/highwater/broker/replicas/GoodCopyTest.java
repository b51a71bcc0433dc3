package io.highwater.broker.replicas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.partition.Batches;
import io.highwater.broker.partition.FollowerSide;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.recovery.PeerLog;
import io.highwater.controlplane.PartitionView;
import io.highwater.harness.InMemory;
import io.highwater.replication.EpochEnd;
import io.highwater.replication.LeaderAnswer;
import io.highwater.replication.recovery.ReplicaRecovery;
import io.highwater.storage.dir.AsideFiles;
import io.highwater.storage.dir.FileTree;
import io.highwater.storage.dir.PartitionMetadata;
import io.highwater.storage.log.LogTail;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A follower of broker 2 with three committed records gives none of them up without keeping it. */
class GoodCopyTest {
    private static final TopicPartition NAME = new TopicPartition("orders", 0);
    private static final Uuid LOST = PartitionView.LOST_DIRECTORY;
    private static final long RETENTION_MS = 60_000;
    private static final Map<String, String> SETTINGS = Map.of(
            "cleanup.policy",
            "compact",
            "delete.retention.ms",
            Long.toString(RETENTION_MS),
            "internal.segment.bytes",
            "150");

    @TempDir(factory = InMemory.class)
    Path data;

    private TestNode node;
    private Uuid topicId;
    private Uuid here;
    private Path old;
    private int epoch;

    @BeforeEach
    void follow() throws Exception {
        node = new TestNode(data);
        node.configure("orders", SETTINGS);
        topicId = node.create("orders", 1).id();
        here = node.directories().get(0).id();
        old = node.directories().get(0).replaced().pathOf(NAME);
        decide(2, List.of(1, 2), here);
        for (int offset = 0; offset < 3; offset++) {
            fetch(offset, offset + 1);
        }
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void aTruncationKeepsRecordsAsideIfOneIsCommitted(int offset) throws IOException {
        fetch(3, 3);

        answer(new LeaderAnswer(null, offset, 0, new EpochEnd(1, offset)), MemoryRecords.EMPTY);

        assertThat(hosted().logEndOffset()).isEqualTo(offset);
        assertThat(valuesAside())
                .isEqualTo(offset == 3 ? List.of() : List.of("0", "1", "2", "3").subList(offset, 4));
    }

    @Test
    void whatIsKeptEndsAtItsLimit(@TempDir Path folder) throws IOException {
        boolean isWhole = new LogTail(hosted().log(), 0).writeTo(folder, 100);

        assertThat(isWhole).isFalse();
        assertThat(folder.toFile().listFiles()).extracting(File::length).containsExactly(100L);
    }

    @Test
    void theOldLogReturnsIfOnlyThisReplicaIsEligibleAfterTheLeadersCrash() {
        copyAnew();
        decide(2, List.of(2), LOST);
        List<Integer> none = List.of();

        node.change(new PartitionView(
                "orders",
                topicId,
                0,
                -1,
                9,
                9,
                List.of(1, 2),
                none,
                List.of(1),
                List.of(2),
                none,
                none,
                List.of(LOST, Uuid.randomUuid()),
                false));
        node.awaitWork();

        assertThat(hosted().logEndOffset()).isEqualTo(3);
        assertThat(node.assigned).containsOnly(here);
    }

    @Test
    void whatIsKeptGoesWithItsTopic() throws IOException {
        answer(new LeaderAnswer(null, 0, 0, new EpochEnd(1, 0)), MemoryRecords.EMPTY);
        assertThat(valuesAside()).hasSize(3);

        node.delete("orders");

        await().until(() ->
                AsideFiles.list(data.resolve(AsideFiles.DIRECTORY_NAME)).isEmpty());
    }

    /** The first segment has the offsets 0 and 1. */
    @ParameterizedTest(name = "{0} leader, which starts at {1}")
    @CsvSource({"old,2,0", "old,10,0", "new,2,2", "new,10,3", "new but heard,2,0", "new but heard,10,0"})
    void onlyWhatANewLeaderLacksFromTheBeginningIsKept(String leader, long start, int kept) throws IOException {
        if (!leader.equals("old")) {
            decide(2, List.of(1, 2), here);
        }
        if (leader.equals("new but heard")) {
            answer(new LeaderAnswer(null, 3, 0, null), MemoryRecords.EMPTY);
        }
        FollowerSide follower = hosted().followerSide();

        if (start > hosted().logEndOffset()) {
            follower.onLeaderBounds(Objects.requireNonNull(follower.next()), start, 20)
                    .await();
        } else {
            answer(new LeaderAnswer(null, 3, start, null), MemoryRecords.EMPTY);
            if (kept == 0) { // what is to be kept does not wait for retention, which a restart could come before
                hosted().maintenance().retain();
            }
        }

        await().until(() -> Files.notExists(data.resolve("orders-0/" + "0".repeat(20) + ".log")));
        assertThat(hosted().logStartOffset()).isEqualTo(start);
        assertThat(valuesAside()).hasSize(kept);
    }

    @Test
    void anExpiredLogThatBeginsAgainAtTheLeadersStartIsInDoubt() {
        FollowerSide follower = hosted().followerSide();
        follower.onLeaderBounds(Objects.requireNonNull(follower.next()), 10, 20).await();
        assertThat(isInDoubt()).isFalse();

        follower.onLeaderBounds(Objects.requireNonNull(follower.next()), 5, 20).await();

        assertThat(hosted().logEndOffset()).isEqualTo(5);
        assertThat(isInDoubt()).isTrue();
    }

    @Test
    void nothingIsTruncatedIfItCannotBeKept() throws IOException {
        Partition partition = hosted();
        Files.createFile(data.resolve(AsideFiles.DIRECTORY_NAME));

        answer(new LeaderAnswer(null, 1, 0, new EpochEnd(1, 1)), MemoryRecords.EMPTY);

        assertThat(partition.highWatermark()).isEqualTo(3);
    }

    @Test
    void aReplicaHandsOverFirstAndKeepsItsOldLogUntilItIsInSync() throws IOException {
        copyAnew();
        assertThat(node.assigned).containsOnly(LOST);
        assertThat(old).doesNotExist();

        decide(2, List.of(2), LOST);
        decide(2, List.of(1, 2), LOST); // by a late fetch of the old log
        node.retryWithRoom();
        assertThat(hosted().logEndOffset()).isZero();
        assertThat(node.assigned).isEmpty();
        assertThat(valuesAside()).containsExactly("0", "1", "2");

        fetch(2, 3);
        node.retryWithRoom();
        assertThat(node.assigned).containsOnly(here);
        decide(2, List.of(1, 2), here);
        node.retryWithRoom();
        assertThat(old).doesNotExist();
    }

    @Test
    void theLogStaysIfTheOtherReplicaFailsDuringTheHandOver() {
        copyAnew();

        decide(-1, List.of(1), LOST);

        assertThat(hosted().logEndOffset()).isEqualTo(3);
        assertThat(node.assigned).containsOnly(here);
    }

    @ParameterizedTest
    @EnumSource(names = {"KAFKA_STORAGE_ERROR", "CORRUPT_MESSAGE", "NETWORK_EXCEPTION"})
    void theLogStaysUntilTheLeadersIsVerified(Errors answer) {
        node.peerRead = PeerLog.Read.refused(answer);

        copyAnew();

        assertThat(hosted().isGone()).isFalse();
        assertThat(node.assigned).isEmpty();
    }

    @Test
    void theOldLogReturnsIfTheCopyStopsAtDamageOfTheLeader() throws IOException {
        copyAnew();
        decide(2, List.of(2), LOST);
        fetch(0, 3);
        node.retryWithRoom();
        node.peerRead = PeerLog.Read.refused(Errors.KAFKA_STORAGE_ERROR);

        node.clock.advance(ReplicaRecovery.COPY_STALL_MS);
        node.retryWithRoom();

        assertThat(hosted().logEndOffset()).isEqualTo(3);
        assertThat(old).doesNotExist();
    }

    @Test
    void whatACopyHadFetchedIsKeptAsideWhenTheOldLogReturns() throws IOException {
        copyAnew();
        decide(2, List.of(2), LOST);
        fetch(0, 3);
        byte[] copied = Files.readAllBytes(data.resolve("orders-0/" + "0".repeat(20) + ".log"));

        decide(-1, List.of(1), LOST);
        node.retryWithRoom();

        assertThat(hosted().logEndOffset()).isEqualTo(3);
        List<Path> folders = AsideFiles.list(data.resolve(AsideFiles.DIRECTORY_NAME)).stream()
                .filter(folder -> folder.toString().endsWith("-orders-0"))
                .toList();
        assertThat(folders).hasSize(1);
        assertThat(folders.get(0).resolve("0".repeat(20) + ".log"))
                .isNotEmptyFile()
                .hasBinaryContent(copied);
    }

    @ParameterizedTest(name = "the note of its offsets is {0}")
    @ValueSource(strings = {"whole", "missing", "wrong"})
    void badBytesDoNotHideWhereTheOldLogEnds(String note) throws IOException {
        fetch(3, 4);
        copyAnew();
        decide(2, List.of(2), LOST);
        for (int offset = 0; offset < 3; offset++) {
            fetch(offset, 4);
        }
        Files.write(old.resolve("00000000000000000002.log"), new byte[20], StandardOpenOption.WRITE);
        Path file = old.resolve(".highwater-replaced");
        if (note.equals("missing")) {
            Files.deleteIfExists(file);
        } else if (note.equals("wrong") && Files.exists(file)) {
            Files.writeString(file, Files.readString(file).replace('4', '2'));
        }

        decide(-1, List.of(1), LOST);
        node.retryWithRoom();

        assertThat(hosted().logEndOffset()).isEqualTo(4);
        assertThat(data.resolve("orders-0/.highwater-replaced")).doesNotExist();
        assertThat(hosted().log().damage().gapsBelow())
                .as("without the note, all may have been compacted")
                .isGreaterThanOrEqualTo(note.equals("whole") ? 0 : 4);
    }

    @Test
    void anOldLogThatEndsBeforeItsCopyIsKeptAside() throws IOException {
        copyAnew();
        decide(2, List.of(2), LOST);
        fetch(3, 9);

        decide(-1, List.of(1), LOST);
        node.retryWithRoom();

        assertThat(hosted().logEndOffset()).isEqualTo(4);
        assertThat(old).doesNotExist();
        assertThat(valuesAside()).containsExactly("0", "1", "2");
    }

    @ParameterizedTest(name = "the copy ends with offset {0} of epoch {1}")
    @CsvSource({"1,1,true", "2,2,true", "2,1,false"})
    void anOldLogIsDeletedOnlyIfTheCopyHasItsEnd(long offset, int leaderEpoch, boolean isKept) throws IOException {
        copyAnew();
        decide(2, List.of(2), LOST);
        answer(
                new LeaderAnswer(null, offset + 1, 0, null),
                MemoryRecords.withRecords(offset, Compression.NONE, leaderEpoch, new SimpleRecord(new byte[1])));

        finishCopy();

        assertThat(old).doesNotExist();
        assertThat(valuesAside()).isEqualTo(isKept ? List.of("0", "1", "2") : List.of());
    }

    @Test
    void anOldLogThatEndsBeforeTheStartOfItsCopyIsNotKept() throws IOException {
        copyAnew();
        decide(2, List.of(2), LOST);
        FollowerSide follower = hosted().followerSide();
        follower.onLeaderBounds(Objects.requireNonNull(follower.next()), 10, 20).await();
        fetch(10, 11);

        finishCopy();

        assertThat(old).doesNotExist();
        assertThat(valuesAside()).isEmpty();
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs symbolic links")
    void anOldLogThatCannotBeKeptIsDeleted() throws IOException {
        copyAnew();
        decide(2, List.of(2), LOST);
        fetch(1, 2);
        Files.createSymbolicLink(old.resolve("00000000000000000009.log"), data.resolve("unreadable"));

        finishCopy();

        assertThat(old).doesNotExist();
        assertThat(node.failed).isEmpty();
    }

    @ParameterizedTest(name = "after a restart: {0}")
    @ValueSource(booleans = {false, true})
    void theOldLogReturnsWithItsOffsets(boolean restarts) throws Exception {
        node.close();
        Files.writeString(data.resolve("cleaner-offset-checkpoint"), "0\n1\norders 0 2\n");
        start();
        copyAnew();
        decide(2, List.of(2), LOST);
        if (restarts) {
            node.kill();
            start();
        }

        decide(-1, List.of(1), LOST);
        node.retryWithRoom();

        assertThat(hosted().highWatermark()).isEqualTo(3);
        assertThat(hosted().log().firstDirtyOffset()).isEqualTo(2);
    }

    @Test
    void theOldLogReturnsAlthoughNoCheckpointCanBeWritten() throws IOException {
        copyAnew();
        decide(2, List.of(2), LOST);
        Path obstacle = Files.createDirectories(data.resolve("recovery-point-offset-checkpoint.tmp/full"));

        decide(-1, List.of(1), LOST);
        node.retryWithRoom();

        assertThat(old).doesNotExist();
        assertThat(hosted().logEndOffset()).isEqualTo(3);
        FileTree.delete(Objects.requireNonNull(obstacle.getParent()));
    }

    @Test
    void theLogStaysIfTheControllerIsSilent() throws IOException {
        copyAnew();
        node.clock.advance(ReplicaRecovery.HAND_OVER_MAX_MS);
        await().until(() -> node.partitions.lookup("orders", 0).partition() != null);
        node.awaitWork();

        assertThat(hosted().isGone()).isFalse();
        assertThat(hosted().logEndOffset()).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void afterACrashTheOldLogReturnsIfTheLeaderIsLostForGood(boolean beforeTheNewLogExists) throws Exception {
        copyAnew();
        decide(2, List.of(2), LOST);
        fetch(0, 3);
        node.kill();
        if (beforeTheNewLogExists) {
            FileTree.delete(data.resolve("orders-0"));
        }
        start();
        decide(-1, List.of(2), LOST);
        node.retryWithRoom();
        assertThat(node.assigned).isEmpty();

        node.configure("orders", Map.of("unclean.leader.election.enable", "true"));
        node.retryWithRoom();

        assertThat(hosted().logEndOffset()).isEqualTo(3);
        assertThat(node.assigned).containsOnly(here);
    }

    @Test
    void aSecondAttemptKeepsTheFirstLog() throws IOException {
        copyAnew();
        decide(2, List.of(2), LOST);
        fetch(0, 3);
        copyAnew();

        assertThat(hosted().logEndOffset()).isZero();
        assertThat(valuesAside()).containsExactly("0", "1", "2");
    }

    @Test
    void theOldLogIsDeletedWithItsTopic() throws IOException {
        copyAnew();
        decide(2, List.of(2), LOST);

        node.delete("orders");
        node.retryWithRoom();

        assertThat(old).doesNotExist();
    }

    @ParameterizedTest(name = "restart {0}, away for {1} ms, next offset {2}")
    @CsvSource({"false, 60000, 4, true", "true, 60000, 4, true", "true, 59999, 4, false", "true, 60000, 3, false"})
    void onlyAGapAfterALongAbsenceCausesANewCopy(boolean restarts, long awayMs, long nextOffset, boolean copies)
            throws Exception {
        if (restarts) {
            node.close();
            start();
        }
        decide(2, List.of(2), here);
        node.clock.advance(awayMs);
        Partition partition = hosted();

        fetch(nextOffset, 9);

        assertThat(partition.logEndOffset()).isEqualTo(copies ? 3 : nextOffset + 1);
        assertThat(node.assigned.contains(LOST)).isEqualTo(copies);
    }

    @ParameterizedTest
    @ValueSource(ints = {9, 21, 30})
    void oneChangedByteOfTheTopicIdFileCostsNothing(int position) throws Exception {
        decide(2, List.of(2), here);
        byte[] bytes = Files.readAllBytes(data.resolve("orders-0/partition.metadata"));
        bytes[position] = (byte) (bytes[position] == 'B' ? 'C' : 'B');

        restartWithTopicIdFile(new String(bytes, StandardCharsets.UTF_8));

        assertThat(hosted().logEndOffset()).isEqualTo(3);
        assertThat(PartitionMetadata.readTopicId(data.resolve("orders-0"))).isEqualTo(topicId);
    }

    @Test
    void aLogOfAnUnknownTopicIsNotUsedIfAnotherReplicaLeads() throws Exception {
        decide(2, List.of(2), here);

        restartWithTopicIdFile("");

        assertThat(hosted().logEndOffset()).isZero();
        assertThat(data).isDirectoryContaining("glob:**-stray");
    }

    @Test
    void noEmptyLogLeadsInPlaceOfOneWithAnotherTopicId() throws Exception {
        decide(1, List.of(1, 2), here);

        restartWithTopicIdFile("version: 0\ntopic_id: " + Uuid.randomUuid());

        assertThat(node.isServing("orders", 0)).isFalse();
        assertThat(node.offline).singleElement().asString().contains("partition.metadata", "not " + topicId);
        assertThat(node.assigned).containsOnly(LOST);
        decide(2, List.of(2), LOST);
        assertThat(hosted().logEndOffset()).isZero();
    }

    @Test
    void anEmptyLogThatIsCreatedAfterACrashIsInDoubt() throws Exception {
        node.kill();
        PartitionMetadata.write(data.resolve("orders-0"), Uuid.randomUuid());

        start();

        assertThat(isInDoubt()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theDoubtAfterACrashEndsByCatchingUpAndNotByACleanStop(boolean catchesUp) throws Exception {
        node.kill();
        start();
        node.close();
        start();
        fetch(3, catchesUp ? 4 : 9);

        node.close();
        start();

        assertThat(isInDoubt()).isEqualTo(!catchesUp);
    }

    @ParameterizedTest
    @ValueSource(longs = {RETENTION_MS - 1, RETENTION_MS})
    void aLogOfKafkaWasAwaySinceItsLastAppend(long awayMs) throws Exception {
        decide(2, List.of(2), here);
        node.close();
        Files.delete(data.resolve(".highwater-caught-up"));
        Files.setLastModifiedTime(
                data.resolve("orders-0/00000000000000000002.log"), FileTime.fromMillis(node.clock.wallMs() - awayMs));
        start();

        fetch(4, 9);

        assertThat(node.assigned.contains(LOST)).isEqualTo(awayMs == RETENTION_MS);
    }

    private void restartWithTopicIdFile(String content) throws Exception {
        node.close();
        Files.writeString(data.resolve("orders-0/partition.metadata"), content);
        start();
    }

    private void start() throws Exception {
        node = new TestNode(node.topics(), Map.of("orders", SETTINGS), data);
        node.awaitWork();
    }

    /** After a long absence, the leader sends records behind a gap. */
    private void copyAnew() {
        node.clock.advance(300_000);
        fetch(7, 9);
    }

    private void finishCopy() throws IOException {
        decide(2, List.of(1, 2), LOST);
        decide(2, List.of(1, 2), here);
        node.retryWithRoom();
    }

    private boolean isInDoubt() {
        return node.partitions.recoveries().mayLackRecords(hosted());
    }

    private void decide(int leader, List<Integer> inSync, Uuid directory) {
        List<Integer> none = List.of();
        epoch++;
        node.assigned.clear();
        node.change(new PartitionView(
                "orders",
                topicId,
                0,
                leader,
                epoch,
                epoch,
                List.of(1, 2),
                inSync,
                none,
                none,
                none,
                none,
                List.of(directory, Uuid.randomUuid()),
                false));
        node.awaitWork();
    }

    private void fetch(long offset, long highWatermark) {
        byte[] value = Long.toString(offset).getBytes(StandardCharsets.UTF_8);
        answer(
                new LeaderAnswer(null, highWatermark, 0, null),
                MemoryRecords.withRecords(offset, Compression.NONE, 1, new SimpleRecord(value, value)));
    }

    private void answer(LeaderAnswer answer, MemoryRecords records) {
        FollowerSide follower = hosted().followerSide();
        follower.onAnswer(Objects.requireNonNull(follower.next()), answer, records)
                .await();
        node.awaitWork();
    }

    private Partition hosted() {
        return Objects.requireNonNull(node.partitions.lookup("orders", 0).partition());
    }

    private List<String> valuesAside() throws IOException {
        List<String> values = new ArrayList<>();
        try (Stream<Path> all = Files.walk(Files.createDirectories(data.resolve(AsideFiles.DIRECTORY_NAME)))) {
            for (Path file : all.filter(each -> each.toString().endsWith(".log"))
                    .sorted()
                    .toList()) {
                values.addAll(Batches.values(ByteBuffer.wrap(Files.readAllBytes(file))));
            }
        }
        return values;
    }
}
