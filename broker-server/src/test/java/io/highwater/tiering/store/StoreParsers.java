package io.highwater.tiering.store;

import io.highwater.broker.fuzz.Input;
import io.highwater.broker.fuzz.Parser;
import io.highwater.tiering.read.RemoteParsers;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;

/** For fuzzing: what describes the built-in store and its objects. The store is a directory. */
public final class StoreParsers {
    private static final int PART_BYTES = 100;

    private final Path root;
    private final Path usageFile;
    private final DirectoryStore store;
    private final CustomMetadata checksums;
    private final Path manifest;
    private final byte[] goodManifest;

    /** Copies one segment. */
    public StoreParsers(Path scratch) throws Exception {
        root = scratch.resolve("store");
        usageFile = scratch.resolve("usage");
        store = new DirectoryStore(new DirectoryRoot(root, null, false));
        Path part = Files.write(scratch.resolve("part"), new byte[PART_BYTES]);
        LogSegmentData files = new LogSegmentData(part, part, part, Optional.of(part), part, ByteBuffer.allocate(4));
        checksums = new BuiltInStorage(store)
                .copyLogSegmentData(RemoteParsers.segment(PART_BYTES, Optional.empty()), files)
                .orElseThrow();
        try (Stream<Path> all = Files.walk(root)) {
            manifest = all.filter(file -> file.toString().endsWith(".rsm-manifest"))
                    .findFirst()
                    .orElseThrow();
        }
        goodManifest = Files.readAllBytes(manifest);
    }

    /** The address is only parsed: no store is opened. */
    public static Parser address() {
        List<Input> seeds = List.of(
                new Input(0, "file:///store/a"),
                new Input(0, "s3://bucket/prefix?region=local&endpoint=http://localhost:9000"));
        return Parser.of("StoreAddress", seeds, input -> StoreAddress.parse(input.text()) != null)
                .declaring(ConfigException.class);
    }

    public List<Parser> manifests() throws IOException {
        return List.of(manifest(), described(), checksums(), usage(), claim(), claimCount());
    }

    /** Odd variants are a segment without checksums, as another plug-in copies it. */
    private Parser manifest() {
        return Parser.of(
                        "SegmentManifest",
                        List.of(new Input(0, goodManifest), new Input(1, goodManifest)),
                        input -> read(input.bytes(), input.among(List.of(Optional.of(checksums), Optional.empty()))))
                .declaring(RemoteStorageException.class)
                .declaring(IOException.class)
                .allocating(2 << 20, 128);
    }

    /** As a rebuild of the index reads it. */
    private Parser described() {
        TopicIdPartition partition =
                RemoteParsers.segment(PART_BYTES, Optional.empty()).topicIdPartition();
        return Parser.of(
                        "the segment in a manifest",
                        List.of(new Input(0, goodManifest)),
                        input -> SegmentManifest.segmentIn(input.bytes(), partition, "it")
                                        .segmentSizeInBytes()
                                == PART_BYTES)
                .declaring(IOException.class)
                .allocating(2 << 20, 128);
    }

    private Parser claim() throws IOException {
        Path object = Files.createDirectories(root.resolve(".claims")).resolve("cluster.1.claim");
        return Parser.of("StoreClaim", List.of(new Input(0, "process 7 1000\n")), input -> {
                    Files.write(object, input.bytes());
                    return new StoreClaim(store, "cluster", 1, node -> "own", List.of()).look(0)
                            != StoreClaim.State.REFUSED;
                })
                .declaring(IOException.class);
    }

    private Parser claimCount() throws IOException {
        Path disk = Files.createDirectories(root.resolveSibling("disk"));
        Files.writeString(disk.resolve("meta.properties"), "");
        ClaimCounts counts = new ClaimCounts(List.of(disk));
        counts.write(new ClaimCounts.Count("key", 7));
        Path file = disk.resolve("tiered-store-claim");
        return Parser.of("ClaimCounts", List.of(new Input(0, Files.readAllBytes(file))), input -> {
            Files.write(file, input.bytes());
            return counts.read() != null;
        });
    }

    private Parser checksums() {
        return Parser.of(
                        "IndexChecksums",
                        List.of(new Input(0, checksums.value())),
                        input -> read(goodManifest, Optional.of(new CustomMetadata(input.bytes()))))
                .declaring(RemoteStorageException.class);
    }

    /** The store is there, so it must be usable whatever the file has. */
    private Parser usage() {
        return Parser.of("the file that says that a store was used", List.of(new Input(0, "/store\n")), input -> {
                    Files.write(usageFile, input.bytes());
                    new DirectoryRoot(root, usageFile, true).check();
                    return true;
                })
                .slow();
    }

    private boolean read(byte[] json, Optional<CustomMetadata> custom) throws IOException, RemoteStorageException {
        Files.write(manifest, json);
        BuiltInStorage storage = new BuiltInStorage(store);
        RemoteLogSegmentMetadata segment = RemoteParsers.segment(PART_BYTES, custom);
        for (IndexType type : IndexType.values()) {
            storage.fetchIndex(segment, type).close();
        }
        try (InputStream records = storage.fetchLogSegment(segment, 0)) {
            return records.readAllBytes().length == PART_BYTES;
        }
    }
}
