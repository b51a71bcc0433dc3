package io.highwater.storage.log;

import io.highwater.storage.dir.AsideFiles;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The batches that a truncation is about to remove. Their copies are segment files, which Kafka's tools can read.
 *
 * @param log is not appended to meanwhile
 * @param fromOffset in the first batch
 */
public record LogTail(SharedLog log, long fromOffset) implements AsideFiles.Content {
    @Override
    public boolean writeTo(Path folder, long maxBytes) throws IOException {
        return log.copyFrom(fromOffset, folder, maxBytes);
    }
}
