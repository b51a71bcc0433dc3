package io.highwater.benchmark.nodes;

import io.highwater.harness.Disk;
import io.highwater.harness.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** An ext4 file system in a file, which can be frozen or slowed down. Needs root. */
public record LoopDisk(Disk disk) {
    private static final int GIBIBYTES = 4;

    /** Its file is sparse. */
    private static final int VOLUME_GIBIBYTES = 64;

    /** Linux's usual value. A loop device may get twenty times as much, which no small page cache holds. */
    private static final int READ_AHEAD_KIB = 128;

    /** The file system then writes nothing by itself. */
    private static final String OPTIONS = "-E lazy_itable_init=0,lazy_journal_init=0";

    /** The column of the completed writes in a device's statistics. */
    private static final int WRITES = 4;

    /** The workspace thaws and unmounts it at the latest. */
    static LoopDisk mount(Workspace workspace, Path path, boolean canBeSlow) throws Exception {
        LoopDisk disk = new LoopDisk(canBeSlow ? slowDisk(workspace, path) : Disk.ext4(path, GIBIBYTES, OPTIONS));
        workspace.beforeClose(disk::release);
        return disk;
    }

    /** A large one, with no cache below it. */
    static LoopDisk mountVolume(Workspace workspace, Path path) throws IOException {
        LoopDisk disk = new LoopDisk(Disk.uncached(path, VOLUME_GIBIBYTES, OPTIONS + " -T largefile"));
        workspace.beforeClose(disk::release);
        Files.writeString(disk.deviceFile("queue/read_ahead_kb"), Integer.toString(READ_AHEAD_KIB));
        return disk;
    }

    private static Disk slowDisk(Workspace workspace, Path path) throws Exception {
        Path image = Disk.format(path, GIBIBYTES, OPTIONS);
        Path slowFile = Files.createFile(Path.of(path + ".fuse"));
        workspace.beforeClose(() -> unmountSlowFile(path));
        var unused = workspace.start(SlowFile.command(image, slowFile, slowFlag(path)), workspace.log("loop-disks"));
        Poll.until(slowFile + " to be mounted", () -> Files.size(slowFile) > 0);
        return Disk.throughFuse(path);
    }

    /** From now on each write takes {@link SlowFile#DELAY_MS}. Only for one that was mounted for this. */
    public void slowDown() throws IOException {
        Files.createFile(slowFlag(disk.path()));
    }

    public void speedUp() throws IOException {
        Files.deleteIfExists(slowFlag(disk.path()));
    }

    /** The writes that its device has completed so far. */
    public long writes() throws IOException {
        return Long.parseLong(Files.readString(deviceFile("stat")).trim().split(" +", -1)[WRITES]);
    }

    /** The major and the minor number, with a colon between them. */
    String deviceNumbers() throws IOException {
        return Files.readString(deviceFile("dev")).trim();
    }

    private Path deviceFile(String name) throws IOException {
        String device =
                Path.of(Files.getFileStore(disk.path()).name()).getFileName().toString();
        return Path.of("/sys/block", device, name);
    }

    public void freeze() {
        disk.freeze();
    }

    public void thaw() {
        disk.thaw();
    }

    /** May be called again. */
    void release() {
        try {
            speedUp();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        disk.close();
        unmountSlowFile(disk.path());
    }

    private static void unmountSlowFile(Path path) {
        Shell.run("umount -l \"$0.fuse\" || true", path);
    }

    private static Path slowFlag(Path path) {
        return Path.of(path + ".slow");
    }
}
