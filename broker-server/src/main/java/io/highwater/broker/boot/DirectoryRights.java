package io.highwater.broker.boot;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds out whether this process can write a log directory, and if not, what the operator can do. Changes nothing. */
public final class DirectoryRights {
    private static final String ROOT = "0";

    private DirectoryRights() {}

    /** Throws a {@link StartRefusedException} for the first directory that cannot be written. */
    public static void require(Collection<Path> directories) {
        for (Path directory : directories) {
            finding(directory).ifPresent(finding -> {
                throw new StartRefusedException(finding);
            });
        }
    }

    static Optional<String> finding(Path directory) {
        String subject = "the log directory " + directory;
        if (!Files.exists(directory)) {
            Path parent = nearestExisting(directory);
            String missing = subject + " does not exist and cannot be created, because " + parent;
            if (!Files.isDirectory(parent)) {
                return Optional.of(missing + " is not a directory");
            }
            // No advice to change the parent, which may be / or /var/lib.
            String user = ownUser().orElseGet(() -> System.getProperty("user.name", ""));
            return Files.isWritable(parent)
                    ? Optional.empty()
                    : Optional.of(missing + " is not writable: create the log directory for the user " + user);
        }
        if (!Files.isDirectory(directory)) {
            return Optional.of(subject + " is not a directory");
        }
        // A directory that a group may write can still have the files of another user.
        return cause(directory, directory)
                .map(cause -> subject + " is not writable" + cause)
                .or(() -> Stream.of(".lock", "__cluster_metadata-0")
                        .filter(name -> Files.exists(directory.resolve(name)))
                        .flatMap(name -> cause(directory.resolve(name), directory)
                                .map(cause -> name + " in " + subject + " is not writable" + cause)
                                .stream())
                        .findFirst());
    }

    static Path nearestExisting(Path directory) {
        Path parent = directory.getParent();
        return parent == null || Files.exists(directory) ? directory : nearestExisting(parent);
    }

    /** The rest of a sentence; empty if the file is writable. The remedy is for the given directory. */
    private static Optional<String> cause(Path file, Path directory) {
        try {
            file.getFileSystem().provider().checkAccess(file, AccessMode.WRITE);
            return Optional.empty();
        } catch (AccessDeniedException denied) {
            return Optional.of(missingRight(file, directory));
        } catch (IOException e) {
            return Optional.of(": " + Reason.of(e)); // such as a read-only mount
        }
    }

    private static String missingRight(Path file, Path directory) {
        Optional<String> user = ownUser();
        Optional<String> owner = ownerOf(file);
        if (user.isEmpty() || owner.isEmpty()) {
            return ": if another user has created it, give it to this one with chown -R";
        }
        return " for the user " + user.get() + ": " + remedy(user.get(), owner.get(), directory);
    }

    private static String remedy(String user, String owner, Path directory) {
        if (user.equals(owner)) {
            return "let its owner write it with chmod -R u+w " + directory;
        }
        return "it belongs to the user " + owner + ". "
                + (owner.equals(ROOT) ? "Give" : "Run the node as that user (docker run --user " + owner + "), or give")
                + " it to this one with chown -R " + user + " " + directory
                + "; for a container, in the folder that is mounted there";
    }

    private static Optional<String> ownUser() {
        return ownerOf(Path.of("/proc/self"));
    }

    /** As a number, because names differ between a container and its host. */
    private static Optional<String> ownerOf(Path file) {
        try {
            return Optional.of(Integer.toUnsignedString((Integer) Files.getAttribute(file, "unix:uid")));
        } catch (IOException | UnsupportedOperationException unknown) {
            return Optional.empty();
        }
    }
}
