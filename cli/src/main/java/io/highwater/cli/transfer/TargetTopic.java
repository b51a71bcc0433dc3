package io.highwater.cli.transfer;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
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
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidPartitionsException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** A topic of the running cluster, which need not exist yet. Any thread. */
public record TargetTopic(String name, Admin admin, ClusterRetries retries) {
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
    private TopicDescription describeOnce() throws ExecutionException, InterruptedException {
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

    public void growTo(int partitions, boolean validatesOnly) throws IOException, InterruptedException {
        CreatePartitionsOptions options = new CreatePartitionsOptions().validateOnly(validatesOnly);
        changeUnlessDone(
                "add partitions to " + name,
                InvalidPartitionsException.class,
                () -> admin.createPartitions(Map.of(name, NewPartitions.increaseTo(partitions)), options)
                        .all()
                        .get());
    }

    /** Sets these values, and deletes the settings in {@code replaced} that get none. */
    public void configure(Map<String, String> values, Set<String> replaced, boolean validatesOnly)
            throws IOException, InterruptedException {
        List<AlterConfigOp> changes = changesFor(values, replaced);
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, name);
        AlterConfigsOptions options = new AlterConfigsOptions().validateOnly(validatesOnly);
        retries.call(
                "change the settings of " + name + " to " + values,
                () -> admin.incrementalAlterConfigs(Map.of(topic, changes), options)
                        .all()
                        .get());
    }

    static List<AlterConfigOp> changesFor(Map<String, String> values, Set<String> replaced) {
        return Stream.concat(values.keySet().stream(), replaced.stream())
                .distinct()
                .map(setting -> new AlterConfigOp(
                        new ConfigEntry(setting, values.get(setting)),
                        values.containsKey(setting) ? AlterConfigOp.OpType.SET : AlterConfigOp.OpType.DELETE))
                .toList();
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
