package io.highwater.console.view;

import io.highwater.broker.observe.history.BrokerHistory;
import io.highwater.broker.observe.history.HistoryQuery;
import io.highwater.broker.observe.status.BrokerStatus;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Asks all brokers for their last hour, and merges the answers. Any thread. */
public final class ClusterHistory {
    private final BrokerStatus self;
    private final Others others;
    private final Supplier<ClusterImage> image;
    private final Executor merging;
    private final Shared<HistoryReport> cluster;

    /** The other brokers. */
    @FunctionalInterface
    public interface Others {
        /** Null if the broker gives none. Never fails. */
        CompletionStage<@Nullable BrokerHistory> history(BrokerView broker, HistoryQuery query);
    }

    /** Asks nothing yet. */
    public ClusterHistory(BrokerStatus self, Others others, Supplier<ClusterImage> image, Executor merging) {
        this.self = self;
        this.cluster = new Shared<>(self.clock());
        this.others = others;
        this.image = image;
        this.merging = merging;
    }

    /** Never fails but by a fault of ours. */
    public CompletionStage<HistoryReport> of(HistoryQuery query) {
        return query.equals(HistoryQuery.CLUSTER) ? cluster.get(() -> ask(query)) : ask(query);
    }

    private CompletionStage<HistoryReport> ask(HistoryQuery query) {
        long askedWallMs = self.clock().wallMs();
        Map<Integer, CompletionStage<@Nullable ReceivedHistory>> asked = new HashMap<>();
        for (BrokerView broker : image.get().brokers()) {
            CompletionStage<@Nullable BrokerHistory> answer = broker.id() == self.nodeId()
                    ? CompletableFuture.completedFuture(self.history().answer(query))
                    : others.history(broker, query);
            asked.put(
                    broker.id(),
                    answer.thenApply(history -> history == null
                            ? null
                            : new ReceivedHistory(history, self.clock().wallMs())));
        }
        return BrokerAnswers.all(asked, merging)
                .thenApply(answers -> HistoryMerge.merge(query, answers, asked.keySet(), askedWallMs));
    }
}
