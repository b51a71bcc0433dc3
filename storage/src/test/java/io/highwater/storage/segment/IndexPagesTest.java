package io.highwater.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.storage.system.OperatingSystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A store into a mapped page needs disk blocks for the whole page. The tests fill the unused part of the file with ones,
 * and so see how far zeros were written to get these blocks.
 */
@EnabledOnOs(OS.LINUX)
class IndexPagesTest {
    private static final int ENTRY_BYTES = 8;
    private static final int FILE_BYTES = 1 << 20;

    @TempDir
    private Path directory;

    @Test
    void theSizeOfPagesIsThatOfTheSystem() throws IOException {
        Process getconf = new ProcessBuilder("getconf", "PAGESIZE").start();

        assertThat(getconf.inputReader().readLine()).isEqualTo(String.valueOf(OperatingSystem.pageBytes()));
    }

    @ParameterizedTest
    @ValueSource(ints = {4 << 10, 16 << 10, 64 << 10})
    void aNewIndexReservesWholePages(int pageBytes) throws IOException {
        IndexFile index = new IndexFile(this::path, ENTRY_BYTES, new MappingArena(), pageBytes);
        index.create(FILE_BYTES);
        fillFrom(0);

        for (int entries = 1; entries * ENTRY_BYTES < FILE_BYTES / 2; entries *= 3) {
            index.reserve(entries);

            assertThat(endOfZeros(0)).isGreaterThanOrEqualTo(entries * ENTRY_BYTES);
            assertThat(endOfZeros(0) % pageBytes).isZero();
        }
        index.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {4 << 10, 16 << 10, 64 << 10})
    void aTrimmedIndexGetsTheRestOfItsLastPageBack(int pageBytes) throws IOException {
        Files.write(path(), ones(ENTRY_BYTES));
        IndexFile index = new IndexFile(this::path, ENTRY_BYTES, new MappingArena(), pageBytes);
        assertThat(index.entries()).isEqualTo(1);
        fillFrom(ENTRY_BYTES);

        index.extend(FILE_BYTES);

        assertThat(endOfZeros(ENTRY_BYTES)).isEqualTo(pageBytes);
        assertThat(index.bytes(0, 1).getLong(0)).isEqualTo(-1);
        index.close();
    }

    private void fillFrom(int position) throws IOException {
        try (FileChannel file = FileChannel.open(path(), StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(ones(FILE_BYTES - position)), position);
        }
    }

    private int endOfZeros(int from) throws IOException {
        return from
                + Arrays.mismatch(Files.readAllBytes(path()), from, FILE_BYTES, new byte[FILE_BYTES], from, FILE_BYTES);
    }

    private static byte[] ones(int count) {
        byte[] bytes = new byte[count];
        Arrays.fill(bytes, (byte) -1);
        return bytes;
    }

    private Path path() {
        return directory.resolve("00000000000000000000.index");
    }
}
