package io.highwater.storage.dir;

import io.highwater.storage.system.FileRules;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code .kafka_cleanshutdown}: the logs of this directory were closed cleanly and need no recovery.
 *
 * @param brokerEpoch of the broker's last registration, sent to the controller at the next one; -1 if the file does not
 *     have it
 */
public record CleanShutdown(long brokerEpoch) {
    /** In a log directory. */
    public static final String FILE_NAME = ".kafka_cleanshutdown";

    private static final long UNKNOWN = -1;
    private static final Pattern BROKER_EPOCH = Pattern.compile("\"brokerEpoch\"\\s*:\\s*(-?\\d{1,18})\\b");

    /** Reads and deletes the file; null if there is none. */
    static @Nullable CleanShutdown take(Path directory) throws IOException {
        CleanShutdown found = read(directory);
        if (found != null) {
            FileRules.deleteIfExists(directory.resolve(FILE_NAME));
            DurableFiles.syncDirectory(directory);
        }
        return found;
    }

    /** Reads the file; null if there is none. */
    public static @Nullable CleanShutdown read(Path directory) throws IOException {
        Path file = directory.resolve(FILE_NAME);
        String text;
        try {
            text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        } catch (NoSuchFileException e) {
            return null;
        }
        Matcher epoch = BROKER_EPOCH.matcher(text);
        return new CleanShutdown(epoch.find() ? Long.parseLong(epoch.group(1)) : UNKNOWN);
    }

    void write(Path directory) throws IOException {
        DurableFiles.replace(directory.resolve(FILE_NAME), "{\"version\":0,\"brokerEpoch\":" + brokerEpoch + "}");
    }
}
