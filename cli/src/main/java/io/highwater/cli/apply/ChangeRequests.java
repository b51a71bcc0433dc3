package io.highwater.cli.apply;

import io.highwater.cli.apply.ClusterFile.Acl;
import io.highwater.cli.apply.ClusterFile.Quota;
import io.highwater.cli.apply.ClusterFile.Topic;
import io.highwater.cli.apply.Differences.Change;
import io.highwater.cli.apply.Differences.Count;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterClientQuotasOptions;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * Sends changes in batches, to be made or only validated. Each method returns what the cluster has refused, and throws
 * if it does not answer.
 *
 * @param progress gets a line after each of several batches
 */
record ChangeRequests(Admin admin, boolean validateOnly, Consumer<String> progress) {
    /** The controller's limit, so that nearly each file's ACLs take effect together. */
    private static final int MAX_ACLS = 10_000;

    /** The controller also takes at most 8 MiB, so a longer ACL counts as several. */
    private static final int ACL_CHARS = 250;

    /** For a topic that leaves its number to the cluster. */
    private static final int ASSUMED_PARTITIONS = 100;

    /** @param topic null for an ACL or a quota */
    record Refusal(int line, @Nullable Topic topic, String right, Throwable cause) {}

    /** Gets each topic that the cluster has taken, with the answer. */
    interface Accepted {
        void accept(Topic topic, CreateTopicsResult result) throws ExecutionException, InterruptedException;
    }

    List<Refusal> create(List<Topic> topics, Accepted accepted) throws ExecutionException, InterruptedException {
        List<List<Topic>> batches = Batches.of(
                topics,
                Batches.MAX_RECORDS,
                topic -> 1L
                        + Objects.requireNonNullElse(topic.partitions(), ASSUMED_PARTITIONS)
                        + topic.values().size());
        return createIn(batches, accepted);
    }

    /** The same in one request, whatever its size. */
    List<Refusal> createAtOnce(List<Topic> topics) throws ExecutionException, InterruptedException {
        return createIn(List.of(topics), (topic, result) -> {});
    }

    private List<Refusal> createIn(List<List<Topic>> batches, Accepted accepted)
            throws ExecutionException, InterruptedException {
        return send("new topics", batches, some -> {
            CreateTopicsResult result = admin.createTopics(
                    some.stream().map(Topic::asNew).toList(), new CreateTopicsOptions().validateOnly(validateOnly));
            Map<String, KafkaFuture<Void>> answers = result.values();
            return topic -> {
                Refusal refusal = ofTopic(answers.get(topic.name()), topic, "Create");
                if (refusal == null) {
                    accepted.accept(topic, result);
                }
                return refusal;
            };
        });
    }

    /** The changes of one topic take effect together. */
    List<Refusal> alter(List<Change> changes) throws ExecutionException, InterruptedException {
        Map<String, List<Change>> byTopic = new LinkedHashMap<>();
        changes.forEach(change -> byTopic.computeIfAbsent(change.topic().name(), none -> new ArrayList<>())
                .add(change));
        return send("settings", Batches.of(byTopic.values(), Batches.MAX_RECORDS, List::size), some -> {
            Map<ConfigResource, Collection<AlterConfigOp>> operations = new HashMap<>();
            some.forEach(its -> operations.put(
                    resource(its), its.stream().map(ChangeRequests::operation).toList()));
            var answers = admin.incrementalAlterConfigs(
                            operations, new AlterConfigsOptions().validateOnly(validateOnly))
                    .values();
            return its -> ofTopic(answers.get(resource(its)), its.get(0).topic(), "AlterConfigs");
        });
    }

    List<Refusal> addPartitions(List<Count> counts) throws ExecutionException, InterruptedException {
        return send(
                "partitions",
                Batches.of(
                        counts,
                        Batches.MAX_RECORDS,
                        more -> more.to() - more.now().partitions()),
                some -> {
                    Map<String, NewPartitions> totals = new HashMap<>();
                    some.forEach(more -> totals.put(more.topic().name(), NewPartitions.increaseTo(more.to())));
                    var answers = admin.createPartitions(
                                    totals, new CreatePartitionsOptions().validateOnly(validateOnly))
                            .values();
                    return more -> ofTopic(answers.get(more.topic().name()), more.topic(), "Alter");
                });
    }

