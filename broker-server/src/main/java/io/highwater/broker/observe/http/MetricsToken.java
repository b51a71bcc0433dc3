package io.highwater.broker.observe.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.highwater.broker.config.HttpConfig;
import io.highwater.broker.config.InvalidSettingException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import org.jspecify.annotations.Nullable;

/** The token that gives a scraper {@code /metrics} and nothing else, however clients log in. Any thread. */
public final class MetricsToken {
    private static final int MAX_BYTES = 4_096;

    private final Path file;
    private volatile byte[] header;

    /** @throws InvalidSettingException if the file has no token */
    public MetricsToken(Path file) {
        this.file = file;
        this.header = read(file);
    }

    /** Reads the file again. If that fails, the old token remains. */
    public void renew() {
        header = read(file);
    }

    /** Takes the same time however much of it is right. */
    boolean isIn(@Nullable String authorization) {
        return authorization != null && MessageDigest.isEqual(header, authorization.getBytes(ISO_8859_1));
    }

    private static byte[] read(Path file) {
        if (!Files.isRegularFile(file)) {
            throw refusal(file, "is not a file");
        }
        try (InputStream in = Files.newInputStream(file)) {
            String text = new String(in.readNBytes(MAX_BYTES + 1), ISO_8859_1);
            if (text.length() > MAX_BYTES || !text.strip().matches("[!-~]+")) {
                throw refusal(file, "must have one token of up to " + MAX_BYTES + " visible ASCII characters");
            }
            return ("Bearer " + text.strip()).getBytes(ISO_8859_1);
        } catch (IOException e) {
            throw refusal(file, "cannot be read: " + e);
        }
    }

    private static InvalidSettingException refusal(Path file, String reason) {
        return new InvalidSettingException(
                HttpConfig.METRICS_TOKEN_FILE, HttpConfig.METRICS_TOKEN_FILE + "=" + file + " " + reason);
    }
}
