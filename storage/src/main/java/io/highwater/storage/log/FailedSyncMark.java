package io.highwater.storage.log;

import io.highwater.storage.system.FileRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An empty file that tells the next process of a failed sync. It need not reach the disk: it only matters for as long as
 * the page cache lives.
 */
final class FailedSyncMark {
    private static final Logger log = LoggerFactory.getLogger(FailedSyncMark.class);
    private static final String FILE_NAME = ".highwater-failed-sync";

    private FailedSyncMark() {}

    static void set(Path directory) {
        try {
            Files.write(directory.resolve(FILE_NAME), new byte[0]);
        } catch (IOException e) {
            log.warn(
                    "Cannot note the failed sync in {}; mount its file system anew before the next start: {}",
                    directory,
                    e.toString());
        }
    }

    static boolean isAmong(Set<String> names) {
        return names.contains(FILE_NAME);
    }

    static void clear(Path directory) throws IOException {
        FileRules.deleteIfExists(directory.resolve(FILE_NAME));
    }
}
