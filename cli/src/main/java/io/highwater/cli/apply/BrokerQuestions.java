package io.highwater.cli.apply;

import io.highwater.broker.boot.StartRefusedException;
import io.highwater.cli.client.InternalTopics;
import io.highwater.text.Phrases;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListConfigResourcesResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingPartitionReassignment;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.requests.DescribeClientQuotasRequest;
import org.apache.kafka.common.requests.DescribeClusterRequest;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeUserScramCredentialsRequest;
import org.apache.kafka.common.requests.ListConfigResourcesRequest;
import org.apache.kafka.common.requests.ListPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** The requests that read a cluster. */
record BrokerQuestions(CurrentBroker broker) {
    /** The settings of each take about 2 KB. */
    private static final int MAX_TOPICS_AT_ONCE = 1_000;

    /** @param all null if this user may not read them */
    record Acls(boolean hasAuthorizer, @Nullable Set<AclBinding> all) {}

    /** Those that this user may describe, without internal ones. */
    SortedSet<String> topicNames() {
        SortedSet<String> names = new TreeSet<>();
        broker.ask(MetadataRequest.Builder.allTopics(), MetadataResponseData.class)
                .topics()
                .forEach(topic -> names.add(topic.name()));
        names.removeIf(InternalTopics::contains);
        return names;
    }

    List<MetadataResponseTopic> topics(Collection<String> names) {
        List<MetadataResponseTopic> topics = new ArrayList<>();
        for (List<String> some : Batches.of(names, MAX_TOPICS_AT_ONCE, name -> 1)) {
            topics.addAll(broker.ask(new MetadataRequest.Builder(some, false), MetadataResponseData.class)
                    .topics());
        }
        return topics;
    }

    void settings(ConfigResource.Type type, Collection<String> names, Consumer<DescribeConfigsResult> results) {
        for (List<String> some : Batches.of(names, MAX_TOPICS_AT_ONCE, name -> 1)) {
            var request = new DescribeConfigsRequestData();
            some.forEach(name -> request.resources()
                    .add(new DescribeConfigsResource()
                            .setResourceType(type.id())
                            .setResourceName(name)
                            .setConfigurationKeys(null)));
            broker.ask(new DescribeConfigsRequest.Builder(request), DescribeConfigsResponseData.class)
                    .results()
                    .forEach(results);
        }
    }

    /** None if this user may not list them. */
    Map<TopicPartition, OngoingPartitionReassignment> reassignments() {
        var response = broker.ask(
                new ListPartitionReassignmentsRequest.Builder(new ListPartitionReassignmentsRequestData()),
                ListPartitionReassignmentsResponseData.class);
        Map<TopicPartition, OngoingPartitionReassignment> all = new HashMap<>();
        if (isAllowed("the reassignments", response.errorCode(), response.errorMessage())) {
            response.topics()
                    .forEach(topic -> topic.partitions()
                            .forEach(each -> all.put(new TopicPartition(topic.name(), each.partitionIndex()), each)));
        }
        return all;
    }

    Acls acls() {
        var response =
                broker.ask(new DescribeAclsRequest.Builder(AclBindingFilter.ANY), DescribeAclsResponseData.class);
        if (response.errorCode() == Errors.SECURITY_DISABLED.code()) {
            return new Acls(false, Set.of());
        }
        return new Acls(
                true,
                isAllowed("the ACLs", response.errorCode(), response.errorMessage())
                        ? new HashSet<>(DescribeAclsResponse.aclBindings(response.resources()))
                        : null);
    }

    /** Null if this user may not read them. */
    @Nullable
    Map<ClientQuotaEntity, Map<String, Double>> quotas() {
        var response = broker.ask(
                new DescribeClientQuotasRequest.Builder(ClientQuotaFilter.all()),
                DescribeClientQuotasResponseData.class);
        if (!isAllowed("the quotas", response.errorCode(), response.errorMessage())) {
            return null;
        }
        return Contents.quotasIn(response);
    }

    /** Null if this user may not read them. A managed Kafka may have none. */
    @Nullable
    Map<String, Integer> users() {
        try {
            var response = broker.ask(
                    new DescribeUserScramCredentialsRequest.Builder(
                            new DescribeUserScramCredentialsRequestData().setUsers(null)),
                    DescribeUserScramCredentialsResponseData.class);
            return isAllowed("the users", response.errorCode(), response.errorMessage())
                    ? Contents.usersIn(response)
                    : null;
        } catch (UnsupportedVersionException e) {
            return Map.of();
        }
    }

    /** The groups that may have settings. Null if this user may not list them, or on Kafka 4.0, which cannot. */
    @Nullable
    List<String> groupsWithSettings() {
        try {
            var request =
                    new ListConfigResourcesRequestData().setResourceTypes(List.of(ConfigResource.Type.GROUP.id()));
            var response =
                    broker.ask(new ListConfigResourcesRequest.Builder(request), ListConfigResourcesResponseData.class);
            return isAllowed("the groups with settings", response.errorCode(), null)
                    ? response.configResources().stream()
                            .map(each -> each.resourceName())
                            .toList()
                    : null;
        } catch (UnsupportedVersionException e) {
            // Groups got settings in Kafka 4.0, together with version 1 of this heartbeat.
            var heartbeat = versions().apiKeys().find(ApiKeys.CONSUMER_GROUP_HEARTBEAT.id);
            return heartbeat != null && heartbeat.maxVersion() > 0 ? null : List.of();
        }
    }

    private ApiVersionsResponseData versions() {
        return broker.ask(new ApiVersionsRequest.Builder(), ApiVersionsResponseData.class);
    }

    /** Whether this user has the right on the cluster. */
    boolean may(AclOperation operation) {
        var request = new DescribeClusterRequestData().setIncludeClusterAuthorizedOperations(true);
        return Utils.from32BitField(
                        broker.ask(new DescribeClusterRequest.Builder(request), DescribeClusterResponseData.class)
                                .clusterAuthorizedOperations())
                .contains(operation.code());
    }

    short metadataLevel() {
        var version = versions().finalizedFeatures().find("metadata.version");
        return version == null ? 0 : version.maxVersionLevel();
    }

    /** False if this user lacks a right. Throws for any other error. */
    static boolean isAllowed(String what, short code, @Nullable String message) {
        Errors error = Errors.forCode(code);
        return switch (error) {
            case NONE -> true;
            case CLUSTER_AUTHORIZATION_FAILED, TOPIC_AUTHORIZATION_FAILED, GROUP_AUTHORIZATION_FAILED -> false;
            default ->
                throw new StartRefusedException(Phrases.printable("cannot read " + what + ": "
                        + (message == null || message.isEmpty() ? error.message() : message)));
        };
    }
}
