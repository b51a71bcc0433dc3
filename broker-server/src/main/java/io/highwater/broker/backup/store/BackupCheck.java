package io.highwater.broker.backup.store;

import io.highwater.tiering.store.MissingObjectException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** Reads every byte that a restore would, and names each object that is missing or altered. */
public final class BackupCheck {
    private final Map<String, String> faultsByObject = new LinkedHashMap<>();
    private long bytes;

    private BackupCheck() {}

    /** The faults are one sentence for each object. */
    public record Result(String id, long bytes, List<String> faults) {}

    private interface Read {
        void run() throws IOException;
    }

    /**
     * Fails if the manifest is not good, or the store does not work.
     *
     * @param progress gets the bytes that are read, and all
     */
    public static Result run(BackupStore store, BackupId id, BiConsumer<Long, Long> progress) throws IOException {
        BackupCheck check = new BackupCheck();
        Manifest manifest = store.manifest(id);
        ByteBuffer buffer = ByteBuffer.allocateDirect(BackupStore.OBJECT_BYTES);
        for (Extent extent : List.of(manifest.metadata(), manifest.catalog())) {
            check.attempt(extent, () -> store.read(extent, buffer));
        }
        for (Extent index : manifest.indexes()) {
            check.attempt(
                    index,
                    () -> store.readIndex(index, log -> {
                        for (LogIndex.Piece piece : log.pieces()) {
                            check.attempt(piece.bytes(), () -> {
                                check.bytes += store.read(piece.bytes(), buffer).remaining();
                            });
                            progress.accept(check.bytes, manifest.bytes());
                        }
                    }));
        }
        return new Result(manifest.id(), check.bytes, List.copyOf(check.faultsByObject.values()));
    }

    private void attempt(Extent extent, Read read) throws IOException {
        try {
            if (!faultsByObject.containsKey(extent.object())) {
                read.run();
            }
        } catch (AlteredObjectException | MissingObjectException e) {
            faultsByObject.put(extent.object(), String.valueOf(e.getMessage()));
        }
    }
}
