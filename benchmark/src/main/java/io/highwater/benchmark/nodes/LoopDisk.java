package io.highwater.benchmark.nodes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** An ext4 file system in a file, which can be frozen. Needs root. */
public record LoopDisk(Workspace workspace, Path mountPoint) {
    /** The workspace thaws and unmounts it at the latest. */
    static LoopDisk mount(Workspace workspace, Path mountPoint) throws Exception {
        LoopDisk disk = new LoopDisk(workspace, Files.createDirectory(mountPoint));
        String image = mountPoint + ".img";
        disk.run("truncate", "-s", "4G", image);
        disk.run("mkfs.ext4", "-q", image);
        workspace.beforeClose(disk::release);
        disk.run("mount", "-o", "loop", image, mountPoint.toString());
        return disk;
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
            new ProcessBuilder(
                            "sh",
                            "-c",
                            "mountpoint -q \"$0\" && { fsfreeze -u \"$0\"; umount -l \"$0\"; }",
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

    private void run(String... command) throws Exception {
        workspace.run(List.of(command), workspace.log("loop-disks"));
    }
}
