package io.highwater.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A real file system of its own, which can be full, hang or lose its power. Needs root on Linux. A command that fails
 * throws an {@link IllegalStateException} with its output.
 */
public final class Disk implements AutoCloseable {
    private static final String MOUNT = "mount -o loop \"$0.img\" \"$0\"";

    /** EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH: neither data nor the journal is written any more. */
    private static final String SHUT_DOWN =
            "perl -e 'open(D, \"<\", shift) && ioctl(D, 0x8004587D, $f = pack(\"I\", 2)) or die $!' \"$0\"";

    /** Thaws first, because no process that waits for a frozen disk can end. Unmounts lazily: files may be mapped. */
    private static final String GUARD = "trap '' HUP INT TERM; read line; fsfreeze -u \"$0\"; umount -l \"$0\"";

    /** The loop device goes away with the mount, or at once if that fails. */
    private static final String MOUNT_DIRECTLY =
            "d=$(losetup -f --show --direct-io=on \"$0.img\") && { mount $d \"$0\"; status=$?; losetup -d $d; exit $status; }";

    private final Path path;

    /** Unmounts the disk when its input ends, so also if this process is killed. */
    private final Process guard;

    private Disk(Path path, String mount) throws IOException {
        this.path = Files.createDirectories(path);
        guard = new ProcessBuilder("sh", "-c", GUARD, path.toString())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            Shell.run(mount, path);
        } catch (IllegalStateException e) {
            endGuard(); // a command after the mount may have failed
            throw e;
        }
    }

    /** A tmpfs. */
    public static Disk inMemory(Path path, long sizeBytes) throws IOException {
        return new Disk(path, "mount -t tmpfs -o size=" + sizeBytes + " tmpfs \"$0\"");
    }

    /** An empty ext4 in a file beside the path. The options are those of {@code mkfs.ext4}. */
    public static Disk ext4(Path path, int gibibytes, String options) throws IOException {
        format(path, gibibytes, options);
        return new Disk(path, MOUNT + " && rmdir \"$0/lost+found\" && sync -f \"$0\"");
    }

    private static void format(Path path, int gibibytes, String options) throws IOException {
        Path image = Path.of(Files.createDirectories(path) + ".img");
        Shell.run("truncate -s " + gibibytes + "G \"$0\" && mkfs.ext4 -q " + options + " \"$0\"", image);
    }

    /** Like {@link #ext4}, but the page cache does not keep its file, so what it reads comes from the real disk. */
    public static Disk uncached(Path path, int gibibytes, String options) throws IOException {
        format(path, gibibytes, options);
        return new Disk(path, MOUNT_DIRECTLY);
    }

    public Path path() {
        return path;
    }

    /** Blocks all writes, until {@link #thaw}. */
    public void freeze() {
        Shell.run("fsfreeze -f \"$0\"", path);
    }

    public void thaw() {
        Shell.run("fsfreeze -u \"$0\"", path);
    }

    /** Blocks all writes for so long. */
    public void hang(long ms) {
        Shell.run("fsfreeze -f \"$0\" && sleep " + ms + "e-3; fsfreeze -u \"$0\"", path);
    }

    /** Writes back all that is in the page cache, as the system does about every 30 s. */
    public void sync() {
        Shell.run("sync -f \"$0\"", path);
    }

    /** An {@link #ext4} writes a file back when it is closed, if it was truncated to zero. This ends that. */
    public void stopWriteBackOnClose() {
        Shell.run("mount -o remount,noauto_da_alloc \"$0\"", path);
    }

    /** Nothing more reaches the file of an {@link #ext4}. Needs perl. */
    public void cutPower() {
        Shell.run(SHUT_DOWN, path);
    }

    /** Mounts a copy: if another mount namespace still has the file, a new mount would get the dead file system. */
    public void restorePower() {
        Shell.run(
                "umount -l \"$0\" && cp --sparse=always \"$0.img\" \"$0.new\" && mv \"$0.new\" \"$0.img\" && " + MOUNT,
                path);
    }

    /** May be called again. */
    @Override
    public void close() {
        if (endGuard() != 0) {
            throw new IllegalStateException("cannot unmount " + path);
        }
    }

    private int endGuard() {
        try {
            guard.getOutputStream().close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Shell.awaitExitCode(guard);
    }
}
