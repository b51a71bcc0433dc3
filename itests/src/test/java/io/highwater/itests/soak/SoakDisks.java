package io.highwater.itests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A file system for each node that can be frozen, with its logs, metadata and console. Needs root. For one thread. */
final class SoakDisks implements AutoCloseable {
    private static final boolean IS_WANTED = Boolean.getBoolean("highwater.soak.disks");

    private final List<Path> mounted = new ArrayList<>();

    /** Mounts nothing unless {@code highwater.soak.disks} is set, and says so if it cannot. */
    SoakDisks(Path directory) throws IOException {
        if (IS_WANTED && !System.getProperty("user.name").equals("root")) {
            System.out.println("No disk hangs in this run: only root can mount and freeze a file system.");
        } else if (IS_WANTED) {
            for (int id = 1; id <= SoakCluster.SIZE; id++) {
                Path node = Files.createDirectory(directory.resolve("node-" + id));
                run("truncate -s 8G \"$0.img\" && mkfs.ext4 -q \"$0.img\" && mount -o loop \"$0.img\" \"$0\"", node);
                mounted.add(node);
            }
        }
    }

    boolean canStall() {
        return !mounted.isEmpty();
    }

    /** Blocks all writes of a node for so long. The shell thaws it even if this process ends. */
    void hang(int nodeId, long ms) {
        run("fsfreeze -f \"$0\" && sleep " + ms + "e-3; fsfreeze -u \"$0\"", mounted.get(nodeId - 1));
    }

    /** For about so long, lets writes through only every 200 ms. */
    void slow(int nodeId, long ms) {
        for (long left = ms; left > 0; left -= 200) {
            hang(nodeId, 200);
        }
    }

    @Override
    public void close() {
        mounted.forEach(node -> run("umount -l \"$0\"", node));
    }

    /** Runs a shell script, in which {@code $0} is the path. */
    static void run(String script, Path node) {
        try {
            Process shell = new ProcessBuilder("sh", "-c", script, node.toString())
                    .redirectErrorStream(true)
                    .start();
            assertThat(shell.onExit().orTimeout(2, TimeUnit.MINUTES).join().exitValue())
                    .as("%s: %s", script, new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .isZero();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
