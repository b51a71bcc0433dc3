package io.highwater.controlplane.quorum;

import io.highwater.broker.fuzz.Input;
import io.highwater.broker.fuzz.Parser;
import io.highwater.broker.fuzz.SampleBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.LeaderChangeMessage;
import org.apache.kafka.common.message.SnapshotFooterRecord;
import org.apache.kafka.common.message.SnapshotHeaderRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.raft.ElectionState;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.KRaftVersion;

/** For fuzzing: the files of the metadata log, as a start checks them. */
public final class MetadataLogParsers {
    private static final String SEGMENT = "00000000000000000000.log";
    private static final String SNAPSHOT = "00000000000000000002-0000000001.checkpoint";
    private static final String QUORUM_STATE = "quorum-state";

    private MetadataLogParsers() {}

    /** Two elections, and a record between them. */
    public static byte[] segment() {
        return SampleBatches.joined(List.of(
                MemoryRecords.withLeaderChangeMessage(0, 0, 1, ByteBuffer.allocate(200), new LeaderChangeMessage()),
                topic(),
                MemoryRecords.withLeaderChangeMessage(2, 0, 2, ByteBuffer.allocate(200), new LeaderChangeMessage())));
    }

    public static Parser batches(Path directory) throws IOException {
        return oneOf("a segment or snapshot of the metadata log", List.of(SEGMENT, SNAPSHOT), directory);
    }

    public static Parser checkpoints(Path directory) throws IOException {
        return oneOf("a checkpoint of the metadata log", List.of(FlushedEnd.FILE, QUORUM_STATE), directory);
    }

    private static Parser oneOf(String name, List<String> files, Path directory) throws IOException {
        writeLog(directory);
        List<Input> seeds = List.of(
                new Input(0, Files.readAllBytes(directory.resolve(files.get(0)))),
                new Input(1, Files.readAllBytes(directory.resolve(files.get(1)))));
        return Parser.of(name, seeds, input -> {
                    Path file = directory.resolve(input.among(files));
                    Files.write(file, SampleBatches.mended(input));
                    try {
                        return new MetadataLogCheck(directory).findDamage().isEmpty();
                    } finally {
                        Files.write(file, input.among(seeds).bytes());
                    }
                })
                .allocating(1 << 20, 256);
    }

    private static void writeLog(Path directory) throws IOException {
        Files.write(directory.resolve(SEGMENT), segment());
        List<MemoryRecords> snapshot = List.of(
                MemoryRecords.withSnapshotHeaderRecord(0, 0, 1, ByteBuffer.allocate(200), new SnapshotHeaderRecord()),
                topic(),
                MemoryRecords.withSnapshotFooterRecord(2, 0, 1, ByteBuffer.allocate(200), new SnapshotFooterRecord()));
        Files.write(directory.resolve(SNAPSHOT), SampleBatches.joined(snapshot));
        try (FlushedEnd flushed = new FlushedEnd(directory)) {
            flushed.write(new LogEnd(1, 2));
        }
        new QuorumStateFile(directory)
                .writeElectionState(ElectionState.withUnknownLeader(2, Set.of(1)), KRaftVersion.KRAFT_VERSION_0);
    }

    private static MemoryRecords topic() {
        ApiMessageAndVersion topic = new ApiMessageAndVersion(new TopicRecord().setName("orders"), (short) 0);
        ObjectSerializationCache cache = new ObjectSerializationCache();
        ByteBuffer value = ByteBuffer.allocate(MetadataRecordSerde.INSTANCE.recordSize(topic, cache));
        MetadataRecordSerde.INSTANCE.write(topic, cache, new ByteBufferAccessor(value));
        return MemoryRecords.withRecords(1, Compression.NONE, 1, new SimpleRecord(0, value.array()));
    }
}
