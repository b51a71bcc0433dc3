package io.highwater.benchmark.nodes;

import io.highwater.harness.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The cgroup of one node, in version 1 or 2. It limits the node's memory, page cache included, and its own disk. */
public final class ControlGroup {
    private static final Path ROOT = Path.of("/sys/fs/cgroup");
    private static final Path MEMBERSHIPS = Path.of("/proc/self/cgroup");

    /** A group can only be removed after its processes have ended. */
    private static final String REMOVE = "for try in $(seq 600); do [ -d \"$0\" ] || exit 0;"
            + " rmdir \"$0\" 2>/dev/null || { kill -9 $(cat \"$0/cgroup.procs\") 2>/dev/null; sleep 0.1; }; done;"
            + " rmdir \"$0\"";

    private final Path root;
    private final Path memberships;
    private final Path directory;

    /** The numbers of the device that has limits now. */
    private @Nullable String limitedDevice;

    ControlGroup() throws IOException {
        this(ROOT, MEMBERSHIPS);
    }

    /** In version 1 it lies inside this process's group. Version 2 limits no group inside one that has processes. */
    ControlGroup(Path root, Path memberships) throws IOException {
        this.root = root;
        this.memberships = memberships;
        Path parent = isVersion1(root) ? groupOfThisProcess("memory") : root;
        directory = Files.createDirectory(parent.resolve("highwater-benchmark-" + UUID.randomUUID()));
    }

    /** Says why no such group can be made. */
    public static Optional<String> obstacle() throws IOException {
        return obstacle(System.getProperty("user.name"), ROOT);
    }

    static Optional<String> obstacle(String user, Path root) throws IOException {
        if (!user.equals("root")) {
            return Optional.of("only root can limit the memory and the disk of a node");
        }
        Path enabled = root.resolve("cgroup.subtree_control");
        boolean isVersion2 = Files.isWritable(enabled)
                && List.of(Files.readString(enabled).trim().split(" ", -1)).containsAll(List.of("memory", "io"));
        return isVersion2 || (isVersion1(root) && Files.isWritable(root.resolve("memory")))
                ? Optional.empty()
                : Optional.of(root + " needs writable cgroups: memory and blkio of version 1,"
                        + " or memory and io in cgroup.subtree_control of version 2");
    }

    /** The words before a command that run it in this group. */
    List<String> wrapper() {
        return List.of("sh", "-c", "echo $$ > \"$0/cgroup.procs\" && exec \"$@\"", directory.toString());
    }

    /** Swap is no way around it. */
    void limitMemory(int mebibytes) throws IOException {
        boolean isVersion1 = isVersion1(root);
        Files.writeString(directory.resolve(isVersion1 ? "memory.limit_in_bytes" : "memory.max"), bytes(mebibytes));
        Path swap = directory.resolve(isVersion1 ? "memory.swappiness" : "memory.swap.max");
        if (Files.exists(swap)) {
            Files.writeString(swap, "0");
        }
    }

    /**
     * With cgroup v1, the kernel's write-back counts for the root group, whoever wrote the pages. So the rules go to
     * the root group and to the one that the node inherits, and nothing but the node may use the device.
     *
     * @param device its major and minor number, with a colon between them
     */
    synchronized void limitDisk(String device, DiskLimits limits) throws IOException {
        limitedDevice = limits.equals(DiskLimits.NONE) ? null : device;
        String read = bytes(limits.readMiB());
        String write = bytes(limits.writeMiB());
        String operations = Integer.toString(limits.operations());
        if (!isVersion1(root)) {
            String rule = device + " rbps=" + read + " wbps=" + write + " riops=" + operations + " wiops=" + operations;
            Files.writeString(directory.resolve("io.max"), rule.replace("=0", "=max"));
            return;
        }
        Set<Path> groups = new LinkedHashSet<>(List.of(root.resolve("blkio"), groupOfThisProcess("blkio")));
        for (Path group : groups) {
            Files.writeString(group.resolve("blkio.throttle.read_bps_device"), device + " " + read);
            Files.writeString(group.resolve("blkio.throttle.write_bps_device"), device + " " + write);
            Files.writeString(group.resolve("blkio.throttle.read_iops_device"), device + " " + operations);
            Files.writeString(group.resolve("blkio.throttle.write_iops_device"), device + " " + operations);
        }
    }

    /** Kills its processes. Call it before the disk is unmounted, whose next user would get the limits. Repeatable. */
    synchronized void remove() {
        try {
            if (limitedDevice != null) {
                limitDisk(limitedDevice, DiskLimits.NONE);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            Shell.run(REMOVE, directory);
        }
    }

    /** A container sees its own group as the root, and not under the path that the kernel names. */
    private Path groupOfThisProcess(String controller) throws IOException {
        Path top = root.resolve(controller);
        try (Stream<String> lines = Files.lines(memberships)) {
            return lines.map(line -> line.split(":", 3))
                    .filter(fields -> fields[1].equals(controller))
                    .map(fields -> Path.of(top + fields[2]))
                    .filter(Files::isDirectory)
                    .findFirst()
                    .orElse(top);
        }
    }

    private static boolean isVersion1(Path root) {
        return Files.exists(root.resolve("memory/memory.limit_in_bytes"))
                && Files.exists(root.resolve("blkio/blkio.throttle.read_bps_device"));
    }

    private static String bytes(int mebibytes) {
        return Long.toString((long) mebibytes << 20);
    }
}
