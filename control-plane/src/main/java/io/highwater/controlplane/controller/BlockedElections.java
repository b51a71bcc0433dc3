package io.highwater.controlplane.controller;

import io.highwater.scheduling.Clock;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicDelta;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.image.publisher.MetadataPublisher;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the wait for eligible leaders that a reassignment has removed. Kafka's controller elects the last leader after a
 * crash only if it lists no eligible replica, and it counts the removed ones. So this asks for an unclean election as
 * soon as the last leader is back. As after any crash, the elected replica compares the logs before it leads. Any thread.
 */
final class BlockedElections implements MetadataPublisher {
    private static final Logger LOG = LoggerFactory.getLogger(BlockedElections.class);

    /** As in Kafka. If there are more, they follow after the pause. */
    private static final int MAX_ELECTIONS = 1_000;

    /** The metadata show the result of an election by then, or the election is repeated. */
    private static final Executor AFTER_PAUSE = Clock.SYSTEM.delayed(1_000);

    private final int nodeId;
    private final Function<List<TopicPartition>, CompletionStage<Void>> election;
    private final Set<TopicIdPartition> blocked = new HashSet<>();
    private MetadataImage image = MetadataImage.EMPTY;
    private boolean isActive;
    private boolean isElecting;

    BlockedElections(int nodeId, Function<List<TopicPartition>, CompletionStage<Void>> election) {
        this.nodeId = nodeId;
        this.election = election;
    }

    @Override
    public String name() {
        return "BlockedElections";
    }

    @Override
    public synchronized void onControllerChange(LeaderAndEpoch leader) {
        isActive = leader.isLeader(nodeId);
        elect();
    }

    @Override
    public synchronized void onMetadataUpdate(MetadataDelta delta, MetadataImage newImage, LoaderManifest manifest) {
        image = newImage;
        if (delta.topicsDelta() != null) {
            blocked.removeIf(partition -> !isBlocked(stateOf(partition)));
            for (TopicDelta topic : delta.topicsDelta().changedTopics().values()) {
                topic.partitionChanges().forEach((index, state) -> {
                    if (isBlocked(state)) {
                        blocked.add(new TopicIdPartition(topic.id(), index, topic.name()));
                    }
                });
            }
        }
        elect();
    }

    @Override
    public synchronized void close() {
        isActive = false;
    }

    private void elect() {
        if (!isActive || isElecting) {
            return;
        }
        List<TopicPartition> ready = blocked.stream()
                .filter(partition -> isLastLeaderBack(stateOf(partition)))
                .limit(MAX_ELECTIONS)
                .map(TopicIdPartition::topicPartition)
                .toList();
        if (!ready.isEmpty()) {
            LOG.info(
                    "Electing leaders for {} partitions whose eligible replicas were all removed, such as {}",
                    ready.size(),
                    ready.get(0));
            isElecting = true;
            var unused = election.apply(ready).whenCompleteAsync((done, failure) -> onEnded(failure), AFTER_PAUSE);
        }
    }

    private synchronized void onEnded(@Nullable Throwable failure) {
        if (failure != null) {
            LOG.info("The election has failed: {}", failure.toString());
        }
        isElecting = false;
        elect();
    }

    private @Nullable PartitionRegistration stateOf(TopicIdPartition partition) {
        return image.topics().getPartition(partition.topicId(), partition.partition());
    }

    private static boolean isBlocked(@Nullable PartitionRegistration state) {
        return state != null
                && !state.hasLeader()
                && state.isr.length == 0
                && state.elr.length > 0
                && Arrays.stream(state.elr).noneMatch(id -> Replicas.contains(state.replicas, id));
    }

    private boolean isLastLeaderBack(@Nullable PartitionRegistration state) {
        if (state == null || state.lastKnownElr.length != 1) {
            return false;
        }
        BrokerRegistration broker = image.cluster().broker(state.lastKnownElr[0]);
        return broker != null
                && Replicas.contains(state.replicas, broker.id())
                && !broker.fenced()
                && !broker.inControlledShutdown()
                && broker.hasOnlineDir(state.directory(broker.id()));
    }
}
