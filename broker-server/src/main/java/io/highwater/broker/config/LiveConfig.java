package io.highwater.broker.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The current configuration. Any thread may read it; the listener for metadata changes it.
 */
public final class LiveConfig {
    private static final Logger LOG = LoggerFactory.getLogger(LiveConfig.class);
    private static final List<String> DELETING =
            List.of("log.retention.ms", "log.retention.bytes", "log.cleanup.policy");

    private final List<Consumer<BrokerConfig>> followers = new CopyOnWriteArrayList<>();
    private final List<Check> checks = new CopyOnWriteArrayList<>();
    private final BrokerConfig atStart;
    private volatile BrokerConfig current;

    /** The dynamic settings as the metadata have them: with variables, and with those that are skipped. */
    private volatile Stored stored = new Stored(Map.of(), Map.of(), Set.of(), Set.of());

    private record Stored(
            Map<String, String> forAll, Map<String, String> own, Set<String> skippedForAll, Set<String> skippedOwn) {}

    /** Can refuse a change before the controller stores it. */
    @FunctionalInterface
    public interface Check {
        /**
         * Throws any exception to refuse; the client gets its message. May wait.
         *
         * @param then the configuration after the change
         * @param named the settings in the request, also those that keep their value
         */
        void check(BrokerConfig then, Set<String> named);
    }

    /** Starts with the settings from the file. */
    public LiveConfig(BrokerConfig atStart) {
        this.atStart = atStart;
        this.current = atStart;
    }

    /** What holds now. */
    public BrokerConfig current() {
        return current;
    }

    /**
     * Adds a listener, which is called after each change, on the thread that has made it, in the order of the
     * listeners.
     */
    public void onChange(Consumer<BrokerConfig> follower) {
        followers.add(follower);
    }

    /** Adds a check for the changes that clients ask this node for. */
    public void beforeChange(Check check) {
        checks.add(check);
    }

    /** Runs the checks of {@link #beforeChange}. Waits for files and plugins. */
    public void check(BrokerConfig then, Set<String> named) {
        checks.forEach(each -> each.check(then, named));
    }

    /** The stored settings that are not in use: of this broker, or for all. */
    public Set<String> skipped(boolean ofThisBroker) {
        return ofThisBroker ? stored.skippedOwn() : stored.skippedForAll();
    }

    /**
     * The configuration with other dynamic settings of this broker, or for all. Waits for config providers.
     *
     * @throws InvalidSettingException if one of them could not be used
     */
    public BrokerConfig preview(Map<String, String> entries, boolean ofThisBroker) {
        BrokerConfig now = current;
        Map<String, String> all =
                ofThisBroker ? withFile(now.clusterDefaults(), entries) : withFile(entries, now.ofThisBroker());
        Map<String, String> values = new HashMap<>();
        entries.forEach((name, text) -> values.put(name, checkedValue(name, text, all)));
        return ofThisBroker ? with(now.clusterDefaults(), values) : with(values, now.ofThisBroker());
    }

    /**
     * Uses new dynamic settings. Invalid ones are ignored: another version may have stored them, or they contradict the
     * file, and the broker must start nevertheless.
     *
     * @return a sentence for each ignored setting
     */
    public synchronized List<String> applyDynamic(
            Map<String, String> clusterDefaults, Map<String, String> ofThisBroker) {
        List<String> leftOut = new ArrayList<>();
        BrokerConfig before = current;
        Map<String, String> all = withFile(clusterDefaults, ofThisBroker);
        Map<String, String> forAll = usable(clusterDefaults, all, stored.forAll(), before.clusterDefaults(), leftOut);
        Map<String, String> own = usable(ofThisBroker, all, stored.own(), before.ofThisBroker(), leftOut);
        if (!forAll.equals(before.clusterDefaults()) || !own.equals(before.ofThisBroker())) {
            try {
                current = with(forAll, own);
            } catch (InvalidSettingException contradiction) {
                current = withoutContradictions(forAll, own, leftOut);
            }
        }
        stored = new Stored(
                Map.copyOf(clusterDefaults),
                Map.copyOf(ofThisBroker),
                missing(clusterDefaults, current.clusterDefaults()),
                missing(ofThisBroker, current.ofThisBroker()));
        if (!current.clusterDefaults().equals(before.clusterDefaults())
                || !current.ofThisBroker().equals(before.ofThisBroker())) {
            List<String> warnings = Warnings.ofNames(current);
            warnings.removeAll(before.warnings());
            warnings.forEach(LOG::warn);
            followers.forEach(this::tell);
        }
        return leftOut;
    }

    /** If one listener fails, the others must be called nevertheless. */
    private void tell(Consumer<BrokerConfig> follower) {
        try {
            follower.accept(current);
        } catch (RuntimeException | LinkageError e) {
            LOG.error("a part of the broker could not handle a change of the configuration", e);
        }
    }

