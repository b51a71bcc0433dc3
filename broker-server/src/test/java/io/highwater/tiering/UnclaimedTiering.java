package io.highwater.tiering;

import io.highwater.scheduling.Clock;
import io.highwater.tiering.metadata.MetadataTopic;
import io.highwater.tiering.store.StorePlugins;
import java.nio.file.Path;
import java.util.Map;

/** Tiered storage in a folder, without the wait for a claim to it. */
public final class UnclaimedTiering {
    private UnclaimedTiering() {}

    public static Tiering open(Path store, TieringHost host, MetadataTopic topic, TieringSettings settings) {
        return new Tiering(
                StorePlugins.open(Map.of("highwater.tiered.store", "file:" + store), settings.nodeId()),
                null,
                host,
                topic,
                () -> settings,
                Clock.SYSTEM);
    }
}
