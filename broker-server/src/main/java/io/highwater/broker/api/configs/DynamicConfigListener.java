package io.highwater.broker.api.configs;

import io.highwater.broker.config.DynamicSettings;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.config.SettingTable;
import io.highwater.controlplane.ImageChange;
import io.highwater.controlplane.ImageListener;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.ConfigResource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes changes of this broker's settings in the metadata to {@link LiveConfig}. Called before the partitions, because
 * they use the broker's settings as defaults.
 */
public final class DynamicConfigListener implements ImageListener {
    private static final Logger LOG = LoggerFactory.getLogger(DynamicConfigListener.class);

    private final LiveConfig config;
    private final ConfigResource ofAll = new ConfigResource(ConfigResource.Type.BROKER, "");
    private final ConfigResource own;
    private List<String> overridden = List.of();

    /** The settings of topics, groups and subscriptions that have been seen. Each gets its warning only once. */
    private final Set<String> seen = new HashSet<>();

    /** Changes that configuration. */
    public DynamicConfigListener(LiveConfig config) {
        this.config = config;
        this.own = new ConfigResource(
                ConfigResource.Type.BROKER, String.valueOf(config.current().nodeId()));
    }

    @Override
    public void onChange(ImageChange change) {
        if (changesDefaults(change) || change.changedConfigs().contains(own)) {
            config.applyDynamic(
                            DynamicSettings.withoutBalancer(change.after().config(ofAll)),
                            change.after().config(own))
                    .forEach(left -> LOG.warn("a dynamic setting has no effect: {}", left));
            reportOverridden();
        }
        for (ConfigResource resource : change.changedConfigs()) {
            if (resource.type() != ConfigResource.Type.BROKER) {
                SettingTable table = ResourceChecks.tableOf(resource.type());
                List<String> names = change.after().config(resource).keySet().stream()
                        .filter(name -> table.find(name) != null && seen.add(name))
                        .toList();
                table.withoutEffect(names)
                        .forEach(warning -> LOG.warn("{} {}: {}", resource.type(), resource.name(), warning));
            }
        }
    }

    /** A setting that is stored again with the same value counts, because its config provider may have a new one. */
    private boolean changesDefaults(ImageChange change) {
        if (!change.changedConfigs().contains(ofAll)) {
            return false;
        }
        Map<String, String> before = change.before().config(ofAll);
        Map<String, String> after = change.after().config(ofAll);
        return before.equals(after)
                || !DynamicSettings.withoutBalancer(before).equals(DynamicSettings.withoutBalancer(after));
    }

    /** With the feature eligible.leader.replicas.version, the cluster always has its own min.insync.replicas. */
    private void reportOverridden() {
        List<String> now = config.current().overridden();
        if (!now.isEmpty() && !now.equals(overridden)) {
            LOG.warn(
                    "the cluster has other values than the file for these settings, and uses its own: {}; kafka-configs"
                            + " --entity-type brokers shows and changes them",
                    String.join(", ", now));
        }
        overridden = now;
    }
}
