package io.highwater.broker.coordinator.share;

import io.highwater.broker.disk.DiskWorkers;
import io.highwater.broker.inspection.journal.OffsetAnswers;
import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.coordination.share.ShareStates;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.Deadlines;
import java.util.function.Function;

/**
 * What all share partitions of a broker use.
 *
 * @param settings of a group, now
 * @param loads counted apart from sessions, because a load goes on when its session has ended
 */
public record ShareServices(
        Function<String, ShareSettings> settings,
        ShareStates states,
        DeadLetterQueue deadLetters,
        DiskWorkers disk,
        Deadlines deadlines,
        Clock clock,
        ShareMetrics metrics,
        RefusedStates refused,
        MemoryPool deliveries,
        MemoryPool loads,
        OffsetAnswers starts) {}
