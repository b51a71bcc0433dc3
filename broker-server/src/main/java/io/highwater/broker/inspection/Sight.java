package io.highwater.broker.inspection;

import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.ClientRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/**
 * Decides what one HTTP answer may show to its user. Each fact needs the right that Kafka's protocol needs for it. It asks an
 * authorizer, which may wait. One thread.
 */
public final class Sight {
    /** Null if nothing is hidden. */
    private final @Nullable ClientRequest user;

    private final Map<Access, Boolean> decisions = new HashMap<>();
    private long hidden;

    private Sight(@Nullable ClientRequest user) {
        this.user = user;
    }

    /** Without an authorizer, or with a token. */
    public static Sight whole() {
        return new Sight(null);
    }

    /** A user with {@code ClusterAction} sees everything, because it can fetch all logs anyway. */
    public static Sight of(ClientRequest user) {
        return new Sight(user.mayActAsNode() ? null : user);
    }

    public boolean isWhole() {
        return user == null;
    }

    /** How often it has refused so far. */
    public long hidden() {
        return hidden;
    }

    /** Its name, partitions, offsets and sizes. */
    public boolean ofTopic(String topic) {
        return allows(Access.toTopic(AclOperation.DESCRIBE, topic));
    }

    public boolean ofSettings(String topic) {
        return allows(Access.toTopic(AclOperation.DESCRIBE_CONFIGS, topic));
    }

    /** Their ids, and their open transactions in it. */
    public boolean ofProducers(String topic) {
        return allows(Access.toTopic(AclOperation.READ, topic));
    }

    /** Its state and members. Its offsets also need {@link #ofTopic}. */
    public boolean ofGroup(String group) {
        return allows(Access.toGroup(AclOperation.DESCRIBE, group));
    }

    public boolean ofTransaction(String transactionalId) {
        return allows(Access.toTransactions(AclOperation.DESCRIBE, transactionalId));
    }

    /** The quotas of users and clients, and the metrics that clients push. */
    public boolean ofClients() {
        return allows(Access.toCluster(AclOperation.DESCRIBE_CONFIGS));
    }

    /** Those that pass. */
    public static <T> List<T> only(List<T> all, Predicate<T> isShown) {
        return all.stream().filter(isShown).toList();
    }

    private boolean allows(Access access) {
        boolean isAllowed = user == null || decisions.computeIfAbsent(access, user::wouldAllow);
        hidden += isAllowed ? 0 : 1;
        return isAllowed;
    }
}
