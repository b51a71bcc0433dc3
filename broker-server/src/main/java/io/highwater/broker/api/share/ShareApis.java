package io.highwater.broker.api.share;

import io.highwater.broker.api.PartitionsPerRequest;
import io.highwater.broker.api.RequestRouter;
import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.AccessRule;
import io.highwater.coordination.share.ShareCoordination;
import io.highwater.coordination.share.StateRequest;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/** The routes of share consumers and of the share coordinator. */
public final class ShareApis {
    private ShareApis() {}

    public static void addTo(RequestRouter.Builder router, ShareFetchServices services, ShareCoordination coordinator) {
        PartitionsPerRequest named = new PartitionsPerRequest(services.image());
        router.handle(
                        ApiKeys.SHARE_FETCH,
                        ShareFetchRequestData.class,
                        named.limit(ShareFetchRequestData::topics, ShareFetchRequestData.FetchTopic::partitions)
                                .and(named.limit(
                                        ShareFetchRequestData::forgottenTopicsData,
                                        ShareFetchRequestData.ForgottenTopic::partitions))
                                .and(toRead(ShareFetchRequestData::groupId)),
                        new ShareFetchHandler(services))
                .handle(
                        ApiKeys.SHARE_ACKNOWLEDGE,
                        ShareAcknowledgeRequestData.class,
                        named.limit(
                                        ShareAcknowledgeRequestData::topics,
                                        ShareAcknowledgeRequestData.AcknowledgeTopic::partitions)
                                .and(toRead(ShareAcknowledgeRequestData::groupId)),
                        new ShareAcknowledgeHandler(services));
        for (StateRequest request : StateRequest.values()) {
            addState(
                    router,
                    request.api(),
                    request.api().messageType.newRequest().getClass(),
                    coordinator);
        }
    }

    private static <Q extends ApiMessage> void addState(
            RequestRouter.Builder router, ApiKeys api, Class<Q> type, ShareCoordination coordinator) {
        router.handle(
                api,
                type,
                AccessRule.cluster(AclOperation.CLUSTER_ACTION),
                (request, body) -> Future.fromCompletionStage(coordinator.answer(body)));
    }

    /** The handler refuses a request without a group. */
    private static <Q extends ApiMessage> AccessRule<Q> toRead(Function<Q, @Nullable String> group) {
        return AccessRule.all(body -> {
            String id = group.apply(body);
            return id == null ? List.of() : List.of(Access.toGroup(AclOperation.READ, id));
        });
    }
}
