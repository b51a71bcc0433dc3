package io.highwater.itests.streams;

import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.highwater.harness.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** File systems in memory that can really be full. Skips the test unless it may mount them. For one thread. */
public final class SmallDisks implements AutoCloseable {
    private final List<Disk> mounted = new ArrayList<>();

    /** Creates the directory, and mounts an empty file system there. */
    public Path mount(Path directory, long sizeBytes) throws IOException {
        assumeTrue(
                System.getProperty("os.name").equals("Linux")
                        && System.getProperty("user.name").equals("root"),
                "only root on Linux can mount a tmpfs");
        try {
            mounted.add(Disk.inMemory(directory, sizeBytes));
        } catch (IllegalStateException e) {
            abort(e.getMessage()); // root in a container may lack the right
        }
        return directory;
    }

    @Override
    public void close() {
        mounted.forEach(Disk::close);
    }
}
