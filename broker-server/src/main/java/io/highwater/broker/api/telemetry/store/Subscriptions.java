package io.highwater.broker.api.telemetry.store;

import io.highwater.controlplane.ClusterImage;
import io.highwater.coordination.pattern.PatternLimits;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigResource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The cluster's subscriptions to client metrics at one moment. Any thread. */
final class Subscriptions {
    /** Also the longest interval that a client gets. */
    static final int DEFAULT_INTERVAL_MS = 300_000;

    /** Of all different combinations of subscriptions that clients have got. */
    private static final int MAX_PREFIXES = 200_000;

    private static final int MIN_INTERVAL_MS = 100;
    private static final Subscription NONE = new Subscription(List.of(), DEFAULT_INTERVAL_MS);
    private static final Logger LOG = LoggerFactory.getLogger(Subscriptions.class);

    /** Of the class that Kafka uses: the order of the entries can change a {@link Subscription#idFor subscription id}. */
    private final Map<String, Entry> byName = new ConcurrentHashMap<>();

    // What clients have got. Guarded by this.
    private final Map<Subscription, Subscription> given = new HashMap<>();
    private long givenPrefixes;
    private boolean hasWarned;

    private record Entry(Set<String> prefixes, int intervalMs, Map<String, Pattern> match) {}

    /** None. */
    Subscriptions() {}

    /** Leaves out invalid ones, with a warning. */
    Subscriptions(ClusterImage image) {
        for (ConfigResource resource : image.configuredResources()) {
            if (resource.type() == ConfigResource.Type.CLIENT_METRICS
                    && !image.config(resource).isEmpty()) {
                try {
                    byName.put(resource.name(), parse(image.config(resource)));
                } catch (IllegalArgumentException e) {
                    LOG.warn("the client metrics subscription {} has no effect: {}", resource.name(), e.getMessage());
                }
            }
        }
    }

    private static Entry parse(Map<String, String> settings) {
        Map<String, Pattern> match = new HashMap<>();
        for (String condition : list(settings.getOrDefault("match", ""))) {
            String[] parts = condition.split("=", 2);
            if (parts.length != 2) {
                throw new IllegalArgumentException("match has no pattern in " + condition);
            }
            String excess = PatternLimits.excessWithBacktracking(parts[1]);
            if (excess != null) {
                throw new IllegalArgumentException("a pattern of match is too large: " + excess);
            }
            match.put(parts[0].trim(), Pattern.compile(parts[1].trim()));
        }
        String interval = settings.get("interval.ms");
        int intervalMs = interval == null ? DEFAULT_INTERVAL_MS : Integer.parseInt(interval.trim());
        if (intervalMs < MIN_INTERVAL_MS) {
            throw new IllegalArgumentException("interval.ms is below " + MIN_INTERVAL_MS);
        }
        return new Entry(new HashSet<>(list(settings.getOrDefault("metrics", ""))), intervalMs, match);
    }

    private static List<String> list(String value) {
        return value.isBlank()
                ? List.of()
                : Arrays.stream(value.split(",", -1)).map(String::trim).toList();
    }

    boolean isEmpty() {
        return byName.isEmpty();
    }

    /**
     * The prefixes of all subscriptions that match a client, and their shortest interval. With many subscriptions this
     * takes too long for an event loop.
     *
     * @param onTooCostly gets the name of each subscription that is left out because its pattern takes too many steps
     */
    Subscription of(Map<String, String> client, Consumer<String> onTooCostly) {
        Set<String> prefixes = new HashSet<>();
        int intervalMs = DEFAULT_INTERVAL_MS;
        for (Map.Entry<String, Entry> each : byName.entrySet()) {
            Entry entry = each.getValue();
            try {
                if (matches(entry, client)) {
                    prefixes.addAll(entry.prefixes());
                    intervalMs = Math.min(intervalMs, entry.intervalMs());
                }
            } catch (BoundedText.TooManyReadsException | StackOverflowError e) {
                onTooCostly.accept(each.getKey());
            }
        }
        boolean all = prefixes.contains(Subscription.ALL_METRICS);
        return shared(new Subscription(all ? List.of(Subscription.ALL_METRICS) : List.copyOf(prefixes), intervalMs));
    }

    /** Clients with equal subscriptions share one. Beyond {@link #MAX_PREFIXES}, a client gets no metrics to push. */
    private synchronized Subscription shared(Subscription wanted) {
        Subscription known = given.get(wanted);
        if (known != null) {
            return known;
        }
        if (givenPrefixes + wanted.prefixes().size() > MAX_PREFIXES) {
            if (!hasWarned) {
                hasWarned = true;
                LOG.warn(
                        "some clients get no subscription: the different ones have over {} prefixes together",
                        MAX_PREFIXES);
            }
            return NONE;
        }
        givenPrefixes += wanted.prefixes().size() + 1;
        given.put(wanted, wanted);
        return wanted;
    }

    private static boolean matches(Entry entry, Map<String, String> client) {
        return entry.match().entrySet().stream().allMatch(condition -> {
            String value = client.get(condition.getKey());
            return value != null
                    && condition.getValue().matcher(new BoundedText(value)).matches();
        });
    }
}
