package io.highwater.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.storage.damage.AsideBatches;
import io.highwater.storage.dir.AsideFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nothing is deleted for good on the word of a time index, or of a leader. */
class ConfirmedRetentionTest {
    private static final long NOW = LogFixture.NOW;
    private static final TopicIdPartition PARTITION = new TopicIdPartition(Uuid.randomUuid(), LogFixture.PARTITION);

    @TempDir
    Path directory;

    /** The newest records of the first segment are from NOW + 9, those of the active one from NOW + 39. */
    @ParameterizedTest(name = "segment {0}")
    @ValueSource(longs = {0, 60})
    void noChangeOfATimeIndexLetsASegmentExpireEarly(long base) throws IOException {
        long newestMs = NOW + base / 2 + 9;
        try (DamagedLog damaged = new DamagedLog(directory)) {
            damaged.fixture.with("retention.ms", 1_000);
            Path file = damaged.file(base, ".timeindex");
            byte[] whole = Files.readAllBytes(file);
            for (byte[] changed : changesOf(whole)) {
                damaged.restart(() -> Files.write(file, changed));

                retain(damaged.log, newestMs + 1_000);

                assertThat(damaged.log.logStartOffset()).isEqualTo(base);
            }
            damaged.restart(() -> Files.write(file, Arrays.copyOf(whole, 12)));
            retain(damaged.log, newestMs + 1_001);
            assertThat(damaged.log.logStartOffset()).isEqualTo(base + 20);
        }
    }

    @Test
    void aWrongTimeIndexIsReportedAndNotCopiedToTheRemoteStore() throws IOException {
        try (DamagedLog damaged = new DamagedLog(directory)) {
            Path file = damaged.file(20, ".timeindex");
            damaged.restart(() -> Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 12)));

            for (long base : List.of(0L, 20L)) {
                try (SegmentExport export =
                        Objects.requireNonNull(damaged.log.tiering().export(base))) {
                    assertThat(export.maxTimestampMs()).isEqualTo(NOW + base / 2 + 9);
                }
            }
            assertThat(damaged.failedReads).containsExactly(20L);
        }
    }

    @Test
    void onlyAConfirmedSegmentExpiresAndADamagedOneIsConfirmedToo() throws IOException {
        try (DamagedLog damaged = new DamagedLog(directory)) {
            damaged.fixture.with("retention.ms", 1_000);
            damaged.restart(() -> damaged.flip(18, 70, 1));

            assertThat(damaged.log.retain(NOW + 1_010, DamagedLog.END)).isZero();
            retain(damaged.log, NOW + 1_009);
            assertThat(damaged.log.logStartOffset()).isZero();
            retain(damaged.log, NOW + 1_010);
            assertThat(damaged.log.logStartOffset()).isEqualTo(20);
        }
    }

    /** Segments begin at 0, 20, 40 and 60, and all are beyond the local limit. */
    @ParameterizedTest
    @ValueSource(strings = {"local.retention.ms", "local.retention.bytes"})
    void localRetentionDeletesOnlyWholeSegmentsThatWereCopied(String limit) throws IOException {
        try (DamagedLog damaged = new DamagedLog(directory)) {
            damaged.fixture.with("remote.storage.enable", "true").with(limit, 1);
            damaged.restart(() -> {});
            PartitionLog log = damaged.log;
            retain(log, NOW + 1_000);
            assertThat(log.localStartOffset()).as("before the store is known").isZero();

            for (long copiedEnd = 0; copiedEnd <= 60; copiedEnd++) {
                log.onCopied(copiedEnd, log.epochs());
                retain(log, NOW + 1_000);

                assertThat(log.localStartOffset())
                        .as("copied up to %d", copiedEnd)
                        .isEqualTo(copiedEnd / 20 * 20);
            }
        }
    }

    /** The start rises to 60. Segments begin at 0, 20, 40 and 60. */
    @ParameterizedTest(name = "{0}, {1}")
    @CsvSource({
        "follows,retention.ms=-1,0 20 40",
        "restarts,retention.ms=-1,0 20 40",
        "follows,retention.ms=25,20 40",
        "restarts,retention.ms=25,20 40",
        "follows,retention.bytes=1000,40",
        "restarts,retention.bytes=1000,40",
        "follows,remote.storage.enable=true,40",
        "restarts,remote.storage.enable=true,40",
        "leads,retention.ms=-1,''",
        "leads and is opened again,retention.ms=-1,''"
    })
    void whatOnlyALeaderHasDeletedIsKeptAside(String how, String setting, String expected) throws IOException {
        AsideFiles aside = new AsideFiles(directory, () -> new AsideFiles.Limits(1 << 20, 1_000), () -> NOW);
        try (DamagedLog damaged = new DamagedLog(directory.resolve("orders-0"))) {
            damaged.fixture.aside = (cause, content) -> aside.keep(PARTITION, cause, content);
            damaged.fixture.with(setting.split("=", -1)[0], setting.split("=", -1)[1]);
            damaged.restart(() -> {});
            PartitionLog log = damaged.log;
            log.onCopied(40, log.epochs());

            switch (how) {
                case "leads" -> log.raiseLogStartOffset(60);
                case "leads and is opened again" -> {
                    log.raiseLogStartOffset(60);
                    damaged.fixture.runTasks();
                    log.close();
                    log = damaged.fixture.open(60, DamagedLog.END, true);
                    damaged.log = log;
                }
                case "follows" -> log.followLogStartOffset(60);
                default -> {
                    log.keepAsideBelow(60, NOW + 40);
                    log.truncateFullyAndStartAt(60, NOW + 40);
                }
            }
            retain(log, NOW + 40);
            damaged.fixture.runTasks();

            assertThat(damaged.file(40, ".log")).doesNotExist();
            StringJoiner kept = new StringJoiner(" ");
            for (long base = 0; base < DamagedLog.END; base += 20) {
                if (AsideBatches.of(aside, PARTITION)
                                .read(base, 100_000, any -> true)
                                .remaining()
                        == 10 * DamagedLog.BATCH_BYTES) {
                    kept.add(Long.toString(base));
                }
            }
            assertThat(kept).hasToString(expected);
        }
    }

    private static void retain(PartitionLog log, long nowMs) throws IOException {
        log.prepareRetention(nowMs);
        log.retain(nowMs, log.logEndOffset());
    }

    /** Each cut, each zeroed end, and each bit of the last entry. */
    private static List<byte[]> changesOf(byte[] whole) {
        List<byte[]> all = new ArrayList<>();
        for (int at = 0; at < whole.length; at += 4) {
            all.add(Arrays.copyOf(whole, at));
            all.add(Arrays.copyOf(Arrays.copyOf(whole, at), whole.length));
        }
        for (int bit = 0; bit < 12 * Byte.SIZE; bit++) {
            byte[] flipped = whole.clone();
            flipped[whole.length - 1 - bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
            all.add(flipped);
        }
        return all;
    }
}
