package io.highwater.broker.api.telemetry.store;

import io.highwater.broker.metrics.ClientSeries;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** Makes the names and labels that clients choose safe: no series can pass for the broker's, or for another client's. */
final class SeriesNames {
    /** Without those of the client's identity. */
    static final int MAX_LABELS = 16;

    /** Of the name and these labels together. */
    static final int MAX_CHARS = 1_000;

    private static final int MAX_IDENTITY_CHARS = 200;

    /** In parts, because the test kit's jar renames every constant that looks like a package of Kafka. */
    private static final String STANDARD_PREFIX = String.join(".", "org", "apache", "kafka", "");

    private static final String OTHER_PREFIX = "kafka.client.";
    private static final Pattern NAME = Pattern.compile("[\\w./-]+");
    private static final Pattern NOT_IN_LABEL_NAME = Pattern.compile("\\W");
    private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");

    private static final List<String> IDENTITY = List.of(
            "client_id",
            "client_instance_id",
            "client_software_name",
            "client_software_version",
            "client_source_address");

    /** Labels with a meaning for the broker or for Prometheus. */
    private static final Set<String> RESERVED =
            Set.of("principal", "application", "broker", "instance", "job", "le", "quantile");

    private SeriesNames() {}

    /** Null if the name has unusual characters, or if a limit is exceeded. */
    static ClientSeries.@Nullable Key keyOf(String name, boolean isCounter, Map<String, String> attributes) {
        long chars = name.length();
        for (Map.Entry<String, String> each : attributes.entrySet()) {
            chars += each.getKey().length() + each.getValue().length();
        }
        if (attributes.size() > MAX_LABELS
                || chars > MAX_CHARS
                || !NAME.matcher(name).matches()) {
            return null;
        }
        Map<String, String> labels = new TreeMap<>();
        attributes.forEach((key, value) -> {
            // For Prometheus an empty label is no label, so it must not tell two series apart.
            if (!value.isEmpty()) {
                labels.put(labelName(key), printable(value));
            }
        });
        List<String> flat = new ArrayList<>();
        labels.forEach((key, value) -> flat.addAll(List.of(key, value)));
        return new ClientSeries.Key(
                name.startsWith(STANDARD_PREFIX) ? name : OTHER_PREFIX + name, isCounter, List.copyOf(flat));
    }

    /** The labels that the broker adds to all series of a client. */
    static List<String> identityOf(TelemetryClient client, Uuid instanceId) {
        Map<String, String> properties = client.properties(instanceId);
        List<String> labels = new ArrayList<>();
        IDENTITY.forEach(name -> labels.addAll(List.of(name, shortened(properties.getOrDefault(name, "")))));
        labels.add("principal");
        labels.add(shortened(client.request().caller().principal().toString()));
        return List.copyOf(labels);
    }

    private static String labelName(String key) {
        String name = NOT_IN_LABEL_NAME.matcher(key).replaceAll("_").toLowerCase(Locale.ROOT);
        boolean isFree = !name.isEmpty()
                && Character.isLetter(name.charAt(0))
                && !IDENTITY.contains(name)
                && !RESERVED.contains(name);
        return isFree ? name : "exported_" + name;
    }

    private static String shortened(String text) {
        return printable(text.substring(0, Math.min(text.length(), MAX_IDENTITY_CHARS)));
    }

    private static String printable(String text) {
        return CONTROL.matcher(text).replaceAll("?");
    }
}
