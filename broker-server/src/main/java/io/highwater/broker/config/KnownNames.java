package io.highwater.broker.config;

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

    private static final Set<String> OF_PLUGINS = Set.of("super.users", "allow.everyone.if.no.acl.found");
    private static final List<String> PREFIXES_OF_PLUGINS = List.of("config.providers.", "rsm.config.", "rlmm.config.");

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

    /** Settings of Kafka's broker that this one does not use. */
    private static final Set<String> WITHOUT_EFFECT = Set.of(
            "kafka.metrics.polling.interval.secs",
            "kafka.metrics.reporters",
            "metric.reporters",
            "metrics.num.samples",
            "metrics.recording.level",
            "metrics.sample.window.ms",
            "num.io.threads",
            "num.network.threads",
            "queued.max.requests",
            "telemetry.max.bytes",
            "unstable.api.versions.enable",
            "unstable.feature.versions.enable");

    private static final List<String> PREFIXES_WITHOUT_EFFECT = List.of("log.remote.", "remote.");

    private KnownNames() {}

    /** One sentence about an unknown name. */
    static Optional<String> complaint(String name) {
        if (isGone(name)) {
            return Optional.of(name + " is ignored; Kafka 4 no longer has this setting");
        }
        if (isKnown(name)) {
            return Optional.empty();
        }
        return Optional.of(name + " is ignored; there is no such setting"
                + SimilarName.among(known(), name)
                        .map(near -> ", did you mean " + near + "?")
                        .orElse(""));
    }

    /** Whether the setting exists, but has no effect. */
    static boolean hasNoEffect(String name) {
        String base = baseName(name);
        return WITHOUT_EFFECT.contains(base)
                || PREFIXES_WITHOUT_EFFECT.stream()
                        .anyMatch(prefix ->
                                base.startsWith(prefix) || (!base.equals(name) && base.contains("." + prefix)));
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
