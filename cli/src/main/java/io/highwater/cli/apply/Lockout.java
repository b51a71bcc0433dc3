package io.highwater.cli.apply;

import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.CLUSTER_ACTION;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/**
 * Finds the principals that a run could lock out, although the cluster or the next run depends on them. No cluster says who
 * its nodes are, so each principal with {@code cluster-action} may be one. Pure.
 */
final class Lockout {
    private final @Nullable String own;
    private final boolean allowsEveryone;
    private final boolean mayAllowEveryone;
    private final boolean nodesUseScram;
    private final boolean nodesAreAnonymous;

    /** Null if the cluster hides them, or has no authorizer. */
    private final @Nullable Set<String> superUsers;

    private final Set<AclBinding> remaining;

    /** The ACLs on the cluster itself. */
    private final Set<AclBinding> before;

    private final Set<AclBinding> after;
    private final Set<String> granted = new HashSet<>();
    private final AccessDifferences changes;
    private final boolean prunes;

    /** A change that needs a flag, and the reason as a clause. */
    record Risk(String principal, FileLine line, String reason) {}

    /** @param own the principal of this run; null if its settings do not show it */
    Lockout(Differences all, boolean prunes, @Nullable String own) {
        Contents.Brokers brokers = all.cluster.brokers();
        Map<String, String> settings = brokers == null ? Map.of() : brokers.inForce();
        this.own = own;
        this.changes = all.access;
        this.prunes = prunes;
        allowsEveryone = brokers != null && brokers.allowEveryone();
        mayAllowEveryone = brokers != null && brokers.mayAllowEveryone();
        nodesUseScram = Stream.of("sasl.mechanism.inter.broker.protocol", "sasl.mechanism.controller.protocol")
                .anyMatch(name -> settings.getOrDefault(name, "").startsWith("SCRAM"));
        String listener = settings.getOrDefault(
                "inter.broker.listener.name", settings.getOrDefault("security.inter.broker.protocol", ""));
        nodesAreAnonymous = Stream.of(settings.getOrDefault("listener.security.protocol.map", "")
                        .split(",", -1))
                .map(String::strip)
                .filter(entry -> entry.startsWith(listener + ":"))
                .findFirst()
                .orElse(":" + listener)
                .endsWith(":PLAINTEXT");
        superUsers = brokers == null || brokers.hidden().contains("super.users") || !all.cluster.hasAuthorizer()
                ? null
                : Stream.of(settings.getOrDefault("super.users", "").split(";", -1))
                        .map(String::strip)
                        .filter(name -> !name.isEmpty())
                        .collect(Collectors.toSet());
        Set<AclBinding> present = Objects.requireNonNullElse(all.cluster.acls(), Set.of());
        remaining = new HashSet<>(present);
        changes.acls.forEach(acl -> remaining.add(acl.binding()));
        removedAcls().forEach(acl -> remaining.remove(acl.binding()));
        remaining.forEach(acl -> granted.add(acl.entry().principal()));
        before = present.stream().filter(Lockout::isOnCluster).collect(Collectors.toSet());
        after = remaining.stream().filter(Lockout::isOnCluster).collect(Collectors.toSet());
    }

    /** The principal that a client with these settings gets by default; null for a certificate, a token or Kerberos. */
    static @Nullable String ownPrincipal(AdminClientConfig config) {
        SecurityProtocol protocol =
                SecurityProtocol.forName(config.getString(AdminClientConfig.SECURITY_PROTOCOL_CONFIG));
        if (protocol == SecurityProtocol.PLAINTEXT || protocol == SecurityProtocol.SSL) {
            return protocol == SecurityProtocol.PLAINTEXT ? KafkaPrincipal.ANONYMOUS.toString() : null;
        }
        Map<String, ?> options = loginOf(config);
        return options.get("username") instanceof String name && !options.containsKey("tokenauth")
                ? Ownership.USER + name
                : null;
    }

    /** Whether a client with these settings logs in as this user by SCRAM, with another password. */
    static boolean changesOwnPassword(AdminClientConfig config, Item.User user, String password) {
        return user.principal().equals(ownPrincipal(config))
                && config.getString(AdminClientConfig.SECURITY_PROTOCOL_CONFIG).startsWith("SASL")
                && config.getString(SaslConfigs.SASL_MECHANISM).startsWith("SCRAM")
                && !password.equals(loginOf(config).get("password"));
    }

    private static Map<String, ?> loginOf(AdminClientConfig config) {
        return JaasContext.loadClientContext(config.values())
                .configurationEntries()
                .getFirst()
                .getOptions();
    }

    /** The removed ACLs that are the last of their resources, if those may then be open to everyone. */
    List<Item.Acl> openings() {
        Set<ResourcePattern> guarded =
                remaining.stream().map(AclBinding::pattern).collect(Collectors.toSet());
        Set<ResourcePattern> seen = new HashSet<>();
        return removedAcls().stream()
                .filter(acl -> mayAllowEveryone
                        && seen.add(acl.binding().pattern())
                        && !isCovered(acl.binding().pattern(), guarded))
                .toList();
    }

