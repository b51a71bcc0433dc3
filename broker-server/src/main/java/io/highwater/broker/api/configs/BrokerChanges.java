package io.highwater.broker.api.configs;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.DynamicSettings;
import io.highwater.broker.config.InvalidSettingException;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.config.Setting;
import io.highwater.controlplane.access.PluginFailure;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.common.protocol.Errors;

/** Checks changes of a broker's settings, before the controller stores them. */
final class BrokerChanges {
    private static final List<String> THREAD_COUNTS = List.of(
            "background.threads",
            "log.cleaner.threads",
            "num.io.threads",
            "num.network.threads",
            "num.recovery.threads.per.data.dir",
            "num.replica.fetchers");
    private static final String METRIC_REPORTERS = "metric.reporters";
    private static final long FOR_EVER = -1;

    /** Local retention is not set, so that of the whole log is used. */
    private static final long AS_ALL = -2;

    private final LiveConfig live;
    private final BrokerConfig now;

    BrokerChanges(LiveConfig live) {
        this.live = live;
        this.now = live.current();
    }

    /** Checks what holds for every node, whatever its file and its plugins. */
    static void checkEach(Map<String, String> entries, boolean ofOneBroker) throws RefusedException {
        refuseAny(
                entries.keySet().stream().filter(DynamicSettings::isFixed).toList(),
                "Cannot update these configs dynamically");
        refuseAny(
                entries.keySet().stream()
                        .filter(SslConfigs.RECONFIGURABLE_CONFIGS::contains)
                        .toList(),
                "These security configs can be dynamically updated only per-listener using the listener prefix");
        for (Map.Entry<String, String> entry : entries.entrySet()) {
            Setting setting = BrokerSources.setting(entry.getKey());
            if (setting != null && !DynamicSettings.hasVariable(entry.getValue())) {
                parse(setting, entry.getValue());
            }
        }
        if (!ofOneBroker) {
            refuseAny(
                    entries.keySet().stream()
                            .filter(DynamicSettings::isPerBroker)
                            .toList(),
                    "Cannot update these configs at default cluster level, broker id must be specified");
        }
    }

    /**
     * Checks the settings that this node, or the default of all brokers, would have. Waits for files and plugins.
     *
     * @param named those in the request. Others that this node skips do not stand in their way
     * @param ofOneBroker whether they are of this node only
     */
    void check(Map<String, String> all, Set<String> named, boolean ofOneBroker) throws RefusedException {
        Map<String, String> entries = new HashMap<>(all);
        entries.keySet().removeIf(name -> live.skipped(ofOneBroker).contains(name) && !named.contains(name));
        checkEach(entries, ofOneBroker);
        Map<String, String> values = Map.of();
        try {
            values = live.resolve(entries, ofOneBroker);
            BrokerConfig then = live.preview(values, ofOneBroker);
            checkTogether(then);
            live.check(then, named);
        } catch (Exception | Error e) {
            Throwable cause = e instanceof CompletionException ? Objects.requireNonNullElse(e.getCause(), e) : e;
            throw new RefusedException(
                    Errors.INVALID_REQUEST, live.state().hideResolved(PluginFailure.reason(cause), entries, values));
        }
    }

    private void checkTogether(BrokerConfig then) throws RefusedException {
        for (String threads : THREAD_COUNTS) {
            requireStep(threads, now.getInt(threads), then.getInt(threads));
        }
        if (!then.getList(METRIC_REPORTERS).equals(now.getList(METRIC_REPORTERS))) {
            requireReporters(then.getList(METRIC_REPORTERS));
        }
        requireLocalWithinAll(then, "log.local.retention.ms", "retention.ms");
        requireLocalWithinAll(then, "log.local.retention.bytes", "retention.bytes");
    }

    /** The same rule as in Kafka, because brokers of Kafka in the same cluster read these settings too. */
    private static void requireStep(String setting, int from, int to) throws RefusedException {
        if (to != from && (to < 1 || to < from / 2 || to > from * 2L)) {
            throw new RefusedException(
                    Errors.INVALID_REQUEST,
                    setting + "=" + to + " is not allowed: one change can take it from " + from + " to "
                            + Math.max(1, from / 2) + " at least and " + from * 2L + " at most");
        }
    }

    /** Kafka does not start if a class is missing. */
    private static void requireReporters(List<String> classNames) throws RefusedException {
        for (String name : classNames) {
            if (!isReporter(name)) {
                throw new RefusedException(
                        Errors.INVALID_REQUEST,
                        METRIC_REPORTERS + " has " + name
                                + ", which is no metrics reporter on the broker's class path");
            }
        }
    }

    private static boolean isReporter(String className) {
        try {
            return MetricsReporter.class.isAssignableFrom(
                    Class.forName(className, false, BrokerChanges.class.getClassLoader()));
        } catch (ClassNotFoundException | LinkageError missing) {
            return false;
        }
    }

    /** Local retention cannot be longer than the retention of the whole log. */
    private static void requireLocalWithinAll(BrokerConfig then, String local, String all) throws RefusedException {
        long kept = Long.parseLong(then.topicConfig(Map.of()).getOrDefault(all, "-1"));
        long keptHere = then.getLong(local);
        if (kept != FOR_EVER && keptHere != AS_ALL && (keptHere == FOR_EVER || keptHere > kept)) {
            throw new RefusedException(
                    Errors.INVALID_REQUEST, local + "=" + keptHere + " must not be more than log." + all + "=" + kept);
        }
    }

    private static void parse(Setting setting, String value) throws RefusedException {
        try {
            Objects.requireNonNullElse(setting.parse(value), "");
        } catch (InvalidSettingException e) {
            throw new RefusedException(Errors.INVALID_REQUEST, "Invalid value: " + e.getMessage());
        }
    }

    private static void refuseAny(Collection<String> names, String why) throws RefusedException {
        if (!names.isEmpty()) {
            throw new RefusedException(Errors.INVALID_REQUEST, why + ": " + new TreeSet<>(names));
        }
    }
}
