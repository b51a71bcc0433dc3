package io.highwater.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Warns root who prepares a node that another user seems to run: that user could not write to root's files. */
final class RootWarning {
    private static final String ROOT = "root";

    private RootWarning() {}

    /** The line to print, if the settings file or the place of a log directory is another user's or group's. */
    static Optional<String> of(@Nullable Path settingsFile, Collection<Path> directories) {
        if (!ROOT.equals(System.getProperty("user.name"))) {
            return Optional.empty();
        }
        return Stream.concat(
                        directories.stream(), Stream.ofNullable(settingsFile).filter(Files::isRegularFile))
                .map(RootWarning::nearestExisting)
                .flatMap(path -> otherOwner(path)
                        .map(owner -> "warning: you are root, but " + path + " belongs to "
                                + owner + ". Run this command as the user who runs the node, because that user cannot"
                                + " write to the files that root formats, and may not read what root can")
                        .stream())
                .findFirst();
    }

    private static Path nearestExisting(Path path) {
        Path existing = path.toAbsolutePath();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        return existing;
    }

    private static Optional<String> otherOwner(Path path) {
        try {
            PosixFileAttributes attributes = Files.readAttributes(path, PosixFileAttributes.class);
            String user = attributes.owner().getName();
            String group = attributes.group().getName();
            if (!user.equals(ROOT)) {
                return Optional.of("the user " + user);
            }
            return group.equals(ROOT) ? Optional.empty() : Optional.of("the group " + group);
        } catch (IOException | UnsupportedOperationException unknown) {
            return Optional.empty(); // the command itself reports a path that it cannot use
        }
    }
}
