package io.highwater.testkit;

import static io.highwater.testkit.OwnClients.await;
import static io.highwater.testkit.OwnClients.awaitUnless;
import static org.apache.kafka.common.requests.DeleteRecordsRequest.HIGH_WATERMARK;

import io.highwater.broker.inspection.ReplicaState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;

/** Deletes what clients have made in a cluster, while it runs, in one of two ways. */
final class ClusterReset {
    private final HighwaterTestCluster cluster;
    private final Admin admin;
    private final TestTopics topics;
    private final MemberConnections members;

    ClusterReset(HighwaterTestCluster cluster, Admin admin, TestTopics topics, MemberConnections members) {
        this.members = members;
        this.cluster = cluster;
        this.admin = admin;
        this.topics = topics;
    }

    /** See {@link HighwaterTestCluster#clear}. */
    void clear(Declared declared) {
        cluster.awaitSameMetadata();
        resetUsers(declared);
        Set<String> emptied = new TopicEmptying(cluster, admin).run();
        topics.onEmptied(emptied);
        deleteGroups(MemberConnections.RECONNECT_MS);
        topics.create(declared.topics().stream()
                .filter(topic -> !emptied.contains(topic.name()))
                .toList());
        cluster.awaitSameMetadata();
    }

    /** See {@link HighwaterTestCluster#reset}. */
    void reset(Declared declared) {
        topics.onEmptied(Set.of());
        // Internal topics are not listed: they hold what is deleted below.
        Set<String> names = new HashSet<>(await(admin.listTopics().names(), "list the topics"));
        List<NewTopic> missing = new ArrayList<>();
        for (NewTopic topic : declared.topics()) {
            if (names.contains(topic.name()) && isAsDeclared(topic) && empty(topic.name())) {
                names.remove(topic.name());
            } else {
                missing.add(topic);
            }
        }
        topics.delete(names);
        deleteGroups(0);
        resetUsers(declared);
        // Until then a broker may take records for a deleted topic from a client that means a new one of that name.
        cluster.awaitSameMetadata();
        topics.create(missing);
    }

    /** An open transaction would hold back the next test's readers. */
    private boolean isAsDeclared(NewTopic topic) {
        String name = topic.name();
        Map<String, String> settings = Objects.requireNonNullElse(topic.configs(), Map.of());
        return cluster.partitionCount(name) == topic.numPartitions()
                && ClusterInspection.ownSettings(cluster.brokers(), name).equals(settings)
                // An attempt to empty a compacted topic would log an error for each partition.
                && settings.getOrDefault("cleanup.policy", "delete").contains("delete")
                && IntStream.range(0, topic.numPartitions()).allMatch(partition -> {
                    PartitionState state = cluster.state(name, partition);
                    ReplicaState leader = state.replica(state.leader());
                    return leader != null && leader.lastStableOffset() == leader.logEndOffset();
                });
    }

    /** Returns false for a compacted topic, whose records cannot be deleted. */
    private boolean empty(String name) {
        Map<TopicPartition, RecordsToDelete> ends = new HashMap<>();
        for (int partition = 0; partition < cluster.partitionCount(name); partition++) {
            ends.put(new TopicPartition(name, partition), RecordsToDelete.beforeOffset(HIGH_WATERMARK));
        }
        return awaitUnless(admin.deleteRecords(ends).all(), "empty the topic " + name, PolicyViolationException.class);
    }

    /** A group with live members stays, without the offsets of deleted topics. */
    private void deleteGroups(long maxReturnMs) {
        new EndedMembers(cluster.brokers(), members, maxReturnMs).remove();
        List<String> groups = await(admin.listGroups().all(), "list the groups").stream()
                // The coordinator logs an error for a share group that has members.
                .filter(group -> !group.groupState().equals(Optional.of(GroupState.STABLE)))
                .map(GroupListing::groupId)
                .toList();
        admin.deleteConsumerGroups(groups)
                .deletedGroups()
                .forEach((group, deleted) -> awaitUnless(
                        deleted,
                        "delete the group " + group,
                        GroupNotEmptyException.class,
                        GroupIdNotFoundException.class));
    }

    /** Deletes the passwords that are not declared, and makes the ACLs and quotas the declared ones. Those never lapse in between. */
    private void resetUsers(Declared declared) {
        List<UserScramCredentialAlteration> passwords = new ArrayList<>();
        await(admin.describeUserScramCredentials().all(), "list the users").forEach((user, description) -> {
            for (ScramCredentialInfo password :
                    declared.users().contains(user) ? List.<ScramCredentialInfo>of() : description.credentialInfos()) {
                passwords.add(new UserScramCredentialDeletion(user, password.mechanism()));
            }
        });
        if (!passwords.isEmpty()) {
            await(admin.alterUserScramCredentials(passwords).all(), "delete the passwords");
        }
        resetAcls(declared.acls());
        resetQuotas(declared.quotas());
    }

    private void resetAcls(List<AclBinding> declared) {
        List<AclBindingFilter> others = List.of(AclBindingFilter.ANY);
        if (!declared.isEmpty()) {
            await(admin.createAcls(declared).all(), "create the ACLs");
            cluster.awaitSameMetadata();
            others = await(admin.describeAcls(AclBindingFilter.ANY).values(), "list the ACLs").stream()
                    .filter(Predicate.not(Set.copyOf(declared)::contains))
                    .map(AclBinding::toFilter)
                    .toList();
        }
        awaitUnless(admin.deleteAcls(others).all(), "delete the ACLs", SecurityDisabledException.class);
    }

    private void resetQuotas(Map<ClientQuotaEntity, Map<String, Double>> declared) {
        Map<ClientQuotaEntity, Map<String, ClientQuotaAlteration.Op>> changes = new HashMap<>();
        await(admin.describeClientQuotas(ClientQuotaFilter.all()).entities(), "list the quotas")
                .forEach((entity, limits) -> limits.keySet()
                        .forEach(name -> changes.computeIfAbsent(entity, key -> new HashMap<>())
                                .put(name, new ClientQuotaAlteration.Op(name, null))));
        declared.forEach((entity, limits) ->
                limits.forEach((name, value) -> changes.computeIfAbsent(entity, key -> new HashMap<>())
                        .put(name, new ClientQuotaAlteration.Op(name, value))));
        List<ClientQuotaAlteration> quotas = changes.entrySet().stream()
                .map(each ->
                        new ClientQuotaAlteration(each.getKey(), each.getValue().values()))
                .toList();
        if (!quotas.isEmpty()) {
            await(admin.alterClientQuotas(quotas).all(), "reset the quotas");
        }
    }
}
