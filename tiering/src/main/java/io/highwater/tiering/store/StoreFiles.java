package io.highwater.tiering.store;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * What a store in a directory does differently on Windows. Kafka loads this package as a plug-in, from this module's jar
 * alone, so it cannot use the rules of the module {@code storage}.
 */
final class StoreFiles {
    private static final boolean OF_WINDOWS =
            System.getProperty("os.name", "").startsWith("Windows") || Boolean.getBoolean("highwater.files.windows");

    private StoreFiles() {}

    /** Makes the entries of a directory durable. Windows cannot open a directory. */
    static void syncDirectory(Path directory) throws IOException {
        if (!OF_WINDOWS) {
            try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
    }

    /** The path that a {@code file:} address means, in which a slash may come before the letter of a drive. */
    static Path pathOfAddress(String text) {
        return Path.of(OF_WINDOWS ? text.replaceFirst("^/+(?=[A-Za-z]:)", "") : text);
    }
}
