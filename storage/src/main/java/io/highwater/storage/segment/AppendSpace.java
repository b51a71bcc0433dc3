package io.highwater.storage.segment;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The room that a segment has for appends: indexes of full size with pages on the disk, and a mapping beyond the end of
 * the batches. A segment that was opened gets it with its first write, and gives it back when it is sealed. For the
 * owner with a pin, except {@link #trim}. Hot.
 */
final class AppendSpace {
    private static final Logger log = LoggerFactory.getLogger(AppendSpace.class);

    /** A preparation lasts for so many appends of its size, or until the segment has doubled: each one delays a client. */
    private static final int PREPARED_APPENDS = 1024;

    private static final int MAX_PREPARED_BYTES = 32 << 20;

    private final SegmentConfig shape;
    private final LogFile logFile;
    private final SegmentIndexes indexes;
    private volatile boolean sealed = true;

    /** Whether appends have ended, and the indexes still have their full size. Guarded by {@link #indexes}. */
    private boolean untrimmed;

    private volatile boolean wasTruncatedInUse;

    AppendSpace(SegmentConfig shape, LogFile logFile, SegmentIndexes indexes) {
        this.shape = shape;
        this.logFile = logFile;
        this.indexes = indexes;
    }

    boolean isSealed() {
        return sealed;
    }

    /** @param isInUse whether a reader may be using what was removed */
    void onTruncated(boolean isInUse) {
        wasTruncatedInUse = isInUse;
    }

    /** See {@link Segment#isTruncatedPartInUse}. The zeros are cut off after the last reader. */
    boolean isTruncatedPartInUse() {
        return wasTruncatedInUse && logFile.hasZeros();
    }

    /** See {@link Segment#isReadyFor}; {@code end} is the size of the segment. */
    boolean isReadyFor(int end, int sizeBytes, boolean usesIndexes, boolean aborts) {
        return !sealed
                && logFile.isMapped(end + (long) sizeBytes)
                && indexes.isReadyFor(usesIndexes ? maxIndexEntries(sizeBytes) : 0, aborts);
    }

    /** See {@link Segment#prepareFor}. */
    void prepareFor(int end, int sizeBytes, boolean aborts) throws IOException {
        long wanted = Math.min(Math.max((long) PREPARED_APPENDS * sizeBytes, end), MAX_PREPARED_BYTES);
        int ahead = (int) Math.max(sizeBytes, Math.min(wanted, shape.maxBytes() - end));
        reserve(sizeBytes);
        indexes.allocateFor(maxIndexEntries(ahead));
        logFile.mapAhead(ahead);
        if (aborts) {
            indexes.txns().open();
        }
    }

    /** Makes room in the indexes for so many bytes of batches. */
    void reserve(int sizeBytes) throws IOException {
        unseal();
        indexes.reserve(maxIndexEntries(sizeBytes));
    }

    /** For an append without index entries. A seal adds one, and must succeed on a full disk. */
    void reserveForSeal() throws IOException {
        unseal();
        indexes.allocateFor(1);
    }

    /** Begins with empty indexes. */
    void createIndexes() throws IOException {
        indexes.create(shape.indexBytes());
        sealed = false;
    }

    void unseal() throws IOException {
        if (sealed) {
            synchronized (indexes) {
                untrimmed = false;
                indexes.extend(shape.indexBytes());
            }
            logFile.expectAtMost(shape.maxBytes());
            sealed = false;
        }
    }

    void seal() {
        logFile.expectAtMost(logFile.end());
        synchronized (indexes) {
            untrimmed |= !sealed;
        }
        sealed = true;
    }

    /** The files will be deleted, or may soon be those of another log. */
    void cancelTrim() {
        synchronized (indexes) {
            untrimmed = false;
        }
    }

    /** See {@link Segment#trimIndexes}. */
    void trim(SegmentHandles handles) throws IOException {
        synchronized (indexes) {
            if (untrimmed && !isTruncatedPartInUse()) {
                try {
                    handles.run(indexes::trim);
                    untrimmed = false;
                } catch (NoSuchFileException e) {
                    log.debug("{} has no index file; the next start rebuilds it", logFile.path());
                }
            }
        }
    }

    private int maxIndexEntries(int sizeBytes) {
        return sizeBytes / Math.max(shape.indexIntervalBytes(), BatchHeader.LEGACY_SIZE) + 1;
    }
}
