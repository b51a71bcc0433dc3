package io.highwater.cli.apply;

import io.highwater.cli.apply.Item.Change;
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
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.jspecify.annotations.Nullable;

/** Puts {@link Differences} into words. Pure. */
public final class DifferencesText {
    static final String MOVES_KEYS = "sends the next records of most keys to other partitions";
    static final String FEWER_COPIES = "keeps fewer copies of its records";

    private DifferencesText() {}

    /** One for each difference, with {@code +} for what is new, {@code ~} for what changes and {@code -} for the surplus. */
    public static List<String> lines(Differences all) {
        List<String> lines = new ArrayList<>();
        for (Item.Topic topic : all.newTopics) {
            List<String> parts = new ArrayList<>();
            parts.add("partitions " + Objects.requireNonNullElse(topic.partitions(), "default"));
            parts.add("replication.factor " + Objects.requireNonNullElse(topic.replicationFactor(), "default"));
            topic.values().forEach((name, value) -> parts.add(name + " " + value(name, value)));
            lines.add("+ topic " + topic.name() + ": " + String.join(", ", parts));
        }
        all.settings.forEach(change -> lines.add("~ " + of(change)));
        all.partitions.forEach(more -> lines.add("~ " + ofPartitions(more)));
        all.factors.forEach(factor -> lines.add("~ " + ofFactor(factor)));
        all.access.users.forEach(user -> lines.add("+ " + user.label()));
        all.access.withoutPassword.forEach(
                user -> lines.add("+ " + user.label() + ", who needs a password in " + user.line()));
        var quotas = Objects.requireNonNullElse(all.cluster.quotas(), Map.<ClientQuotaEntity, Map<String, Double>>of());
        for (Item.Quota quota : all.access.quotas) {
            Double old = quotas.getOrDefault(quota.entity(), Map.of()).get(quota.name());
            lines.add(old == null ? "+ " + of(quota, "") : "~ " + of(quota, ClusterFileWriter.number(old) + " -> "));
        }
        all.access.acls.forEach(acl -> lines.add("+ " + acl.label()));
        all.surplus()
                .forEach(item -> lines.add("- "
                        + switch (item) {
                            case Change change -> of(change);
                            case Item.Quota quota -> of(quota, "");
                            default -> item.label();
                        }));
        return lines.stream().map(Phrases::printable).toList();
    }

    static String of(Change change) {
        String ofDefault = change.result() == null ? "" : " (" + value(change.name(), change.result()) + ")";
        boolean isGuess = change.result() == null && change.resource().type() != ConfigResource.Type.GROUP;
        return change.label() + ": " + change.name() + " "
                + (change.from() == null ? "default" : value(change.name(), change.from())) + " -> "
                + (change.to() == null ? "default" + ofDefault : value(change.name(), change.to()))
                + (change.loss() == null
                        ? ""
                        : ", which " + (isGuess ? "cannot be read, and perhaps " : "") + change.loss());
    }

    static String ofPartitions(Differences.Count more) {
        return more.topic().label() + ": partitions " + more.now().partitions() + " -> " + more.to() + ", which "
                + MOVES_KEYS;
    }

    static String ofFactor(Differences.Count factor) {
        Contents.Topic now = factor.now();
        return factor.topic().label() + ": replication.factor " + now.minFactor()
                + (now.minFactor() == now.maxFactor() ? "" : " to " + now.maxFactor()) + " -> " + factor.to()
                + (factor.to() < now.maxFactor() ? ", which " + FEWER_COPIES : "");
    }

    /** A sentence on what the cluster has that the files do not own; null if it has nothing. */
    static @Nullable String beyond(ClusterFile file, Contents cluster, SortedSet<String> topicNames) {
        SortedSet<String> topics = new TreeSet<>(topicNames);
        file.topics().forEach(topic -> topics.remove(topic.name()));
        Set<AclBinding> acls = new HashSet<>(Objects.requireNonNullElse(cluster.acls(), Set.of()));
        file.acls().forEach(acl -> acls.remove(acl.binding()));
        acls.removeIf(acl -> file.owned().of(acl) != null);
        Set<List<Object>> quotas = new HashSet<>();
        if (cluster.quotas() != null) {
            cluster.quotas()
                    .forEach((entity, values) -> values.keySet().stream()
                            .filter(name -> file.owned().of(entity) == null)
                            .forEach(name -> quotas.add(List.of(entity, name))));
        }
        file.quotas().forEach(quota -> quotas.remove(List.of(quota.entity(), quota.name())));
        List<String> parts = new ArrayList<>(List.of(
                count(topics.size(), "topic") + " (" + Phrases.list(topics) + ")",
                count(acls.size(), "ACL"),
                count(quotas.size(), "quota")));
        parts.removeIf(part -> part.startsWith("0 "));
        return parts.isEmpty()
                ? null
                : "The cluster also has " + Phrases.list(parts) + ", which this run does not own.";
    }

    private static String of(Item.Quota quota, String before) {
        return "quota of " + of(quota.entity()) + ": " + quota.name() + " " + before
                + ClusterFileWriter.number(quota.value());
    }

    static String count(int number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    private static String value(String name, String text) {
        return ClusterFileWriter.value(SettingValues.canonical(name, text));
    }

    static String of(AclBinding acl) {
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
