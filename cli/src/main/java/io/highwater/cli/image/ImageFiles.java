package io.highwater.cli.image;

import io.highwater.broker.config.InvalidSettingException;
import io.highwater.broker.config.SettingsFile;
import io.highwater.broker.config.Utf8Lines;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The places in a container at which the replaced images look for files.
 *
 * @param root of the container's file system; tests name a folder
 * @param mountedConfig the folder that users of Bitnami's image mount
 */
record ImageFiles(Path root, Path mountedConfig) {
    static final String META_PROPERTIES = "meta.properties";
    static final String SERVER_PROPERTIES = "server.properties";
    private static final String SAVED = "/etc/kafka/kafka.properties";

    /** Also {@code /opt/kafka} and {@code /opt/bitnami/kafka}, which are links. */
    static final String HOME = "/opt/highwater";

    private static final int MAX_BYTES = 16 << 20;

    Path at(String absolutePath) {
        return root.resolve(absolutePath.substring(1));
    }

    /** @param isSaved whether the file that Confluent's script {@code configure} writes comes first */
    Optional<Path> settingsFile(boolean isSaved) {
        return Stream.concat(
                        isSaved ? Stream.of(at(SAVED)) : Stream.empty(),
                        Stream.of(at("/mnt/shared/config"), mountedConfig, ownConfig())
                                .map(folder -> folder.resolve(SERVER_PROPERTIES)))
                .filter(file -> file.toFile().length() > 0)
                .findFirst();
    }

    /** A new file is only for its owner, because the settings may have passwords. */
    void save(String settings) throws IOException {
        Path file = at(SAVED);
        if (Files.notExists(file)) {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
        Files.writeString(file, settings);
    }

    /** A file in one of Bitnami's two folders for configuration. */
    Optional<Path> configFile(String name) {
        return Stream.of(mountedConfig.resolve(name), ownConfig().resolve(name))
                .filter(Files::isRegularFile)
                .findFirst();
    }

    /** Settings may name mounted files by the place to which Bitnami's image copies them. */
    void linkMountedConfig() throws IOException {
        if (!Files.isDirectory(mountedConfig) || !Files.isWritable(ownConfig())) {
            return;
        }
        try (Stream<Path> mounted = Files.walk(mountedConfig, FileVisitOption.FOLLOW_LINKS)) {
            for (Path file : (Iterable<Path>) mounted::iterator) {
                Path link = ownConfig().resolve(mountedConfig.relativize(file));
                if (Files.exists(link, LinkOption.NOFOLLOW_LINKS)) {
                    continue;
                }
                if (Files.isDirectory(file)) {
                    Files.createDirectory(link);
                } else {
                    Files.createSymbolicLink(link, file.toAbsolutePath());
                }
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    Path ownConfig() {
        return at(HOME + "/config");
    }

    /**
     * The text of a file without the line ends at its end.
     *
     * @param variable that names the file, for the refusal
     */
    static String content(String variable, Path file) {
        return withoutLineEnds(bytes(variable, file));
    }

    /** The same for a file that is one value, such as a password, in which every character counts. */
    static String value(String variable, Path file) {
        byte[] bytes = bytes(variable, file);
        try {
            if (Utf8Lines.decode(bytes).startsWith("\ufeff")) {
                throw new IOException("it begins with a byte order mark; save it as UTF-8 without one");
            }
        } catch (IOException e) {
            throw new InvalidSettingException(variable, variable + ": cannot read " + file + ": " + e.getMessage());
        }
        return withoutLineEnds(bytes);
    }

    private static byte[] bytes(String variable, Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(MAX_BYTES);
        } catch (IOException e) {
            throw new InvalidSettingException(
                    variable,
                    variable + ": cannot read " + file
                            + (Files.exists(file) ? " as this user" : ", which does not exist"));
        }
    }

    static String withoutLineEnds(byte[] bytes) {
        int length = bytes.length;
        while (length > 0 && bytes[length - 1] == '\n') {
            length--;
        }
        return new String(bytes, 0, length, StandardCharsets.UTF_8);
    }

    static boolean isFormatted(Path directory) {
        return Files.exists(directory.resolve(META_PROPERTIES));
    }

    /** A value of the {@code meta.properties} in a directory; empty if it cannot be read, which the start then reports. */
    static String identity(Path directory, String name) {
        try {
            return SettingsFile.read(directory.resolve(META_PROPERTIES), Map.of())
                    .getOrDefault(name, "")
                    .strip();
        } catch (IOException e) {
            return "";
        }
    }
}
