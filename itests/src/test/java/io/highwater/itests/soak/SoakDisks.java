package io.highwater.itests.soak;

import io.highwater.harness.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A file system for each node that can be frozen, with its logs, metadata and console. Needs root. For one thread. */
final class SoakDisks implements AutoCloseable {
    private static final boolean IS_WANTED = Boolean.getBoolean("highwater.soak.disks");

    private final List<Disk> mounted = new ArrayList<>();

    /** Mounts nothing unless {@code highwater.soak.disks} is set, and says so if it cannot. */
    SoakDisks(Path directory) throws IOException {
        if (IS_WANTED && !System.getProperty("user.name").equals("root")) {
            System.out.println("No disk hangs in this run: only root can mount and freeze a file system.");
        } else if (IS_WANTED) {
            for (int id = 1; id <= SoakCluster.SIZE; id++) {
                mounted.add(Disk.ext4(directory.resolve("node-" + id), 8, ""));
            }
        }
    }

    boolean canStall() {
        return !mounted.isEmpty();
    }

    /** Blocks all writes of a node for so long. */
    void hang(int nodeId, long ms) {
        mounted.get(nodeId - 1).hang(ms);
    }

    /** For about so long, lets writes through only every 200 ms. */
    void slow(int nodeId, long ms) {
        for (long left = ms; left > 0; left -= 200) {
            hang(nodeId, 200);
        }
    }

    @Override
    public void close() {
        mounted.forEach(Disk::close);
    }
}
