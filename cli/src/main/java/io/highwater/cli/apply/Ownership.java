package io.highwater.cli.apply;

import java.util.Map;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/**
 * Decides which ACLs, quotas and passwords of a cluster belong to the files of a run, so that they go unless the files have
 * them. Each method returns the line that claims the item, or null if it is another's. Pure.
 *
 * @param whole declares that the files are the whole cluster; null if none does
 * @param principals those that the files name, except in a deny
 * @param revoked those with an empty entry
 * @param entities of the entries of {@code quotas}
 */
public record Ownership(
        @Nullable FileLine whole,
        Map<String, FileLine> principals,
        Map<String, FileLine> revoked,
        Map<ClientQuotaEntity, FileLine> entities) {
    /** Of files that remove nothing. */
    public static final Ownership NONE = new Ownership(null, Map.of(), Map.of(), Map.of());

    static final String USER = KafkaPrincipal.USER_TYPE + ":";
    static final String EVERYONE = USER + "*";

    /** A deny, and a rule for all users, can be what another team relies on. */
    @Nullable
    FileLine of(AclBinding acl) {
        boolean isGrant = acl.entry().permissionType() == AclPermissionType.ALLOW
                && !acl.entry().principal().equals(EVERYONE);
        return orWhole(isGrant ? principals.get(acl.entry().principal()) : null);
    }

    @Nullable
    FileLine of(ClientQuotaEntity entity) {
        String user = entity.entries().get(ClientQuotaEntity.USER);
        if (user != null) {
            return orWhole(principals.get(USER + user));
        }
        return orWhole(entity.entries().containsValue(null) ? null : entities.get(entity));
    }

    /** Files that give a user rights need not manage its password. */
    @Nullable
    FileLine ofPassword(String user) {
        return principals.containsKey(USER + user) ? revoked.get(USER + user) : whole;
    }

    /** Of any claim to the ACLs and quotas of a principal. */
    @Nullable
    FileLine first() {
        return orWhole(principals.values().stream().findFirst().orElse(null));
    }

    private @Nullable FileLine orWhole(@Nullable FileLine own) {
        return own == null ? whole : own;
    }
}
