package io.highwater.broker.backup;

import io.highwater.broker.backup.store.Extent;
import io.highwater.broker.backup.store.LogIndex;
import io.highwater.broker.backup.store.LogIndex.Log;
import io.highwater.broker.backup.store.LogIndex.Piece;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Uploads what the store lacks of the logs that one broker has noted. For the worker. */
final class LogUpload {
    /** So that the next attempt does not begin anew. */
    private static final long PUT_INDEX_EVERY_MS = 30_000;

    private final ObjectWriter objects;
    private final SnapshotBatches batches;
    private final UploadPace pace;
    private final List<Log> done = new ArrayList<>();
    private long indexPutAtMs;

    LogUpload(ObjectWriter objects, SnapshotBatches batches, UploadPace pace) {
        this.objects = objects;
        this.batches = batches;
        this.pace = pace;
        indexPutAtMs = pace.clock().monotonicMs();
    }

    /**
     * Uploads the logs one after the other, and returns their index.
     *
     * @param reusable by {@link LeaderSnapshot#key}, ascending
     */
    Extent run(List<LeaderSnapshot> logs, Map<String, List<Piece>> reusable) throws IOException {
        for (LeaderSnapshot log : logs) {
            List<Piece> pieces = new ArrayList<>();
            long offset = log.records().startOffset();
            for (Piece piece : reusable.getOrDefault(log.key(), List.of())) {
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

    /** Adds the pieces for the offsets in [from, to), one for each object. */
    private void upload(LeaderSnapshot log, long from, long to, List<Piece> pieces) throws IOException {
        long offset = from;
        ByteBuffer read = batches.read(log, offset, to);
        while (read.hasRemaining()) {
            pace.onPieces(1);
            if (!objects.hasRoom(read.remaining())) {
                nextObject(log, pieces);
            }
            long pieceFrom = offset;
            int lastHeaderCrc;
            do {
                pace.beforeUpload(read.remaining());
                objects.append(read);
                lastHeaderCrc = SnapshotBatches.lastHeaderCrcOf(read);
                offset = SnapshotBatches.endOffsetOf(read);
                log.records().releaseBelow(offset);
                read = batches.read(log, offset, to);
            } while (read.hasRemaining() && objects.hasRoom(read.remaining()));
            pieces.add(new Piece(pieceFrom, offset, lastHeaderCrc, objects.takeExtent()));
        }
    }

    private void nextObject(LeaderSnapshot present, List<Piece> itsPieces) throws IOException {
        objects.nextObject();
        if (pace.clock().monotonicMs() - indexPutAtMs >= PUT_INDEX_EVERY_MS) {
            List<Log> soFar = new ArrayList<>(done);
            soFar.add(entryOf(present, itsPieces));
            objects.putProgress(new LogIndex(soFar));
            indexPutAtMs = pace.clock().monotonicMs();
        }
    }

    private static Log entryOf(LeaderSnapshot log, List<Piece> pieces) {
        return new Log(
                log.replica().topicId().toString(),
                log.replica().topicPartition().partition(),
                log.startOffset(),
                log.records().endOffset(),
                log.records().firstDirtyOffset(),
                List.copyOf(pieces));
    }
}
