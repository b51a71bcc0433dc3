package io.highwater.storage.system;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The translated messages of Linux's error numbers, from {@code strerror}. Linking it takes over 100 ms, so this class is
 * only loaded if the system translates. The JDK's own {@code strerror} is of no use: it ignores its argument.
 *
 * <p>Without native access, it provokes the two errors that a test is likely to meet, and does not know the others.
 */
final class LinuxMessages {
    private static final int ENOSPC = 28;
    private static final int ECONNREFUSED = 111;

    private static final @Nullable MethodHandle STRERROR = link();

    private LinuxMessages() {}

    static List<String> of(List<Integer> errorNumbers) {
        return errorNumbers.stream()
                .flatMap(number -> STRERROR == null ? provoke(number).stream() : Stream.of(call(STRERROR, number)))
                // If only LC_MESSAGES is set, each letter outside ASCII is a '?'. Without a word, it would fit any
                // error.
                .filter(message -> !message.contains("?") || message.matches(".*[a-z]{3}.*"))
                .toList();
    }

    @SuppressWarnings("restricted")
    private static @Nullable MethodHandle link() {
        if (!OperatingSystem.mayCallNativeCode()) {
            return null;
        }
        try {
            Linker linker = Linker.nativeLinker();
            return linker.downcallHandle(
                    linker.defaultLookup().findOrThrow("strerror"),
                    FunctionDescriptor.of(ValueLayout.ADDRESS, ValueLayout.JAVA_INT));
        } catch (IllegalCallerException | UnsupportedOperationException e) {
            LoggerFactory.getLogger(LinuxMessages.class)
                    .warn(
                            "Errors such as a failed disk are not recognized in this language; set LC_ALL=C.UTF-8: {}",
                            e.toString());
            return null;
        }
    }

    @SuppressWarnings("restricted")
    private static String call(MethodHandle strerror, int number) {
        try {
            MemorySegment text = (MemorySegment) strerror.invokeExact(number);
            // A segment decodes only the standard charsets, so Latin-1 carries the bytes.
            byte[] bytes = text.reinterpret(Integer.MAX_VALUE)
                    .getString(0, StandardCharsets.ISO_8859_1)
                    .getBytes(StandardCharsets.ISO_8859_1);
            return new String(
                    bytes, Charset.forName(System.getProperty("native.encoding", "UTF-8"), StandardCharsets.UTF_8));
        } catch (Throwable e) {
            throw new IllegalStateException("strerror(" + number + ") has failed", e);
        }
    }

    private static Optional<String> provoke(int number) {
        try {
            return switch (number) {
                case ENOSPC -> writeToFullDevice();
                case ECONNREFUSED -> connectToOwnClosedPort();
                default -> Optional.empty();
            };
        } catch (IOException anotherError) {
            return Optional.empty();
        }
    }

    private static Optional<String> writeToFullDevice() throws IOException {
        try (FileChannel full = FileChannel.open(Path.of("/dev/full"), StandardOpenOption.WRITE)) {
            try {
                FileBytes.write(full, ByteBuffer.allocate(1));
                return Optional.empty();
            } catch (IOException e) {
                return Optional.ofNullable(e.getMessage());
            }
        }
    }

    /** A socket that is bound and does not listen keeps its port from other programs. */
    private static Optional<String> connectToOwnClosedPort() throws IOException {
        try (SocketChannel closed = SocketChannel.open()) {
            closed.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            SocketChannel.open(closed.getLocalAddress()).close();
            return Optional.empty();
        } catch (ConnectException e) {
            return Optional.ofNullable(e.getMessage());
        }
    }
}
