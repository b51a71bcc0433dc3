package io.highwater.cli.apply;

import io.highwater.text.Phrases;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;

/** Writes the text of a {@link ClusterFile}, sorted, so that equal clusters give equal files. Pure. */
final class ClusterFileWriter {
    /** YAML that was cut off is mostly still YAML. So a file that begins like this must have the {@link #END}. */
    static final String BEGIN = "# Written by highwater export.";

    static final String END = "# end";

    /** Other programs that read the file must not take a name for a number, a boolean or null. */
    private static final Pattern PLAIN_NAME =
            Pattern.compile("(?!(?i:y|n|yes|no|on|off|true|false|null)$)[A-Za-z_][\\w.:/@=,-]*(?<!:)");

    private static final Pattern PLAIN_VALUE = Pattern.compile("true|false|-?(0|[1-9][0-9]*)(\\.[0-9]+)?");

    private ClusterFileWriter() {}

    /**
     * @param cluster with its ACLs and quotas
     * @param isWhole whether the cluster has shown all that it has
     */
    static String write(Contents cluster, SortedMap<String, String> defaults, boolean isWhole) {
        SortedMap<String, Contents.Topic> topics = cluster.topics();
        Set<AclBinding> acls = Objects.requireNonNull(cluster.acls());
        var quotas = Objects.requireNonNull(cluster.quotas());
        Set<String> users = new TreeSet<>(Objects.requireNonNullElse(cluster.users(), Map.<String, Integer>of())
                .keySet());
        StringBuilder text = new StringBuilder(BEGIN + " The line \"" + END + "\" shows that the file is whole.\n");
        if (isWhole) {
            text.append("cluster: {whole: true} # remove this line if you keep only a part of the file\n");
        }
        text.append(defaults.isEmpty() ? "" : "defaults:\n");
        defaults.forEach((key, value) -> text.append("  " + name(key) + ": " + value(value) + "\n"));
        text.append(topics.isEmpty() ? "topics: {}\n" : "topics:\n");
        topics.forEach((name, topic) -> writeTopic(name, topic, text));
        text.append(cluster.groups().isEmpty() ? "" : "groups:\n");
        cluster.groups().forEach((name, settings) -> writeSettings(settings, text.append("  " + name(name) + ":\n")));
        text.append(users.isEmpty() ? "" : "users:\n");
        users.forEach(name -> text.append("  " + name(name) + ": {}\n"));
        text.append(acls.isEmpty() ? "" : "acls:\n");
        aclEntries(acls).forEach(text::append);
        text.append(quotas.isEmpty() ? "" : "quotas:\n");
        quotas.entrySet().stream()
                .map(quota -> quotaEntry(quota.getKey(), quota.getValue()))
                .sorted()
                .forEach(text::append);
        return text.append(END + "\n").toString();
    }

    private static void writeTopic(String name, Contents.Topic topic, StringBuilder text) {
        text.append("  " + name(name) + ":\n");
        text.append("    " + ClusterFileParser.PARTITIONS + ": " + topic.partitions() + "\n");
        text.append("    " + ClusterFileParser.FACTOR + ": " + topic.maxFactor() + "\n");
        Optional.ofNullable(topic.settings()).ifPresent(settings -> writeSettings(settings, text));
    }

    private static void writeSettings(SortedMap<String, String> settings, StringBuilder text) {
        text.append("    " + ClusterFileParser.SETTINGS + (settings.isEmpty() ? ": {}\n" : ":\n"));
        settings.forEach((key, value) -> text.append("      " + name(key) + ": " + value(value) + "\n"));
    }

    private static List<String> aclEntries(Collection<AclBinding> acls) {
        SortedMap<String, SortedMap<String, SortedSet<String>>> operations = new TreeMap<>();
        for (AclBinding acl : acls) {
            String host = acl.entry().host();
            String head = "  - principal: " + name(acl.entry().principal()) + "\n"
                    + (host.equals("*") ? "" : "    host: " + name(host) + "\n")
                    + "    " + AclEntries.word(acl.pattern().resourceType()) + ": "
                    + name(acl.pattern().name()) + "\n"
                    + (acl.pattern().patternType() == PatternType.PREFIXED ? "    pattern: prefixed\n" : "");
            operations
                    .computeIfAbsent(head, none -> new TreeMap<>())
                    .computeIfAbsent(AclEntries.word(acl.entry().permissionType()), none -> new TreeSet<>())
                    .add(AclEntries.word(acl.entry().operation()));
        }
        List<String> parts = new ArrayList<>();
        operations.forEach((head, byPermission) -> {
            parts.add(head);
            byPermission.forEach((permission, words) -> parts.add("    " + permission + ": " + words + "\n"));
        });
        return parts;
    }

    private static String quotaEntry(ClientQuotaEntity entity, Map<String, Double> values) {
        List<String> lines = new ArrayList<>();
        List<String> defaults = new ArrayList<>();
        for (String type : new TreeSet<>(entity.entries().keySet()).descendingSet()) {
            String name = entity.entries().get(type);
            if (name == null) {
                defaults.add(type);
            } else {
                lines.add(type + ": " + name(name));
            }
        }
        if (!defaults.isEmpty()) {
            lines.add(QuotaEntries.DEFAULT + ": " + (defaults.size() == 1 ? defaults.get(0) : defaults));
        }
        new TreeMap<>(values).forEach((name, value) -> lines.add(name + ": " + number(value)));
        return "  - " + String.join("\n    ", lines) + "\n";
    }

    static String number(double value) {
        return BigDecimal.valueOf(value).stripTrailingZeros().toPlainString();
    }

    static String value(String text) {
        return PLAIN_VALUE.matcher(text).matches() ? text : name(text);
    }

    static String name(String text) {
        if (PLAIN_NAME.matcher(text).matches()) {
            return text;
        }
        return '"'
                + Phrases.printable(text.replace("\\", "\\\\").replace("\"", "\\\""))
                        .replace("\uFFFE", "\\ufffe")
                        .replace("\uFFFF", "\\uffff")
                + '"';
    }
}
