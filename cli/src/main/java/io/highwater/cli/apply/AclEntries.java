package io.highwater.cli.apply;

import io.highwater.cli.apply.ClusterFile.Acl;
import io.highwater.cli.apply.YamlNodes.Field;
import io.highwater.text.Phrases;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/** Reads {@code acls}. An entry has one principal, host and resource, and the operations that it allows or denies. */
final class AclEntries {
    private static final Set<ResourceType> RESOURCES =
            EnumSet.complementOf(EnumSet.of(ResourceType.UNKNOWN, ResourceType.ANY));
    private static final Set<AclOperation> OPERATIONS =
            EnumSet.complementOf(EnumSet.of(AclOperation.UNKNOWN, AclOperation.ANY));
    private static final Set<PatternType> PATTERNS = EnumSet.of(PatternType.LITERAL, PatternType.PREFIXED);
    private static final List<String> RESOURCE_KEYS =
            RESOURCES.stream().map(AclEntries::word).toList();
    private static final List<String> KEYS = Stream.concat(
                    Stream.of("principal", "host", "pattern", "allow", "deny"), RESOURCE_KEYS.stream())
            .toList();

    private final YamlNodes yaml;
    private final Mistakes mistakes;
    private final Map<AclBinding, Acl> acls = new LinkedHashMap<>();

    AclEntries(YamlNodes yaml, Mistakes mistakes) {
        this.yaml = yaml;
        this.mistakes = mistakes;
    }

    /** As the file spells a constant of Kafka, such as {@code transactional-id}. */
    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    List<Acl> read(Field all) {
        yaml.list(all).forEach(this::readEntry);
        return List.copyOf(acls.values());
    }

    private void readEntry(Field entry) {
        Map<String, Field> fields = yaml.mapping(new Field("an ACL", entry.line(), entry.value()), KEYS);
        String principal = principal(fields.get("principal"), entry);
        String host = fields.containsKey("host") ? yaml.text(fields.get("host")) : "*";
        ResourcePattern resource = resource(fields, entry);
        List<Field> operations = new ArrayList<>();
        Stream.of("allow", "deny")
                .map(fields::get)
                .filter(Objects::nonNull)
                .forEach(field -> operations.addAll(yaml.oneOrMore(field)));
        if (operations.isEmpty()) {
            mistakes.add(entry.line(), "an ACL needs operations in allow or deny");
        }
        for (Field field : operations) {
            AclOperation operation = constant(field, "operation", OPERATIONS);
            if (principal != null && host != null && resource != null && operation != null) {
                AclPermissionType permission = AclPermissionType.fromString(field.key());
                AclBinding binding =
                        new AclBinding(resource, new AccessControlEntry(principal, host, operation, permission));
                acls.putIfAbsent(binding, new Acl(binding, entry.line()));
            }
        }
    }

    private @Nullable String principal(@Nullable Field field, Field entry) {
        if (field == null) {
            mistakes.add(entry.line(), "an ACL needs a principal, such as User:alice");
            return null;
        }
        String principal = name(field);
        if (principal != null && !principal.contains(":")) {
            mistakes.add(field.line(), "a principal needs its type, as in " + Phrases.quoted("User:" + principal));
        }
        return principal;
    }

    private @Nullable ResourcePattern resource(Map<String, Field> fields, Field entry) {
        Field pattern = fields.get("pattern");
        PatternType patternType = pattern == null ? PatternType.LITERAL : constant(pattern, "pattern", PATTERNS);
        List<ResourceType> types = RESOURCES.stream()
                .filter(type -> fields.containsKey(word(type)))
                .toList();
        Field field = types.size() == 1 ? fields.get(word(types.get(0))) : null;
        if (field == null) {
            mistakes.add(entry.line(), "an ACL needs exactly one of " + String.join(", ", RESOURCE_KEYS));
            return null;
        }
        String name = name(field);
        if (name != null && types.get(0) == ResourceType.CLUSTER && !name.equals(Resource.CLUSTER_NAME)) {
            mistakes.add(field.line(), "in an ACL, the name of the cluster is always " + Resource.CLUSTER_NAME);
        }
        return name == null || patternType == null ? null : new ResourcePattern(types.get(0), name, patternType);
    }

    private @Nullable String name(Field field) {
        String name = yaml.text(field);
        if (name != null && name.isEmpty()) {
            mistakes.add(field.line(), field.key() + " is empty");
        }
        return name;
    }

    /** Also takes the spellings of Kafka's tools, such as DescribeConfigs and DESCRIBE_CONFIGS. */
    private <T extends Enum<T>> @Nullable T constant(Field field, String kind, Set<T> known) {
        String text = yaml.text(field);
        if (text == null) {
            return null;
        }
        for (T each : known) {
            if (each.name()
                    .replace("_", "")
                    .equalsIgnoreCase(text.replace("_", "").replace("-", ""))) {
                return each;
            }
        }
        mistakes.add(
                field.line(),
                Mistakes.unknown(
                        kind, text, known.stream().map(AclEntries::word).toList()));
        return null;
    }
}
