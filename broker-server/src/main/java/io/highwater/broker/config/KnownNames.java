package io.highwater.broker.config;

import io.highwater.controlplane.format.RestoredCluster;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Explains unknown setting names: typing errors, and names of other programs. */
final class KnownNames {
    /** {@code listener.name.NAME.} or {@code listener.name.NAME.MECHANISM.} before the name of another setting. */
    static final Pattern OF_LISTENER = Pattern.compile("listener\\.name\\.[^.]*\\.(.*)");

    /** What a listener can have of its own: names, and prefixes with a dot. */
    private static final List<String> PER_LISTENER = List.of(
            "ssl.",
            "sasl.",
            "principal.builder.class",
            "connections.max.reauth.ms",
            "max.connections",
            "max.connection.creation.rate",
            "num.network.threads");

    private static final Set<String> OF_PLUGINS =
            Set.of("super.users", "allow.everyone.if.no.acl.found", "metrics.jmx.include", "metrics.jmx.exclude");
    private static final List<String> PREFIXES_OF_PLUGINS =
            List.of("config.providers.", "rsm.config.", "rlmm.config.", "metrics.context.");

    private static final Set<String> GONE = Set.of(
            "auto.include.jmx.reporter",
            "broker.id.generation.enable",
            "control.plane.listener.name",
            "controlled.shutdown.max.retries",
            "controlled.shutdown.retry.backoff.ms",
            "delegation.token.master.key",
            "eligible.leader.replicas.enable",
            "group.coordinator.new.enable",
            "inter.broker.protocol.version",
            "leader.imbalance.per.broker.percentage",
            "log.message.downconversion.enable",
            "log.message.format.version",
            "log.message.timestamp.difference.max.ms",
            "metadata.log.segment.min.bytes",
            "offsets.commit.required.acks",
            "reserved.broker.max.id");
    private static final List<String> GONE_PREFIXES = List.of("zookeeper.", "password.encoder.");

    private KnownNames() {}

    /** One sentence about an unknown name. */
    static Optional<String> complaint(String name, boolean hasPlugins) {
        if (name.equals(ZooKeeperSettings.CONNECT)) {
            return Optional.of(ZooKeeperSettings.IGNORED);
        }
        if (isGone(name)) {
            return Optional.of(name + " is ignored; Kafka 4 no longer has this setting");
        }
        String base = baseName(name);
        if (!base.equals(name)
                && SettingTable.BROKER.find(base) != null
                && PER_LISTENER.stream()
                        .noneMatch(prefix -> prefix.endsWith(".") ? base.startsWith(prefix) : base.equals(prefix))) {
            return Optional.of(name + " is ignored; " + base + " cannot be set for one listener");
        }
        if (isKnown(name)) {
            return Optional.empty();
        }
        return Optional.of(name
                + (hasPlugins
                        ? " is no setting of the broker; only plugins can read it"
                        : " is ignored; there is no such setting")
                + SimilarName.among(known(), name)
                        .map(near -> ", did you mean " + near + "?")
                        .orElse(""));
    }

    /** Whether the setting names a plugin, which gets all settings and may have some of its own. */
    static boolean namesPlugin(String name) {
        return isKnown(name)
                && !name.startsWith("config.providers")
                && Stream.of(".class", ".class.name", ".reporters", ".providers", ".assignors")
                        .anyMatch(name::endsWith);
    }

    /** The name without its prefix for one listener. */
    static String baseName(String name) {
        Matcher matcher = OF_LISTENER.matcher(name);
        return matcher.matches() ? matcher.group(1) : name;
    }

    private static boolean isGone(String name) {
        return GONE.contains(name) || GONE_PREFIXES.stream().anyMatch(name::startsWith);
    }

    private static boolean isKnown(String name) {
        String base = baseName(name);
        return SettingTable.BROKER.find(base) != null
                || (!base.equals(name) && afterMechanism(base))
                || name.startsWith(RestoredCluster.SUSPENDED_PREFIX)
                || name.startsWith(BrokerConfig.SCHEMA_REGISTRY_OPTIONS)
                || OF_PLUGINS.contains(name)
                || PREFIXES_OF_PLUGINS.stream().anyMatch(name::startsWith);
    }

    private static boolean afterMechanism(String base) {
        int dot = base.indexOf('.');
        return dot > 0 && SettingTable.BROKER.find(base.substring(dot + 1)) != null;
    }

    private static Stream<String> known() {
        return SettingTable.BROKER.all().stream().map(Setting::name);
    }
}
