package io.highwater.storage.log;

import static io.highwater.storage.log.LogFixture.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.storage.segment.LogSlice;
import io.highwater.storage.system.FileRules;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A truncation of committed records, as after an unclean election, while a response with them is on its way. */
@DisabledIf("hasRulesOfWindows")
class SentRecordsTest {
    private static final int COUNT = 4;
    private static final String OLD = "a".repeat(5_000);
    private static final String NEW = "b".repeat(5_000);

    @TempDir
    private Path directory;

    private LogFixture fixture;
    private PartitionLog log;

    private enum Response {
        IN_THE_KERNEL,
        IN_THE_KERNEL_BESIDE_A_READER,
        UNSENT_FILE_REGION,
        UNSENT_MAPPING
    }

    static boolean hasRulesOfWindows() {
        return FileRules.OF_WINDOWS;
    }

    @BeforeEach
    void fill() throws IOException {
        fixture = new LogFixture(directory);
        log = fixture.openClean();
        for (int i = 0; i < COUNT; i++) {
            fixture.append(log, 0, OLD);
        }
    }

    static Stream<Arguments> cases() {
        List<Arguments> all = new ArrayList<>();
        for (Response response : Response.values()) {
            for (int kept : List.of(0, 1, COUNT - 1)) {
                all.add(Arguments.of(response, kept, false));
                all.add(Arguments.of(response, kept, true));
            }
        }
        return all.stream();
    }

    @ParameterizedTest(name = "{0}, {1} records kept, crash: {2}")
    @MethodSource("cases")
    void theConsumerGetsWhatWasRead(Response response, int kept, boolean crashes) throws IOException {
        log.onHighWatermark(COUNT);
        LogSlice slice = serve();
        ByteBuffer read = ByteBuffer.wrap(Files.readAllBytes(firstFile()));
        ByteBuffer received = ByteBuffer.allocate(slice.sizeBytes());
        List<LogSlice> leases = new ArrayList<>();
        try (ServerSocketChannel server =
                        ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                SocketChannel consumer = SocketChannel.open(server.getLocalAddress());
                SocketChannel broker = server.accept()) {
            if (response == Response.UNSENT_FILE_REGION || response == Response.UNSENT_MAPPING) {
                leases.add(slice);
            } else {
                transfer(slice, broker);
                slice.release();
            }
            if (response == Response.IN_THE_KERNEL_BESIDE_A_READER) {
                leases.add(serve());
            }

            log.onHighWatermark(kept); // the new leader's may be lower
            log.truncateTo(kept, NOW);
            fixture.append(log, 1, NEW);

            if (response == Response.UNSENT_FILE_REGION) {
                transfer(slice, broker);
            } else if (response == Response.UNSENT_MAPPING) {
                broker.write(slice.view());
            }
            broker.shutdownOutput();
            while (received.hasRemaining() && consumer.read(received) > 0) {}
        }

        assertThat(received.flip().mismatch(read)).as("the first wrong byte").isEqualTo(-1);
        if (crashes) {
            log.abandon();
            log = fixture.openAfterCrash(0);
            leases.forEach(LogSlice::release);
        } else {
            leases.forEach(LogSlice::release);
            log.close();
            log = fixture.openClean();
        }
        assertThat(LogFixture.readAll(log, 0))
                .isEqualTo(IntStream.rangeClosed(0, kept)
                        .mapToObj(offset -> offset + "=" + (offset < kept ? OLD : NEW))
                        .toList());
        assertThat(log.damage().list()).isEmpty();
        log.close();
    }

    @Test
    void theUsualTruncationsCopyNothing() throws IOException {
        Object file = identityOfFirstFile();

        log.onHighWatermark(COUNT);
        log.truncateTo(3, NOW); // nobody has fetched since the start
        assertThat(identityOfFirstFile()).isEqualTo(file);

        fixture.append(log, 1, NEW);
        serve().release();
        log.truncateTo(3, NOW); // at the high watermark
        assertThat(identityOfFirstFile()).isEqualTo(file);
        log.close();
    }

    @Test
    void aCopyThatFailsDoesNotStopTheTruncation() throws IOException {
        log.onHighWatermark(COUNT);
        serve().release();
        Files.createDirectory(copy());

        log.truncateTo(1, NOW);

        assertThat(LogFixture.readAll(log, 0)).containsExactly("0=" + OLD);
        log.close();
    }

    @Test
    void aStartDeletesTheCopyThatACrashHasLeft() throws IOException {
        log.abandon();
        Files.copy(firstFile(), copy());

        log = fixture.openAfterCrash(0);

        assertThat(copy()).doesNotExist();
        assertThat(LogFixture.readAll(log, 0)).hasSize(COUNT);
        log.close();
    }

    private LogSlice serve() throws IOException {
        return log.inOneState(view -> {
            LogSlice slice = Objects.requireNonNull(view.serve(0, 1 << 20, COUNT, true));
            view.keepSlice();
            return slice;
        });
    }

    private static void transfer(LogSlice slice, SocketChannel to) throws IOException {
        assertThat(slice.channel().transferTo(slice.position(), slice.sizeBytes(), to))
                .isEqualTo(slice.sizeBytes());
    }

    private Object identityOfFirstFile() throws IOException {
        return Files.readAttributes(firstFile(), BasicFileAttributes.class).fileKey();
    }

    private Path firstFile() {
        return directory.resolve("00000000000000000000.log");
    }

    private Path copy() {
        return directory.resolve("00000000000000000000.log.copy.deleted");
    }
}
