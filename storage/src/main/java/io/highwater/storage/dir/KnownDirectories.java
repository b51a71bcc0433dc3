package io.highwater.storage.dir;

import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log directories that a node with several has used, each with the mount point of its disk. By them a start tells a
 * disk that is not mounted from a new one. Kept beside the metadata log. Blocks on the disk.
 */
public final class KnownDirectories {
    public static final String FILE_NAME = ".highwater-log-dirs";

    private static final Logger LOG = LoggerFactory.getLogger(KnownDirectories.class);

    private final Path file;
    private final Properties mountPoints = new Properties();

    /** Reads the file. Without it, or if it is corrupt, no directory is known. */
    public KnownDirectories(Path metadataDirectory) {
        file = metadataDirectory.resolve(FILE_NAME);
        try (Reader reader = Files.newBufferedReader(file)) {
            mountPoints.load(reader);
        } catch (NoSuchFileException e) {
            LOG.debug("there is no {}", file);
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("{} cannot be read, so a missing log directory counts as a new one: {}", file, e.toString());
        }
    }

    /** Null if the directory has not been used. */
    public @Nullable String formerMountPoint(Path directory) {
        return mountPoints.getProperty(directory.toString());
    }

    /** Forgets all other directories. */
    public void update(Collection<Path> inUse, Collection<Path> offline) throws IOException {
        if (inUse.size() + offline.size() < 2) {
            Files.deleteIfExists(file);
            return;
        }
        Properties now = new Properties();
        for (Path directory : inUse) {
            now.setProperty(directory.toString(), mountPointOf(directory));
        }
        for (Path directory : offline) {
            String former = formerMountPoint(directory);
            if (former != null) {
                now.setProperty(directory.toString(), former);
            }
        }
        if (!now.equals(mountPoints)) {
            StringWriter text = new StringWriter();
            now.store(text, null);
            DurableFiles.replace(file, text.toString());
        }
    }

    /** The highest directory on the same device; the root on a system that does not tell devices. */
    public static String mountPointOf(Path existing) throws IOException {
        Path point = existing.toRealPath();
        boolean hasDevices = point.getFileSystem().supportedFileAttributeViews().contains("unix");
        for (Path parent = point.getParent(); parent != null; parent = parent.getParent()) {
            if (hasDevices && !Files.getAttribute(parent, "unix:dev").equals(Files.getAttribute(point, "unix:dev"))) {
                break;
            }
            point = parent;
        }
        return point.toString();
    }
}
