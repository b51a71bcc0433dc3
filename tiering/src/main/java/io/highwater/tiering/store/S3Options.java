package io.highwater.tiering.store;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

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

    /** @throws ConfigException if the login is incomplete, or a value is wrong */
    static S3Options of(Map<String, ?> settings) {
        String keyId = ObjectStores.settingOf(settings, KEY_ID);
        String secretKey = ObjectStores.settingOf(settings, SECRET_KEY);
        if ((keyId == null) != (secretKey == null)) {
            throw new ConfigException(
                    "Set both rsm.config." + KEY_ID + " and rsm.config." + SECRET_KEY + ", or neither");
        }
        String token = ObjectStores.settingOf(settings, SESSION_TOKEN);
        if (token != null && keyId == null) {
            throw new ConfigException("rsm.config." + SESSION_TOKEN + " needs rsm.config." + KEY_ID);
        }
        String timeout = matching(settings, TIMEOUT, "[1-9][0-9]{2,8}", "must be 100 to 999999999 milliseconds");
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

    private static @Nullable String matching(Map<String, ?> settings, String name, String pattern, String rule) {
        String text = ObjectStores.settingOf(settings, name);
        if (text != null && !text.matches(pattern)) {
            throw new ConfigException("rsm.config." + name, text, rule);
        }
        return text;
    }

    /** Without the secrets. */
    @Override
    public String toString() {
        return "S3Options";
    }
}
