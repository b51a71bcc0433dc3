package io.highwater.broker.partition;

import io.highwater.storage.log.SharedLog;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Begins segments for tests. */
public final class ForcedRolls {
    private ForcedRolls() {}

    /** Returns whether it has begun one: not if the active one is empty. */
    public static boolean roll(Partition partition, long nowMs) {
        SharedLog log = partition.log();
        long baseOffset = log.segmentBaseOffset(log.logEndOffset());
        try {
            log.preparation()
                    .run(() -> partition.cleaning().repairing().asOwner(owned -> {
                        try {
                            return owned.tryRollBehind(baseOffset, nowMs);
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    }));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return log.segmentBaseOffset(log.logEndOffset()) > baseOffset;
    }
}
