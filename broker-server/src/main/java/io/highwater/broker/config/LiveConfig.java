package io.highwater.broker.config;

import io.highwater.scheduling.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The current configuration. Any thread may read it; the listener for metadata changes it.
 */
public final class LiveConfig {
    private static final Logger LOG = LoggerFactory.getLogger(LiveConfig.class);
    private static final long MAX_SLOW_CHANGE_SECONDS = 30;
    private static final List<String> DELETING =
            List.of("log.retention.ms", "log.retention.bytes", "log.cleanup.policy");

    private final List<Consumer<BrokerConfig>> followers = new CopyOnWriteArrayList<>();
    private final List<Check> checks = new CopyOnWriteArrayList<>();
    private final BrokerConfig atStart;
    private final Clock clock;
    private volatile State state;
    private volatile State inForce;

    /** Completes when {@link #inForce} is the newest state. Never fails. Guarded by this object. */
    private CompletableFuture<Void> changing = CompletableFuture.completedFuture(null);

    /** Why stored settings have no value for their variables, by name. Guarded by this object. */
    private final Map<String, String> unresolved = new TreeMap<>();

    /**
     * The configuration at one moment, and the dynamic settings as the metadata have them: with variables, and with those that are skipped.
     */
    public record State(BrokerConfig config, Map<String, String> forAll, Map<String, String> own) {
        /** The dynamic settings of this broker, or for all, as clients see them: with variables, not their values. */
        public Map<String, String> shown(boolean ofThisBroker) {
            Map<String, String> shown = new HashMap<>(ofThisBroker ? own : forAll);
            shown.values().removeIf(text -> !Variables.areIn(text));
            (ofThisBroker ? config.ofThisBroker() : config.clusterDefaults()).forEach(shown::putIfAbsent);
            return shown;
        }

        /** A message for a client, without what providers gave for stored settings, or for these entries. */
        public String hideResolved(String message, Map<String, String> entries, Map<String, String> values) {
            String shown = Variables.hide(message, entries, values);
            shown = Variables.hide(shown, own, config.ofThisBroker());
            return Variables.hide(shown, forAll, config.clusterDefaults());
        }
    }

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
    public LiveConfig(BrokerConfig atStart, Clock clock) {
        this.clock = clock;
        this.atStart = atStart;
        this.state = new State(atStart, Map.of(), Map.of());
        this.inForce = state;
    }

    /** What holds now. */
    public BrokerConfig current() {
        return state.config();
    }

    /**
     * Adds a listener, which is called after each change, on the thread that has made it, in the order of the
     * listeners.
     */
    public void onChange(Consumer<BrokerConfig> follower) {
        followers.add(follower);
    }

    /**
     * Adds a listener like {@link #onChange} that goes on in another thread. The change is {@link #inForce} when the
     * result has completed, at the latest after {@link #MAX_SLOW_CHANGE_SECONDS}.
     */
    public void onSlowChange(Function<BrokerConfig, CompletableFuture<Void>> follower) {
        onChange(now -> awaitBeforeShowing(follower.apply(now)));
    }

    private synchronized void awaitBeforeShowing(CompletableFuture<Void> work) {
        if (!work.isDone()) {
            changing = clock.orTimeout(
                            CompletableFuture.allOf(changing, work), TimeUnit.SECONDS.toMillis(MAX_SLOW_CHANGE_SECONDS))
                    .exceptionally(failure -> {
                        LOG.warn("a change of settings is shown, but may not be in force yet: {}", failure.toString());
                        return null;
                    });
        }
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
        State now = state;
        return ofThisBroker
                ? missing(now.own(), now.config().ofThisBroker())
                : missing(now.forAll(), now.config().clusterDefaults());
    }

    /** What holds now, and what it was made of. */
    public State state() {
        return state;
    }

    /** What clients are shown: the newest {@link #state} that certificates and listeners have followed. */
    public State inForce() {
        return inForce;
    }

    /**
     * The current configuration, to secure a listener with.
     *
     * @throws InvalidSettingException if one of its stored settings has no value: the file's may admit removed users
     */
    public synchronized BrokerConfig forListener(ListenerEndpoint listener) {
        unresolved.forEach((name, reason) -> {
            if (ListenerChanges.secures(name, listener)) {
                throw new InvalidSettingException(name, reason);
            }
        });
        return state.config();
    }

