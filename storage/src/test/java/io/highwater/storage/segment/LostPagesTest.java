package io.highwater.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.SyncFailedException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One file plays the page cache, and a second one the disk. */
class LostPagesTest {
    private static final int MIB = UncachedFile.READ_BYTES;
    private static final int SIZE = 2 * MIB + 100;
    private static final long ROOM = Long.MAX_VALUE;

    @TempDir
    Path directory;

    private final byte[] data = new byte[SIZE];
    private Path cache;
    private Path disk;
    private FullDisk channel;
    private LogFile file;

    @BeforeEach
    void aFileThatIsOnTheDisk() throws IOException {
        new Random(1).nextBytes(data);
        cache = directory.resolve("cache");
        disk = Files.write(directory.resolve("disk"), data);
        channel = new FullDisk(
                FileChannel.open(cache, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE),
                ROOM);
        file = LogFile.over(() -> cache, channel, SIZE);
        file.append(ByteBuffer.wrap(data));
        file.setModifiedMs(1_000);
        channel.roomBytes = ROOM;
    }

    @AfterEach
    void close() throws IOException {
        file.close();
    }

    @Test
    void whatTheDiskHasIsNotWritten() throws IOException {
        new LostPages(file, path -> FileChannel.open(disk)).rewrite();

        assertThat(writtenBytes()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, MIB - 1, MIB, 2 * MIB, SIZE - 1})
    void onlyThePartThatTheDiskLacksIsWrittenAgain(int position) throws IOException {
        byte[] stored = data.clone();
        stored[position]++;
        Files.write(disk, stored);
        channel.onForce = () -> Files.write(disk, data);

        new LostPages(file, path -> FileChannel.open(disk)).rewrite();

        assertThat(writtenBytes()).isEqualTo(position < 2 * MIB ? MIB : 100);
        assertThat(cache).hasBinaryContent(data);
        assertThat(Files.getLastModifiedTime(cache)).isEqualTo(FileTime.fromMillis(1_000));
    }

    @Test
    void allIsWrittenAgainIfTheDiskCannotBeRead() throws IOException {
        new LostPages(file, path -> FileChannel.open(directory.resolve("none"))).rewrite();

        assertThat(writtenBytes()).isEqualTo(SIZE);
    }

    @Test
    void aDiskThatStillLacksThemFailsTheSync() throws IOException {
        Files.write(disk, Arrays.copyOf(data, SIZE - 1));

        assertThatThrownBy(new LostPages(file, path -> FileChannel.open(disk))::rewrite)
                .isInstanceOf(SyncFailedException.class)
                .hasMessageContaining("from byte " + 2 * MIB);
    }

    @ParameterizedTest
    @ValueSource(strings = {"No space left on device", "Input/output error", "Erreur inconnue"})
    void aFailedSyncIsOneWhateverItsText(String text) throws IOException {
        Files.write(disk, new byte[SIZE]);
        LostPages pages = new LostPages(file, path -> FileChannel.open(disk));
        channel.onForce = () -> {
            Files.write(disk, data);
            throw new IOException(text);
        };

        assertThatThrownBy(pages::rewrite)
                .isInstanceOf(SyncFailedException.class)
                .hasMessageContaining(text);
    }

    @Test
    void aReadOfTheRealDiskChangesNothingAndLeavesItsThreadAbleToWrite() throws IOException {
        new LostPages(file, UncachedFile::open).rewrite();
        file.append(ByteBuffer.allocate(2 * SIZE)); // makes Java free the buffers that it has kept for this thread
        file.truncate(SIZE, false);

        assertThat(cache).hasBinaryContent(data);
    }

    private long writtenBytes() {
        return ROOM - channel.roomBytes;
    }
}
