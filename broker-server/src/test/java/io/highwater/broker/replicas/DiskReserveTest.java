package io.highwater.broker.replicas;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.storage.dir.AsideFiles;
import io.highwater.storage.dir.DiskSpace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DiskReserveTest {
    private static final long MIB = 1 << 20;

    @TempDir
    Path directory;

    private long freeBytes = 1_000 * MIB;
    private long totalBytes = 2_000 * MIB;
    private DiskReserve reserve;
    private AsideFiles aside;
    private Path file;

    @BeforeEach
    void create() throws IOException {
        aside = new AsideFiles(
                directory,
                () -> new AsideFiles.Limits(Long.MAX_VALUE, Long.MAX_VALUE),
                () -> 0,
                () -> new DiskSpace(free(), totalBytes));
        reserve = new DiskReserve(
                directory,
                new DiskReserve.Disk() {
                    @Override
                    public long freeBytes() throws IOException {
                        return free();
                    }

                    @Override
                    public long totalBytes() {
                        return totalBytes;
                    }
                },
                aside);
        file = directory.resolve(DiskReserve.FILE_NAME);
    }

    private long free() throws IOException {
        return freeBytes - AsideFiles.leftIn(directory).sizeBytes();
    }

    @ParameterizedTest(name = "at a start: {0}")
    @ValueSource(booleans = {false, true})
    void whatIsKeptAsideGoesBeforeRecordsAreRefused(boolean isStart) throws IOException {
        freeBytes = totalBytes;
        Path kept = aside.keep(new TopicIdPartition(Uuid.randomUuid(), 0, "orders"), "a test", (folder, maxBytes) -> {
            Files.write(folder.resolve("0.log"), new byte[10 << 20]);
            return true;
        });
        assertThat(DiskReserve.leftoverBytes(directory)).isEqualTo(10 * MIB);
        freeBytes = 10 * MIB;

        if (isStart) {
            create();
        } else {
            reserve.look();
        }

        assertThat(kept).doesNotExist();
        assertThat(reserve.isGivenUp()).isFalse();
    }

    @Test
    void onlyAFullDiskTellsWhatFillsIt() throws IOException {
        Path stray = Files.createDirectory(directory.resolve("orders-0.a1-stray"));
        Files.write(stray.resolve("0.log"), new byte[1 << 20]);
        freeBytes = 0;

        reserve.look();
        reserve.count();
        assertThat(reserve.contents()).anyMatch(part -> part.startsWith("1.0 MiB") && part.contains("-stray"));

        freeBytes = totalBytes;
        reserve.look();
        assertThat(reserve.contents()).isEmpty();
    }

    @Test
    void holdsBackRoomAndLetsRecordsThrough() throws IOException {
        reserve.look();

        assertThat(Files.size(file)).isEqualTo(DiskReserve.SIZE_BYTES);
        assertThat(reserve.isGivenUp()).isFalse();
    }

    @Test
    void holdsBackLessOfASmallDisk() throws IOException {
        totalBytes = 16 * MIB;
        create();

        reserve.look();

        assertThat(Files.size(file)).isEqualTo(2 * MIB);
        assertThat(reserve.isGivenUp()).isFalse();
    }

    @Test
    void aStartLeavesToOthersWhatAFullDiskHadGivenUp() throws IOException {
        reserve.look();
        reserve.giveUp();
        freeBytes = DiskReserve.SIZE_BYTES;

        create();

        assertThat(reserve.isGivenUp()).isTrue();
    }

    @Test
    void whatAKilledProcessHeldBackCountsAsRoom() throws IOException {
        reserve.look();
        freeBytes = DiskReserve.LEAST_FREE_BYTES;

        create();

        assertThat(reserve.isGivenUp()).isFalse();
    }

    @Test
    void aWriterThatMetTheEndOfTheDiskIsTheLast() throws IOException {
        reserve.look();

        reserve.giveUp();

        assertThat(file).doesNotExist();
        assertThat(reserve.isGivenUp()).isTrue();
    }

    @Test
    void aDiskThatOthersFillIsFullBeforeItsEnd() throws IOException {
        reserve.look();
        freeBytes = DiskReserve.LEAST_FREE_BYTES - 1;

        reserve.look();

        assertThat(file).doesNotExist();
        assertThat(reserve.isGivenUp()).isTrue();
    }

    @Test
    void takesRecordsAgainOnceThereIsMoreRoomThanItGaveUp() throws IOException {
        reserve.look();
        reserve.giveUp();
        freeBytes = DiskReserve.SIZE_BYTES + DiskReserve.ROOM_AGAIN_BYTES - 1;
        reserve.look();
        assertThat(reserve.isGivenUp()).isTrue();
        freeBytes++;

        reserve.look();

        assertThat(reserve.isGivenUp()).isFalse();
        assertThat(file).exists();
    }

    @Test
    void leavesNothingBehind() throws IOException {
        reserve.look();

        reserve.end();

        assertThat(directory).isEmptyDirectory();
    }
}