    private static boolean isCovered(ResourcePattern pattern, Set<ResourcePattern> others) {
        ResourceType type = pattern.resourceType();
        return others.contains(pattern)
                || others.contains(new ResourcePattern(type, ResourcePattern.WILDCARD_RESOURCE, PatternType.LITERAL))
                || IntStream.rangeClosed(1, pattern.name().length())
                        .anyMatch(end -> others.contains(
                                new ResourcePattern(type, pattern.name().substring(0, end), PatternType.PREFIXED)));
    }

    /** At most one for each principal. */
    Collection<Risk> risks() {
        Map<String, Risk> risks = new TreeMap<>();
        Consumer<Risk> add = risk -> risks.putIfAbsent(risk.principal, risk);
        Stream.concat(changes.acls.stream(), removedAcls().stream())
                .filter(acl -> isOnCluster(acl.binding()))
                .findFirst()
                .ifPresent(first -> checkCluster(first.line(), add));
        for (Item.Acl acl : removedAcls()) {
            String principal = acl.binding().entry().principal();
            if (acl.binding().entry().permissionType() == AclPermissionType.ALLOW
                    && isGrantedClusterAction(principal)
                    && !isSuperUser(principal)) {
                add.accept(new Risk(principal, acl.line(), "loses a right, and has cluster-action, as the nodes do"));
            }
        }
        for (Item.User user : prunes ? changes.surplusUsers : List.<Item.User>of()) {
            if (user.principal().equals(own) || mayBeNodesLogin(user)) {
                add.accept(new Risk(
                        user.principal(),
                        user.line(),
                        "loses its password, and "
                                + (user.principal().equals(own)
                                        ? "runs this command"
                                        : "may be the login of the nodes")));
            }
        }
        return risks.values();
    }

    /** A super user needs no ACL, so one without any may be that. */
    boolean mayBeNodesLogin(Item.User user) {
        return nodesUseScram
                && (isGrantedClusterAction(user.principal())
                        || (superUsers == null ? !granted.contains(user.principal()) : isSuperUser(user.principal())));
    }

    private void checkCluster(FileLine line, Consumer<Risk> add) {
        Set<String> principals =
                before.stream().map(acl -> acl.entry().principal()).collect(Collectors.toSet());
        Optional.ofNullable(own).ifPresent(principals::add);
        principals.removeIf(this::isSuperUser);
        String anonymous = KafkaPrincipal.ANONYMOUS.toString();
        if (nodesAreAnonymous && superUsers != null && !isSuperUser(anonymous) && loses(anonymous, CLUSTER_ACTION)) {
            add.accept(new Risk(anonymous, line, "loses cluster-action, which the nodes need"));
        }
        for (String principal : principals) {
            if (loses(principal, ALTER) && (own == null || principal.equals(own))) {
                add.accept(new Risk(
                        principal,
                        line,
                        "loses alter on the cluster, and " + (own == null ? "may run" : "runs") + " this command"));
            } else if (isGrantedClusterAction(principal) && loses(principal, CLUSTER_ACTION)) {
                add.accept(new Risk(principal, line, "loses cluster-action, which the nodes need"));
            }
        }
        boolean hasNodes = superUsers == null
                || !superUsers.isEmpty()
                || after.stream()
                        .anyMatch(acl -> !hostsOf(acl.entry().principal(), CLUSTER_ACTION, after, false)
                                .isEmpty());
        if (mayAllowEveryone && before.isEmpty() && !hasNodes) {
            add.accept(new Risk(
                    Ownership.EVERYONE,
                    line,
                    "loses cluster-action by the first ACL on the cluster, and the nodes are no super.users"));
        }
    }

    private boolean isGrantedClusterAction(String principal) {
        return !hostsOf(principal, CLUSTER_ACTION, before, false).isEmpty();
    }

    private boolean isSuperUser(String principal) {
        return superUsers != null && superUsers.contains(principal);
    }

    /** A hidden setting may have allowed it, and may not allow it afterwards. */
    private boolean loses(String principal, AclOperation operation) {
        Set<String> left = hostsOf(principal, operation, after, allowsEveryone);
        return !left.contains("*") && !left.containsAll(hostsOf(principal, operation, before, mayAllowEveryone));
    }

    /** From where these ACLs of the cluster allow it. A deny from any host counts for all. */
    private static Set<String> hostsOf(
            String principal, AclOperation operation, Set<AclBinding> acls, boolean isOpenWithoutAcls) {
        List<AccessControlEntry> entries = acls.stream()
                .map(AclBinding::entry)
                .filter(entry -> (entry.principal().equals(principal)
                                || entry.principal().equals(Ownership.EVERYONE))
                        && (entry.operation() == operation || entry.operation() == AclOperation.ALL))
                .toList();
        if (entries.stream().anyMatch(entry -> entry.permissionType() == AclPermissionType.DENY)) {
            return Set.of();
        }
        return acls.isEmpty() && isOpenWithoutAcls
                ? Set.of("*")
                : entries.stream().map(AccessControlEntry::host).collect(Collectors.toSet());
    }

    private List<Item.Acl> removedAcls() {
        return prunes ? changes.surplusAcls : List.of();
    }

    private static boolean isOnCluster(AclBinding acl) {
        return acl.pattern().resourceType() == ResourceType.CLUSTER;
    }
}
