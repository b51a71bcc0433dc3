package io.highwater.cli.prepare;

import io.highwater.cli.apply.Batches;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.MoveSettings;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.apache.kafka.common.config.ConfigResource;

/**
 * What a cluster was ever prepared with, as hashes in hidden settings of all brokers. A setting is named after its own
 * value and never changes, so nodes that write at the same time cannot overwrite each other. Nothing is forgotten:
 * another node may still have an older file.
 */
final class PreparedItems {
    static final ConfigResource RESOURCE = new ConfigResource(ConfigResource.Type.BROKER, "");

    /** A setting has at most 32 KiB. */
    private static final int HASHES_PER_SETTING = 1_500;

    private final Set<String> hashes = new HashSet<>();

    PreparedItems(ClusterImage image) {
        image.config(RESOURCE).forEach((name, value) -> {
            if (name.startsWith(MoveSettings.PREPARED)) {
                hashes.addAll(List.of(value.split(",", -1)));
            }
        });
    }

    boolean contains(Item item) {
        return hashes.contains(hash(item.key()));
    }

    /** The settings that add these items. */
    static Map<String, String> settingsFor(List<? extends Item> items) {
        List<String> all = items.stream().map(item -> hash(item.key())).sorted().toList();
        Map<String, String> settings = new HashMap<>();
        for (List<String> some : Batches.of(all, HASHES_PER_SETTING, hash -> 1)) {
            String value = String.join(",", some);
            settings.put(MoveSettings.PREPARED + hash(value), value);
        }
        return settings;
    }

    private static String hash(String text) {
        return Long.toHexString(
                UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).getLeastSignificantBits());
    }
}
