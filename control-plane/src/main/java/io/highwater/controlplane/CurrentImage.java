package io.highwater.controlplane;

import java.io.IOException;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeQuorumRequest;

/** See {@link ControlPlane#awaitCurrentImage}. */
final class CurrentImage {
    private static final long LOOK_EVERY_MS = 5;

    private CurrentImage() {}

    static ClusterImage await(ControlPlane node, long timeoutMs) throws IOException {
        long committed = highWatermark(node);
        for (long waitedMs = 0; node.image().offset() + 1 < committed; waitedMs += LOOK_EVERY_MS) {
            if (waitedMs >= timeoutMs) {
                throw new IOException("this broker is behind the controller");
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(LOOK_EVERY_MS));
        }
        return node.image();
    }

    static CompletionStage<Long> committedOffset(ControlPlane node) {
        return describeQuorum(node).thenApply(response -> {
            Errors.forCode(response.errorCode()).maybeThrow();
            return highWatermarkIn(response).orElseThrow(Errors.NOT_CONTROLLER::exception) - 1;
        });
    }

    private static long highWatermark(ControlPlane node) throws IOException {
        DescribeQuorumResponseData response;
        try {
            response = describeQuorum(node).toCompletableFuture().join();
        } catch (CompletionException e) {
            throw new IOException("no active controller answers: " + Errors.maybeUnwrapException(e), e);
        }
        return highWatermarkIn(response)
                .orElseThrow(() -> new IOException("the controller does not say what it has committed; DescribeQuorum"
                        + " gives " + Errors.forCode(response.errorCode())));
    }

    private static CompletionStage<DescribeQuorumResponseData> describeQuorum(ControlPlane node) {
        return node.ask(DescribeQuorumRequest.singletonRequest(Topic.CLUSTER_METADATA_TOPIC_PARTITION))
                .thenApply(DescribeQuorumResponseData.class::cast);
    }

    private static OptionalLong highWatermarkIn(DescribeQuorumResponseData response) {
        return response.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(partition -> partition.errorCode() == Errors.NONE.code() && partition.highWatermark() >= 0)
                .mapToLong(DescribeQuorumResponseData.PartitionData::highWatermark)
                .max();
    }
}
