package io.highwater.benchmark.nodes;

import io.highwater.harness.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** An ext4 file system in a file, which can be frozen. Needs root. */
public record LoopDisk(Disk disk) {
    private static final int GIBIBYTES = 4;

    /** Its file is sparse. */
    private static final int VOLUME_GIBIBYTES = 64;

    /** Linux's usual value. A loop device may get twenty times as much, which no small page cache holds. */
    private static final int READ_AHEAD_KIB = 128;

    /** The file system then writes nothing by itself. */
    private static final String OPTIONS = "-E lazy_itable_init=0,lazy_journal_init=0";

    /** The workspace thaws and unmounts it at the latest. */
    static LoopDisk mount(Workspace workspace, Path path) throws IOException {
        LoopDisk disk = new LoopDisk(Disk.ext4(path, GIBIBYTES, OPTIONS));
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
        disk.close();
    }
}
