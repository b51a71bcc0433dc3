package io.highwater.broker.metrics;

import java.util.List;
import java.util.stream.Stream;

/**
 * A series that a client has pushed. Labels are lists of name, value, name, value and so on.
 *
 * @param identity the labels that tell which client it is
 */
public record ClientSeries(Key key, List<String> identity, double value) {
    /**
     * Tells the series of one client apart.
     *
     * @param name for OpenTelemetry: letters, digits and {@code _./-}
     */
    public record Key(String name, boolean isCounter, List<String> labels) {
        /** The name for Prometheus. */
        public String family() {
            String family = name.replace('.', '_').replace('-', '_').replace('/', '_');
            return isCounter && !family.endsWith("_total") ? family + "_total" : family;
        }
    }

    String[] allLabels() {
        return Stream.concat(identity.stream(), key.labels().stream()).toArray(String[]::new);
    }
}
