package io.highwater.storage.codec;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows which codecs work. Kafka's classes throw the same exception for a codec that cannot load as for bad bytes, so
 * each codec is tried here before its first use. The result holds for the whole JVM, as a native library does. Any
 * thread. Hot.
 *
 * <p>Without a codec, produce requests, searches by timestamp and pushes of client metrics that need it get
 * UNKNOWN_SERVER_ERROR, such logs are not compacted, and a coordinator does not load such state. A replica with such
 * batches in the formats before Kafka 0.11 is offline, a dead letter has only its headers, and {@code verify} reports
 * the log as unchecked. Without its native library, lz4 or snappy runs in Java, which is slower.
 */
public final class Codecs {
    private static final Logger LOG = LoggerFactory.getLogger(Codecs.class);

    /** For each codec that was tried: why it does not work, or nothing. */
    private static final Map<CompressionType, Optional<String>> TRIED = new ConcurrentHashMap<>();

    private Codecs() {}

    /**
     * Loads the codec if this is its first use.
     *
     * @throws CodecUnavailableException if it does not work
     */
    public static void require(CompressionType codec) {
        if (codec != CompressionType.NONE && !works(codec)) {
            throw new CodecUnavailableException(unavailable(codec) + "; its log has the cause");
        }
    }

    /** Loads the codec if this is its first use. */
    static boolean works(CompressionType codec) {
        Optional<String> problem = TRIED.get(codec);
        return (problem == null ? load(codec, List.of()) : problem).isEmpty();
    }

    /** Before the records of a batch are read. */
    public static void requireForRecords(RecordBatch batch) {
        CompressionType codec;
        try {
            codec = batch.compressionType();
        } catch (IllegalArgumentException noSuchCodec) {
            return; // the batch is bad, which its reader finds out
        }
        require(codec);
    }

    /** Whether the codec was tried, and does not work. Loads nothing. */
    public static boolean hasFailed(CompressionType codec) {
        return TRIED.getOrDefault(codec, Optional.empty()).isPresent();
    }

    /** A sentence for each codec that was tried, and does not work. Loads nothing. */
    public static List<String> failures() {
        return TRIED.values().stream().flatMap(Optional::stream).sorted().toList();
    }

    /**
     * For a start: loads all codecs now if there is a reason for doubt. Otherwise that waits for their first use,
     * because most nodes never need all of them.
     *
     * @param ownFolders where the node may write, in case the usual places do not work
     */
    public static void loadIfInDoubt(List<Path> ownFolders) {
        if (!areInstalled()
                && (NativeCodec.isAnyConfigured() || !LibraryFolders.isUsable(LibraryFolders.temporary()))) {
            loadAll(ownFolders);
        }
    }

    /** Whether system properties name the files of the native libraries, as in the image, so that none is unpacked. */
    public static boolean areInstalled() {
        String snappy = System.getProperty("org.xerial.snappy.lib.path");
        String zstd = System.getProperty("ZstdNativePath");
        return snappy != null
                && zstd != null
                && new File(snappy, System.mapLibraryName("snappyjava")).canRead()
                && new File(zstd).canRead();
    }

    /** Loads all codecs now, and logs each one that does not work. */
    public static void loadAll(List<Path> ownFolders) {
        for (CompressionType codec : CompressionType.values()) {
            var unused = load(codec, ownFolders);
        }
    }

    private static synchronized Optional<String> load(CompressionType codec, List<Path> ownFolders) {
        Optional<String> problem = TRIED.get(codec);
        if (problem == null) {
            problem = attempt(codec, ownFolders);
            problem.ifPresent(LOG::error);
            TRIED.put(codec, problem);
        }
        return problem;
    }

    private static Optional<String> attempt(CompressionType codec, List<Path> ownFolders) {
        try {
            for (NativeCodec library : NativeCodec.values()) {
                if (library.codec() == codec) {
                    library.load(ownFolders);
                }
            }
            try (OutputStream out = Compression.of(codec)
                    .build()
                    .wrapForOutput(new ByteBufferOutputStream(64), RecordBatch.MAGIC_VALUE_V2)) {
                out.write(0);
            }
            return Optional.empty();
        } catch (IOException | ReflectiveOperationException | RuntimeException | LinkageError e) {
            return Optional.of(explained(codec, e));
        }
    }

    private static String explained(CompressionType codec, Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        if (cause instanceof VirtualMachineError passing) {
            throw passing; // the next attempt may work
        }
        return unavailable(codec) + ": " + cause.toString().replaceAll("\\s+", " ")
                + ". Until a restart, requests that need it get UNKNOWN_SERVER_ERROR, and logs that have it are not"
                + " compacted. Its jar must be on the class path, and java.io.tmpdir (" + LibraryFolders.temporary()
                + ") should be writable and not noexec";
    }

    private static String unavailable(CompressionType codec) {
        return "this node cannot load the codec " + codec.name;
    }
}
