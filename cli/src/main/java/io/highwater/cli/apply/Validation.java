package io.highwater.cli.apply;

import static org.apache.kafka.common.internals.Topic.CLUSTER_METADATA_TOPIC_NAME;

import io.highwater.cli.apply.Differences.Count;
import io.highwater.cli.apply.Item.Topic;
import io.highwater.cli.balance.FactorChanges;
import io.highwater.controlplane.access.AclHosts;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/** Asks a cluster whether it would take all {@link Differences}, and changes nothing. */
final class Validation {
    private final ChangeRequests requests;
    private final BrokerQuestions questions;
    private final FactorChanges balancer;
    private final Mistakes mistakes;
    private final Mistakes lackingRights;
    private boolean isOutdated;

    /** @param lackingRights gets what this user may not change, and so cannot validate */
    Validation(BatchSender sender, ContentsReader reader, Mistakes mistakes, Mistakes lackingRights) {
        this.requests = new ChangeRequests(sender, true);
        this.questions = reader.questions;
        this.balancer = reader.factors;
        this.mistakes = mistakes;
        this.lackingRights = lackingRights;
    }

    /** Notes the mistakes. False if the controller already has a topic or partition that the differences add. */
    boolean check(Differences all, boolean prunes) throws IOException, InterruptedException {
        requests.create(all.newTopics).forEach(this::note);
        requests.alter(Stream.concat(all.settings.stream(), prunes ? all.surplusSettings.stream() : Stream.empty())
                        .toList())
                .forEach(this::note);
        requests.addPartitions(all.partitions).forEach(this::note);
        requests.alterQuotas(all.access.quotas, false).forEach(this::note);
        checkTotalPartitions(all);
        if (!all.access.acls.isEmpty()) {
            checkHosts(all.access.acls);
        }
        List<Item> removed = prunes ? all.surplus() : List.of();
        boolean mayAlter = questions.may(AclOperation.ALTER);
        Stream.<List<? extends Item>>of(all.access.acls, all.access.users, all.access.uncompared, removed)
                .filter(items -> !mayAlter && !items.isEmpty())
                .limit(1)
                .forEach(items -> lackingRights.add(
                        items.getFirst().line(), "this user needs Alter on the cluster to change ACLs and users"));
        if (!removed.isEmpty() && !questions.may(AclOperation.ALTER_CONFIGS)) {
            lackingRights.add(removed.getFirst().line(), "this user needs AlterConfigs on the cluster for --prune");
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
    private void checkTotalPartitions(Differences all) throws IOException, InterruptedException {
        long total = requests.newPartitions.values().stream()
                        .mapToLong(count -> count)
                        .sum()
                + all.partitions.stream()
                        .mapToLong(more -> more.to() - more.now().partitions())
                        .sum();
        Topic one = all.newTopics.stream()
                .filter(topic -> requests.newPartitions.containsKey(topic.name()))
                .findFirst()
                .orElse(null);
        if (one == null && total > Batches.MAX_RECORDS) { // they were not validated in one request
            Topic standIn = new Topic(
                    "t" + Uuid.randomUuid(),
                    1,
                    null,
                    null,
                    all.partitions.get(0).topic().line());
            one = requests.createIn(List.of(List.of(standIn))).isEmpty() ? standIn : null;
        }
        long others = one == null ? 0 : total - requests.newPartitions.getOrDefault(one.name(), 1);
        if (one == null || others == 0) {
            return;
        }
        Topic rest = new Topic(
                CLUSTER_METADATA_TOPIC_NAME, (int) Math.min(others, Integer.MAX_VALUE), null, null, one.line());
        for (RefusedItems refusal : requests.createIn(List.of(List.of(one, rest)))) {
            if (refusal.items().contains(one)) {
                mistakes.add(
                        one.line(),
                        "the file adds " + total + " partitions in all: "
                                + refusal.error().messageWithFallback());
            }
        }
    }

    private void checkHosts(List<Item.Acl> acls) {
        short level = questions.metadataLevel();
        for (Item.Acl acl : acls) {
            String host = acl.binding().entry().host();
            String why = AclHosts.whyRefused(host, level);
            if (why != null) {
                mistakes.add(acl.line(), "the host " + Phrases.quoted(host) + " cannot be used, because " + why);
            }
        }
    }

    private void checkFactors(List<Count> factors, boolean mayAlter) throws InterruptedException {
        String unavailable = balancer.whyUnavailable();
        if (mayAlter && unavailable == null) {
            Map<Uuid, FileLine> lines = new HashMap<>();
            factors.forEach(
                    factor -> lines.put(factor.now().id(), factor.topic().line()));
            balancer.refusals(byId(factors))
                    .forEach((topic, why) -> mistakes.add(
                            Objects.requireNonNull(lines.get(topic)), "a replication factor cannot change. " + why));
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

    private void note(RefusedItems refusal) {
        isOutdated |= refusal.error().is(Errors.TOPIC_ALREADY_EXISTS)
                || (refusal.error().is(Errors.INVALID_PARTITIONS)
                        && refusal.error().messageWithFallback().matches("(?s).*(already|currently) has.*"));
        refusal.addTo(refusal.lacksRight() ? lackingRights : mistakes);
    }
}
