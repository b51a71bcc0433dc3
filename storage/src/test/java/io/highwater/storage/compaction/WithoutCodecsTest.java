package io.highwater.storage.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.storage.log.AppendOrigin;
import io.highwater.storage.log.TestLogSettings;
import io.highwater.storage.segment.SegmentFiles;
import io.highwater.storage.validation.BatchValidator;
import io.highwater.storage.validation.ValidationBudget;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Uses good batches in a class loader that finds no native libraries. */
class WithoutCodecsTest {
    /** With false, snappy has no version in Java, as in the older jars of a program that embeds a node. */
    private static final String SNAPPY_IN_JAVA = "org.xerial.snappy.purejava";

    private static URLClassLoader withoutCodecs;

    @TempDir
    Path directory;

    @BeforeAll
    static void hideTheLibraries() throws IOException {
        System.setProperty(SNAPPY_IN_JAVA, "false");
        List<URL> path = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            path.add(Path.of(entry).toUri().toURL());
        }
        withoutCodecs = new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()) {
            @Override
            public @Nullable URL findResource(String name) {
                return name.matches(".*\\.(so|dylib|dll)") ? null : super.findResource(name);
            }
        };
    }

    @AfterAll
    static void close() throws IOException {
        System.clearProperty(SNAPPY_IN_JAVA);
        withoutCodecs.close();
    }

    @ParameterizedTest
    @CsvSource({
        "produce, snappy, 2, UNKNOWN_SERVER_ERROR",
        "produce, zstd, 2, UNKNOWN_SERVER_ERROR",
        "recompress, snappy, 2, UNKNOWN_SERVER_ERROR",
        "recompress, zstd, 2, UNKNOWN_SERVER_ERROR",
        "compact, snappy, 2, CodecUnavailableException",
        "compact, zstd, 2, CodecUnavailableException",
        "search, snappy, 2, CodecUnavailableException",
        "search, zstd, 2, CodecUnavailableException",
        "recover, snappy, 1, CodecUnavailableException",
        "recover, snappy, 0, CodecUnavailableException"
    })
    void theNodeBlamesItselfAndKeepsTheRecords(String use, String codec, byte magic, String error) throws Exception {
        byte[] batch = store(codec, magic);

        assertThat(withoutCodecs(use, codec)).startsWith(error).contains("this node cannot load the codec " + codec);
        assertThat(segment(directory)).hasBinaryContent(batch);
    }

    @ParameterizedTest
    @CsvSource({"recover, snappy", "recover, zstd", "produce, lz4", "compact, lz4", "search, gzip"})
    void whatNeedsNoMissingCodecWorks(String use, String codec) throws Exception {
        store(codec, (byte) 2);

        assertThat(withoutCodecs(use, codec)).isEqualTo("NONE");
    }

    private byte[] store(String codec, byte magic) throws IOException {
        MemoryRecords records = MemoryRecords.withRecords(
                magic, Compression.of(codec).build(), TestLog.records(TestLog.NOW, "a", "1", "a", "2"));
        byte[] batch = Utils.toArray(records.buffer());
        Files.write(segment(directory), batch);
        return batch;
    }

    private static Path segment(Path directory) {
        return SegmentFiles.file(directory, 0, SegmentFiles.LOG);
    }

    private String withoutCodecs(String use, String codec) throws ReflectiveOperationException {
        return (String) withoutCodecs
                .loadClass(Uses.class.getName())
                .getMethod("outcome", String.class, String.class, Path.class)
                .invoke(null, use, codec, directory);
    }

    /** Runs in the other class loader. */
    public static final class Uses {
        private Uses() {}

        /** The name of the error, and its message. */
        public static String outcome(String use, String codec, Path directory) throws Exception {
            try {
                return switch (use) {
                    case "produce" ->
                        validate(
                                MemoryRecords.readableRecords(ByteBuffer.wrap(Files.readAllBytes(segment(directory)))),
                                "producer");
                    case "recompress" ->
                        validate(
                                MemoryRecords.withRecords(Compression.NONE, TestLog.records(TestLog.NOW, "a", "1")),
                                codec);
                    default -> read(use, directory);
                };
            } catch (RuntimeException e) {
                return e.getClass().getSimpleName() + ": " + e.getMessage();
            }
        }

        private static String validate(MemoryRecords records, String topicCodec) {
            var result = new BatchValidator()
                    .validate(
                            records,
                            TestLogSettings.of(Map.of("compression.type", topicCodec)),
                            AppendOrigin.COORDINATOR,
                            TestLog.NOW,
                            ValidationBudget.unbounded());
            return result.error() + (result.message() == null ? "" : ": " + result.message());
        }

        private static String read(String use, Path directory) throws Exception {
            TestLog log = new TestLog(directory);
            try {
                log.reopenAfterCrash();
                assertThat(log.log().logEndOffset()).isEqualTo(2);
                assertThat(log.log().damage().isEmpty()).isTrue();
                if (use.equals("search")) {
                    log.log()
                            .inOneState(view -> assertThat(view.offsetForTimestamp(TestLog.NOW))
                                    .isNotNull());
                } else if (use.equals("compact")) {
                    log.roll();
                    log.clean(0, TestLog.NOW);
                }
                return "NONE";
            } finally {
                log.log().abandon();
            }
        }
    }
}
