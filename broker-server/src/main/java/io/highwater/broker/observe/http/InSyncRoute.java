package io.highwater.broker.observe.http;

import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Tells a rolling restart when it may go on: this node is ready, and its replicas are back in their ISRs. */
public final class InSyncRoute implements HttpRoutes {
    static final String PATH = "/readyz/in-sync";

    private final int nodeId;
    private final Supplier<ClusterImage> image;
    private final Supplier<@Nullable String> notReadyBecause;

    public InSyncRoute(int nodeId, Supplier<ClusterImage> image, Supplier<@Nullable String> notReadyBecause) {
        this.nodeId = nodeId;
        this.image = image;
        this.notReadyBecause = notReadyBecause;
    }

    @Override
    public List<Route> routes() {
        return List.of(Route.get(PATH, request -> HttpEndpoint.answerReadiness(request, whyNot())));
    }

    /** Names no topic, because this needs no login. */
    private @Nullable String whyNot() {
        String reason = notReadyBecause.get();
        if (reason != null) {
            return reason;
        }
        int behind = 0;
        for (TopicView topic : image.get().topics()) {
            for (PartitionView partition : topic.partitions()) {
                behind += isBehind(partition, nodeId) ? 1 : 0;
            }
        }
        return behind == 0 ? null : behind + " of its replicas " + (behind == 1 ? "is" : "are") + " out of sync";
    }

    /** A replica without a leader cannot catch up, and one that a reassignment adds or removes is not relied on. */
    static boolean isBehind(PartitionView partition, int nodeId) {
        return partition.assignedTo(nodeId)
                && !partition.inSyncReplicas().contains(nodeId)
                && partition.leader() != PartitionView.NO_LEADER
                && !partition.addingReplicas().contains(nodeId)
                && !partition.removingReplicas().contains(nodeId);
    }
}
