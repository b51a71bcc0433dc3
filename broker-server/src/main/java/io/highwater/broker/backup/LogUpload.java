package io.highwater.broker.backup;

import io.highwater.broker.backup.store.Extent;
import io.highwater.broker.backup.store.LogIndex;
import io.highwater.broker.backup.store.LogIndex.Log;
import io.highwater.broker.backup.store.LogIndex.Piece;
import io.highwater.broker.time.Clock;
import io.highwater.storage.log.LogSnapshot;
import io.highwater.storage.segment.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.CRC32C;

/** Uploads what the store lacks of the logs that one broker has noted. For the worker. */
final class LogUpload {
    /** So that the next attempt does not begin anew. */
    private static final long PUT_INDEX_EVERY_MS = 30_000;

    /** A batch begins with its offset, length, epoch, format and checksum. */
    private static final int IDENTITY_BYTES = 21;

    private final ObjectWriter objects;
    private final Pace pace;
    private final NotedBatches batches;
    private final List<Log> done = new ArrayList<>();
    private long indexPutAtMs = Clock.SYSTEM.monotonicMs();

    /** Limits the rate, and ends the upload by an exception. */
    interface Pace {
        /** @param bytes that are about to be uploaded; 0 for other work */
        void before(int bytes) throws IOException;
    }

    LogUpload(ObjectWriter objects, Pace pace) {
        this.objects = objects;
        this.pace = pace;
        this.batches = new NotedBatches(pace);
    }

    /** Returns the index. */
    Extent run(List<NotedLog> logs, Map<String, Log> earlier) throws IOException {
        // All logs first return the segments that the store has, so that their retention frees the disk.
        Map<String, List<Piece>> kept = new HashMap<>();
        for (NotedLog log : logs) {
            Log before = earlier.get(log.key());
            List<Piece> pieces = before == null ? List.of() : unchanged(log, before);
            kept.put(log.key(), pieces);
            long storedBelow = log.records().startOffset();
            for (Piece piece : pieces) {
                storedBelow = piece.from() <= storedBelow ? piece.to() : storedBelow;
            }
            log.records().releaseBelow(storedBelow);
        }
        for (NotedLog log : logs) {
            List<Piece> pieces = new ArrayList<>();
            long offset = log.records().startOffset();
            for (Piece piece : Objects.requireNonNull(kept.remove(log.key()))) {
                upload(log, offset, piece.from(), pieces);
                pieces.add(piece);
                offset = piece.to();
            }
            upload(log, offset, log.records().endOffset(), pieces);
            done.add(entryOf(log, pieces));
            log.records().close();
        }
        return objects.putIndex(new LogIndex(done));
    }

    /**
     * The pieces that the log still has. Two logs that have the same batch are equal up to it, unless one has been
     * compacted. Then each piece is compared: an old one could bring back a key whose tombstone is gone.
     */
    private List<Piece> unchanged(NotedLog log, Log before) throws IOException {
        List<Piece> pieces = before.pieces();
        if (pieces.isEmpty()) {
            return pieces;
        }
        if (!log.isCompacted() && before.firstDirtyOffset() == log.records().firstDirtyOffset()) {
            Piece last = pieces.get(pieces.size() - 1);
            ByteBuffer batch = batches.read(log, last.to() - 1, last.to());
            if (batch.hasRemaining() && identityOfLast(batch) == last.lastHeader()) {
                return pieces;
            }
        }
        List<Piece> equal = new ArrayList<>();
        for (Piece piece : pieces) {
            if (piece.from() >= log.records().startOffset() && isEqual(log, piece)) {
                equal.add(piece);
            }
        }
        return equal;
    }

    private boolean isEqual(NotedLog log, Piece piece) throws IOException {
        CRC32C checksum = new CRC32C();
        long size = 0;
        for (long offset = piece.from(); offset < piece.to(); ) {
            ByteBuffer read = batches.read(log, offset, piece.to());
            offset = read.hasRemaining() ? BatchHeader.lastOffset(read, lastBatch(read)) + 1 : piece.to();
            size += read.remaining();
            checksum.update(read);
        }
        return size == piece.bytes().size()
                && (int) checksum.getValue() == piece.bytes().crc32c();
    }

    /** Adds the pieces for the offsets in [from, to). */
    private void upload(NotedLog log, long from, long to, List<Piece> pieces) throws IOException {
        long pieceFrom = from;
        int position = objects.position();
        int lastHeader = 0;
        for (long offset = from; pieceFrom < to; ) {
            ByteBuffer read = batches.read(log, offset, to);
            if (!read.hasRemaining() || !objects.hasRoom(read.remaining())) {
                if (objects.position() > position) {
                    pieces.add(new Piece(pieceFrom, offset, lastHeader, objects.since(position)));
                }
                if (!read.hasRemaining()) {
                    return;
                }
                nextObject(log, pieces);
                pieceFrom = offset;
                position = 0;
            }
            pace.before(read.remaining());
            objects.append(read);
            lastHeader = identityOfLast(read);
            offset = BatchHeader.lastOffset(read, lastBatch(read)) + 1;
            log.records().releaseBelow(offset);
        }
    }

    private void nextObject(NotedLog present, List<Piece> itsPieces) throws IOException {
        objects.nextObject();
        if (Clock.SYSTEM.monotonicMs() - indexPutAtMs >= PUT_INDEX_EVERY_MS) {
            List<Log> soFar = new ArrayList<>(done);
            soFar.add(entryOf(present, itsPieces));
            var unused = objects.putIndex(new LogIndex(soFar));
            indexPutAtMs = Clock.SYSTEM.monotonicMs();
        }
    }

    private static Log entryOf(NotedLog log, List<Piece> pieces) {
        LogSnapshot records = log.records();
        return new Log(
                log.replica().topicId().toString(),
                log.replica().topicPartition().partition(),
                log.startOffset(),
                records.endOffset(),
                records.firstDirtyOffset(),
                List.copyOf(pieces));
    }

    private static int identityOfLast(ByteBuffer batches) {
        return Extent.checksum(batches.slice(lastBatch(batches), IDENTITY_BYTES));
    }

    private static int lastBatch(ByteBuffer batches) {
        int last = 0;
        for (int at = 0; at < batches.limit(); at += BatchHeader.sizeInBytes(batches, at)) {
            last = at;
        }
        return last;
    }
}
