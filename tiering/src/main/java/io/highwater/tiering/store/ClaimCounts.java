package io.highwater.tiering.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The count of a broker's last {@link StoreClaim}, in each of its log directories. One thread. */
record ClaimCounts(List<Path> directories) {
    private static final String FILE_NAME = "tiered-store-claim";
    private static final Logger LOG = LoggerFactory.getLogger(ClaimCounts.class);
    private static final int MAX_BYTES = 1_000;

    /** No claim of this broker's earlier processes has a higher count. */
    record Count(String key, long value) {
        private String text() {
            String content = String.format(Locale.ROOT, "%s %019d", key, value);
            CRC32 checksum = new CRC32();
            checksum.update(content.getBytes(StandardCharsets.UTF_8));
            return String.format(Locale.ROOT, "%s %08x\n", content, checksum.getValue());
        }
    }

    /** The highest; null if no directory has a good file. */
    @Nullable
    Count read() {
        return directories.stream()
                .map(directory -> read(directory.resolve(FILE_NAME)))
                .filter(Objects::nonNull)
                .max(Comparator.comparingLong(Count::value))
                .orElse(null);
    }

    /** In place, so that it works on a full disk. Returns whether any directory has it. */
    boolean write(Count count) {
        boolean isStored = false;
        for (Path directory : directories) {
            if (!Files.exists(directory.resolve("meta.properties"))) {
                continue; // it may be the mount point of a missing disk, which has to stay empty
            }
            try {
                Files.writeString(
                        directory.resolve(FILE_NAME),
                        count.text(),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.DSYNC);
                isStored = true;
            } catch (IOException e) {
                LOG.debug("Cannot write {} in {}", FILE_NAME, directory, e); // its logs report a failed directory
            }
        }
        return isStored;
    }

    private static @Nullable Count read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            String text = new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8);
            Matcher fields = Pattern.compile("(.+) ([0-8]\\d{18}) ").matcher(text);
            Count count = fields.lookingAt() ? new Count(fields.group(1), Long.parseLong(fields.group(2))) : null;
            if (count != null && text.startsWith(count.text())) {
                return count;
            }
            LOG.warn("{} is damaged, and is written anew", file);
        } catch (NoSuchFileException e) {
            LOG.debug("There is no {}", file);
        } catch (IOException e) {
            LOG.warn("Cannot read {}: {}", file, e.toString());
        }
        return null;
    }
}
