/**
 * One segment of a log on disk: the file of batches and its indexes, in the format of Kafka 4.4.
 *
 * <p>The segment's owner is the thread with the partition's lock: only it appends, truncates, seals and closes. Any
 * thread may read: readers take a lease on the segment and read only below its published tail. Neighbours:
 * {@code storage.log} creates segments; the network layer sends a {@link io.highwater.storage.segment.LogSlice} to the
 * socket.
 *
 * <p>{@code ColdPages} has the rule for every access to a mapping. {@code HotTail} and {@code CachedRange} know what needs
 * no disk.
 * {@code FileSystemProbe} tests whether a file system supports what segments need. {@code OpenSegments} decides
 * which segments keep their files open; it closes none that is pinned in {@code SegmentHandles}.
 * {@code OpenSegmentLimit} derives its limits from those of the process, and {@code FileLoan} adds the files
 * that connections leave free.
 */
@NullMarked
package io.highwater.storage.segment;

import org.jspecify.annotations.NullMarked;
