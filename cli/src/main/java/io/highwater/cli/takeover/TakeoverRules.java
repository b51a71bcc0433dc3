package io.highwater.cli.takeover;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.InvalidSettingException;
import io.highwater.broker.config.Setting;
import io.highwater.broker.config.SettingTable;
import io.highwater.controlplane.SupportedFeatures;
import io.highwater.controlplane.access.PluginFailure;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.feature.SupportedVersionRange;
import org.apache.kafka.common.utils.Utils;

/** Decides what stands in the way of replacing a cluster's nodes. Settings are judged by the code that a start uses. */
public final class TakeoverRules {
    private static final String METADATA_VERSION = "metadata.version";
    private static final int METADATA_VERSION_3_9 = 21;

    private static final Pattern PLUGIN_SETTING =
            Pattern.compile(".*\\.(class|class\\.name|assignors)|metric\\.reporters|security\\.providers");

    private final Findings errors = new Findings();
    private final Findings warnings = new Findings();

    public TakeoverRules(ClusterFacts facts) {
        facts.failures().forEach(failure -> errors.add("cluster", facts.clusterId(), failure));
        if (facts.features().containsKey(METADATA_VERSION)) {
            facts.features().forEach(this::feature);
            facts.brokers().forEach(this::broker);
        } else {
            errors.add(
                    "cluster",
                    facts.clusterId(),
                    "it has no metadata.version; migrate it from ZooKeeper to KRaft with Kafka 3.9 first");
        }
        facts.topics().forEach((name, entries) -> entries.forEach(entry -> topic(name, entry)));
        facts.groups().stream()
                .filter(group -> group.type().orElse(null) == GroupType.UNKNOWN)
                .forEach(group -> errors.add("group", group.groupId(), "it is of a type that Kafka 4.4 does not have"));
        facts.otherNodes()
                .forEach(id ->
                        warnings.add("node", id, "not checked, because only running brokers show their settings"));
    }

    /** What prevents the move. */
    public List<String> errors() {
        return errors.lines();
    }

    /** What changes with the move, or could not be checked. */
    public List<String> warnings() {
        return warnings.lines();
    }

    private void feature(String name, short level) {
        SupportedVersionRange range = SupportedFeatures.RANGES.get(name);
        if (range == null ? level > 0 : level < range.min() || level > range.max()) {
            errors.add(
                    "feature",
                    name,
                    "its level is " + level + ", and Highwater supports "
                            + (range == null ? "none" : range.min() + " to " + range.max()));
        } else if (name.equals(METADATA_VERSION) && level < METADATA_VERSION_3_9) {
            errors.add(
                    "feature",
                    name,
                    "its level " + level
                            + " is older than Kafka 3.9; upgrade the nodes to 3.9 or later, and run kafka-features.sh upgrade --metadata 3.9");
        }
    }

    private void broker(int id, List<ConfigEntry> entries) {
        Map<String, String> settings = new TreeMap<>();
        entries.stream()
                .filter(entry -> entry.value() != null)
                .forEach(entry -> settings.put(entry.name(), entry.value()));
        if (Boolean.parseBoolean(settings.get("zookeeper.metadata.migration.enable"))) {
            errors.add("broker", id, "finish the migration from ZooKeeper first");
            return;
        }
        settings.forEach((name, value) -> {
            // A remote store may have a class path of its own, on the broker. No metadata manager is loaded.
            boolean isElsewhere = name.startsWith("remote.log.metadata.manager.")
                    || (name.startsWith("remote.log.storage.manager.")
                            && settings.containsKey("remote.log.storage.manager.class.path"));
            if (PLUGIN_SETTING.matcher(name).matches() && !isElsewhere) {
                Stream.of(value.split(",", -1)).forEach(type -> plugin(id, name, type.trim()));
            }
        });
        // The broker has resolved its variables, and its providers must not run on this machine.
        settings.keySet().removeIf(name -> name.startsWith("config.providers"));
        // A start names only the first wrong setting. Without that one, the next appears.
        Set<String> removed = new HashSet<>();
        while (true) {
            try {
                BrokerConfig.of(settings).warnings().forEach(warning -> warnings.add("broker", id, warning));
                return;
            } catch (InvalidSettingException e) {
                if (removed.add(e.setting())) {
                    errors.add("broker", id, String.valueOf(e.getMessage()));
                }
                if (settings.remove(e.setting()) == null) {
                    return;
                }
            }
        }
    }

    /** Runs none of its code. Assignors without a package are built in, like {@code range}. */
    private void plugin(int broker, String setting, String type) {
        try {
            if (type.contains(".") || !(type.isEmpty() || setting.endsWith(".assignors"))) {
                var unused = Class.forName(type, false, Utils.getContextOrKafkaClassLoader());
            }
        } catch (ClassNotFoundException | LinkageError e) {
            errors.add("broker", broker, setting + ": " + PluginFailure.reason(e));
        }
    }

    private void topic(String name, ConfigEntry entry) {
        Setting setting = SettingTable.TOPIC.find(entry.name());
        if (setting == null) {
            warnings.add("topic", name, entry.name() + " is ignored, as by Kafka 4.4");
            return;
        }
        try {
            setting.parse(entry.value());
        } catch (InvalidSettingException e) {
            errors.add("topic", name, e.getMessage() + "; change it with kafka-configs.sh");
        }
    }
}
