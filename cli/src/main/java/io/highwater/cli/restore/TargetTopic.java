package io.highwater.cli.restore;

import io.highwater.cli.client.BrokerConnections;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidPartitionsException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.utils.internals.SecurityUtils;

/** A topic of the running cluster, which need not exist yet. Any thread. */
public record TargetTopic(String name, Admin admin, ClusterRetries retries) {
    /** Ends a refusal. The choice that loses nothing comes first. */
    static final String ALTERNATIVES =
            "Choose another name with --as. Or, if you need none of the records that the topic has now,"
                    + " stop its clients and delete it";

    /** Empty if it does not exist. */
    public Optional<TopicDescription> find() throws IOException, InterruptedException {
        return retries.call("describe " + name, () -> {
            try {
                return Optional.of(describeOnce());
            } catch (ExecutionException e) {
                if (e.getCause() instanceof UnknownTopicOrPartitionException) {
                    return Optional.empty();
                }
                throw e;
            }
        });
    }

    /** Without retries. */
    public TopicDescription describeOnce() throws ExecutionException, InterruptedException {
        return Objects.requireNonNull(
                admin.describeTopics(List.of(name)).allTopicNames().get().get(name));
    }

    /** Waits until the cluster shows at least so many partitions. */
    public TopicDescription await(int partitions) throws IOException, InterruptedException {
        return retries.call("describe " + name, () -> {
            TopicDescription topic = describeOnce();
            if (topic.partitions().size() < partitions) {
                throw new IOException("it has only " + topic.partitions().size() + " partitions");
            }
            return topic;
        });
    }

    /** The most replicas, up to those wanted, that the controller would place. It also counts brokers that are down. */
    public int possibleReplicas(int partitions, int wanted) throws IOException, InterruptedException {
        for (int replicas = wanted; ; replicas--) {
            try {
                create(partitions, replicas, Map.of(), true);
                return replicas;
            } catch (IOException e) {
                if (replicas == 1 || !(e.getCause() instanceof InvalidReplicationFactorException)) {
                    throw e;
                }
            }
        }
    }

    /** Does nothing if it exists. */
    public void create(int partitions, int replicas, Map<String, String> settings, boolean validatesOnly)
            throws IOException, InterruptedException {
        NewTopic topic = new NewTopic(name, partitions, (short) replicas).configs(settings);
        CreateTopicsOptions options = new CreateTopicsOptions().validateOnly(validatesOnly);
        changeUnlessDone(
                "create " + name + (settings.isEmpty() ? "" : " with " + settings),
                TopicExistsException.class,
                () -> admin.createTopics(List.of(topic), options).all().get());
    }

    /** All settings that it would have, with those of its brokers. Creates nothing. */
    public Config settingsIfCreated(int partitions, int replicas, Map<String, String> settings)
            throws IOException, InterruptedException {
        NewTopic topic = new NewTopic(name, partitions, (short) replicas).configs(settings);
        return retries.call(
                "create " + name + (settings.isEmpty() ? "" : " with " + settings),
                () -> admin.createTopics(List.of(topic), new CreateTopicsOptions().validateOnly(true))
                        .config(name)
                        .get());
    }

    void growTo(int partitions, boolean validatesOnly) throws IOException, InterruptedException {
        CreatePartitionsOptions options = new CreatePartitionsOptions().validateOnly(validatesOnly);
        changeUnlessDone(
                "add partitions to " + name,
                InvalidPartitionsException.class,
                () -> admin.createPartitions(Map.of(name, NewPartitions.increaseTo(partitions)), options)
                        .all()
                        .get());
    }

    /** Fails if a broker says that the login lacks one of these rights. The topic need not exist. The job follows "cannot". */
    public void checkRights(String job, List<AclOperation> needed, BrokerConnections brokers)
            throws IOException, InterruptedException {
        List<String> missing = missingRights(needed, brokers);
        if (!missing.isEmpty()) {
            throw new IOException(
                    "cannot " + job + " " + name + ": this login lacks " + Phrases.list(missing) + " on it");
        }
    }

    /** The names of those rights that a broker says the login lacks. */
    public List<String> missingRights(List<AclOperation> needed, BrokerConnections brokers)
            throws IOException, InterruptedException {
        MetadataRequestData request = new MetadataRequestData()
                .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName(name)))
                .setAllowAutoTopicCreation(false)
                .setIncludeTopicAuthorizedOperations(true);
        int rights = retries.call("describe " + name, () -> {
            List<Node> all = List.copyOf(admin.describeCluster().nodes().get());
            if (all.isEmpty()) {
                throw new IOException("the cluster has no broker");
            }
            Node any = all.get(ThreadLocalRandom.current().nextInt(all.size()));
            var response = (MetadataResponseData) brokers.sendOnce(any, new MetadataRequest.Builder(request));
            var topic = response.topics().iterator().next();
            return topic.errorCode() == Errors.TOPIC_AUTHORIZATION_FAILED.code()
                    ? 0
                    : topic.topicAuthorizedOperations();
        });
        return needed.stream()
                .filter(right ->
                        rights != MetadataResponse.AUTHORIZED_OPERATIONS_OMITTED && (rights & (1 << right.code())) == 0)
                .map(SecurityUtils::operationName)
                .toList();
    }

    /** Sets these values, and deletes the settings in {@code replaced} that get none. */
    void configure(Map<String, String> values, Set<String> replaced, boolean validatesOnly)
            throws IOException, InterruptedException {
        List<AlterConfigOp> changes = Stream.concat(values.keySet().stream(), replaced.stream())
                .distinct()
                .map(setting -> new AlterConfigOp(
                        new ConfigEntry(setting, values.get(setting)),
                        values.containsKey(setting) ? AlterConfigOp.OpType.SET : AlterConfigOp.OpType.DELETE))
                .toList();
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, name);
        AlterConfigsOptions options = new AlterConfigsOptions().validateOnly(validatesOnly);
        retries.call(
                "change the settings of " + name + " to " + values,
                () -> admin.incrementalAlterConfigs(Map.of(topic, changes), options)
                        .all()
                        .get());
    }

    private void changeUnlessDone(
            String what, Class<? extends KafkaException> signOfDone, ClusterRetries.Attempt<Void> change)
            throws IOException, InterruptedException {
        try {
            retries.call(what, change);
        } catch (IOException e) {
            if (!signOfDone.isInstance(e.getCause())) {
                throw e;
            }
        }
    }
}
