package io.highwater.cli.doctor;

import io.highwater.broker.boot.Node;
import io.highwater.broker.boot.StartChecks;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.partition.RemoteLogs;
import io.highwater.controlplane.format.StoredTieredTopics;
import io.highwater.tiering.store.StoreProbe;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Tries the store of tiered storage. Unlike {@link StartChecks}, it finds what would not stop a start. */
public final class TieredStoreCheck {
    /** Longer than the default limit of a call to S3, whose error says more. */
    static final Duration LIMIT = Duration.ofSeconds(45);

    private TieredStoreCheck() {}

    /** Whether this node uses a store. */
    public static boolean appliesTo(BrokerConfig config) {
        return config.isBroker() && config.getBoolean("remote.log.storage.system.enable");
    }

    /** A sentence for each topic whose replicas would stay offline, because this broker has no store. */
    public static List<String> topicsWithoutStore(BrokerConfig config) {
        if (!config.isBroker() || appliesTo(config)) {
            return List.of();
        }
        return StoredTieredTopics.of(Node.settings(config)).stream()
                .map(RemoteLogs::storeIsMissingFor)
                .toList();
    }

    /** Returns what is wrong, as one sentence. */
    public static Optional<String> run(BrokerConfig config) {
        Map<String, String> settings = new HashMap<>(config.fromFile());
        settings.put("log.dirs", config.logDirs().stream().map(Path::toString).collect(Collectors.joining(",")));
        return StoreProbe.run(settings, config.nodeId(), LIMIT);
    }
}
