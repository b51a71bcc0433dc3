package io.highwater.console.why;

import io.highwater.broker.config.TopicSettings;
import io.highwater.broker.inspection.Sight;
import io.highwater.broker.observe.status.BrokerStatus;
import io.highwater.broker.observe.status.Peers;
import io.highwater.console.view.Coverage;
import io.highwater.console.view.Gaps;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.QuorumState;
import io.highwater.scheduling.Threads;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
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
        TopicSettings settings,
        Supplier<CompletionStage<QuorumState>> quorum,
        LongSupplier wallClockMs,
        Executor merging,
        Predicate<String> dependsOnClient) {

    private static final Executor WAITING = Threads.virtual("highwater-why");

    /** The result of one run, which several users can share. */
    public interface Answer {
        /** Null if there is no such group or topic. */
        @Nullable
        WhyReport seenBy(Sight sight);
    }

    /** What is wrong in the cluster. */
    public CompletionStage<Answer> cluster() {
        return ask(new InquiryRun(this, InquiryRun.Scope.CLUSTER, null, () -> false), ClusterDiagnosis::of);
    }

    /** Why a group rebalances or stands still. */
    public CompletionStage<Answer> group(String id, BooleanSupplier isAbandoned) {
        return ask(
                new InquiryRun(this, InquiryRun.Scope.GROUP, id, isAbandoned),
                evidence -> GroupDiagnosis.of(evidence, id));
    }

    /** What keeps a topic from being written and read. */
    public CompletionStage<Answer> topic(String name, BooleanSupplier isAbandoned) {
        return ask(
                new InquiryRun(this, InquiryRun.Scope.TOPIC, name, isAbandoned),
                evidence -> TopicDiagnosis.of(evidence, name));
    }

    /** The severity comes from all evidence, and the sentences from what the user may see. */
    private CompletionStage<Answer> ask(InquiryRun run, Function<Evidence, @Nullable WhyReport> diagnosis) {
        return CompletableFuture.supplyAsync(run::collect, WAITING)
                .thenApplyAsync(
                        evidence -> {
                            WhyReport whole = diagnosis.apply(evidence);
                            return sight -> {
                                WhyReport seen = whole == null || sight.isWhole()
                                        ? whole
                                        : diagnosis.apply(new VisibleEvidence(sight).of(evidence));
                                return whole == null || seen == null
                                        ? null
                                        : finished(
                                                sight.hidden() == 0 ? whole : seen.judgedAs(whole),
                                                evidence,
                                                run,
                                                sight);
                            };
                        },
                        merging);
    }

    private WhyReport finished(WhyReport report, Evidence evidence, InquiryRun run, Sight sight) {
        List<String> gaps = new ArrayList<>(report.shown().gaps());
        if (!evidence.nodes().quorum().hasActiveController()) {
            gaps.add("The metadata of node " + self.nodeId() + " may be out of date.");
        }
        return report.with(
                Advertised.of(self.clusterId(), evidence, dependsOnClient),
                new Gaps()
                        .unread(evidence.image())
                        .and(Coverage.of(0, gaps))
                        .at(run.startedMs())
                        .seenBy(sight));
    }
}
