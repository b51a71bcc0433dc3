package io.highwater.broker.metrics;

import io.highwater.broker.inspection.Sight;
import java.util.Set;

/** Passes on only the samples that a user may see, by their labels. */
final class VisibleSeries extends SeriesWriter {
    /** These show a setting of their topic. */
    private static final Set<String> OF_SETTINGS =
            Set.of("highwater_partition_min_isr", "kafka_log_log_retentionsizein_percent");

    private final SeriesWriter out;
    private final Sight sight;
    private boolean isOfSettings;

    VisibleSeries(SeriesWriter out, Sight sight) {
        super(out.dialects(), out.replicas());
        this.out = out;
        this.sight = sight;
    }

    @Override
    boolean shows(String topic) {
        return sight.ofTopic(topic);
    }

    @Override
    void keep(long bytes) {
        out.keep(bytes);
    }

    @Override
    public SeriesWriter family(String name, String type, String help) {
        isOfSettings = OF_SETTINGS.contains(name);
        out.family(name, type, help);
        return this;
    }

    @Override
    public SeriesWriter part(String suffix, long value, String... labels) {
        if (areShown(labels)) {
            out.part(suffix, value, labels);
        }
        return this;
    }

    @Override
    public SeriesWriter part(String suffix, double value, String... labels) {
        if (areShown(labels)) {
            out.part(suffix, value, labels);
        }
        return this;
    }

    private boolean areShown(String[] labels) {
        boolean isShown = true;
        for (int at = 0; isShown && at < labels.length; at += 2) {
            String name = labels[at + 1];
            isShown = switch (labels[at]) {
                case "topic", "redpanda_topic" -> sight.ofTopic(name) && (!isOfSettings || sight.ofSettings(name));
                case "consumergroup", "redpanda_group", "group", "group_id" -> sight.ofGroup(name);
                case "transactional_id" -> sight.ofTransaction(name);
                case "user", "client_id", "client_instance_id", "ip" -> sight.ofClients();
                default -> true;
            };
        }
        return isShown;
    }
}
