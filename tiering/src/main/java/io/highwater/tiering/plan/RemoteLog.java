package io.highwater.tiering.plan;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.jspecify.annotations.Nullable;

/** The part of one replica's log that the store has: spans that do not overlap. Immutable. */
public final class RemoteLog {
    /** Nothing is known. */
    public static final RemoteLog EMPTY = new RemoteLog();

    /** By start offset. */
    private final NavigableMap<Long, Span> spans = new TreeMap<>();

    /** Those with a transaction index, by end offset. */
    private final NavigableMap<Long, Span> withAborts = new TreeMap<>();

    private RemoteLog() {}

    /** Chooses among all segments of a partition, which include unfinished copies and those of other lineages. */
    public static RemoteLog of(List<RemoteLogSegmentMetadata> segments, Lineage lineage, long logStartOffset) {
        List<Span> shared = segments.stream()
                .filter(RemoteLog::isReadable)
                .map(lineage::shared)
                .filter(Objects::nonNull)
                .sorted(Comparator.comparingLong(Span::startOffset)
                        .thenComparing(Span::endOffset, Comparator.reverseOrder()))
                .toList();
        RemoteLog log = new RemoteLog();
        long end = -1;
        for (Span whole : shared) {
            if (whole.endOffset() > Math.max(end, logStartOffset)) {
                log.add(new Span(
                        whole.segment(), Math.max(end, whole.startOffset()), whole.endOffset(), whole.lastEpoch()));
                end = whole.endOffset();
            }
        }
        return log;
    }

    /** Whether its copy has finished, and its deletion has not begun. */
    public static boolean isReadable(RemoteLogSegmentMetadata segment) {
        return segment.state() == RemoteLogSegmentState.COPY_SEGMENT_FINISHED;
    }

    private void add(Span span) {
        spans.put(span.startOffset(), span);
        if (!span.segment().isTxnIdxEmpty()) {
            withAborts.put(span.endOffset(), span);
        }
    }

    /** The span with an offset; null if there is none. */
    public @Nullable Span at(long offset) {
        Map.Entry<Long, Span> floor = spans.floorEntry(offset);
        return floor != null && offset < floor.getValue().endOffset() ? floor.getValue() : null;
    }

    /** The first offset from {@code offset} on that the store lacks. */
    public long endFrom(long offset) {
        long end = offset;
        for (Span span = at(end); span != null; span = at(end)) {
            end = span.endOffset();
        }
        return end;
    }

    /** The first offset from {@code offset} on that the store has; {@link Long#MAX_VALUE} if there is none. */
    public long startFrom(long offset) {
        return at(offset) != null ? offset : Objects.requireNonNullElse(spans.ceilingKey(offset), Long.MAX_VALUE);
    }

    /** The end of the last span; 0 if there is none. */
    public long endOffset() {
        return spans.isEmpty() ? 0 : spans.lastEntry().getValue().endOffset();
    }

    /** All spans, ascending. */
    public Collection<Span> spans() {
        return Collections.unmodifiableCollection(spans.values());
    }

    /** The spans that may have markers of aborted transactions from an offset on, ascending. */
    public Collection<Span> withAbortsFrom(long offset) {
        return Collections.unmodifiableCollection(
                withAborts.tailMap(offset, false).values());
    }

    /** Bytes of all its segments. */
    public long sizeBytes() {
        return spans.values().stream()
                .mapToLong(span -> span.segment().segmentSizeInBytes())
                .sum();
    }
}
