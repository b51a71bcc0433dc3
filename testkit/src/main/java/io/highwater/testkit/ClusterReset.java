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
import java.util.Optional;
import java.util.Set;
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
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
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
    void clear(List<NewTopic> declared) {
        cluster.awaitSameMetadata();
        deleteUsers();
        Set<String> emptied = new TopicEmptying(cluster, admin).run();
        topics.onEmptied(emptied);
        deleteGroups(MemberConnections.RECONNECT_MS);
        topics.create(declared.stream()
                .filter(topic -> !emptied.contains(topic.name()))
                .toList());
        cluster.awaitSameMetadata();
    }

    /**
     * See {@link HighwaterTestCluster#reset}.
     *
     * @param declared the topics with which the cluster has started, with their numbers of partitions
     */
    void reset(List<NewTopic> declared) {
        topics.onEmptied(Set.of());
        // Internal topics are not listed: they hold what is deleted below.
        Set<String> names = new HashSet<>(await(admin.listTopics().names(), "list the topics"));
        List<NewTopic> missing = new ArrayList<>();
        for (NewTopic topic : declared) {
            if (names.contains(topic.name()) && isAsDeclared(topic) && empty(topic.name())) {
                names.remove(topic.name());
            } else {
                missing.add(topic);
            }
        }
        topics.delete(names);
        deleteGroups(0);
        deleteUsers();
        // Until then a broker may take records for a deleted topic from a client that means a new one of that name.
        cluster.awaitSameMetadata();
        topics.create(missing);
    }

    /** An open transaction would hold back the next test's readers. */
    private boolean isAsDeclared(NewTopic topic) {
        String name = topic.name();
        return cluster.partitionCount(name) == topic.numPartitions()
                && !ClusterInspection.hasOwnSettings(cluster.brokers(), name)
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

    /** Deletes passwords, ACLs and quotas. */
    private void deleteUsers() {
        List<UserScramCredentialAlteration> passwords = new ArrayList<>();
        await(admin.describeUserScramCredentials().all(), "list the users").forEach((user, description) -> {
            for (ScramCredentialInfo password : description.credentialInfos()) {
                passwords.add(new UserScramCredentialDeletion(user, password.mechanism()));
            }
        });
        if (!passwords.isEmpty()) {
            await(admin.alterUserScramCredentials(passwords).all(), "delete the passwords");
        }
        awaitUnless(
                admin.deleteAcls(List.of(AclBindingFilter.ANY)).all(),
                "delete the ACLs",
                SecurityDisabledException.class);
        List<ClientQuotaAlteration> quotas = new ArrayList<>();
        await(admin.describeClientQuotas(ClientQuotaFilter.all()).entities(), "list the quotas")
                .forEach((entity, limits) -> quotas.add(new ClientQuotaAlteration(
                        entity,
                        limits.keySet().stream()
                                .map(name -> new ClientQuotaAlteration.Op(name, null))
                                .toList())));
        if (!quotas.isEmpty()) {
            await(admin.alterClientQuotas(quotas).all(), "delete the quotas");
        }
    }
}