    List<Refusal> setQuotas(List<Quota> quotas) throws ExecutionException, InterruptedException {
        return send(
                "quotas",
                Batches.of(quotas, Batches.MAX_RECORDS, quota -> quota.values().size()),
                some -> {
                    var answers = admin.alterClientQuotas(
                                    some.stream()
                                            .map(ChangeRequests::alteration)
                                            .toList(),
                                    new AlterClientQuotasOptions().validateOnly(validateOnly))
                            .values();
                    return quota ->
                            await(answers.get(quota.entity()), quota.line(), null, "AlterConfigs on the cluster");
                });
    }

    /** Those on the cluster are in the last request, because they can take away the right to create more. */
    List<Refusal> createAcls(List<Acl> acls) throws ExecutionException, InterruptedException {
        if (validateOnly) {
            throw new IllegalStateException("Kafka cannot validate ACLs without creating them");
        }
        List<Acl> lastFirst = new ArrayList<>(acls);
        lastFirst.sort(Comparator.comparing(acl -> acl.binding().pattern().resourceType() != ResourceType.CLUSTER));
        List<List<Acl>> batches = Batches.of(lastFirst, MAX_ACLS, acl -> {
            var entry = acl.binding().entry();
            return 1L + (acl.binding().pattern().name() + entry.principal() + entry.host()).length() / ACL_CHARS;
        });
        Collections.reverse(batches);
        return send("ACLs", batches, some -> {
            var answers =
                    admin.createAcls(some.stream().map(Acl::binding).toList()).values();
            return acl -> await(answers.get(acl.binding()), acl.line(), null, "Alter on the cluster");
        });
    }

    private interface Answers<T> {
        @Nullable
        Refusal await(T item) throws ExecutionException, InterruptedException;
    }

    /** A validation goes on after a refusal, and a change stops after its batch. */
    private <T> List<Refusal> send(String what, List<List<T>> batches, Function<List<T>, Answers<T>> request)
            throws ExecutionException, InterruptedException {
        List<Refusal> refusals = new ArrayList<>();
        for (int at = 0; at < batches.size() && (validateOnly || refusals.isEmpty()); at++) {
            Answers<T> answers = request.apply(batches.get(at));
            for (T item : batches.get(at)) {
                Refusal refusal = answers.await(item);
                if (refusal != null) {
                    refusals.add(refusal);
                }
            }
            if (batches.size() > 1) {
                progress.accept((validateOnly ? "checked " : "sent ") + (at + 1) + " of " + batches.size()
                        + " requests for " + what);
            }
        }
        return refusals;
    }

    private static @Nullable Refusal ofTopic(@Nullable KafkaFuture<Void> answer, Topic topic, String operation)
            throws ExecutionException, InterruptedException {
        return await(answer, topic.line(), topic, operation + " on the topic " + topic.name());
    }

    private static @Nullable Refusal await(
            @Nullable KafkaFuture<Void> answer, int line, @Nullable Topic topic, String right)
            throws ExecutionException, InterruptedException {
        try {
            Objects.requireNonNull(answer).get();
            return null;
        } catch (ExecutionException e) {
            if (e.getCause() == null || e.getCause() instanceof TimeoutException) {
                throw e;
            }
            return new Refusal(line, topic, right, e.getCause());
        }
    }

    private static ConfigResource resource(List<Change> ofTopic) {
        return new ConfigResource(
                ConfigResource.Type.TOPIC, ofTopic.get(0).topic().name());
    }

    private static AlterConfigOp operation(Change change) {
        return new AlterConfigOp(
                new ConfigEntry(change.name(), change.to()), change.to() == null ? OpType.DELETE : OpType.SET);
    }

    private static ClientQuotaAlteration alteration(Quota quota) {
        return new ClientQuotaAlteration(
                quota.entity(),
                quota.values().entrySet().stream()
                        .map(each -> new ClientQuotaAlteration.Op(each.getKey(), each.getValue()))
                        .toList());
    }
}
