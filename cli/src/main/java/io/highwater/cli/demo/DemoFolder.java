package io.highwater.cli.demo;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.cli.local.BackgroundNodes;
import io.highwater.cli.local.ClusterFolder;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;

/** The claim of one demo on its folder: a lock on the file with its pid, which ends with the process. */
public final class DemoFolder implements AutoCloseable {
    public static final String CLIENTS_LOG = "clients.log";

    /** Behind the pid, because Windows lets nobody read locked bytes. */
    private static final long LOCKED_BYTE = 1_000;

    private final Path path;
    private final RandomAccessFile mark;
    private final boolean isUsersFolder;

    private DemoFolder(Path path, RandomAccessFile mark, boolean isUsersFolder) {
        this.path = path;
        this.mark = mark;
        this.isUsersFolder = isUsersFolder;
    }

    /** Refuses a folder that has other data, or is in use. */
    public static void check(ClusterFolder folder, String typed) throws IOException {
        if (Files.isRegularFile(folder.demoMark())) {
            lock(folder).close();
            if (!new BackgroundNodes(folder).running().isEmpty()) {
                throw new StartRefusedException(
                        "nodes of an earlier demo still run: highwater cluster down --dir " + typed);
            }
        } else if (Files.exists(folder.path())) {
            String[] files = folder.path().toFile().list();
            if (files == null || files.length > 0) {
                throw new StartRefusedException(
                        folder.path() + " is neither an empty folder nor that of a demo: use another --dir");
            }
        }
    }

    /** Takes a folder that has passed the {@link #check}. */
    public static DemoFolder claim(ClusterFolder folder) {
        boolean isUsersFolder = Files.isDirectory(folder.path()) && !Files.exists(folder.demoMark());
        try {
            Files.createDirectories(folder.path());
            RandomAccessFile mark = lock(folder);
            mark.setLength(0);
            mark.writeBytes(ProcessHandle.current().pid() + "\n");
            return new DemoFolder(folder.path(), mark, isUsersFolder);
        } catch (IOException e) {
            throw new StartRefusedException(
                    "cannot use " + folder.path() + ": use another --dir (" + Reason.of(e) + ")", e);
        }
    }

    /** The folder itself stays if the user has made it, or has put files into it. */
    public void delete() throws IOException {
        ClusterFolder folder = ClusterFolder.read(path);
        folder.deleteWith(CLIENTS_LOG);
        close();
        Files.deleteIfExists(folder.demoMark());
        if (!isUsersFolder) {
            boolean unused = path.toFile().delete();
        }
    }

    @Override
    public void close() throws IOException {
        mark.close();
    }

    private static RandomAccessFile lock(ClusterFolder folder) throws IOException {
        RandomAccessFile mark = new RandomAccessFile(folder.demoMark().toFile(), "rw");
        if (mark.getChannel().tryLock(LOCKED_BYTE, 1, false) != null) {
            return mark;
        }
        try (mark) {
            throw new StartRefusedException("a demo already runs in " + folder.path() + " (pid " + mark.readLine()
                    + "): stop it, or use another --dir and --base-port");
        }
    }
}
