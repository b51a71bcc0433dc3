package io.highwater.storage.system;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FileBytesTest {
    private static final int SLICE = FileBytes.SLICE_BYTES;

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(ints = {1, SLICE - 1, SLICE, SLICE + 1, 3 * SLICE + 7})
    void whatIsWrittenIsReadBack(int size) throws IOException {
        byte[] bytes = new byte[size + 5];
        new Random(size).nextBytes(bytes);
        Path path = directory.resolve("file");
        ByteBuffer tooLarge = ByteBuffer.allocate(size + 10).position(2);

        try (FileChannel file = FileChannel.open(path, CREATE, READ, WRITE)) {
            FileBytes.write(file, ByteBuffer.wrap(bytes, 0, size));
            assertThat(FileBytes.write(file, ByteBuffer.wrap(bytes, 5, size), 5))
                    .isEqualTo(size);

            assertThat(FileBytes.read(file, tooLarge, 5)).isEqualTo(size);
            assertThat(FileBytes.read(file, tooLarge, size + 5)).isEqualTo(-1);
        }

        assertThat(tooLarge.limit()).isEqualTo(size + 10);
        assertThat(tooLarge.flip().position(2)).isEqualTo(ByteBuffer.wrap(bytes, 5, size));
        assertThat(FileBytes.readAll(path)).hasSize(size + 5).startsWith(Arrays.copyOf(bytes, Math.min(size, 5)));
    }

    @Test
    void aThreadKeepsNoLargeDirectBuffer() throws Exception {
        ByteBuffer large = ByteBuffer.allocate(32 << 20);
        Path path = directory.resolve("file");
        FutureTask<Long> grownBytes = new FutureTask<>(() -> {
            long before = directBytes();
            try (FileChannel file = FileChannel.open(path, CREATE, READ, WRITE)) {
                FileBytes.write(file, large.clear());
                FileBytes.write(file, large.clear(), 0);
                FileBytes.read(file, large.clear(), 0);
                FileBytes.readAll(path);
            }
            return directBytes() - before;
        });

        new Thread(grownBytes).start();

        assertThat(grownBytes.get()).isLessThan(large.capacity() / 2);
    }

    private static long directBytes() {
        return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .filter(pool -> pool.getName().equals("direct"))
                .mapToLong(BufferPoolMXBean::getMemoryUsed)
                .sum();
    }
}
