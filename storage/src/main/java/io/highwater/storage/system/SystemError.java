package io.highwater.storage.system;

import java.io.IOException;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The errors of the operating system on which a decision depends. Java reports no error numbers, only the system's
 * message, which is in the user's language. So each kind has its numbers on Linux and on Windows, for which the system
 * gives that message. It also has English phrases: macOS does not translate, and the JDK and Netty word some messages
 * themselves.
 */
@SuppressWarnings("ImmutableEnumChecker") // the list is immutable
public enum SystemError {
    /** ENOSPC and EDQUOT. */
    DISK_FULL(List.of(28, 122), List.of(39, 112, 1295), "no space left", "quota exceeded", "disk full"),

    /** EIO. */
    INPUT_OUTPUT(List.of(5), List.of(23, 1117), "input/output error"),

    /** ENXIO, ENODEV, EROFS and EUCLEAN. */
    DEVICE_FAILED(
            List.of(6, 19, 30, 117),
            List.of(19, 21, 1167, 1393),
            "read-only file system",
            "no such device",
            "structure needs cleaning"),

    /** ENOMEM, ENFILE and EMFILE. */
    PROCESS_LIMIT(
            List.of(12, 23, 24),
            List.of(4, 8, 1450, 1455),
            "too many open files",
            "map failed",
            "cannot allocate memory"),

    /** What a network file system says while its server is away: EAGAIN, ENOTCONN, ETIMEDOUT, EHOSTDOWN and ESTALE. */
    FILE_SERVER_AWAY(
            List.of(11, 107, 110, 112, 116),
            List.of(53, 59, 64, 121),
            "temporarily unavailable",
            "not connected",
            "timed out",
            "host is down",
            "stale file handle",
            "stale nfs file handle"),

    /** Only on Windows: a program has opened, locked or mapped the file. */
    FILE_IN_USE(List.of(), List.of(32, 33, 1224), "being used by another process"),

    /** ECONNREFUSED. An unreachable network has the same exception. */
    CONNECTION_REFUSED(List.of(111), List.of(1225), "refused", "error(-111)");

    /** In lower case. */
    private final List<String> phrases;

    SystemError(List<Integer> ofLinux, List<Integer> ofWindows, String... english) {
        List<String> all = new ArrayList<>(List.of(english));
        all.addAll(OperatingSystem.messagesOf(ofLinux, ofWindows));
        phrases = all.stream()
                .filter(each -> !each.isBlank())
                .map(each -> each.toLowerCase(Locale.ROOT))
                .toList();
    }

    /** Reads the system's messages now. That opens files, which a process at its limit could not. */
    public static void load() {
        // The constants have done it.
    }

    /** Whether this error is the failure or one of its causes. */
    public boolean causes(@Nullable Throwable failure) {
        for (Throwable next = failure; next != null; next = next.getCause()) {
            boolean hasType =
                    this == CONNECTION_REFUSED ? next instanceof ConnectException : next instanceof IOException;
            String message = next.getMessage();
            if (hasType && message != null && phrases.stream().anyMatch(message.toLowerCase(Locale.ROOT)::contains)) {
                return true;
            }
        }
        return false;
    }
}
