package io.highwater.storage.damage;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.Nullable;

/** Compares one index file with the batches of its segment, which it gets in order. Stops at the first flaw. */
abstract class IndexComparison {
    private static final int ENTRIES_PER_READ = 512;

    /** No segment has more batches than one for so many bytes, which limits what is read of an index. */
    private static final int MIN_BATCH_BYTES = 26;

    final SegmentFacts segment;

    /** The entries that are not compared yet, without the zeros at the end of the file. */
    final ByteBuffer entries;

    private final String kind;
    private final int entryBytes;
    private boolean exists = true;
    private boolean endsInZeros;
    private @Nullable Damage flaw;

    IndexComparison(SegmentFacts segment, String kind, int entryBytes) throws IOException {
        this.segment = segment;
        this.kind = kind;
        this.entryBytes = entryBytes;
        this.entries = read();
    }

    /** The offset in the entry at a position of {@link #entries}. */
    abstract long offsetAt(int position);

    /** Compares the entries of a batch, and moves behind them. */
    abstract void compare(StoredBatch batch) throws IOException;

    /** All batches have been compared. */
    void onEnd() {}

    /** Leaves out the entries beyond so many bytes. */
    final IndexComparison upTo(int sizeBytes) {
        entries.limit(Math.min(entries.limit(), sizeBytes));
        return this;
    }

    final void onBatch(StoredBatch batch) throws IOException {
        if (flaw == null) {
            compare(batch);
        }
    }

    /** What is wrong, once all batches are compared; null if nothing. */
    final @Nullable Damage result() {
        if (hasEntry() && !segment.active()) {
            wrongEntry();
        }
        onEnd();
        return flaw == null
                ? null
                : new Damage(
                        flaw.kind(),
                        flaw.segmentBaseOffset(),
                        Math.min(flaw.firstOffset(), firstMisled()),
                        flaw.endOffset(),
                        flaw.cause());
    }

    /** From which offset on a wrong index may mislead readers. */
    long firstMisled() {
        return segment.baseOffset();
    }

    /**
     * Whether the segment had more batches than were compared. One wrong field must not say so: the last entry has to lie
     * behind them by its offset and by its other field.
     */
    final boolean showsBatchesBehind(long offset, int position) {
        if (isEmpty()) {
            return false;
        }
        int last = entries.limit() - entryBytes;
        return offsetAt(last) >= offset && offsetAt(last) < segment.endOffset() && isBehindBatches(last, position);
    }

    /** Whether the entry at a position of {@link #entries} lies behind batches that end at this byte, by other than its offset. */
    abstract boolean isBehindBatches(int entry, int endPosition);

    final boolean exists() {
        return exists;
    }

    final boolean endsInZeros() {
        return endsInZeros;
    }

    final boolean isEmpty() {
        return entries.limit() == 0;
    }

    final boolean hasEntry() {
        return flaw == null && entries.hasRemaining();
    }

    final long entryOffset() {
        return offsetAt(entries.position());
    }

    final void nextEntry() {
        entries.position(entries.position() + entryBytes);
    }

    final void wrongEntry() {
        fail("has a wrong entry at byte " + entries.position(), segment.baseOffset());
    }

    final void fail(String what, long firstOffset) {
        if (flaw == null) {
            flaw = new Damage(
                    Damage.Kind.INDEX,
                    segment.baseOffset(),
                    Math.min(firstOffset, segment.baseOffset()),
                    segment.endOffset(),
                    "its " + kind + " " + (exists ? what : "is missing"));
        }
    }

    private ByteBuffer read() throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        byte[] piece = new byte[ENTRIES_PER_READ * entryBytes];
        try (InputStream in = Files.newInputStream(segment.file(kind))) {
            int length;
            do {
                length = in.readNBytes(piece, 0, piece.length);
                all.write(piece, 0, length);
            } while (length == piece.length
                    && all.size() / entryBytes <= segment.sizeBytes() / MIN_BATCH_BYTES
                    && !(segment.active() && isZeroBefore(piece, length)));
        } catch (NoSuchFileException e) {
            exists = false;
        }
        byte[] bytes = all.toByteArray();
        int end = bytes.length - bytes.length % entryBytes;
        // A read that meets the trimming of a new sealed segment can end at any page.
        if (end < bytes.length
                && !segment.active()
                && segment.file(kind).toFile().length() == bytes.length) {
            fail("ends inside an entry", segment.baseOffset());
        }
        while (end > 0 && isZeroBefore(bytes, end)) {
            end -= entryBytes;
            endsInZeros = true;
        }
        return ByteBuffer.wrap(bytes, 0, end);
    }

    private boolean isZeroBefore(byte[] bytes, int end) {
        for (int at = end - entryBytes; at < end; at++) {
            if (bytes[at] != 0) {
                return false;
            }
        }
        return true;
    }
}