    /**
     * Adds the settings one by one, again and again while any of them can be added, because one may need another: for
     * example a minimum that is higher than the old maximum.
     */
    private BrokerConfig withoutContradictions(
            Map<String, String> clusterDefaults, Map<String, String> own, List<String> leftOut) {
        BrokerConfig result = with(Map.of(), Map.of());
        Map<String, String> ownLeft = new TreeMap<>(own);
        Map<String, String> defaultsLeft = new TreeMap<>(clusterDefaults);
        Map<String, String> why = new TreeMap<>();
        int leftBefore;
        do {
            leftBefore = ownLeft.size() + defaultsLeft.size();
            result = addWhatFits(result, ownLeft, true, why);
            result = addWhatFits(result, defaultsLeft, false, why);
        } while (ownLeft.size() + defaultsLeft.size() < leftBefore);
        Stream.of(ownLeft, defaultsLeft)
                .flatMap(left -> left.entrySet().stream())
                .forEach(entry -> leftOut.add(shown(entry) + ", because " + why.get(entry.getKey())));
        return result;
    }

    private BrokerConfig addWhatFits(
            BrokerConfig start, Map<String, String> left, boolean areOwn, Map<String, String> why) {
        BrokerConfig result = start;
        Iterator<Map.Entry<String, String>> entries = left.entrySet().iterator();
        while (entries.hasNext()) {
            Map.Entry<String, String> entry = entries.next();
            Map<String, String> more = new HashMap<>(areOwn ? result.ofThisBroker() : result.clusterDefaults());
            more.put(entry.getKey(), entry.getValue());
            try {
                result = areOwn ? with(result.clusterDefaults(), more) : with(more, result.ofThisBroker());
                entries.remove();
            } catch (InvalidSettingException contradiction) {
                why.put(entry.getKey(), String.valueOf(contradiction.getMessage()));
            }
        }
        return result;
    }

    /** A provider that fails for a while must not take a value away: a shorter retention would delete records. */
    private Map<String, String> usable(
            Map<String, String> entries,
            Map<String, String> all,
            Map<String, String> oldTexts,
            Map<String, String> oldValues,
            List<String> leftOut) {
        Map<String, String> usable = new HashMap<>();
        entries.forEach((name, text) -> {
            try {
                usable.put(name, checkedValue(name, text, all));
            } catch (InvalidSettingException e) {
                String old = oldValues.get(name);
                if (old != null && text.equals(oldTexts.get(name))) {
                    usable.put(name, old);
                    LOG.warn("a dynamic setting keeps its value: {}", e.getMessage());
                } else {
                    leftOut.add(e.getMessage());
                }
            }
        });
        if (DELETING.stream()
                .anyMatch(name -> Variables.areIn(entries.getOrDefault(name, "")) && !usable.containsKey(name))) {
            LOG.warn("the default retention is unlimited, because a variable in one of {} has no value", DELETING);
            usable.putAll(Map.of("log.retention.ms", "-1", "log.retention.bytes", "-1"));
        }
        return usable;
    }
    /** Only the file names providers, and no error shows a resolved value: a client must not read the node's files. */
    private String checkedValue(String name, String text, Map<String, String> all) {
        String value = Variables.resolve(name, text, atStart.fromFile());
        if (Variables.areIn(text) && value.equals(text) && all.containsKey("config.providers")) {
            throw new InvalidSettingException(
                    name, name + " cannot be resolved by the config.providers in this node's file");
        }
        try {
            DynamicSettings.check(name, value);
        } catch (InvalidSettingException e) {
            if (value.equals(text)) {
                throw e;
            }
            throw new InvalidSettingException(name, name + " has a variable whose value is not valid for this setting");
        }
        return value;
    }

    private BrokerConfig with(Map<String, String> forAll, Map<String, String> own) {
        BrokerConfig then = atStart.withDynamic(forAll, own);
        ListenerChanges.refuse(atStart, then);
        return then;
    }

    private Map<String, String> withFile(Map<String, String> forAll, Map<String, String> own) {
        Map<String, String> all = new HashMap<>(atStart.fromFile());
        all.putAll(forAll);
        all.putAll(own);
        return all;
    }

    private static Set<String> missing(Map<String, String> given, Map<String, String> used) {
        Set<String> names = new HashSet<>(given.keySet());
        names.removeAll(used.keySet());
        return Set.copyOf(names);
    }

    /** An unknown setting may be a password. */
    private static String shown(Map.Entry<String, String> entry) {
        Setting setting = SettingTable.BROKER.find(entry.getKey());
        return setting == null || setting.sensitive() ? entry.getKey() : entry.toString();
    }
}
