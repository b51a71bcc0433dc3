package io.highwater.controlplane.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.highwater.controlplane.NodeSettings;
import io.highwater.controlplane.Role;
import io.highwater.controlplane.TestNode;
import io.highwater.controlplane.quorum.QuorumInquiry.Leader;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.LeaderChangeMessage;
import org.apache.kafka.common.message.VotersRecord;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.internals.Crc32C;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.raft.ElectionState;
import org.apache.kafka.raft.Isolation;
import org.apache.kafka.raft.LogOffsetMetadata;
import org.apache.kafka.raft.RaftLog;
import org.apache.kafka.server.common.KRaftVersion;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.snapshot.RawSnapshotWriter;
import org.apache.kafka.snapshot.RecordsSnapshotWriter;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A metadata log of the library with three epochs, several segments and a snapshot, and every damage of its files. */
class MetadataLogRepairTest {
    private static final LogEnd END = new LogEnd(3, 12);
    private static final Optional<Leader> NO_LEADER = Optional.empty();

    @TempDir
    Path root;

    private Path directory;

    @BeforeEach
    void write() throws IOException {
        directory = root.resolve("__cluster_metadata-0");
        withLog(NO_LEADER, opened -> {
            RaftLog log = opened.log();
            for (int epoch = 1; epoch <= END.epoch(); epoch++) {
                appendEpoch(log, epoch);
            }
            log.updateHighWatermark(new LogOffsetMetadata(6));
            freeze(log.createNewSnapshot(new OffsetAndEpoch(6, 2)));
        });
        // The library makes a snapshot read-only, which stops all but root.
        assertThat(files(".checkpoint").get(0).toFile().setWritable(true)).isTrue();
        new QuorumStateFile(directory)
                .writeElectionState(
                        ElectionState.withUnknownLeader(END.epoch(), Set.of()), KRaftVersion.KRAFT_VERSION_1);
        assertThat(files(".log")).hasSizeGreaterThan(2);
        assertThat(damage()).isEmpty();
    }

