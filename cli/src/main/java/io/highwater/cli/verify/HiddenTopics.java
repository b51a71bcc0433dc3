package io.highwater.cli.verify;

import io.highwater.broker.boot.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * Finds the topics that an authorizer has left out of a login's list. The log directories name all topics, whatever
 * their ACLs are. A right on all names would prove nothing, because an ACL may deny one of them.
 *
 * @param servers names the cluster in a finding
 */
record HiddenTopics(Admin admin, String servers) {
    private static final AclBindingFilter FEW_ACLS = new AclBindingFilter(
            new ResourcePatternFilter(ResourceType.CLUSTER, null, PatternType.ANY), AccessControlEntryFilter.ANY);

    /** Empty only if no topic is hidden. */
    List<VerifyFinding> beside(Set<String> listed) throws InterruptedException {
        List<VerifyFinding> findings = new ArrayList<>();
        if (failureOf(admin.describeAcls(FEW_ACLS).values()) instanceof SecurityDisabledException) {
            return findings;
        }
        try {
            Set<String> unlisted = storedTopics(findings);
            unlisted.removeAll(listed);
            for (var each : new TreeMap<>(admin.describeTopics(unlisted).topicNameValues()).entrySet()) {
                Throwable failure = failureOf(each.getValue());
                if (failure instanceof TopicAuthorizationException) {
                    findings.add(VerifyFinding.unchecked(
                            each.getKey(), "it is hidden from this login, which needs Read and DescribeConfigs on it"));
                } else if (failure != null && !(failure instanceof UnknownTopicOrPartitionException)) {
                    findings.add(VerifyFinding.unchecked(each.getKey(), Reason.of(failure)));
                }
            }
        } catch (ExecutionException e) {
            findings.add(unknown(
                    e.getCause() instanceof ClusterAuthorizationException
                            ? "it needs Describe on the cluster"
                            : Reason.of(e)));
        }
        return findings;
    }

    /** Adds a finding for each broker or directory that cannot name its topics. */
    private Set<String> storedTopics(List<VerifyFinding> findings) throws ExecutionException, InterruptedException {
        List<Integer> running = new ArrayList<>();
        for (Node broker : admin.describeCluster(new DescribeClusterOptions().includeFencedBrokers(true))
                .nodes()
                .get()) {
            if (broker.isFenced()) {
                findings.add(unknown("broker " + broker.id() + " is registered, but down"));
            } else {
                running.add(broker.id());
            }
        }
        Set<String> topics = new TreeSet<>();
        for (var broker : admin.describeLogDirs(running).allDescriptions().get().entrySet()) {
            broker.getValue().forEach((path, directory) -> {
                if (directory.error() != null) {
                    findings.add(unknown(path + " of broker " + broker.getKey() + " is offline"));
                }
                directory.replicaInfos().keySet().forEach(partition -> topics.add(partition.topic()));
            });
        }
        return topics;
    }

    private VerifyFinding unknown(String reason) {
        return VerifyFinding.unchecked(servers, "this login cannot tell whether topics are hidden from it: " + reason);
    }

    private static @Nullable Throwable failureOf(KafkaFuture<?> answer) throws InterruptedException {
        try {
            answer.get();
            return null;
        } catch (ExecutionException e) {
            return e.getCause();
        }
    }
}
