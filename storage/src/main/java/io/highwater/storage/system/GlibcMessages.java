package io.highwater.storage.system;

import java.io.FileInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.slf4j.LoggerFactory;

/**
 * The catalog from which glibc translates this process's messages. It is found among the mapped files, so no rule about
 * variables or folders is repeated here. The JDK's own {@code strerror} is of no use: in 17 it ignores its argument.
 */
final class GlibcMessages {
    // The header of gettext's format. Each of its two tables has a length and a position for each text.
    private static final int MAGIC = 0x950412de;
    private static final int COUNT_AT = 8;
    private static final int ORIGINALS_AT = 12;
    private static final int TRANSLATIONS_AT = 16;

    /** By the English message in lower case. Empty on a system that speaks English, or is not Linux. */
    private static final Map<String, String> CATALOG = load();

    private GlibcMessages() {}

    /** Of all messages that contain one of these phrases. */
    static List<String> translationsOf(List<String> phrases) {
        List<String> found = new ArrayList<>();
        for (var message : CATALOG.entrySet()) {
            if (phrases.stream().anyMatch(message.getKey()::contains)) {
                found.add(message.getValue());
                // As it looks if only LC_MESSAGES is set, unless no word is left.
                String inAscii = message.getValue().replaceAll("\\P{ASCII}", "?");
                if (inAscii.matches(".*[a-z]{3}.*")) {
                    found.add(inAscii);
                }
            }
        }
        return found;
    }

    private static Map<String, String> load() {
        Map<String, String> catalog = new HashMap<>();
        if (System.getProperty("os.name", "").equals("Linux") && translates()) {
            try {
                for (String mapping : Files.readAllLines(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1)) {
                    if (mapping.endsWith("/libc.mo")) {
                        read(Path.of(mapping.substring(mapping.indexOf('/'))), catalog);
                    }
                }
                if (catalog.isEmpty()) {
                    throw new IOException("no libc.mo is in use");
                }
            } catch (IOException | RuntimeException e) {
                LoggerFactory.getLogger(GlibcMessages.class)
                        .warn(
                                "Errors such as a full disk are not recognized in this language; set LC_ALL=C.UTF-8: {}",
                                e.toString());
            }
        }
        return catalog;
    }

    /** Provokes a message, for which glibc maps its catalog. */
    private static boolean translates() {
        try {
            new FileInputStream("/dev/null/file").close();
            return false;
        } catch (IOException e) {
            return !String.valueOf(e.getMessage()).contains("Not a directory");
        }
    }

    private static void read(Path file, Map<String, String> catalog) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        if (bytes.getInt(0) != MAGIC) {
            bytes.order(ByteOrder.LITTLE_ENDIAN);
        }
        String description = text(bytes, TRANSLATIONS_AT, 0, StandardCharsets.ISO_8859_1);
        Charset charset = Charset.forName(description.replaceFirst("(?s).*charset=(\\S+).*", "$1"));
        for (int index = 1; index < bytes.getInt(COUNT_AT); index++) {
            // Of two that differ only in case, that of an error begins with a capital, and so comes first.
            catalog.putIfAbsent(
                    text(bytes, ORIGINALS_AT, index, charset).toLowerCase(Locale.ROOT),
                    text(bytes, TRANSLATIONS_AT, index, charset));
        }
    }

    private static String text(ByteBuffer bytes, int tableAt, int index, Charset charset) {
        int entry = bytes.getInt(tableAt) + index * 2 * Integer.BYTES;
        return charset.decode(bytes.slice(bytes.getInt(entry + Integer.BYTES), bytes.getInt(entry)))
                .toString();
    }
}
