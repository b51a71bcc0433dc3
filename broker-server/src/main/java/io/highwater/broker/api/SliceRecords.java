package io.highwater.broker.api;

import io.highwater.storage.segment.LogSlice;
import io.highwater.wire.frame.LeasedRecords;
import io.vertx.core.Future;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Makes the records of a response from a slice of a log. Hot. */
public final class SliceRecords {
    private SliceRecords() {}

    /**
     * So many bytes of the slice, from an index on. They take over its lease.
     *
     * @param plaintext whether the kernel can send from the file
     * @param onReader runs work that may wait for the disk of the slice
     */
    public static LeasedRecords of(
            LogSlice slice, int from, int sizeBytes, boolean plaintext, Function<Callable<?>, Future<?>> onReader) {
        LeasedRecords records = plaintext && slice.prefersFileRegion() && sizeBytes >= LogSlice.FILE_REGION_MIN_BYTES
                ? LeasedRecords.file(slice.channel(), (long) slice.position() + from, sizeBytes, slice::release)
                : LeasedRecords.mapped(slice.view().slice(from, sizeBytes), slice::release);
        records.unlessTruncated(slice::isTruncated)
                .overdueWhen(slice::isOverdue)
                .wantedBackWhen(slice::holdsUpOthers);
        return plaintext ? records : records.evictable(new SlicePages(slice, from, onReader));
    }

    private record SlicePages(LogSlice slice, int from, Function<Callable<?>, Future<?>> onReader)
            implements LeasedRecords.Pages {
        @Override
        public boolean areInMemory(int index, int length) {
            return slice.isInMemory(from + index, length);
        }

        @Override
        public CompletionStage<?> load(int index, int length) {
            return onReader.apply(() -> {
                        slice.load(from + index, length);
                        return slice;
                    })
                    .toCompletionStage();
        }
    }
}
