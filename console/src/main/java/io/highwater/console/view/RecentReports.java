package io.highwater.console.view;

import io.highwater.broker.inspection.PartitionName;
import io.highwater.controlplane.ClusterImage;
import io.highwater.scheduling.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The newest report on each partition that an open page shows. All pages share them, so that brokers are asked no more
 * often for many pages than for one. Any thread.
 */
final class RecentReports {
    private final Function<List<PartitionName>, CompletionStage<List<PartitionReport>>> asking;
    private final Clock clock;
    private final Map<PartitionName, Asked> recent = new HashMap<>();

    private record Asked(ClusterImage image, long atNanos, CompletableFuture<PartitionReport> report) {
        // Identity: the image is one object until the metadata change.
        @SuppressWarnings("ReferenceEquality")
        boolean isFresh(ClusterImage now, long maxAgeMs, Clock clock) {
            return image == now && (!report.isDone() || clock.msSince(atNanos) < maxAgeMs);
        }
    }

    /** @param asking gives a report on each of these partitions, in their order */
    RecentReports(Function<List<PartitionName>, CompletionStage<List<PartitionReport>>> asking, Clock clock) {
        this.clock = clock;
        this.asking = asking;
    }

    /** Reports on each of these, in their order; none is older than {@code maxAgeMs} or than the metadata. */
    synchronized CompletionStage<List<PartitionReport>> get(
            ClusterImage now, List<PartitionName> names, long maxAgeMs) {
        recent.values().removeIf(asked -> !asked.isFresh(now, maxAgeMs, clock));
        List<PartitionName> missing =
                names.stream().filter(name -> !recent.containsKey(name)).toList();
        if (!missing.isEmpty()) {
            ask(now, missing);
        }
        List<CompletableFuture<PartitionReport>> reports = names.stream()
                .map(name -> Objects.requireNonNull(recent.get(name)).report)
                .toList();
        return CompletableFuture.allOf(reports.toArray(new CompletableFuture<?>[0]))
                .thenApply(done -> reports.stream().map(CompletableFuture::join).toList());
    }

    private void ask(ClusterImage now, List<PartitionName> names) {
        long nowNanos = clock.nanos();
        CompletionStage<List<PartitionReport>> answer = asking.apply(names);
        for (int i = 0; i < names.size(); i++) {
            int position = i;
            CompletableFuture<PartitionReport> report =
                    answer.thenApply(reports -> reports.get(position)).toCompletableFuture();
            recent.put(names.get(i), new Asked(now, nowNanos, report));
        }
    }
}
