package io.highwater.broker.api.fetch;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.PartitionLookup;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What the authorizer and the replica selector say about the partitions of one fetch, if one of them is a plugin. They
 * may wait, so they are asked once, before the fetch goes to an event loop.
 */
final class PluginDecisions {
    private final FetchServices services;
    private final ApiRequest request;
    private final List<RequestedPartition> wanted;
    private final @Nullable PartitionLookup[] refusals;
    private final int[] replicas;

    PluginDecisions(FetchServices services, ApiRequest request, List<RequestedPartition> wanted) {
        this.services = services;
        this.request = request;
        this.wanted = wanted;
        this.refusals = new @Nullable PartitionLookup[wanted.size()];
        this.replicas = new int[wanted.size()];
        Arrays.fill(replicas, ReadReplicas.LEADER);
    }

    /** Asks the authorizer once for each topic. On the thread that has called the handler. */
    void authorize() {
        Map<RequestedPartition.Key, Optional<PartitionLookup>> byTopic = new HashMap<>();
        for (int i = 0; i < refusals.length; i++) {
            RequestedPartition one = wanted.get(i);
            refusals[i] = byTopic.computeIfAbsent(
                            new RequestedPartition.Key(one.topic(), one.topicId(), 0),
                            topic -> Optional.ofNullable(FetchAccess.refusal(one, request, services.image())))
                    .orElse(null);
        }
    }

    /** Asks the selector about the partitions that the client may read. On {@link ReadReplicas#threadsFor}. */
    void chooseReplicas(String rackId) {
        for (int i = 0; i < replicas.length; i++) {
            RequestedPartition one = wanted.get(i);
            Partition partition = visible(i, services.partitions().lookup(one.topic(), one.topicId(), one.index()))
                    .partition();
            if (partition != null) {
                replicas[i] = services.readReplicas().choose(request, rackId, partition, one.fetchOffset());
            }
        }
    }

    /** See {@link FetchAccess#visible}. */
    PartitionLookup visible(int index, PartitionLookup found) {
        return Objects.requireNonNullElse(refusals[index], found);
    }

    /** See {@link ReadReplicas#choose}. */
    int replica(int index) {
        return replicas[index];
    }
}
