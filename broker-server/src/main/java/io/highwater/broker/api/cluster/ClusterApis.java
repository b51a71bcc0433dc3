package io.highwater.broker.api.cluster;

import io.highwater.broker.api.PartitionsPerRequest;
import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.api.UnknownTopicIds;
import io.highwater.controlplane.access.AccessRule;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterControllerRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** The handlers of this package. */
public final class ClusterApis {
    private ClusterApis() {}

    /** Adds them to the router of the brokers' listeners. */
    public static RequestRouter.Builder addTo(
            RequestRouter.Builder router,
            ClusterServices services,
            TopicAutoCreation autoCreation,
            PartitionAdmission admission) {
        Forwarding forwarding = new Forwarding(services.controlPlane());
        LeaderWait leaderWait = new LeaderWait(services);
        router.handle(
                        ApiKeys.METADATA,
                        MetadataRequestData.class,
                        UnknownTopicIds.<MetadataRequestData>limit(services.controlPlane()::image)
                                .and(AccessRule.handlerAsks()),
                        new MetadataHandler(services, autoCreation, leaderWait))
                .handle(
                        ApiKeys.DESCRIBE_CLUSTER,
                        DescribeClusterRequestData.class,
                        AccessRule.everybody(),
                        new DescribeClusterHandler(services))
                .handle(
                        ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
                        DescribeTopicPartitionsRequestData.class,
                        AccessRule.handlerAsks(),
                        new DescribeTopicPartitionsHandler(services))
                .handle(
                        ApiKeys.CREATE_TOPICS,
                        CreateTopicsRequestData.class,
                        AccessRule.controllerAsks(),
                        admission.ofTopics(new CreateTopicsHandler(forwarding, leaderWait)))
                .handle(
                        ApiKeys.CREATE_PARTITIONS,
                        CreatePartitionsRequestData.class,
                        AccessRule.controllerAsks(),
                        admission.ofPartitions(new CreatePartitionsHandler(forwarding, leaderWait)));
        router.handle(
                ApiKeys.DELETE_TOPICS,
                DeleteTopicsRequestData.class,
                UnknownTopicIds.<DeleteTopicsRequestData>limit(services.controlPlane()::image)
                        .and(AccessRule.controllerAsks()),
                new ForwardHandler<>(forwarding));
        PartitionsPerRequest named = new PartitionsPerRequest(services.controlPlane()::image);
        router.handle(
                        ApiKeys.ELECT_LEADERS,
                        ElectLeadersRequestData.class,
                        named.ofController(),
                        new ForwardHandler<>(forwarding))
                .handle(
                        ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
                        AlterPartitionReassignmentsRequestData.class,
                        named.ofController(),
                        new ForwardHandler<>(forwarding))
                .handle(
                        ApiKeys.LIST_PARTITION_REASSIGNMENTS,
                        ListPartitionReassignmentsRequestData.class,
                        named.ofController(),
                        new ForwardHandler<>(forwarding));
        forward(router, ApiKeys.DESCRIBE_QUORUM, DescribeQuorumRequestData.class, forwarding);
        forward(router, ApiKeys.UPDATE_FEATURES, UpdateFeaturesRequestData.class, forwarding);
        forward(router, ApiKeys.UNREGISTER_BROKER, UnregisterBrokerRequestData.class, forwarding);
        forward(router, ApiKeys.ADD_RAFT_VOTER, AddRaftVoterRequestData.class, forwarding);
        forward(router, ApiKeys.REMOVE_RAFT_VOTER, RemoveRaftVoterRequestData.class, forwarding);
        forward(router, ApiKeys.UNREGISTER_CONTROLLER, UnregisterControllerRequestData.class, forwarding);
        return router;
    }

    private static <Q extends ApiMessage> void forward(
            RequestRouter.Builder router, ApiKeys api, Class<Q> bodyType, Forwarding forwarding) {
        router.handle(api, bodyType, AccessRule.controllerAsks(), new ForwardHandler<>(forwarding));
    }
}
