package io.highwater.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VerifyCommandTest {
    @TempDir
    Path data;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    @Test
    void damageIsReportedAsJsonAndNoFileIsAdded() throws IOException {
        Path segment = Files.createDirectory(data.resolve("orders-0")).resolve("0".repeat(20) + ".log");
        Files.createFile(data.resolve("meta.properties"));
        Files.writeString(data.resolve("recovery-point-offset-checkpoint"), "0\n1\norders 0 1\n");
        byte[] bytes = Utils.toArray(MemoryRecords.withRecords(0, Compression.NONE, 0, new SimpleRecord(new byte[10]))
                .buffer());
        Files.write(segment, bytes);
        Files.writeString(segment.resolveSibling("leader-epoch-checkpoint"), "0\n1\n0 0\n");
        assertThat(run("verify", "--set", "log.dirs=" + data)).as(out::toString).isZero();
        bytes[bytes.length - 1] ^= 1;
        Files.write(segment, bytes);

        assertThat(run("verify", "--json", data.toString())).isEqualTo(1);

        assertThat(new JsonObject(out.toString(StandardCharsets.UTF_8))
                        .getJsonArray("findings")
                        .getJsonObject(0)
                        .getMap())
                .containsAllEntriesOf(Map.of(
                        "kind",
                        "DAMAGED",
                        "where",
                        data.resolve("orders-0").toString(),
                        "firstOffset",
                        0,
                        "endOffset",
                        1));
        assertThat(segment).hasBinaryContent(bytes);
        try (Stream<Path> files = Files.walk(data)) {
            assertThat(files.filter(Files::isRegularFile)).hasSize(4);
        }
    }

    @Test
    void theMetadataLogIsCheckedWhereverItIs() throws IOException {
        Path logs = Files.createDirectory(data.resolve("logs"));
        Path metadata = Files.createDirectories(data.resolve("metadata/__cluster_metadata-0"));
        Files.createFile(logs.resolve("meta.properties"));
        Files.createFile(metadata.resolveSibling("meta.properties"));
        String[] bySettings = {"verify", "--set", "log.dirs=" + logs, "--set", "metadata.log.dir=" + data + "/metadata"
        };
        assertThat(run(bySettings)).as(out::toString).isZero();
        Files.writeString(metadata.resolve("0".repeat(20) + "-" + "0".repeat(10) + ".checkpoint"), "no snapshot");

        assertThat(run(bySettings)).isEqualTo(1);
        assertThat(run("verify", data + "/metadata")).isEqualTo(1);
        assertThat(out.toString(StandardCharsets.UTF_8)).contains("DAMAGED " + metadata, "is bad from byte 0");
    }

    @Test
    void anotherDirectoryIsNotCalledWhole() {
        assertThat(run("verify", data.toString())).isEqualTo(3);
        assertThat(out.toString(StandardCharsets.UTF_8)).contains("not a log directory");
    }

    @ParameterizedTest
    @ValueSource(strings = {"verify data -c file", "verify --format", "version --json", "version data"})
    void wrongUsageIsRefused(String line) {
        assertThat(run(line.split(" ", -1))).isEqualTo(2);
    }

    private int run(String... words) {
        out.reset();
        return Commands.run(
                words,
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8));
    }
}
