package io.highwater.cli.apply;

import io.highwater.cli.apply.Item.Acl;
import io.highwater.cli.apply.Item.Quota;
import io.highwater.cli.apply.Item.User;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/** Compares the ACLs, quotas and users of a cluster with those of files. Pure. */
public final class AccessDifferences {
    public final List<Acl> acls = new ArrayList<>();

    /** Those that are missing, or have another value. */
    public final List<Quota> quotas = new ArrayList<>();

    /** Those that are missing, and whose password the files name. */
    public final List<User> users = new ArrayList<>();

    /** Those that are missing, and that nothing can create. */
    public final List<User> withoutPassword = new ArrayList<>();

    /** No cluster shows whether these have their passwords. */
    final List<User> uncompared = new ArrayList<>();

    /** What the files own and lack. */
    final List<Acl> surplusAcls = new ArrayList<>();

    final List<Quota> surplusQuotas = new ArrayList<>();
    final List<User> surplusUsers = new ArrayList<>();

    private final ClusterFile file;

    AccessDifferences(ClusterFile file, Contents cluster, Mistakes mistakes) {
        this.file = file;
        var presentAcls = cluster.acls();
        var presentQuotas = cluster.quotas();
        var presentUsers = cluster.users();
        if (!cluster.hasAuthorizer() && !file.acls().isEmpty()) {
            mistakes.add(
                    file.acls().getFirst().line(), "the cluster has no ACLs, because authorizer.class.name is not set");
        } else if (presentAcls != null) {
            compareAcls(presentAcls);
        } else {
            firstLine(file.acls())
                    .ifPresent(line -> mistakes.add(line, "this user needs Describe on the cluster to read the ACLs"));
        }
        if (presentQuotas != null) {
            compareQuotas(presentQuotas);
        } else {
            firstLine(file.quotas())
                    .or(() -> file.owned().entities().values().stream().findFirst())
                    .ifPresent(line ->
                            mistakes.add(line, "this user needs DescribeConfigs on the cluster to read the quotas"));
        }
        if (presentUsers != null) {
            compareUsers(presentUsers.keySet());
        } else if (presentAcls != null
                && (file.owned().whole() != null
                        || !file.users().isEmpty()
                        || !file.owned().revoked().isEmpty())) {
            firstLine(file.users()).ifPresent(line -> mistakes.add(line, "the cluster does not show its users"));
        }
    }

    /** Of an item that cannot be compared, or of a claim to such items. */
    private Optional<FileLine> firstLine(List<? extends Item> items) {
        return items.isEmpty()
                ? Optional.ofNullable(file.owned().first())
                : Optional.of(items.getFirst().line());
    }

    private void compareAcls(Set<AclBinding> present) {
        file.acls().stream().filter(acl -> !present.contains(acl.binding())).forEach(acls::add);
        Set<AclBinding> wanted = file.acls().stream().map(Acl::binding).collect(Collectors.toSet());
        for (AclBinding acl : present) {
            FileLine owner = wanted.contains(acl) ? null : file.owned().of(acl);
            if (owner != null) {
                surplusAcls.add(new Acl(acl, owner));
            }
        }
        surplusAcls.sort(Comparator.comparing(Acl::key));
    }

    private void compareQuotas(Map<ClientQuotaEntity, Map<String, Double>> present) {
        Set<List<Object>> wanted = new HashSet<>();
        for (Quota quota : file.quotas()) {
            wanted.add(List.of(quota.entity(), quota.name()));
            if (!Objects.equals(present.getOrDefault(quota.entity(), Map.of()).get(quota.name()), quota.value())) {
                quotas.add(quota);
            }
        }
        present.forEach((entity, values) -> values.forEach((name, value) -> {
            FileLine owner =
                    wanted.contains(List.of(entity, name)) ? null : file.owned().of(entity);
            if (owner != null) {
                surplusQuotas.add(new Quota(entity, name, value, owner));
            }
        }));
        surplusQuotas.sort(Comparator.comparing(Quota::key));
    }

    private void compareUsers(Set<String> present) {
        Set<String> others = new TreeSet<>(present);
        for (User user : file.users()) {
            boolean exists = others.remove(user.name());
            if (user.password() != null) {
                (exists ? uncompared : users).add(user);
            } else if (!exists) {
                withoutPassword.add(user);
            }
        }
        for (String name : others) {
            FileLine owner = file.owned().ofPassword(name);
            if (owner != null) {
                surplusUsers.add(new User(name, null, owner));
            }
        }
    }
}
