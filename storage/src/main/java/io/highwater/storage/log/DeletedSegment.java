package io.highwater.storage.log;

import io.highwater.storage.dir.AsideFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The batches of a segment that is about to be deleted. They are kept by a second name for the file, not by a copy. */
record DeletedSegment(Path file) implements AsideFiles.Content {
    @Override
    public boolean writeTo(Path folder, long maxBytes) throws IOException {
        if (Files.size(file) > maxBytes) {
            return false;
        }
        Files.createLink(folder.resolve(file.getFileName()), file);
        return true;
    }

    @Override
    public boolean isRoutine() {
        return true;
    }
}
