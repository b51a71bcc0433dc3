package io.highwater.cli.apply;

import static org.apache.kafka.common.internals.Topic.CLUSTER_METADATA_TOPIC_NAME;

import io.highwater.broker.boot.Reason;
import io.highwater.cli.apply.ChangeRequests.Refusal;
import io.highwater.cli.apply.ClusterFile.Topic;
import io.highwater.cli.apply.Differences.Count;
import io.highwater.cli.balance.FactorChanges;
import io.highwater.controlplane.access.AclHosts;
import io.highwater.text.Phrases;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidPartitionsException;
import org.apache.kafka.common.errors.TopicExistsException;

/** Asks a cluster whether it would take all {@link Differences}, and changes nothing. */
final class Validation {
    private final ChangeRequests requests;
    private final FactorChanges balancer;
    private final Mistakes mistakes;
    private final Mistakes lackingRights;
    private final Map<String, Integer> newPartitions = new HashMap<>();
    private boolean isOutdated;

    /** @param lackingRights gets what this user may not change, and so cannot validate */
    Validation(ChangeRequests requests, FactorChanges balancer, Mistakes mistakes, Mistakes lackingRights) {
        this.requests = requests;
        this.balancer = balancer;
        this.mistakes = mistakes;
        this.lackingRights = lackingRights;
    }

    /** Notes the mistakes. False if the controller already has a topic or partition that the differences add. */
    boolean check(Differences all) throws ExecutionException, InterruptedException {
        requests.create(
                        all.newTopics,
                        (topic, result) -> newPartitions.put(
                                topic.name(), result.numPartitions(topic.name()).get()))
                .forEach(this::note);
        requests.alter(all.settings).forEach(this::note);
        requests.addPartitions(all.partitions).forEach(this::note);
        requests.setQuotas(all.quotas).forEach(this::note);
        checkTotalPartitions(all);
        if (!all.acls.isEmpty()) {
            checkHosts(all.acls);
        }
        boolean mayAlter = (all.acls.isEmpty() && all.factors.isEmpty()) || mayAlterCluster();
        if (!mayAlter && !all.acls.isEmpty()) {
            lackingRights.add(all.acls.get(0).line(), "this user needs Alter on the cluster to create ACLs");
        }
        if (!all.factors.isEmpty()) {
            checkFactors(all.factors, mayAlter);
        }
        return !isOutdated;
    }

    static Map<Uuid, Integer> byId(List<Count> factors) {
        return factors.stream()
                .collect(Collectors.toMap(each -> each.now().id(), Count::to, Math::max, LinkedHashMap::new));
    }

    /**
     * A broker compares each request with its room for partitions, but a controller validates at most 10,000 at once.
     * So one topic is sent again, and all other partitions stand under a name that the controller always skips.
     */
    private void checkTotalPartitions(Differences all) throws ExecutionException, InterruptedException {
        long total = newPartitions.values().stream().mapToLong(count -> count).sum()
                + all.partitions.stream()
                        .mapToLong(more -> more.to() - more.now().partitions())
                        .sum();
        Topic one = all.newTopics.stream()
                .filter(topic -> newPartitions.containsKey(topic.name()))
                .findFirst()
                .orElse(null);
        if (one == null && total > Batches.MAX_RECORDS) { // they were not validated in one request
            Topic standIn = new Topic(
                    "t" + Uuid.randomUuid(),
                    1,
                    null,
                    null,
                    all.partitions.get(0).topic().line());
            one = requests.createAtOnce(List.of(standIn)).isEmpty() ? standIn : null;
        }
        long others = one == null ? 0 : total - newPartitions.getOrDefault(one.name(), 1);
        if (one == null || others == 0) {
            return;
        }
        Topic rest = new Topic(CLUSTER_METADATA_TOPIC_NAME, (int) Math.min(others, Integer.MAX_VALUE), null, null, 0);
        for (Refusal refusal : requests.createAtOnce(List.of(one, rest))) {
            if (one.equals(refusal.topic())) {
                mistakes.add(
                        one.line(), "the file adds " + total + " partitions in all: " + Reason.of(refusal.cause()));
            }
        }
    }

    private void checkHosts(List<ClusterFile.Acl> acls) throws ExecutionException, InterruptedException {
        var version = requests.admin()
                .describeFeatures()
                .featureMetadata()
                .get()
                .finalizedFeatures()
                .get("metadata.version");
        for (ClusterFile.Acl acl : acls) {
            String host = acl.binding().entry().host();
            String why = AclHosts.whyRefused(host, version == null ? 0 : version.maxVersionLevel());
            if (why != null) {
                mistakes.add(acl.line(), "the host " + Phrases.quoted(host) + " cannot be used, because " + why);
            }
        }
    }

    private boolean mayAlterCluster() throws ExecutionException, InterruptedException {
        Set<AclOperation> allowed = requests.admin()
                .describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true))
                .authorizedOperations()
                .get();
        return allowed != null && allowed.contains(AclOperation.ALTER);
    }

    private void checkFactors(List<Count> factors, boolean mayAlter) throws InterruptedException {
        String unavailable = balancer.whyUnavailable();
        if (mayAlter && unavailable == null) {
            Map<Uuid, Integer> lines = new HashMap<>();
            factors.forEach(
                    factor -> lines.put(factor.now().id(), factor.topic().line()));
            balancer.refusals(byId(factors))
                    .forEach((topic, why) ->
                            mistakes.add(lines.getOrDefault(topic, 1), "a replication factor cannot change. " + why));
            return;
        }
        for (Count factor : factors) {
            String cannot = "the replication factor of " + factor.topic().name() + " cannot change. ";
            if (!mayAlter) {
                lackingRights.add(factor.topic().line(), cannot + "This user needs Alter on the cluster.");
            } else {
                mistakes.add(factor.topic().line(), cannot + unavailable);
            }
        }
    }

    private void note(Refusal refusal) {
        Throwable cause = refusal.cause();
        isOutdated |= cause instanceof TopicExistsException
                || (cause instanceof InvalidPartitionsException
                        && Reason.of(cause).matches("(?s).*(already|currently) has.*"));
        note(refusal, cause instanceof AuthorizationException ? lackingRights : mistakes);
    }

    /** Puts a refusal into words, at the line of its cause. */
    static void note(Refusal refusal, Mistakes mistakes) {
        Topic topic = refusal.topic();
        if (refusal.cause() instanceof AuthorizationException) {
            mistakes.add(refusal.line(), "this user needs " + refusal.right());
            return;
        }
        boolean isExplained = false;
        if (topic != null && refusal.cause() instanceof InvalidConfigurationException) {
            for (var each : Objects.requireNonNullElse(topic.settings(), Map.<String, ClusterFile.Setting>of())
                    .entrySet()) {
                String mistake =
                        SettingValues.mistakeIn(each.getKey(), each.getValue().value());
                if (mistake != null) {
                    mistakes.add(each.getValue().line(), mistake);
                    isExplained = true;
                }
            }
        }
        if (!isExplained) {
            mistakes.add(
                    refusal.line(),
                    "the cluster refuses " + (topic == null ? "this" : topic.name()) + ": "
                            + Reason.of(refusal.cause()));
        }
    }
}
