package io.highwater.cli.apply;

import io.highwater.controlplane.MoveSettings;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * What no start may create: all that a cluster was prepared with, and the access that {@code apply} has given or removed. These are
 * hashes in hidden settings of all brokers. A setting is named after its own value and never changes, so nodes that write at the same
 * time cannot overwrite each other. Nothing is forgotten: a node may still have an older file.
 */
public final class PreparedItems {
    /** A setting has at most 32 KiB. */
    private static final int HASHES_PER_SETTING = 1_500;

    private final Set<String> hashes = new HashSet<>();

    /** @param settings of {@link Contents#ALL_BROKERS} */
    public PreparedItems(Map<String, String> settings) {
        settings.forEach((name, value) -> {
            if (name.startsWith(MoveSettings.PREPARED)) {
                hashes.addAll(List.of(value.split(",", -1)));
            }
        });
    }

    public boolean contains(Item item) {
        return hashes.contains(hash(item.key()));
    }

    /** The changes that add these items. */
    public static List<Item.Change> adding(List<? extends Item> items) {
        List<String> all = items.stream().map(item -> hash(item.key())).sorted().toList();
        return Batches.of(all, HASHES_PER_SETTING, hash -> 1).stream()
                .map(some -> String.join(",", some))
                .map(value -> new Item.Change(
                        Contents.ALL_BROKERS,
                        MoveSettings.PREPARED + hash(value),
                        null,
                        value,
                        value,
                        null,
                        false,
                        items.getFirst().line()))
                .toList();
    }

    private static String hash(String text) {
        return Long.toHexString(
                UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).getLeastSignificantBits());
    }
}
