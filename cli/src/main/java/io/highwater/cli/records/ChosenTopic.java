package io.highwater.cli.records;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.cli.client.ClusterConnection;
import io.highwater.console.schema.RegistrySettings;
import io.highwater.console.schema.SchemaRegistry;
import io.highwater.scheduling.Clock;
import io.highwater.text.Phrases;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/**
 * The topic that a command writes or reads.
 *
 * @param partition null for all
 */
public record ChosenTopic(
        ClusterConnection cluster, String name, @Nullable Integer partition) {
    /** The command can go on without this answer. */
    private static final int DESCRIBE_MS = 2_000;

    /** Of a key or value, of its JSON, and of all remembered schemas. */
    private static final int MAX_SCHEMA_BYTES = 16 << 20;

    /** Fails if the topic or the chosen partition is not among those that a client has found. */
    List<TopicPartition> among(List<PartitionInfo> found) {
        if (found.isEmpty()) {
            throw missing();
        }
        if (partition != null && partition >= found.size()) {
            throw new StartRefusedException(
                    "the topic " + name + " has no partition " + partition + ": its last is " + (found.size() - 1));
        }
        return found.stream()
                .filter(each -> partition == null || each.partition() == partition)
                .map(each -> new TopicPartition(name, each.partition()))
                .toList();
    }

    /** Null unless the address or the client's settings name one. */
    @Nullable
    SchemaRegistry registry(@Nullable String url, SchemaRegistry.Use use) {
        try {
            RegistrySettings settings = RegistrySettings.ofClient(cluster.settings(), url);
            return settings == null ? null : new SchemaRegistry(settings, use, MAX_SCHEMA_BYTES, Clock.SYSTEM);
        } catch (KafkaException e) {
            throw new StartRefusedException(
                    Phrases.printable("the settings of the schema registry cannot be used: " + Reason.of(e)
                            + "; --set schema.registry.url= works without it"),
                    e);
        }
    }

    /** Null if the cluster does not say. */
    @Nullable
    TopicDescription describe(Admin admin) {
        var options = new DescribeTopicsOptions().timeoutMs(DESCRIBE_MS);
        return orNull(admin.describeTopics(List.of(name), options).allTopicNames(), name);
    }

    static <K, T> @Nullable T orNull(KafkaFuture<Map<K, T>> answers, K key) {
        var orNone = answers.toCompletionStage().exceptionally(failure -> Map.of());
        return orNone.toCompletableFuture().join().get(key);
    }

    /** @param right what the command needs on the topic */
    StartRefusedException failure(Exception failed, String right) {
        if (failed.getCause() instanceof UnknownTopicOrPartitionException) {
            return missing();
        }
        boolean isLate = failed instanceof TimeoutException || failed.getCause() instanceof TimeoutException;
        String reason = isLate ? whyLate() : refusal(failed, right);
        return reason == null ? cluster.failure(failed) : new StartRefusedException(Phrases.printable(reason), failed);
    }

    /** Null unless a right, a setting or the group is the cause. */
    @Nullable
    String refusal(Throwable failure, String right) {
        if (failure instanceof TopicAuthorizationException || failure instanceof GroupAuthorizationException) {
            return "this user is not authorized: it needs an ACL that allows " + right + " on the "
                    + (failure instanceof TopicAuthorizationException ? "topic " + name : "group");
        } else if (failure instanceof CommitFailedException) {
            return "the group has got members, so the last records are not committed: stop them, or read without --group";
        } else if (failure instanceof ConfigException) {
            return "the settings of the client cannot be used: " + Reason.of(failure);
        }
        return failure.getCause() == null ? null : refusal(failure.getCause(), right);
    }

    /** Names the partitions without a leader, if that is the cause. Null if the cluster does not say. */
    private @Nullable String whyLate() {
        try (Admin admin = cluster.admin()) {
            TopicDescription found = describe(admin);
            if (found == null) {
                return null;
            }
            List<String> offline = found.partitions().stream()
                    .filter(each -> each.leader() == null || each.leader().isEmpty())
                    .map(each -> name + "-" + each.partition())
                    .toList();
            return offline.isEmpty()
                    ? "a broker does not answer in time; " + whereToAsk()
                    : "there is no leader for " + Phrases.list(offline) + "; choose a --partition with one, or "
                            + whereToAsk();
        }
    }

    String whereToAsk() {
        return "see highwater why topic " + name + " --bootstrap-server " + cluster.servers();
    }

    private StartRefusedException missing() {
        return new StartRefusedException(
                "there is no topic " + name + ": see highwater kafka-topics --bootstrap-server " + cluster.servers()
                        + " --list, or --create --topic " + name);
    }
}
