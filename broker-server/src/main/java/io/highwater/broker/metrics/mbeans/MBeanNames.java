package io.highwater.broker.metrics.mbeans;

import io.highwater.controlplane.monitoring.BeanSpec;
import io.highwater.controlplane.monitoring.BeanSpec.BeanKind;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import org.apache.kafka.common.Node;
import org.jspecify.annotations.Nullable;

/** Kafka's names for the series and their labels, by {@code mbeans.txt}. Immutable. */
final class MBeanNames {
    private final Map<String, BeanSpec> byFamily = new HashMap<>();

    /** Their names are the prefixes of the families. */
    private final List<BeanSpec> attributes = new ArrayList<>();

    private final IntFunction<Optional<Node>> brokers;

    /** @param brokers where other brokers call a broker */
    MBeanNames(IntFunction<Optional<Node>> brokers) {
        this.brokers = brokers;
        String[] heading = {};
        for (String line : lines()) {
            String[] words = line.trim().split(" ", -1);
            if (line.startsWith(" ")) {
                add(heading[0], heading[1], words);
            } else {
                heading = words;
            }
        }
    }

    private static List<String> lines() {
        try (InputStream in = MBeanNames.class.getResourceAsStream("mbeans.txt")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void add(String domain, String type, String[] words) {
        String[] kindAndEvents = (words[0] + ":").split(":", -1);
        BeanKind kind = BeanKind.valueOf(kindAndEvents[0].toUpperCase(Locale.ROOT));
        for (int i = 1; i < words.length; i++) {
            BeanSpec spec = new BeanSpec(domain, type, words[i], kind, kindAndEvents[1]);
            if (kind == BeanKind.ATTRIBUTE) {
                attributes.add(spec);
            } else {
                byFamily.put(family(spec), spec);
            }
        }
    }

    private static String family(BeanSpec spec) {
        String name = spec.name().replace("Percent", "_percent");
        if (spec.kind() == BeanKind.METER) {
            name = name.endsWith("PerSec") ? name.replace("PerSec", "_total") : name + "_count";
        }
        return String.join("_", spec.domain(), spec.type(), name)
                .replaceAll("[.-]", "_")
                .toLowerCase(Locale.ROOT);
    }

    /** The families that the table names one by one. */
    Set<String> families() {
        return Set.copyOf(byFamily.keySet());
    }

    /** Null if the family has no MBeans. */
    @Nullable
    BeanSpec of(String family) {
        for (BeanSpec bean : attributes) {
            if (family.startsWith(bean.name())) {
                String name = family.substring(bean.name().length())
                        .replace("connections_software", "connections")
                        .replace('_', '-');
                return new BeanSpec(bean.domain(), bean.type(), name, BeanKind.ATTRIBUTE, "");
            }
        }
        return byFamily.get(family);
    }

    /** Kafka's tags for the labels of a series. Both are name, value, name, value and so on. */
    List<String> tags(BeanSpec spec, List<String> labels) {
        List<String> tags = new ArrayList<>(labels);
        if (spec.type().equals("socket-server-metrics")) {
            // Rules of exporters expect this tag. The values are those of all event loops together.
            Collections.addAll(tags, "networkProcessor", "0");
        } else if (spec.type().equals("FetcherStats")) {
            List<String> label = tags.subList(tags.indexOf("broker"), tags.size());
            Node leader = brokers.apply(Integer.parseInt(label.get(1))).orElse(Node.noNode());
            label.clear();
            Collections.addAll(tags, "brokerHost", leader.host(), "brokerPort", Integer.toString(leader.port()));
        }
        return tags;
    }
}
