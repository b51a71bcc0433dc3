package io.highwater.cli.apply;

import io.highwater.broker.boot.Reason;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Where a password is, which is read only when it is needed. Exactly one of both is null. */
public record Password(@Nullable String variable, @Nullable Path file) {
    private static final int MAX_BYTES = 4_096;

    /** Fails with a clause that has no part of it. */
    public String read() throws IOException {
        String source = file == null ? "the variable " + shown(variable) : "the file " + file;
        String text = file == null ? System.getenv(Objects.requireNonNull(variable)) : contentOf(file);
        if (text == null || text.isEmpty()) {
            throw new IOException(source + (text == null ? " is not set" : " is empty"));
        } else if (text.chars().anyMatch(each -> Character.isISOControl(each) || each == '\uFFFD')
                || text.length() > MAX_BYTES / 4) {
            throw new IOException(source + " must be one line of UTF-8, with at most " + MAX_BYTES / 4 + " characters");
        }
        return text;
    }

    /** A template may have put the password itself there. */
    private static String shown(@Nullable String name) {
        return name != null && name.matches("[A-Z_][A-Z0-9_]*") ? name : "of that line";
    }

    /** Without what an editor adds. */
    private static String contentOf(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(2 * MAX_BYTES), StandardCharsets.UTF_8)
                    .replaceAll("^\uFEFF|[\\r\\n]+\\z", "");
        } catch (IOException e) {
            throw new IOException("cannot read " + file + ": " + Reason.of(e), e);
        }
    }
}
