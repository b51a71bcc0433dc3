package io.highwater.cli.apply;

import io.highwater.cli.apply.Differences.Change;
import io.highwater.text.Phrases;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.jspecify.annotations.Nullable;

/** Puts {@link Differences} into words. Pure. */
final class DifferencesText {
    static final String MOVES_KEYS = "sends the next records of most keys to other partitions";

    private DifferencesText() {}

    /** One for each difference, with {@code +} for what is new and {@code ~} for what changes. */
    static List<String> lines(Differences all) {
        List<String> lines = new ArrayList<>();
        for (ClusterFile.Topic topic : all.newTopics) {
            List<String> parts = new ArrayList<>();
            parts.add("partitions " + Objects.requireNonNullElse(topic.partitions(), "default"));
            parts.add("replication.factor " + Objects.requireNonNullElse(topic.replicationFactor(), "default"));
            topic.values().forEach((name, value) -> parts.add(name + " " + value(name, value)));
            lines.add("+ topic " + topic.name() + ": " + String.join(", ", parts));
        }
        for (Change change : all.settings) {
            lines.add("~ topic " + of(change) + (change.loss() == null ? "" : ", which " + loss(change)));
        }
        all.partitions.forEach(more -> lines.add("~ topic " + ofPartitions(more) + ", which " + MOVES_KEYS));
        for (Differences.Count factor : all.factors) {
            Contents.Topic now = factor.now();
            lines.add("~ topic " + factor.topic().name() + ": replication.factor " + now.minFactor()
                    + (now.minFactor() == now.maxFactor() ? "" : " to " + now.maxFactor()) + " -> " + factor.to());
        }
        var quotas = Objects.requireNonNullElse(all.cluster.quotas(), Map.<ClientQuotaEntity, Map<String, Double>>of());
        all.quotas.forEach(quota -> quota.values().forEach((name, value) -> {
            Double old = quotas.getOrDefault(quota.entity(), Map.of()).get(name);
            lines.add((old == null ? "+" : "~") + " quota of " + of(quota.entity()) + ": " + name + " "
                    + (old == null ? "" : ClusterFileWriter.number(old) + " -> ") + ClusterFileWriter.number(value));
        }));
        all.acls.forEach(acl -> lines.add("+ ACL " + of(acl.binding())));
        return lines.stream().map(Phrases::printable).toList();
    }

    static String of(Change change) {
        String ofDefault = change.result() == null ? "" : " (" + value(change.name(), change.result()) + ")";
        return change.topic().name() + ": " + change.name() + " "
                + (change.from() == null ? "default" : value(change.name(), change.from())) + " -> "
                + (change.to() == null ? "default" + ofDefault : value(change.name(), change.to()));
    }

    static String loss(Change change) {
        return (change.result() == null ? "this user may not read, and perhaps " : "") + change.loss();
    }

    static String ofPartitions(Differences.Count more) {
        return more.topic().name() + ": partitions " + more.now().partitions() + " -> " + more.to();
    }

    /** A sentence on what the cluster has beyond the file; null if it has nothing. */
    static @Nullable String beyond(ClusterFile file, Contents cluster, SortedSet<String> topicNames) {
        SortedSet<String> topics = new TreeSet<>(topicNames);
        file.topics().forEach(topic -> topics.remove(topic.name()));
        Set<AclBinding> acls = new HashSet<>(Objects.requireNonNullElse(cluster.acls(), Set.of()));
        file.acls().forEach(acl -> acls.remove(acl.binding()));
        Set<List<Object>> quotas = new HashSet<>();
        if (cluster.quotas() != null) {
            cluster.quotas()
                    .forEach((entity, values) -> values.keySet().forEach(name -> quotas.add(List.of(entity, name))));
        }
        file.quotas()
                .forEach(quota ->
                        quota.values().keySet().forEach(name -> quotas.remove(List.of(quota.entity(), name))));
        List<String> parts = new ArrayList<>(List.of(
                count(topics.size(), "topic") + " (" + Phrases.list(topics) + ")",
                count(acls.size(), "ACL"),
                count(quotas.size(), "quota")));
        parts.removeIf(part -> part.startsWith("0 "));
        return parts.isEmpty() ? null : "Beyond the file, the cluster has and keeps " + Phrases.list(parts) + ".";
    }

    static String count(int number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    private static String value(String name, String text) {
        return ClusterFileWriter.value(SettingValues.canonical(name, text));
    }

    private static String of(AclBinding acl) {
        return "for " + ClusterFileWriter.name(acl.entry().principal())
                + (acl.entry().host().equals("*")
                        ? ""
                        : " from " + ClusterFileWriter.name(acl.entry().host())) + ": "
                + AclEntries.word(acl.entry().permissionType()) + " "
                + AclEntries.word(acl.entry().operation())
                + " on " + AclEntries.word(acl.pattern().resourceType()) + " "
                + ClusterFileWriter.name(acl.pattern().name())
                + (acl.pattern().patternType() == PatternType.PREFIXED ? " (prefixed)" : "");
    }

    private static String of(ClientQuotaEntity entity) {
        return Phrases.list(QuotaEntries.TYPES.stream()
                .filter(entity.entries()::containsKey)
                .map(type -> {
                    String name = entity.entries().get(type);
                    return name == null ? "the default " + type : type + " " + ClusterFileWriter.name(name);
                })
                .toList());
    }
}
