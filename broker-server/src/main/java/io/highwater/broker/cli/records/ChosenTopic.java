package io.highwater.broker.cli.records;

import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.cli.client.ClusterConnection;
import java.util.List;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/**
 * The topic that a command writes or reads.
 *
 * @param partition null for all
 */
public record ChosenTopic(
        ClusterConnection cluster, String name, @Nullable Integer partition) {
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

    StartRefusedException failure(Exception failed) {
        return failed.getCause() instanceof UnknownTopicOrPartitionException ? missing() : cluster.failure(failed);
    }

    String whereToAsk() {
        return "see highwater why topic " + name;
    }

    private StartRefusedException missing() {
        return new StartRefusedException("there is no topic " + name + " at " + cluster.servers()
                + ": see highwater kafka-topics --list, or --create --topic " + name);
    }
}
