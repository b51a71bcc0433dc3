package io.highwater.tiering.store;

import io.highwater.tiering.store.StoreAddress.Bucket;
import io.highwater.tiering.store.StoreAddress.Directory;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the object store that the {@code rsm.config.*} settings describe, without touching it. The settings come
 * without their prefix.
 */
public final class ObjectStores {
    static final String ADDRESS = "address";

    /** A file on the broker's own disk: see {@link DirectoryRoot}. */
    static final String USAGE_FILE = "usage.file";

    private static final Set<String> KNOWN = Set.of(ADDRESS, USAGE_FILE, "broker.id", "node.id");
    private static final Logger LOG = LoggerFactory.getLogger(ObjectStores.class);

    private ObjectStores() {}

    /** For a Kafka broker. Highwater names them with its other warnings about settings. */
    static void warnOfUnknown(Map<String, ?> settings) {
        List<String> unknown = settings.keySet().stream()
                .filter(name -> !KNOWN.contains(name) && !S3Options.NAMES.contains(name))
                .sorted()
                .toList();
        if (!unknown.isEmpty()) {
            LOG.warn("The built-in tiered store ignores these rsm.config settings: {}", unknown);
        }
    }

    /**
     * A store for backups, which is not touched yet.
     *
     * @param options those of a bucket, by their names behind {@code rsm.config.}
     * @param usageFile on a broker's own disk, by which it notices a directory that is not mounted; or null
     * @throws ConfigException if the address or an option is wrong
     */
    public static ObjectStore open(String address, Map<String, String> options, @Nullable Path usageFile) {
        StoreAddress parsed = StoreAddress.parse(address.strip());
        return parsed instanceof Directory directory
                ? new DirectoryStore(new DirectoryRoot(directory.root(), usageFile, true, true))
                : openBucket((Bucket) parsed, options);
    }

    /** Whether two addresses name one place. Throws a {@link ConfigException} if one is wrong. */
    public static boolean isSamePlace(String address, String other) {
        StoreAddress one = StoreAddress.parse(address);
        StoreAddress two = StoreAddress.parse(other);
        if (one instanceof Bucket first && two instanceof Bucket second) {
            return first.name().equals(second.name()) && first.prefix().equals(second.prefix());
        }
        return one.equals(two);
    }

    static ObjectStore open(Map<String, ?> settings) {
        return open(settings, ClusterHistory.UNKNOWN);
    }

    static ObjectStore open(Map<String, ?> settings, ClusterHistory history) {
        StoreAddress address = addressOf(settings);
        if (Boolean.parseBoolean(settingOf(settings, "encryption.enabled"))) {
            throw new ConfigException("The built-in tiered store does not encrypt: remove rsm.config.encryption.enabled"
                    + " and let the bucket or disk do it, or use a plug-in");
        }
        if (address instanceof Directory directory) {
            return new DirectoryStore(rootOf(directory, settings, true), history);
        }
        ObjectStore bucket = openBucket((Bucket) address, settings);
        return history.clusterId().isEmpty() ? bucket : new KnownBucket(bucket, history, usageFileOf(settings));
    }

    static StoreAddress addressOf(Map<String, ?> settings) {
        String text = settingOf(settings, ADDRESS);
        if (text == null) {
            throw new ConfigException("The built-in tiered store needs an address, file:/path or s3://bucket/prefix:"
                    + " set highwater.tiered.store, or rsm.config.address on a Kafka broker");
        }
        return StoreAddress.parse(text);
    }

    static DirectoryRoot rootOf(Directory directory, Map<String, ?> settings, boolean recordsUsage) {
        return new DirectoryRoot(directory.root(), usageFileOf(settings), recordsUsage);
    }

    static @Nullable Path usageFileOf(Map<String, ?> settings) {
        String usageFile = settingOf(settings, USAGE_FILE);
        return usageFile == null ? null : Path.of(usageFile);
    }

    /** A blank setting counts as not set. */
    static @Nullable String settingOf(Map<String, ?> settings, String name) {
        Object value = settings.get(name);
        return value == null || value.toString().isBlank()
                ? null
                : value.toString().strip();
    }

    private static ObjectStore openBucket(Bucket bucket, Map<String, ?> settings) {
        S3Options options = S3Options.of(settings);
        try {
            return new S3Store(bucket, options);
        } catch (NoClassDefFoundError e) {
            throw new ConfigException("An s3: address needs the AWS SDK and Highwater's scheduling jar, but "
                    + e.getMessage() + " is missing. The test kit comes without the SDK: use a file: address there");
        }
    }
}