    @Test
    @Tag("long")
    void eachFlippedBitOfASegmentIsFound() throws IOException {
        for (Path file : files(".log")) {
            byte[] good = Files.readAllBytes(file);
            for (int bit = 0; bit < good.length * Byte.SIZE; bit++) {
                byte[] bad = good.clone();
                bad[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
                Files.write(file, bad);
                assertThat(damage()).as("bit %d of %s", bit, file).isPresent();
            }
            Files.write(file, good);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {".log", ".checkpoint", "quorum-state"})
    void eachCutAndEachZeroedEndIsFound(String suffix) throws IOException {
        for (Path file : files(suffix)) {
            byte[] good = Files.readAllBytes(file);
            for (int size = 0; size < good.length; size++) {
                Files.write(file, Arrays.copyOf(good, size));
                assertThat(damage()).as("%s cut to %d", file, size).isPresent();
                byte[] zeroed = Arrays.copyOf(Arrays.copyOf(good, size), good.length);
                Files.write(file, zeroed);
                assertThat(damage().isPresent())
                        .as("%s zeroed from %d", file, size)
                        .isNotEqualTo(Arrays.equals(zeroed, good));
            }
            Files.write(file, good);
        }
    }

    @Test
    void aMissingFileIsFoundUnlessTheSnapshotHasItsRecords() throws IOException {
        List<Path> needed = new ArrayList<>(files(".log"));
        needed.remove(0);
        for (Path file : needed) {
            Path away = Files.move(file, root.resolve("away"));
            assertThat(damage()).as("without %s", file).isPresent();
            Files.move(away, file);
        }

        Files.delete(files(".log").get(0));
        assertThat(damage()).isEmpty();
        Files.delete(files(".checkpoint").get(0));
        assertThat(damage()).isPresent();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aWriteThatACrashHasInterruptedIsNoDamage(boolean knowsFlushedEnd) throws IOException {
        if (!knowsFlushedEnd) {
            Files.delete(directory.resolve(FlushedEnd.FILE));
        }
        Path last = files(".log").get(files(".log").size() - 1);
        Files.write(last, Arrays.copyOf(Files.readAllBytes(last), 65), StandardOpenOption.APPEND);

        withLog(
                NO_LEADER,
                opened -> assertThat(opened.log().endOffset().offset()).isEqualTo(END.offset()));
    }

    @ParameterizedTest(name = "{1} at byte {0}")
    @CsvSource({"22, 39", "57, -1", "60, 0", "61, -1"})
    void aLastBatchWithoutAReadableRecordIsNoEndOfASnapshot(int at, byte value) throws IOException {
        Path file = files(".checkpoint").get(0);
        ByteBuffer all = ByteBuffer.wrap(Files.readAllBytes(file));
        int start = MemoryRecords.readableRecords(all).firstBatchSize();
        ByteBuffer footer = all.slice(start, all.limit() - start).put(at, value);
        footer.putInt(17, (int) Crc32C.compute(footer, 21, footer.limit() - 21));
        Files.write(file, all.array());

        assertThat(damage().orElseThrow()).contains("the snapshot");
    }

    @Test
    void theLogIsCopiedBeforeItDropsRecordsThatMayBeCommitted() throws IOException {
        withLog(NO_LEADER, opened -> {
            opened.log().truncateTo(10);
            opened.log().truncateTo(8);
        });

        Path copy = directory.resolve("truncated/0000000003-00000000000000000012");
        assertThat(directory.resolve("truncated").toFile().list()).hasSize(1);
        assertThat(FlushedEnd.read(copy)).contains(END);
        assertThat(new MetadataLogCheck(copy).findDamage()).isEmpty();
    }

    @Test
    void onlyTheNewestCopiesStayAndNoneIsMadeOnceTheHighWatermarkIsKnown() throws IOException {
        for (int epoch = 4; epoch <= 7; epoch++) {
            int next = epoch;
            new QuorumStateFile(directory)
                    .writeElectionState(ElectionState.withUnknownLeader(next, Set.of()), KRaftVersion.KRAFT_VERSION_1);
            withLog(NO_LEADER, opened -> {
                appendEpoch(opened.log(), next);
                if (next == 7) {
                    opened.log().updateHighWatermark(new LogOffsetMetadata(END.offset()));
                }
                opened.log().truncateTo(END.offset());
            });
        }

        assertThat(directory.resolve("truncated").toFile().list())
                .containsExactlyInAnyOrder("0000000005-00000000000000000016", "0000000006-00000000000000000016");
    }

    @Test
    void aTruncationIsNoDamage() throws IOException {
        withLog(NO_LEADER, opened -> opened.log().truncateTo(8));

        assertThat(damage()).isEmpty();
        assertThat(FlushedEnd.read(directory)).contains(new LogEnd(2, 8));
    }

    @ParameterizedTest
    @CsvSource({"leader-epoch-checkpoint, 2 4, 2 5", "leader-epoch-checkpoint, 3 8, x", "partition.metadata, AQ, AA"})
    void aWrongDerivedFileIsWrittenAgain(String name, String good, String bad) throws IOException {
        Path file = directory.resolve(name);
        String before = Files.readString(file);
        assertThat(before).contains(good);
        Files.writeString(file, before.replace(good, bad));

        withLog(
                NO_LEADER,
                opened -> assertThat(opened.log().endOffsetForEpoch(1).offset()).isEqualTo(4));

        assertThat(file).hasContent(before);
    }

    @Test
    void withoutALeaderTheStartIsRefusedAndNothingChanges() throws IOException {
        Files.write(files(".log").get(1), new byte[0]);
        List<Path> before = files("");

        assertThatThrownBy(() -> withLog(NO_LEADER, opened -> {}))
                .hasMessageContainingAll("is damaged", "start the others", "docs/troubleshoot/metadata-log.md");

        assertThat(files("")).isEqualTo(before);
    }

    @Test
    void aSecondRepairKeepsWhatTheFirstHasPutAside() throws IOException {
        Path aside = Files.createDirectory(directory.resolve(MetadataLogRepair.ASIDE));
        Path segment = files(".log").get(0);
        byte[] records = Files.readAllBytes(segment);
        Path earlier = Files.writeString(aside.resolve(segment.getFileName()), "earlier");
        Files.write(files(".log").get(1), new byte[0]);

        withLog(Optional.of(new Leader(2, END.epoch(), 10)), opened -> {});

        assertThat(earlier).hasContent("earlier");
        assertThat(aside.resolve(segment.getFileName() + ".2")).hasBinaryContent(records);
    }

    @Test
    void aControllerThatCopiesItsLogAgainVotesAsBeforeAndDoesNotLead() throws IOException {
        Files.write(files(".log").get(1), new byte[0]);

        withLog(Optional.of(new Leader(2, END.epoch(), 10)), opened -> {
            appendEpoch(opened.log(), 1);
            assertThat(opened.mayVoteFor(new LogEnd(3, 11))).isFalse();
            assertThat(opened.mayVoteFor(END)).isTrue();
            assertThatThrownBy(() -> opened.log().initializeLeaderEpoch(4))
                    .hasMessageContaining("before it had copied");
        });

        assertThat(directory.resolve(MetadataLogRepair.ASIDE)).isDirectoryContaining("glob:**.log");
        List<Path> aside = files(directory.resolve(MetadataLogRepair.ASIDE), "");
        withLog(NO_LEADER, opened -> {
            assertThat(opened.log().endOffset().offset())
                    .as("after a stop in between")
                    .isEqualTo(4);
            assertThat(opened.mayVoteFor(new LogEnd(3, 11))).isFalse();
            for (int epoch = 2; epoch <= END.epoch(); epoch++) {
                appendEpoch(opened.log(), epoch);
            }
            opened.log().initializeLeaderEpoch(4);
        });
        assertThat(damage()).isEmpty();
        assertThat(files(directory.resolve(MetadataLogRepair.ASIDE), "")).isEqualTo(aside);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void anUnfinishedCopyGoesOnUnlessItsOnlyVoterWouldElectItself(int voters) throws IOException {
        Files.write(files(".log").get(1), new byte[0]);
        VotersRecord named = new VotersRecord()
                .setVoters(IntStream.rangeClosed(1, voters)
                        .mapToObj(id -> new VotersRecord.Voter().setVoterId(id))
                        .toList());

        withLog(
                Optional.of(new Leader(2, END.epoch(), 10)),
                opened -> opened.log()
                        .appendAsFollower(MemoryRecords.withVotersRecord(0, 0, 1, ByteBuffer.allocate(256), named), 1));

        assertThat(catchThrowable(() -> withLog(NO_LEADER, opened -> {})) == null)
                .isEqualTo(voters > 1);
    }

    @Test
    void aLogThatEndsEarlyBetweenTwoBatchesIsRefused() throws IOException {
        Files.delete(files(".log").get(files(".log").size() - 1));

        assertThatThrownBy(() -> withLog(NO_LEADER, opened -> {})).hasMessageContaining("but was flushed up to " + END);
    }

    @Test
    void aBrokerNeedsNoLeaderToPutItsDamagedLogAside() throws IOException {
        Files.write(files(".log").get(1), new byte[0]);

        new MetadataLogRepair(directory, false, true, () -> NO_LEADER).run();

        assertThat(files("")).containsExactly(directory.resolve(MetadataLogRepair.ASIDE));
    }

    @Test
    void anEpochWithoutARecordDoesNotCountAsFlushed() throws IOException {
        withLog(NO_LEADER, opened -> {
            opened.log().initializeLeaderEpoch(4);
            opened.log().initializeLeaderEpoch(5);
            opened.log().flush(true);
        });

        assertThat(FlushedEnd.read(directory)).contains(END);
    }

    @Test
    void anEpochWithoutARecordThatAnEarlierReleaseHasStoredIsNoDamage() throws IOException {
        withLog(NO_LEADER, opened -> opened.log().initializeLeaderEpoch(4));
        try (FlushedEnd flushed = new FlushedEnd(directory)) {
            flushed.write(new LogEnd(4, END.offset()));
        }

        withLog(NO_LEADER, opened -> {
            assertThat(opened.mayVoteFor(END)).isTrue();
            opened.log().initializeLeaderEpoch(5);
            opened.log().flush(true);
        });

        assertThat(FlushedEnd.read(directory)).contains(END);
    }

    @Test
    void anOldOrMissingQuorumStateIsNoDamage() throws IOException {
        QuorumStateFile state = new QuorumStateFile(directory);
        state.writeElectionState(ElectionState.withUnknownLeader(1, Set.of()), KRaftVersion.KRAFT_VERSION_1);
        assertThat(damage()).isEmpty();

        state.clear();
        assertThat(damage()).isEmpty();
    }

    @ParameterizedTest(name = "epoch {0} without {1}")
    @CsvSource({"5, quorum-state", "15, quorum-state", "15, .highwater-flushed"})
    void aWrongEpochOfTheLastElectionIsFound(byte epoch, String missing) throws IOException {
        withLog(NO_LEADER, opened -> {
            opened.log().appendAsFollower(election(END.offset(), 7), 7);
            opened.log().flush(false);
        });
        new QuorumStateFile(directory)
                .writeElectionState(ElectionState.withUnknownLeader(7, Set.of()), KRaftVersion.KRAFT_VERSION_1);
        Files.delete(directory.resolve(missing));
        Path last = files(".log").get(files(".log").size() - 1);
        byte[] bytes = Files.readAllBytes(last);
        bytes[bytes.length - election(0, 7).sizeInBytes() + 15] = epoch;
        Files.write(last, bytes);

        assertThat(damage().orElseThrow()).contains("has epoch " + epoch);
    }

    @ParameterizedTest
    @ValueSource(longs = {10, 12, 20})
    void aCrashBetweenTheLeadersSnapshotAndTheRemovalOfTheLogIsNoDamage(long offset) {
        withLog(NO_LEADER, opened -> freeze(opened.log().createNewSnapshotUnchecked(new OffsetAndEpoch(offset, 4))));

        withLog(
                NO_LEADER,
                opened -> assertThat(opened.log().endOffset().offset()).isEqualTo(offset));
        withLog(NO_LEADER, opened -> assertThat(opened.log().lastFetchedEpoch()).isEqualTo(4));
    }

    @Test
    void anIdleLeaderSyncsAFileBeforeItSaysThatThereIsNothingNew(@TempDir Path scratch) throws IOException {
        File flushed = directory.resolve(FlushedEnd.FILE).toFile();
        try (Recording syncs = new Recording()) {
            syncs.enable("jdk.FileForce").withoutThreshold();
            withLog(NO_LEADER, opened -> {
                opened.log().flush(false);
                assertThat(flushed.setLastModified(0)).isTrue();

                syncs.start();
                await().untilAsserted(() -> {
                    opened.log().read(END.offset(), Isolation.UNCOMMITTED, 1);
                    assertThat(flushed.lastModified()).isPositive();
                });
                syncs.stop();
            });
            syncs.dump(scratch.resolve("syncs.jfr"));
        }

        assertThat(RecordingFile.readAllEvents(scratch.resolve("syncs.jfr")))
                .anyMatch(sync -> flushed.getPath().equals(sync.getString("path")));
        assertThat(FlushedEnd.read(directory)).contains(END);
    }

    private static void freeze(Optional<RawSnapshotWriter> file) {
        try (var snapshot = new RecordsSnapshotWriter.Builder()
                .setRawSnapshotWriter(file.orElseThrow())
                .build(MetadataRecordSerde.INSTANCE)) {
            snapshot.freeze();
        }
    }

    private static MemoryRecords election(long offset, int epoch) {
        return MemoryRecords.withLeaderChangeMessage(
                offset, 0, epoch, ByteBuffer.allocate(256), new LeaderChangeMessage());
    }

    /** Four batches of one record. */
    private static void appendEpoch(RaftLog log, int epoch) {
        long offset = log.endOffset().offset();
        log.appendAsFollower(election(offset, epoch), epoch);
        for (int i = 1; i < 4; i++) {
            log.appendAsFollower(
                    MemoryRecords.withRecords(offset + i, Compression.NONE, epoch, new SimpleRecord(0, new byte[] {1})),
                    epoch);
        }
        log.flush(false);
    }

    private Optional<String> damage() throws IOException {
        return new MetadataLogCheck(directory).findDamage();
    }

    private void withLog(Optional<Leader> leader, Consumer<MetadataLog> use) {
        NodeSettings settings = NodeSettings.node(1, Role.CONTROLLER)
                .logDirectories(root)
                .controllerEndpoint(TestNode.endpoint("CONTROLLER", 9093))
                .build();
        StaticConfig config = new StaticConfig(Map.of("internal.metadata.log.segment.bytes", "230"));
        MetadataLog log = new MetadataLog(
                settings, directory, config, new MetadataLogRepair(directory, true, true, () -> leader));
        try {
            use.accept(log);
        } finally {
            log.close(() -> {});
        }
    }

    private List<Path> files(String suffix) throws IOException {
        return files(directory, suffix);
    }

    private static List<Path> files(Path folder, String suffix) throws IOException {
        try (Stream<Path> all = Files.list(folder)) {
            return all.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
        }
    }
}
