package io.highwater.tiering.store;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@code rsm.config.*} settings of a bucket. Those that Aiven's plug-in has too have its names.
 *
 * @param keyId null if the SDK looks for credentials in its usual places
 * @param limit for a call without progress
 * @param isPathStyle null for the default: only with an endpoint
 */
record S3Options(
        @Nullable String keyId,
        @Nullable String secretKey,
        @Nullable String sessionToken,
        Duration limit,
        @Nullable Boolean isPathStyle,
        @Nullable String storageClass,
        @Nullable String kmsKeyId) {
    private static final Logger LOG = LoggerFactory.getLogger(S3Options.class);
    private static final String KEY_ID = "storage.aws.access.key.id";
    private static final String SECRET_KEY = "storage.aws.secret.access.key";
    private static final String SESSION_TOKEN = "storage.aws.secret.session.token";
    private static final String TIMEOUT = "storage.s3.api.call.timeout";
    private static final String PATH_STYLE = "storage.s3.path.style.access.enabled";
    private static final String STORAGE_CLASS = "storage.s3.storage.class";
    private static final String KMS_KEY = "storage.s3.sse.kms.key.id";
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    static final List<String> NAMES =
            List.of(KEY_ID, SECRET_KEY, SESSION_TOKEN, TIMEOUT, PATH_STYLE, STORAGE_CLASS, KMS_KEY);

    /** @throws ConfigException if the login is incomplete, or the time limit is wrong */
    static S3Options of(Map<String, ?> settings) {
        String keyId = ObjectStores.settingOf(settings, KEY_ID);
        String secretKey = ObjectStores.settingOf(settings, SECRET_KEY);
        if ((keyId == null) != (secretKey == null)) {
            throw new ConfigException(
                    "Set both rsm.config." + KEY_ID + " and rsm.config." + SECRET_KEY + ", or neither");
        }
        String token = ObjectStores.settingOf(settings, SESSION_TOKEN);
        if (token != null && keyId == null) {
            LOG.warn("rsm.config.{} is ignored: it needs rsm.config.{}", SESSION_TOKEN, KEY_ID);
            token = null;
        }
        String timeout = ObjectStores.settingOf(settings, TIMEOUT);
        if (timeout != null && !timeout.matches("[1-9][0-9]{2,8}")) {
            throw new ConfigException("rsm.config." + TIMEOUT, timeout, "must be 100 to 999999999 milliseconds");
        }
        String pathStyle = matching(settings, PATH_STYLE, "(?i)true|false", "must be true or false");
        return new S3Options(
                keyId,
                secretKey,
                token,
                timeout == null ? DEFAULT_TIMEOUT : Duration.ofMillis(Long.parseLong(timeout)),
                pathStyle == null ? null : Boolean.valueOf(pathStyle),
                matching(
                        settings,
                        STORAGE_CLASS,
                        "(?!GLACIER$|DEEP_ARCHIVE$)[A-Z0-9_]+",
                        "must be a class whose objects can be read at once, such as STANDARD_IA"),
                ObjectStores.settingOf(settings, KMS_KEY));
    }

    /** Earlier releases ignored these settings, so a wrong value must not stop the start. */
    private static @Nullable String matching(Map<String, ?> settings, String name, String pattern, String rule) {
        String text = ObjectStores.settingOf(settings, name);
        if (text != null && !text.matches(pattern)) {
            LOG.warn("rsm.config.{}={} is ignored: it {}", name, text, rule);
            return null;
        }
        return text;
    }

    /** Without the secrets. */
    @Override
    public String toString() {
        return "S3Options";
    }
}
