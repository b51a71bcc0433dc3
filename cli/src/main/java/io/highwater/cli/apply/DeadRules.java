package io.highwater.cli.apply;

import static org.apache.kafka.common.acl.AclOperation.ALL;
import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CLUSTER_ACTION;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.CREATE_TOKENS;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_TOKENS;
import static org.apache.kafka.common.acl.AclOperation.IDEMPOTENT_WRITE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.TWO_PHASE_COMMIT;
import static org.apache.kafka.common.acl.AclOperation.WRITE;

import io.highwater.text.Phrases;
import java.net.InetAddress;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/** Finds ACLs and quotas that look like protection, but that no request can match. Each reason is a clause. Pure. */
public final class DeadRules {
    /** Those that brokers ask for. {@code all} goes with each resource. */
    private static final Map<ResourceType, Set<AclOperation>> OPERATIONS = Map.of(
            ResourceType.TOPIC,
                    EnumSet.of(READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS),
            ResourceType.GROUP, EnumSet.of(READ, DELETE, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS),
            ResourceType.CLUSTER,
                    EnumSet.of(
                            CREATE, ALTER, DESCRIBE, CLUSTER_ACTION, DESCRIBE_CONFIGS, ALTER_CONFIGS, IDEMPOTENT_WRITE),
            ResourceType.TRANSACTIONAL_ID, EnumSet.of(WRITE, DESCRIBE, TWO_PHASE_COMMIT),
            ResourceType.DELEGATION_TOKEN, EnumSet.of(DESCRIBE),
            ResourceType.USER, EnumSet.of(CREATE_TOKENS, DESCRIBE_TOKENS));

    /** To allow one of these also allows {@code describe}. */
    private static final Set<AclOperation> DESCRIBING = EnumSet.of(READ, WRITE, DELETE, ALTER);

    private DeadRules() {}

    /** The mistake in an item of a file; null if it can match. */
    public static @Nullable String mistakeIn(Item item) {
        String why = item instanceof Item.Acl acl
                ? of(acl.binding())
                : item instanceof Item.Quota quota ? of(quota.entity()) : null;
        return why == null
                ? null
                : "this " + (item instanceof Item.Acl ? "ACL" : "quota") + " can match nothing: " + why;
    }

    /** Null if it can match. */
    static @Nullable String of(AclBinding acl) {
        return Stream.of(
                        ofPrincipal(acl.entry().principal()),
                        ofHost(acl.entry().host()),
                        ofResource(acl.pattern()),
                        ofOperation(acl))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    static @Nullable String of(ClientQuotaEntity entity) {
        String user = entity.entries().get(ClientQuotaEntity.USER);
        if (entity.entries().containsValue("<default>")) {
            return "<default> is only how Kafka's tools print a default; use the key default";
        } else if ("*".equals(user)) {
            return "a quota knows no wildcard; use default: user";
        }
        return user == null ? null : ofUser(user);
    }

    static @Nullable String ofPrincipal(String principal) {
        String[] parts = principal.split(":", 2);
        if (parts.length < 2) {
            return "a principal needs its type, as in " + Phrases.quoted(Ownership.USER + principal);
        } else if (parts[0].strip().equalsIgnoreCase(KafkaPrincipal.USER_TYPE)
                && !principal.startsWith(Ownership.USER)) {
            return "the principal " + Phrases.quoted(principal) + " must begin with " + Ownership.USER;
        }
        return ofName(parts[1]);
    }

    static @Nullable String ofUser(String name) {
        return name.startsWith(Ownership.USER) ? "a user is named without " + Ownership.USER + " here" : ofName(name);
    }

    private static @Nullable String ofName(String name) {
        return name.isEmpty() || !name.equals(name.strip().replace("\u00a0", ""))
                ? "the name " + Phrases.quoted(name) + " is empty, or has a space or a line end around it"
                : null;
    }

    /** Brokers compare a single address as text. */
    private static @Nullable String ofHost(String host) {
        if (host.equals("*") || host.contains("/")) {
            return null;
        }
        try {
            String spelled = InetAddress.ofLiteral(host).getHostAddress();
            return spelled.equals(host) ? null : "the host " + Phrases.quoted(host) + " must be written as " + spelled;
        } catch (IllegalArgumentException e) {
            return "the host " + Phrases.quoted(host) + " is no IP address, no range and not \"*\"";
        }
    }

    private static @Nullable String ofResource(ResourcePattern resource) {
        String name = resource.name();
        if (name.equals(ResourcePattern.WILDCARD_RESOURCE)) {
            return resource.patternType() == PatternType.PREFIXED
                    ? "\"*\" means all names only without pattern: prefixed"
                    : null;
        }
        return resource.resourceType() == ResourceType.TOPIC && !name.matches("[a-zA-Z0-9._-]{1,249}")
                ? "no topic can have the name " + Phrases.quoted(name)
                        + (name.contains("*") ? "; leave the star out, and add pattern: prefixed" : "")
                : null;
    }

    private static @Nullable String ofOperation(AclBinding acl) {
        AclOperation operation = acl.entry().operation();
        Set<AclOperation> asked = OPERATIONS.getOrDefault(acl.pattern().resourceType(), Set.of());
        boolean describes = acl.entry().permissionType() == AclPermissionType.ALLOW
                && DESCRIBING.contains(operation)
                && asked.contains(DESCRIBE);
        return operation == ALL || asked.contains(operation) || describes
                ? null
                : "no request needs " + AclEntries.word(operation) + " on a "
                        + AclEntries.word(acl.pattern().resourceType());
    }
}
