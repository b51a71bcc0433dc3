package io.highwater.broker.boot;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.tiering.store.StoreProbe;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Tries the store of tiered storage. Unlike {@link StartChecks}, it finds what would not stop a start. */
public final class TieredStoreCheck {
    /** Longer than the default limit of a call to S3, whose error says more. */
    private static final Duration LIMIT = Duration.ofSeconds(45);

    private TieredStoreCheck() {}

    /** Whether this node uses a store. */
    public static boolean appliesTo(BrokerConfig config) {
        return config.isBroker() && config.getBoolean("remote.log.storage.system.enable");
    }

    /** Returns what is wrong, as one sentence. */
    public static Optional<String> run(BrokerConfig config) {
        Map<String, String> settings = new HashMap<>(config.fromFile());
        settings.put("log.dirs", config.logDirs().get(0).toString());
        return StoreProbe.run(settings, config.nodeId(), LIMIT);
    }
}
