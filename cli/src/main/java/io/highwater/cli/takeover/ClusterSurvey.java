package io.highwater.cli.takeover;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.DescribeClusterResult;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** Reads the {@link ClusterFacts}, and changes nothing. Each request waits at most {@code default.api.timeout.ms}. */
public final class ClusterSurvey {
    private static final int TOPICS_PER_REQUEST = 1_000;

    private final Admin admin;
    private final Consumer<String> progress;
    private final Set<String> failures = new LinkedHashSet<>();

    public ClusterSurvey(Admin admin, Consumer<String> progress) {
        this.admin = admin;
        this.progress = progress;
    }

    /**
     * Asks the cluster.
     *
     * @throws ExecutionException if it cannot be reached
     */
    public ClusterFacts read() throws ExecutionException, InterruptedException {
        DescribeClusterResult cluster = admin.describeCluster();
        List<Integer> ids =
                cluster.nodes().get().stream().map(Node::id).sorted().toList();
        Map<String, Short> features = new TreeMap<>();
        admin.describeFeatures()
                .featureMetadata()
                .get()
                .finalizedFeatures()
                .forEach((name, level) -> features.put(name, level.maxVersionLevel()));
        progress.accept("Reading brokers " + ids);
        Map<Integer, List<ConfigEntry>> brokers = new TreeMap<>();
        settings(
                        ConfigResource.Type.BROKER,
                        ids.stream().map(String::valueOf).toList(),
                        entry -> !entry.isDefault() || entry.name().equals(ClusterFacts.HTTP_PORT))
                .forEach((id, entries) -> brokers.put(Integer.valueOf(id), entries));
        return new ClusterFacts(
                cluster.clusterId().get(),
                features,
                brokers,
                topics(ids),
                List.copyOf(await("the groups", admin.listGroups().all()).orElse(List.of())),
                otherNodes(ids),
                List.copyOf(failures));
    }

    private Map<String, List<ConfigEntry>> topics(List<Integer> brokers) throws InterruptedException {
        var listed = admin.listTopics(new ListTopicsOptions().listInternal(true));
        Set<String> all = new TreeSet<>(await("the topics", listed.names()).orElse(Set.of()));
        // That list leaves out the topics that this user may not see, without an error.
        for (var response : admin.describeLogDirs(brokers).descriptions().values()) {
            await("the log directories", response)
                    .orElse(Map.of())
                    .values()
                    .forEach(directory ->
                            directory.replicaInfos().keySet().forEach(replica -> all.add(replica.topic())));
        }
        List<String> names = List.copyOf(all);
        Map<String, List<ConfigEntry>> topics = new TreeMap<>();
        for (int from = 0; from < names.size(); from += TOPICS_PER_REQUEST) {
            int to = Math.min(names.size(), from + TOPICS_PER_REQUEST);
            progress.accept("Reading topics " + (from + 1) + " to " + to + " of " + names.size());
            topics.putAll(settings(
                    ConfigResource.Type.TOPIC,
                    names.subList(from, to),
                    entry -> entry.source() == ConfigSource.DYNAMIC_TOPIC_CONFIG));
        }
        return topics;
    }

    private Map<String, List<ConfigEntry>> settings(
            ConfigResource.Type type, List<String> names, Predicate<ConfigEntry> wanted) throws InterruptedException {
        List<ConfigResource> resources =
                names.stream().map(name -> new ConfigResource(type, name)).toList();
        Map<String, List<ConfigEntry>> found = new HashMap<>();
        for (var response : admin.describeConfigs(resources).values().entrySet()) {
            String name = response.getKey().name();
            String owner = type == ConfigResource.Type.BROKER ? "broker " + name : "some topics";
            await("the settings of " + owner, response.getValue())
                    .ifPresent(config -> found.put(
                            name, config.entries().stream().filter(wanted).toList()));
        }
        return found;
    }

    private List<Integer> otherNodes(List<Integer> brokers) throws InterruptedException {
        return await("the quorum", admin.describeMetadataQuorum().quorumInfo()).stream()
                .flatMap(quorum -> Stream.concat(quorum.voters().stream(), quorum.observers().stream()))
                .map(QuorumInfo.ReplicaState::replicaId)
                .filter(id -> !brokers.contains(id))
                .toList();
    }

    /** Empty after a failure. It is none if the cluster is too old to have this, or a topic was deleted meanwhile. */
    private <T> Optional<T> await(String what, KafkaFuture<T> response) throws InterruptedException {
        try {
            return Optional.of(response.get());
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNull(e.getCause());
            if (cause instanceof AuthorizationException) {
                failures.add("cannot read " + what
                        + ": this user needs Describe and DescribeConfigs on the cluster and on all topics");
            } else if (!(cause instanceof UnsupportedVersionException
                    || cause instanceof UnknownTopicOrPartitionException)) {
                failures.add("cannot read " + what + ": " + cause.getMessage());
            }
            return Optional.empty();
        }
    }
}
