package io.highwater.broker.replicas;

import io.highwater.storage.dir.DurableFiles;
import io.highwater.storage.system.FileRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Marks the directory of a replica that has begun empty in place of a lost one, until it is in sync. */
final class IncompleteCopy {
    private static final String FILE_NAME = ".highwater-incomplete";

    private IncompleteCopy() {}
    /** Creates the directory: the mark must be there before the topic id. */
    static void mark(Path replica) throws IOException {
        if (!Files.isDirectory(replica)) {
            Files.createDirectory(replica);
            DurableFiles.syncDirectory(replica.resolve(".."));
        }
        DurableFiles.replace(replica.resolve(FILE_NAME), "");
    }

    static boolean isMarked(Path replica) {
        return Files.exists(replica.resolve(FILE_NAME));
    }

    static void unmark(Path replica) throws IOException {
        if (FileRules.deleteIfExists(replica.resolve(FILE_NAME))) {
            DurableFiles.syncDirectory(replica);
        }
    }
}