    /** Asks the providers again for the stored settings. */
    public synchronized void resolveAgain() {
        applyDynamic(state.forAll(), state.own());
    }

    /**
     * The values of other dynamic settings of this broker, or for all. Waits for config providers.
     *
     * @throws InvalidSettingException if one of them could not be used
     */
    public Map<String, String> resolve(Map<String, String> entries, boolean ofThisBroker) {
        BinaryOperator<String> resolver = resolver(entries, ofThisBroker ? state.forAll() : state.own());
        Map<String, String> values = new HashMap<>(entries);
        values.replaceAll(resolver);
        return values;
    }

    /**
     * The configuration with the values from {@link #resolve}.
     *
     * @throws InvalidSettingException if they contradict other settings
     */
    public BrokerConfig preview(Map<String, String> values, boolean ofThisBroker) {
        return ofThisBroker
                ? with(current().clusterDefaults(), values)
                : with(values, current().ofThisBroker());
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
        BrokerConfig before = current();
        Set<String> unresolvedBefore = Set.copyOf(unresolved.keySet());
        unresolved.clear();
        BinaryOperator<String> resolver = resolver(clusterDefaults, ofThisBroker);
        Map<String, String> forAll =
                usable(clusterDefaults, resolver, state.forAll(), before.clusterDefaults(), leftOut);
        Map<String, String> own = usable(ofThisBroker, resolver, state.own(), before.ofThisBroker(), leftOut);
        BrokerConfig current = before;
        if (!forAll.equals(before.clusterDefaults()) || !own.equals(before.ofThisBroker())) {
            try {
                current = with(forAll, own);
            } catch (InvalidSettingException contradiction) {
                current = withoutContradictions(forAll, own, leftOut);
            }
        }
        State next = new State(current, Map.copyOf(clusterDefaults), Map.copyOf(ofThisBroker));
        state = next;
        if (!current.clusterDefaults().equals(before.clusterDefaults())
                || !current.ofThisBroker().equals(before.ofThisBroker())
                || !unresolved.keySet().equals(unresolvedBefore)) {
            List<String> warnings = Warnings.ofNames(current);
            warnings.removeAll(before.warnings());
            warnings.forEach(LOG::warn);
            followers.forEach(this::tell);
        }
        changing = changing.thenRun(() -> inForce = next);
        return leftOut;
    }

    /** If one listener fails, the others must be called nevertheless. */
    private void tell(Consumer<BrokerConfig> follower) {
        try {
            follower.accept(current());
        } catch (Exception | Error e) {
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
            BinaryOperator<String> resolver,
            Map<String, String> oldTexts,
            Map<String, String> oldValues,
            List<String> leftOut) {
        Map<String, String> usable = new HashMap<>();
        entries.forEach((name, text) -> {
            try {
                usable.put(name, resolver.apply(name, text));
            } catch (InvalidSettingException e) {
                String old = oldValues.get(name);
                boolean mayKeep = text.equals(oldTexts.get(name)) || !DELETING.contains(name);
                if (old != null && Variables.areIn(text) && mayKeep) {
                    usable.put(name, old);
                    LOG.warn("a dynamic setting keeps its value: {}", e.getMessage());
                } else {
                    leftOut.add(e.getMessage());
                    if (Variables.areIn(text)) {
                        unresolved.put(name, String.valueOf(e.getMessage()));
                    }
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
    /** Makes values of the names and texts of one change. */
    private BinaryOperator<String> resolver(Map<String, String> entries, Map<String, String> others) {
        Variables variables = new Variables(atStart.fromFile(), Variables.MAX_WAIT_MS);
        boolean hasProviders =
                Stream.of(atStart.fromFile(), entries, others).anyMatch(each -> each.containsKey("config.providers"));
        return (name, text) -> checked(name, text, variables.resolve(name, text), hasProviders);
    }

    /** No error shows a resolved value: a client must not read the node's files. */
    private static String checked(String name, String text, String value, boolean hasProviders) {
        if (hasProviders && Variables.remain(text, value)) {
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
