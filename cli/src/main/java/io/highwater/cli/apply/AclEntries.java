package io.highwater.cli.apply;

import io.highwater.cli.apply.Item.Acl;
import io.highwater.cli.apply.YamlNodes.Field;
import io.highwater.text.Phrases;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/** Reads {@code acls}. An entry has one principal, host and resource, and the operations that it allows or denies; or only a principal. */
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

    /** The principals with an entry that allows, and those with an empty one. */
    final Map<String, FileLine> granted = new LinkedHashMap<>();

    final Map<String, FileLine> revoked = new LinkedHashMap<>();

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

    List<Acl> all() {
        return List.copyOf(acls.values());
    }

    void read(Field entry) {
        Map<String, Field> fields = yaml.mapping(entry.named("an ACL"), KEYS);
        String principal = principal(fields.get("principal"), entry);
        if (fields.size() == 1 && principal != null) {
            if (principal.equals(Ownership.EVERYONE)) {
                mistakes.add(
                        entry.line(), "only files that are the whole cluster can remove the rules of " + principal);
            }
            revoked.putIfAbsent(principal, entry.line());
            return;
        }
        String host = fields.containsKey("host") ? yaml.text(fields.get("host")) : "*";
        ResourcePattern resource = resource(fields, entry);
        if (!fields.containsKey("allow") && !fields.containsKey("deny")) {
            mistakes.add(entry.line(), "an ACL needs operations in allow or deny");
        } else if (fields.containsKey("allow") && principal != null && !principal.equals(Ownership.EVERYONE)) {
            granted.putIfAbsent(principal, entry.line());
        }
        for (Field field : Stream.of("allow", "deny")
                .flatMap(key -> yaml.oneOrMore(fields.get(key)).stream())
                .toList()) {
            AclOperation operation = constant(field, "operation", OPERATIONS);
            if (principal != null && host != null && resource != null && operation != null) {
                AclPermissionType permission = AclPermissionType.fromString(field.key());
                AclBinding binding =
                        new AclBinding(resource, new AccessControlEntry(principal, host, operation, permission));
                acls.putIfAbsent(binding, new Acl(binding, entry.line()));
            }
        }
    }

    /** After all files. One file may allow and deny the same, as the cluster that it was exported from does. */
    void checkContradictions(List<Item.Quota> quotas) {
        for (Acl acl : acls.values()) {
            AccessControlEntry entry = acl.binding().entry();
            if (entry.permissionType() == AclPermissionType.ALLOW) {
                checkRevoked(entry.principal(), acl.line());
                for (AclOperation operation : List.of(entry.operation(), AclOperation.ALL)) {
                    Acl deny = acls.get(new AclBinding(
                            acl.binding().pattern(),
                            new AccessControlEntry(
                                    entry.principal(), entry.host(), operation, AclPermissionType.DENY)));
                    if (deny != null && !deny.line().file().equals(acl.line().file())) {
                        mistakes.add(acl.line(), "this allows what " + deny.line() + " denies");
                    }
                }
            }
        }
        for (Item.Quota quota : quotas) {
            Optional.ofNullable(quota.entity().entries().get(ClientQuotaEntity.USER))
                    .ifPresent(user -> checkRevoked(Ownership.USER + user, quota.line()));
        }
    }

    private void checkRevoked(String principal, FileLine line) {
        FileLine revoking = revoked.get(principal);
        if (revoking != null) {
            mistakes.add(
                    line,
                    "this is for " + Phrases.cut(principal) + ", which the empty entry in " + revoking.from(line)
                            + " revokes");
        }
    }

    private @Nullable String principal(@Nullable Field field, Field entry) {
        if (field == null) {
            mistakes.add(entry.line(), "an ACL needs a principal, such as User:alice");
            return null;
        }
        String principal = yaml.text(field);
        String mistake = principal == null ? null : DeadRules.ofPrincipal(principal);
        if (mistake != null) {
            mistakes.add(field.line(), mistake);
        }
        return mistake == null ? principal : null;
    }

    private @Nullable ResourcePattern resource(Map<String, Field> fields, Field entry) {
        Field pattern = fields.get("pattern");
        PatternType patternType = pattern == null ? PatternType.LITERAL : constant(pattern, "pattern", PATTERNS);
        List<ResourceType> types = RESOURCES.stream()
                .filter(type -> fields.containsKey(word(type)))
                .toList();
        Field field = types.size() == 1 ? fields.get(word(types.get(0))) : null;
        if (field == null) {
            mistakes.add(
                    entry.line(),
                    "an ACL needs exactly one of " + String.join(", ", RESOURCE_KEYS)
                            + ", unless it has only a principal, which revokes that");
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
