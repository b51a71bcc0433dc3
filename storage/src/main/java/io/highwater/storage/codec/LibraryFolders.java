package io.highwater.storage.codec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The folders into which a native library can be unpacked. */
final class LibraryFolders {
    /** Several times the size of the largest library. */
    private static final long NEEDED_BYTES = 4 << 20;

    private LibraryFolders() {}

    /** Where the libraries unpack themselves. */
    static Path temporary() {
        return Path.of(System.getProperty("java.io.tmpdir", ""));
    }

    /** The folders to try instead, in this order. The launcher names its cache. */
    static List<Path> others(List<Path> ownFolders) {
        List<Path> folders = new ArrayList<>();
        for (String property : List.of("highwater.cache", "user.home", "user.dir")) {
            String folder = System.getProperty(property, "");
            if (!folder.isEmpty()) {
                folders.add(Path.of(folder));
            }
        }
        folders.addAll(ownFolders);
        return folders;
    }

    /** Whether the folder takes a file that may be executed. On a file system that is mounted noexec, none may. */
    static boolean isUsable(Path folder) {
        try {
            Path file = Files.createTempFile(folder, "highwater-", ".probe");
            try {
                return file.toFile().setExecutable(true)
                        && Files.isExecutable(file)
                        && folder.toFile().getUsableSpace() >= NEEDED_BYTES;
            } finally {
                Files.delete(file);
            }
        } catch (IOException e) {
            return false;
        }
    }
}
