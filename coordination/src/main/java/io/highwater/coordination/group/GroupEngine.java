package io.highwater.coordination.group;

import io.highwater.coordination.pattern.PatternThreads;
import io.highwater.coordination.runtime.CoordinatorTime;
import io.highwater.coordination.runtime.SleepingEvents;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.common.runtime.CoordinatorBackgroundThreadPoolExecutor;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntimeMetrics;
import org.apache.kafka.coordinator.common.runtime.MultiThreadedEventProcessor;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.GroupCoordinatorService;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;
import org.apache.kafka.coordinator.group.GroupShardBuilder;
import org.apache.kafka.server.share.persister.Persister;
import org.apache.kafka.server.util.PartitionMetadataClient;
import org.apache.kafka.server.util.timer.Timer;

/** Puts the library's group coordinator together. Its own builder takes no {@link GroupShardBuilder}. */
record GroupEngine(int nodeId, GroupShardBuilder.Shared shared, Timer timer, CoordinatorRuntimeMetrics metrics) {
    /** The runtime is for what the service has no method for. */
    record Started(
            GroupCoordinatorService service, CoordinatorRuntime<GroupCoordinatorShard, CoordinatorRecord> runtime) {}

    /** Starts its threads. */
    Started start(
            CoordinatorLoader<CoordinatorRecord> loader,
            PartitionWriter writer,
            Persister shareStates,
            PartitionMetadataClient logEnds) {
        GroupCoordinatorConfig config = shared.config();
        String name = "GroupCoordinator id=" + nodeId;
        LogContext log = new LogContext("[" + name + "] ");
        var runtime = new CoordinatorRuntime.Builder<GroupCoordinatorShard, CoordinatorRecord>()
                .withCoordinatorShardBuilderSupplier(() -> new GroupShardBuilder(shared))
                .withLoader(loader)
                .withPartitionWriter(writer)
                .withSerializer(new GroupCoordinatorRecordSerde())
                .withCompression(
                        Compression.of(config.offsetTopicCompressionType()).build())
                .withAppendLingerMs(config.appendLingerMs())
                .withWriteTimeout(Duration.ofMillis(config.offsetCommitTimeoutMs()))
                .withCachedBufferMaxBytesSupplier(config::cachedBufferMaxBytes)
                .withEventProcessor(new MultiThreadedEventProcessor(
                        log,
                        "group-coordinator-event-processor-",
                        config.numThreads(),
                        CoordinatorTime.INSTANCE,
                        metrics,
                        new SleepingEvents()))
                .withExecutorService(backgroundThreads(config.numBackgroundThreads()))
                .withCoordinatorRuntimeMetrics(metrics)
                .withCoordinatorMetrics(shared.metrics())
                .withTimer(timer)
                .withTime(CoordinatorTime.INSTANCE)
                .withLogPrefix(name)
                .withLogContext(log)
                .build();
        return new Started(GroupShardBuilder.service(shared, runtime, log, timer, shareStates, logEnds), runtime);
    }

    /** They match the patterns of subscriptions. */
    private ExecutorService backgroundThreads(int count) {
        String prefix = "group-coordinator-background-";
        var threads = new CoordinatorBackgroundThreadPoolExecutor(prefix, count, CoordinatorTime.INSTANCE, metrics);
        AtomicInteger started = new AtomicInteger();
        threads.setThreadFactory(task -> PatternThreads.create(prefix + started.incrementAndGet(), task));
        return threads;
    }
}
