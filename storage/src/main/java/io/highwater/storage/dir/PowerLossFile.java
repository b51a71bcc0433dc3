package io.highwater.storage.dir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a power loss, which takes a log directory's unflushed writes, from a killed process, which loses nothing. The
 * file has one line: the {@link io.highwater.storage.system.PageCacheIdentity} of the last start, the time of the last
 * start after a power loss, and a checksum. Waits for the disk.
 */
public final class PowerLossFile {
    /** In place of a time: no power loss is known. */
    public static final long NEVER = 0;

    static final String NAME = ".highwater-power-loss";
    private static final Logger LOG = LoggerFactory.getLogger(PowerLossFile.class);
    private static final Pattern LINE = Pattern.compile("(\\S+) (\\d{1,18}) \\w+\n");

    private PowerLossFile() {}

    private record Content(String pageCache, long powerLossMs) {
        String line() {
            String fields = pageCache + " " + powerLossMs;
            CRC32C checksum = new CRC32C();
            checksum.update(fields.getBytes(StandardCharsets.UTF_8));
            return fields + " " + Long.toHexString(checksum.getValue()) + "\n";
        }
    }

    /**
     * Records a start. To be called before the marker of a clean shutdown is taken.
     *
     * @return the time of the last start after a power loss, which may be this one, or {@link #NEVER}
     */
    public static long onStart(Path directory, String pageCache, long nowMs) {
        Path file = directory.resolve(NAME);
        Content before = read(file);
        long powerLossMs = before == null ? NEVER : before.powerLossMs;
        if (before != null && before.pageCache.equals(pageCache)) {
            return powerLossMs;
        }
        if (before != null && !Files.exists(directory.resolve(CleanShutdown.FILE_NAME))) {
            LOG.warn(
                    "{} may have lost unflushed records: the broker did not stop cleanly, and the machine was"
                            + " restarted or the disk mounted anew",
                    directory);
            powerLossMs = nowMs;
        }
        try {
            DurableFiles.replace(file, new Content(pageCache, powerLossMs).line());
        } catch (IOException e) {
            LOG.warn(
                    "{} cannot be written, so the next start cannot tell a power loss from a kill: {}",
                    file,
                    e.toString());
        }
        return powerLossMs;
    }

    private static @Nullable Content read(Path file) {
        try {
            String text = Files.readString(file);
            Matcher fields = LINE.matcher(text);
            Content content = fields.matches() ? new Content(fields.group(1), Long.parseLong(fields.group(2))) : null;
            if (content == null || !content.line().equals(text)) {
                throw new IOException("it is corrupt");
            }
            return content;
        } catch (NoSuchFileException firstStart) {
            return null;
        } catch (IOException e) {
            LOG.warn("{} cannot be read, so this start assumes no power loss: {}", file, e.toString());
            return null;
        }
    }
}
