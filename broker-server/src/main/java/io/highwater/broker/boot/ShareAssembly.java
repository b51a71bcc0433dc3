package io.highwater.broker.boot;

import io.highwater.broker.api.AbortSearches;
import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.api.groups.StateTopicCreation;
import io.highwater.broker.api.share.ShareApis;
import io.highwater.broker.api.share.ShareFetchServices;
import io.highwater.broker.api.share.ShareSessions;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.coordinator.share.DeadLetterProducer;
import io.highwater.broker.coordinator.share.DeadLetterQueue;
import io.highwater.broker.coordinator.share.DeadLetterTopics;
import io.highwater.broker.coordinator.share.GroupConnections;
import io.highwater.broker.coordinator.share.LeaderOffsets;
import io.highwater.broker.coordinator.share.RefusedStates;
import io.highwater.broker.coordinator.share.ShareMetrics;
import io.highwater.broker.coordinator.share.SharePartitions;
import io.highwater.broker.coordinator.share.ShareServices;
import io.highwater.broker.coordinator.share.ShareSettings;
import io.highwater.broker.coordinator.share.ShareStateClient;
import io.highwater.broker.disk.DiskWorkers;
import io.highwater.broker.limits.memory.HeapBound;
import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.peer.PeerRequests;
import io.highwater.broker.replicas.Partitions;
import io.highwater.controlplane.ClusterImage;
import io.highwater.coordination.group.ShareGroupServices;
import io.highwater.coordination.runtime.StateTopic;
import io.highwater.coordination.runtime.StateTopicSettings;
import io.highwater.coordination.share.ShareCoordination;
import io.highwater.coordination.share.ShareStates;
import io.highwater.scheduling.Deadlines;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.internals.Topic;

/** Creates the parts of share groups. None has a thread or a connection before it is used. */
final class ShareAssembly {
    private final ShareCoordination coordinator;
    private final StateTopicCreation stateTopic;
    private final ShareGroupServices forGroups;
    private final ShareFetchServices forFetches;

    /** @param peers opens connections to other brokers */
    ShareAssembly(
            NodeParts node,
            Partitions partitions,
            StateTopic log,
            DiskWorkers disk,
            Deadlines deadlines,
            Supplier<PeerRequests> peers,
            StartSteps steps) {
        BrokerConfig atStart = node.config();
        LiveConfig config = node.live();
        int nodeId = atStart.nodeId();
        Supplier<ClusterImage> image = node.controlPlane()::image;
        GroupConnections connections = new GroupConnections(peers);
        steps.done("connections of share groups", connections::close);
        Map<String, String> given = atStart.raw();
        given.put(BrokerConfig.SHARE_STATE_CODEC, Integer.toString(atStart.shareStateCodec()));
        coordinator = new ShareCoordination(
                nodeId,
                given,
                stateTopicSettings(atStart),
                () -> config.current().getInt("share.coordinator.cached.buffer.max.bytes"),
                log);
        steps.done("the share coordinator", coordinator::close);
        stateTopic = new StateTopicCreation(
                coordinator::stateTopic, node.controlPlane()::ask, atStart.getInt("request.timeout.ms"), node.clock());
        ShareStates states = new ShareStateClient(
                nodeId, image, coordinator, connections, stateTopic::create, deadlines, node.clock());
        LeaderOffsets offsets = new LeaderOffsets(nodeId, image, partitions, connections);
        forGroups = new ShareGroupServices(
                states, offsets::highWatermarks, offsets::logStarts, HeapBound.SHARE_STATE_REQUESTS.bytes());

        ShareMetrics metrics = new ShareMetrics();
        Function<String, ShareSettings> settings = group -> ShareSettings.of(group, image.get(), atStart);
        DeadLetterQueue deadLetters = new DeadLetterQueue(
                settings,
                new DeadLetterTopics(config, image, node.controlPlane()::ask),
                new DeadLetterProducer(nodeId, partitions, connections),
                disk,
                deadlines,
                node.clock(),
                metrics,
                node.network().refusals().counts().deadLetters());
        MemoryBudget memory = node.network().memory();
        ShareServices services = new ShareServices(
                settings,
                states,
                deadLetters,
                disk,
                deadlines,
                node.clock(),
                metrics,
                new RefusedStates(),
                memory.pool(Pool.SHARE_DELIVERIES),
                memory.pool(Pool.SHARE_LOADS),
                node.metrics().traffic().offsetAnswers());
        SharePartitions shared = new SharePartitions(services);
        ShareSessions sessions =
                new ShareSessions(atStart.getInt("group.share.max.share.sessions"), memory.pool(Pool.SHARE_SESSIONS));
        forFetches = new ShareFetchServices(
                partitions,
                shared,
                sessions,
                services,
                new AbortSearches(node.network().longWork(), disk),
                image,
                () -> config.current().getInt("fetch.max.bytes"),
                new EventLoops(node.vertx())::here);
        node.metrics().add(sessions);
        node.metrics().add(out -> metrics.writeTo(out, shared.views(), coordinator.metrics()));
    }

    ShareCoordination coordinator() {
        return coordinator;
    }

    StateTopicCreation stateTopic() {
        return stateTopic;
    }

    ShareGroupServices forGroups() {
        return forGroups;
    }

    /** Its {@link SharePartitions#views} say what holds a group back. */
    SharePartitions partitions() {
        return forFetches.shared();
    }

    void addTo(RequestRouter.Builder routes) {
        ShareApis.addTo(routes, forFetches, coordinator);
    }

    /** Not compacted: the coordinator deletes the records before its oldest snapshot. */
    private static StateTopicSettings stateTopicSettings(BrokerConfig config) {
        return new StateTopicSettings(
                Topic.SHARE_GROUP_STATE_TOPIC_NAME,
                config.getInt("share.coordinator.state.topic.num.partitions"),
                (short) config.getInt("share.coordinator.state.topic.replication.factor"),
                Map.of(
                        "cleanup.policy", "delete",
                        "compression.type", "producer",
                        "retention.ms", "-1",
                        "segment.bytes", Integer.toString(config.getInt("share.coordinator.state.topic.segment.bytes")),
                        "min.insync.replicas",
                                Integer.toString(config.getInt("share.coordinator.state.topic.min.isr"))));
    }
}
