package io.highwater.broker.config;

import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Explains the names behind the prefixes of the remote store and of the metadata manager, if tiering is on, and
 * finds the settings that are given although it is off.
 */
final class TierNames {
    private static final String STORE_PREFIX = "remote.log.storage.manager.impl.prefix";
    private static final String METADATA_PREFIX = "remote.log.metadata.manager.impl.prefix";
    private static final String BUILT_IN_STORE = "io.highwater.tiering.store.BuiltInStorage";

    private static final List<String> OF_S3 = List.of(
            "storage.aws.access.key.id",
            "storage.aws.secret.access.key",
            "storage.aws.secret.session.token",
            "storage.s3.api.call.timeout",
            "storage.s3.path.style.access.enabled",
            "storage.s3.storage.class",
            "storage.s3.sse.kms.key.id");
    private static final String OF_BACKUPS = BrokerConfig.BACKUP_STORE_OPTIONS;
    private static final List<String> OF_STORES =
            Stream.concat(Stream.of("address", "usage.file"), OF_S3.stream()).toList();

    private static final List<String> OF_METADATA_TOPIC = List.of(
            "remote.log.metadata.topic.num.partitions",
            "remote.log.metadata.topic.replication.factor",
            "remote.log.metadata.topic.min.isr",
            "remote.log.metadata.topic.retention.ms");
    private static final List<String> OF_KAFKAS_WAITS = List.of(
            "remote.log.metadata.consume.wait.ms",
            "remote.log.metadata.initialization.retry.interval.ms",
            "remote.log.metadata.initialization.retry.max.timeout.ms");
    private static final String OF_KAFKAS_CLIENTS =
            "remote\\.log\\.metadata\\.(common\\.client|producer|consumer|admin)\\..+";

    private final BrokerConfig config;
    private final String storePrefix;
    private final String metadataPrefix;

    TierNames(BrokerConfig config) {
        this.config = config;
        storePrefix = text(STORE_PREFIX);
        metadataPrefix = text(METADATA_PREFIX);
    }

    /** Those of the names that would count if tiering were on, and are not at their defaults. */
    List<String> switchedOff(Collection<String> names) {
        if (config.getBoolean("remote.log.storage.system.enable")) {
            return List.of();
        }
        return names.stream().filter(this::needsTiering).toList();
    }

    private boolean needsTiering(String name) {
        Setting setting = SettingTable.BROKER.find(name);
        return setting != null
                && (name.startsWith("remote.")
                        || name.startsWith("log.remote.")
                        || name.startsWith("highwater.tiered."))
                && setting.fate().kind() != Fate.Kind.IDLE
                && !Objects.equals(config.value(name), setting.defaultValue());
    }

    /** Whether {@link #complaint} is the one to ask. A bucket for backups has the same options. */
    boolean covers(String name) {
        if (name.startsWith(OF_BACKUPS)) {
            return true;
        }
        return config.getBoolean("remote.log.storage.system.enable")
                && SettingTable.BROKER.find(name) == null
                && Stream.of(storePrefix, metadataPrefix, "rsm.config.", "rlmm.config.")
                        .anyMatch(name::startsWith);
    }

    /** One sentence about a name without effect. The two prefixes may be the same. */
    Optional<String> complaint(String name) {
        if (name.startsWith(OF_BACKUPS)) {
            return aboutBackups(name.substring(OF_BACKUPS.length())).map(reason -> name + " is ignored; " + reason);
        }
        Optional<String> ofMetadata = behind(metadataPrefix, name);
        Optional<String> ofStore = behind(storePrefix, name);
        if (ofMetadata.filter(OF_METADATA_TOPIC::contains).isPresent() || (ofStore.isPresent() && hasPlugin())) {
            return Optional.empty();
        }
        if (ofMetadata.isEmpty() && ofStore.isEmpty()) {
            String prefix = name.startsWith("rsm.") ? STORE_PREFIX : METADATA_PREFIX;
            return Optional.of(name + " is ignored; " + prefix + " is " + text(prefix));
        }
        if (ofStore.filter(OF_STORES::contains).isPresent()) {
            return ofStore.filter(rest -> OF_S3.contains(rest) && isDirectory())
                    .map(rest -> name + " is ignored; the tiered store is a directory");
        }
        return ofMetadata
                .map(this::aboutMetadata)
                .or(() -> ofStore.map(rest -> unknown("the built-in tiered store", storePrefix, OF_STORES, rest)))
                .map(reason -> name + " is ignored; " + reason);
    }

    private Optional<String> aboutBackups(String rest) {
        if (!OF_S3.contains(rest)) {
            return Optional.of(unknown("the backup store", OF_BACKUPS, OF_S3, rest));
        }
        return text("highwater.backup.store").startsWith("s3:")
                ? Optional.empty()
                : Optional.of("highwater.backup.store names no bucket");
    }

    private String aboutMetadata(String rest) {
        if (rest.matches(OF_KAFKAS_CLIENTS)) {
            return "the remote metadata use the connections between brokers, and no clients of their own";
        }
        if (OF_KAFKAS_WAITS.contains(rest)) {
            return "a call for the remote metadata that fails is made again after remote.log.manager.task.interval.ms";
        }
        return unknown("the metadata manager", metadataPrefix, OF_METADATA_TOPIC, rest);
    }

    private static String unknown(String owner, String prefix, List<String> known, String rest) {
        return owner + " has no such setting"
                + SimilarName.among(known.stream(), rest)
                        .map(near -> ", did you mean " + prefix + near + "?")
                        .orElse("");
    }

    private boolean hasPlugin() {
        String className = text("remote.log.storage.manager.class.name");
        return !className.isEmpty() && !className.equals(BUILT_IN_STORE);
    }

    private boolean isDirectory() {
        return text("highwater.tiered.store").startsWith("file:");
    }

    private String text(String setting) {
        String value = config.getString(setting);
        return value == null ? "" : value.strip();
    }

    private static Optional<String> behind(String prefix, String name) {
        return name.startsWith(prefix) ? Optional.of(name.substring(prefix.length())) : Optional.empty();
    }
}
