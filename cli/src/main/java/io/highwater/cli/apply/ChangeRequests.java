package io.highwater.cli.apply;

import io.highwater.cli.apply.Differences.Count;
import io.highwater.cli.apply.Item.Acl;
import io.highwater.cli.apply.Item.Change;
import io.highwater.cli.apply.Item.Quota;
import io.highwater.cli.apply.Item.Topic;
import io.highwater.cli.apply.Item.User;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.AlterClientQuotasRequest;
import org.apache.kafka.common.requests.AlterUserScramCredentialsRequest;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.CreatePartitionsRequest;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;
import org.apache.kafka.common.requests.IncrementalAlterConfigsResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.jspecify.annotations.Nullable;

/** Makes the requests for changes, to be carried out or only validated. Each method returns what the cluster has refused. */
public final class ChangeRequests {
    /** The controller's limit, so that nearly each file's ACLs take effect together. */
    private static final int MAX_ACLS = 10_000;

    /** The controller also takes at most 8 MiB, so a longer ACL counts as several. */
    private static final int ACL_CHARS = 250;

    /** The controller compares each filter with all its ACLs. */
    private static final int MAX_FILTERS = 500;

    /** Each password takes milliseconds to hash. */
    private static final int MAX_USERS = 500;

    /** For a topic that leaves its number to the cluster. */
    private static final int ASSUMED_PARTITIONS = 100;

    private static final int TIMEOUT_MS = 30_000;

    /** Of the topics that the cluster has taken. */
    final Map<String, Integer> newPartitions = new HashMap<>();

    private final BatchSender sender;
    private final boolean validateOnly;

    public ChangeRequests(BatchSender sender, boolean validateOnly) {
        this.sender = sender;
        this.validateOnly = validateOnly;
    }

    public List<RefusedItems> create(List<Topic> topics) throws IOException, InterruptedException {
        return createIn(Batches.of(
                topics,
                Batches.MAX_RECORDS,
                topic -> 1L
                        + Objects.requireNonNullElse(topic.partitions(), ASSUMED_PARTITIONS)
                        + topic.values().size()));
    }

