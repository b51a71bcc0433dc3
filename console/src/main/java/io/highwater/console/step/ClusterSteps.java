package io.highwater.console.step;

import io.highwater.broker.inspection.Cause;
import io.highwater.console.view.BrokerAnswers;
import io.highwater.console.view.Gaps;
import io.highwater.console.why.WhyReport;
import io.highwater.console.why.WhyReport.Finding;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.scheduling.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Step mode in the whole cluster: passes commands on to the brokers that hold fetches, and says what all of them hold.
 * Any thread.
 */
public final class ClusterSteps {
    /** The causes that held fetches have in an answer of {@code why}. */
    private static final Set<Cause> EFFECTS = Set.of(Cause.LINK_BROKEN, Cause.WRITES_WAIT);

    private final int nodeId;
    private final Clock clock;
    private final @Nullable StepMode own;
    private final Supplier<ClusterImage> image;
    private final BiFunction<BrokerView, StepCommand, CompletionStage<@Nullable StepState>> others;
    private final Executor merging;

    /**
     * Asks nothing yet.
     *
     * @param own step mode of this broker; null if it is not enabled
     * @param others carries a command out at another broker; null if that does not answer, and never a failure
     * @param merging where answers are put together
     */
    public ClusterSteps(
            int nodeId,
            @Nullable StepMode own,
            Supplier<ClusterImage> image,
            BiFunction<BrokerView, StepCommand, CompletionStage<@Nullable StepState>> others,
            Executor merging,
            Clock clock) {
        this.clock = clock;
        this.nodeId = nodeId;
        this.own = own;
        this.image = image;
        this.others = others;
        this.merging = merging;
    }

    /** Whether this broker has step mode. */
    public boolean isEnabled() {
        return own != null;
    }

    /** Carries out a command at this broker. */
    public StepState here(StepCommand command) {
        return own == null ? StepState.OFF : own.on(command);
    }

    /**
     * Carries out a command at one leader, or at all with -1, and says what is held everywhere. Null if that leader
     * does not answer: it may have done it, or not.
     */
    public CompletionStage<@Nullable StepReport> on(StepCommand command, int leader) {
        long askedMs = clock.wallMs();
        Map<Integer, CompletionStage<@Nullable StepState>> asked = new HashMap<>();
        for (BrokerView broker : image.get().brokers()) {
            if (broker.id() != nodeId) {
                asked.put(broker.id(), others.apply(broker, at(broker.id(), leader, command)));
            }
        }
        asked.put(nodeId, CompletableFuture.completedFuture(here(at(nodeId, leader, command))));
        return BrokerAnswers.all(asked, merging).thenApply(answers -> {
            if (leader >= 0 && !answers.containsKey(leader)) {
                return null;
            }
            List<StepReport.Hold> holding = new ArrayList<>();
            List<HeldFetch> held = new ArrayList<>();
            answers.forEach((broker, steps) -> {
                steps.holding().forEach(follower -> holding.add(new StepReport.Hold(broker, follower)));
                held.addAll(steps.held());
            });
            Gaps gaps = new Gaps().silent(asked.keySet(), answers.keySet(), "other fetches may be held too");
            return new StepReport(isEnabled(), holding, held, gaps.at(askedMs));
        });
    }

    /**
     * Names step mode first in the report, if fetches are held. The links and writes that then wait are no trouble. A
     * broker without step mode asks no other broker.
     */
    public CompletionStage<WhyReport> explain(WhyReport report) {
        if (!isEnabled()) {
            return CompletableFuture.completedFuture(report);
        }
        return on(StepCommand.LOOK, -1)
                .thenApply(steps -> steps == null || steps.holding().isEmpty()
                        ? report
                        : report.explainedBy(finding(steps), EFFECTS));
    }

    private static Finding finding(StepReport steps) {
        String links = steps.holding().stream()
                .map(hold -> "of broker " + hold.follower() + " from broker " + hold.leader())
                .collect(Collectors.joining(", and "));
        String text = "Step mode holds the fetches " + links + ", so writes with acks=all can wait."
                + " To end it: POST /api/step/end, or in the lesson highwater lesson resume.";
        return Finding.ofNodes(Cause.STEP_MODE, false, List.of(), text);
    }

    private static StepCommand at(int broker, int leader, StepCommand command) {
        return leader < 0 || leader == broker ? command : StepCommand.LOOK;
    }
}
