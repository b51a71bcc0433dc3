package io.highwater.benchmark.nodes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** An ext4 file system in a file, which can be frozen or slowed down. Needs root. */
public record LoopDisk(Workspace workspace, Path mountPoint) {
    /** The column of the completed writes in a device's statistics. */
    private static final int WRITES = 4;

    /** The workspace thaws and unmounts it at the latest. */
    static LoopDisk mount(Workspace workspace, Path mountPoint, boolean canBeSlow) throws Exception {
        LoopDisk disk = new LoopDisk(workspace, Files.createDirectory(mountPoint));
        String image = mountPoint + ".img";
        disk.run("truncate", "-s", "4G", image);
        disk.run("mkfs.ext4", "-q", "-E", "lazy_itable_init=0,lazy_journal_init=0", image);
        workspace.beforeClose(disk::release);
        if (!canBeSlow) {
            disk.run("mount", "-o", "loop", image, mountPoint.toString());
            return disk;
        }
        Path slowFile = Files.createFile(Path.of(mountPoint + ".fuse"));
        var unused = workspace.start(
                SlowFile.command(Path.of(image), slowFile, disk.slowFlag()), workspace.log("loop-disks"));
        Poll.until(slowFile + " to be mounted", () -> Files.size(slowFile) > 0);
        // Direct I/O passes on whole writes, not single pages.
        disk.run(
                "sh",
                "-c",
                "d=$(losetup -f --show --direct-io=on \"$0.fuse\") && mount $d \"$0\" && losetup -d $d",
                mountPoint.toString());
        return disk;
    }

    /** From now on each write takes {@link SlowFile#DELAY_MS}. Only for one that was mounted for this. */
    public void slowDown() throws IOException {
        Files.createFile(slowFlag());
    }

    public void speedUp() throws IOException {
        Files.deleteIfExists(slowFlag());
    }

    /** The writes that its device has completed so far. */
    public long writes() throws IOException {
        String device =
                Path.of(Files.getFileStore(mountPoint).name()).getFileName().toString();
        return Long.parseLong(
                Files.readString(Path.of("/sys/block", device, "stat")).trim().split(" +", -1)[WRITES]);
    }

    public void freeze() throws Exception {
        run("fsfreeze", "-f", mountPoint.toString());
    }

    public void thaw() throws Exception {
        run("fsfreeze", "-u", mountPoint.toString());
    }

    /** Does nothing if it is not mounted. No process can be killed while it waits for a frozen disk. */
    void release() {
        try {
            speedUp();
            new ProcessBuilder(
                            "sh",
                            "-c",
                            "mountpoint -q \"$0\" && { fsfreeze -u \"$0\"; umount -l \"$0\"; }; umount -l \"$0.fuse\"",
                            mountPoint.toString())
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .onExit()
                    .orTimeout(Poll.MAX_SECONDS, TimeUnit.SECONDS)
                    .join();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot unmount " + mountPoint, e);
        }
    }

    private Path slowFlag() {
        return Path.of(mountPoint + ".slow");
    }

    private void run(String... command) throws Exception {
        workspace.run(List.of(command), workspace.log("loop-disks"));
    }
}
