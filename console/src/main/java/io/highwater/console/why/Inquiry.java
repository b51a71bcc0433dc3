package io.highwater.console.why;

import io.highwater.broker.observe.status.BrokerStatus;
import io.highwater.broker.observe.status.Peers;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.QuorumState;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers why, for the whole cluster. Each answer is a diagnosis of what an {@link InquiryRun} has found. Stages never
 * fail but by a fault of ours, or once nobody waits for them. Any thread.
 *
 * @param quorum asks the controllers whether they are there
 * @param merging one thread, on which the answers are put together
 * @param dependsOnClient the listeners that advertise the address that each client has used
 */
public record Inquiry(
        BrokerStatus self,
        Peers peers,
        Supplier<ClusterImage> image,
        Supplier<CompletionStage<QuorumState>> quorum,
        LongSupplier wallClockMs,
        Executor merging,
        Predicate<String> dependsOnClient) {

    /** What is wrong in the cluster. */
    public CompletionStage<WhyReport> cluster() {
        return new InquiryRun(this, InquiryRun.Scope.CLUSTER, null, () -> false)
                .start()
                .thenApply(evidence -> ClusterDiagnosis.of(evidence).with(advertised(evidence)));
    }

    /** Why a group rebalances or stands still; null if there is no such group. */
    public CompletionStage<@Nullable WhyReport> group(String id, BooleanSupplier isAbandoned) {
        return new InquiryRun(this, InquiryRun.Scope.GROUP, id, isAbandoned)
                .start()
                .thenApply(evidence -> withAddresses(GroupDiagnosis.of(evidence, id), evidence));
    }

    /** What keeps a topic from being written and read; null if there is no such topic. */
    public CompletionStage<@Nullable WhyReport> topic(String name, BooleanSupplier isAbandoned) {
        return new InquiryRun(this, InquiryRun.Scope.TOPIC, name, isAbandoned)
                .start()
                .thenApply(evidence -> withAddresses(TopicDiagnosis.of(evidence, name), evidence));
    }

    private @Nullable WhyReport withAddresses(@Nullable WhyReport report, Evidence evidence) {
        return report == null ? null : report.with(advertised(evidence));
    }

    private Advertised advertised(Evidence evidence) {
        return Advertised.of(self.clusterId(), evidence, dependsOnClient);
    }
}