    /** In these requests, whatever their size. */
    List<RefusedItems> createIn(List<List<Topic>> batches) throws IOException, InterruptedException {
        return send("new topics", batches, List::of, "Create", some -> {
            var request = new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_MS).setValidateOnly(validateOnly);
            some.forEach(topic -> request.topics().add(creatable(topic)));
            var results = sender.ask(new CreateTopicsRequest.Builder(request), CreateTopicsResponseData.class)
                    .topics();
            results.stream()
                    .filter(each -> each.errorCode() == 0)
                    .forEach(each -> newPartitions.put(each.name(), each.numPartitions()));
            return some.stream()
                    .map(topic -> results.find(topic.name()))
                    .map(each -> new ApiError(each.errorCode(), each.errorMessage()))
                    .toList();
        });
    }

    /** The changes of one resource take effect together. */
    public List<RefusedItems> alter(List<Change> changes) throws IOException, InterruptedException {
        return send(
                "settings",
                Batches.of(grouped(changes, Change::resource), Batches.MAX_RECORDS, List::size),
                its -> its,
                "AlterConfigs",
                some -> {
                    Map<ConfigResource, Collection<AlterConfigOp>> operations = new HashMap<>();
                    some.forEach(its -> operations.put(
                            its.getFirst().resource(),
                            its.stream().map(ChangeRequests::operation).toList()));
                    var errors = IncrementalAlterConfigsResponse.fromResponseData(sender.ask(
                            new IncrementalAlterConfigsRequest.Builder(operations.keySet(), operations, validateOnly),
                            IncrementalAlterConfigsResponseData.class));
                    return some.stream()
                            .map(its -> Objects.requireNonNull(
                                    errors.get(its.getFirst().resource())))
                            .toList();
                });
    }

    List<RefusedItems> addPartitions(List<Count> counts) throws IOException, InterruptedException {
        return send(
                "partitions",
                Batches.of(
                        counts,
                        Batches.MAX_RECORDS,
                        more -> more.to() - more.now().partitions()),
                more -> List.of(more.topic()),
                "Alter",
                some -> {
                    var request = new CreatePartitionsRequestData()
                            .setTimeoutMs(TIMEOUT_MS)
                            .setValidateOnly(validateOnly);
                    some.forEach(more -> request.topics()
                            .add(new CreatePartitionsTopic()
                                    .setName(more.topic().name())
                                    .setCount(more.to())
                                    .setAssignments(null)));
                    Map<String, ApiError> errors = new HashMap<>();
                    sender.ask(new CreatePartitionsRequest.Builder(request), CreatePartitionsResponseData.class)
                            .results()
                            .forEach(each ->
                                    errors.put(each.name(), new ApiError(each.errorCode(), each.errorMessage())));
                    return some.stream()
                            .map(more -> Objects.requireNonNull(
                                    errors.get(more.topic().name())))
                            .toList();
                });
    }

    public List<RefusedItems> alterQuotas(List<Quota> quotas, boolean removes)
            throws IOException, InterruptedException {
        return send(
                "quotas",
                Batches.of(grouped(quotas, Quota::entity), Batches.MAX_RECORDS, List::size),
                its -> its,
                "AlterConfigs",
                some -> {
                    var alterations = some.stream()
                            .map(its -> new ClientQuotaAlteration(
                                    its.getFirst().entity(),
                                    its.stream()
                                            .map(each -> new ClientQuotaAlteration.Op(
                                                    each.name(), removes ? null : each.value()))
                                            .toList()))
                            .toList();
                    Map<ClientQuotaEntity, ApiError> errors = new HashMap<>();
                    for (var entry : sender.ask(
                                    new AlterClientQuotasRequest.Builder(alterations, validateOnly),
                                    AlterClientQuotasResponseData.class)
                            .entries()) {
                        Map<String, @Nullable String> names = new HashMap<>();
                        entry.entity().forEach(part -> names.put(part.entityType(), part.entityName()));
                        errors.put(new ClientQuotaEntity(names), new ApiError(entry.errorCode(), entry.errorMessage()));
                    }
                    return some.stream()
                            .map(its -> Objects.requireNonNull(
                                    errors.get(its.getFirst().entity())))
                            .toList();
                });
    }

    /** Kafka cannot validate this and the following changes. */
    public List<RefusedItems> createAcls(List<Acl> acls) throws IOException, InterruptedException {
        return send("new ACLs", clusterLast(acls, MAX_ACLS), List::of, "Alter", some -> {
            var request = new CreateAclsRequestData()
                    .setCreations(some.stream()
                            .map(acl -> CreateAclsRequest.aclCreation(acl.binding()))
                            .toList());
            return sender.ask(new CreateAclsRequest.Builder(request), CreateAclsResponseData.class).results().stream()
                    .map(each -> new ApiError(each.errorCode(), each.errorMessage()))
                    .toList();
        });
    }

    List<RefusedItems> deleteAcls(List<Acl> acls) throws IOException, InterruptedException {
        return send("removed ACLs", clusterLast(acls, MAX_FILTERS), List::of, "Alter", some -> {
            var request = new DeleteAclsRequestData()
                    .setFilters(some.stream()
                            .map(acl -> DeleteAclsRequest.deleteAclsFilter(
                                    acl.binding().toFilter()))
                            .toList());
            return sender
                    .ask(new DeleteAclsRequest.Builder(request), DeleteAclsResponseData.class)
                    .filterResults()
                    .stream()
                    .map(each -> new ApiError(each.errorCode(), each.errorMessage()))
                    .toList();
        });
    }

    /**
     * For both mechanisms, so that no old password stays valid by the other. A request can name a user only once.
     *
     * @param passwords null removes them
     * @param iterations of the users that exist
     */
    public List<RefusedItems> alterUsers(
            List<User> users, @Nullable Map<User, String> passwords, Map<String, Integer> iterations)
            throws IOException, InterruptedException {
        List<RefusedItems> refusals = new ArrayList<>();
        for (ScramMechanism mechanism : ScramMechanism.values()) {
            Set<Item> refused = refusals.stream()
                    .<Item>flatMap(each -> each.items().stream())
                    .collect(Collectors.toSet());
            refusals.addAll(send(
                    mechanism.mechanismName(),
                    Batches.of(
                            users.stream()
                                    .filter(user -> !refused.contains(user))
                                    .toList(),
                            MAX_USERS,
                            user -> 1),
                    List::of,
                    "Alter",
                    some -> {
                        var request = new AlterUserScramCredentialsRequestData();
                        for (User user : some) {
                            if (passwords == null) {
                                request.deletions()
                                        .add(new AlterUserScramCredentialsRequestData.ScramCredentialDeletion()
                                                .setName(user.name())
                                                .setMechanism(mechanism.type()));
                            } else {
                                request.upsertions()
                                        .add(upsertion(
                                                user,
                                                Objects.requireNonNull(passwords.get(user)),
                                                mechanism,
                                                iterations.getOrDefault(user.name(), 0)));
                            }
                        }
                        Map<String, ApiError> errors = new HashMap<>();
                        sender.ask(
                                        new AlterUserScramCredentialsRequest.Builder(request),
                                        AlterUserScramCredentialsResponseData.class)
                                .results()
                                .forEach(each ->
                                        errors.put(each.user(), new ApiError(each.errorCode(), each.errorMessage())));
                        errors.values().removeIf(error -> error.is(Errors.RESOURCE_NOT_FOUND));
                        return some.stream()
                                .map(user -> errors.getOrDefault(user.name(), ApiError.NONE))
                                .toList();
                    }));
        }
        return refusals;
    }

    private <T> List<RefusedItems> send(
            String what,
            List<List<T>> batches,
            Function<T, List<? extends Item>> itemsOf,
            String operation,
            BatchSender.Exchange<T> exchange)
            throws IOException, InterruptedException {
        List<RefusedItems> refusals = new ArrayList<>();
        sender.send(
                what,
                batches,
                validateOnly,
                exchange,
                (each, error) -> refusals.add(new RefusedItems(itemsOf.apply(each), operation, error)));
        return refusals;
    }

    /** Those on the cluster are in the last request, because they can take away the right to send more. */
    private List<List<Acl>> clusterLast(List<Acl> acls, int maxAcls) {
        if (validateOnly) {
            throw new IllegalStateException("Kafka cannot validate a change of ACLs without making it");
        }
        List<Acl> lastFirst = new ArrayList<>(acls);
        lastFirst.sort(Comparator.comparing(acl -> acl.binding().pattern().resourceType() != ResourceType.CLUSTER));
        return Batches.of(lastFirst, maxAcls, acl -> 1L + acl.key().length() / ACL_CHARS)
                .reversed();
    }

    private static <T> Collection<List<T>> grouped(List<T> items, Function<T, ?> keyOf) {
        return items.stream()
                .collect(Collectors.groupingBy(keyOf, LinkedHashMap::new, Collectors.toList()))
                .values();
    }

    private static CreatableTopic creatable(Topic topic) {
        CreatableTopic creatable = new CreatableTopic()
                .setName(topic.name())
                .setNumPartitions(Objects.requireNonNullElse(topic.partitions(), -1))
                .setReplicationFactor(Objects.requireNonNullElse(topic.replicationFactor(), (short) -1));
        topic.values()
                .forEach((name, value) -> creatable
                        .configs()
                        .add(new CreatableTopicConfig().setName(name).setValue(value)));
        return creatable;
    }

    private static AlterConfigOp operation(Change change) {
        return new AlterConfigOp(
                new ConfigEntry(change.name(), change.to()), change.to() == null ? OpType.DELETE : OpType.SET);
    }

    private static AlterUserScramCredentialsRequestData.ScramCredentialUpsertion upsertion(
            User user, String password, ScramMechanism mechanism, int iterations) {
        int count = Math.max(mechanism.minIterations(), iterations);
        try {
            ScramFormatter formatter = new ScramFormatter(mechanism);
            byte[] salt = formatter.secureRandomBytes();
            return new AlterUserScramCredentialsRequestData.ScramCredentialUpsertion()
                    .setName(user.name())
                    .setMechanism(mechanism.type())
                    .setIterations(count)
                    .setSalt(salt)
                    .setSaltedPassword(formatter.saltedPassword(password, salt, count));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java cannot hash for " + mechanism, e);
        }
    }
}
