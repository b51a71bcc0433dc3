package io.highwater.storage.producer;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads the open transactions from a producer snapshot, without a log. */
public final class SnapshotTransactions {
    private SnapshotTransactions() {}

    /** The snapshot of the state below {@code offset}. */
    public static Path file(Path directory, long offset) {
        return directory.resolve(String.format(Locale.ROOT, "%020d.snapshot", offset));
    }

    /** Whether there is a snapshot at an offset, and more in it than a header. */
    public static boolean hasProducers(Path directory, long offset) {
        return file(directory, offset).toFile().length() > ProducerSnapshot.HEADER_BYTES;
    }

    /** The first offsets of the transactions that are open at an offset, by producer id; null without a valid snapshot. */
    public static @Nullable Map<Long, Long> read(Path directory, long offset) throws IOException {
        try {
            return ProducerSnapshot.read(file(directory, offset)).stream()
                    .filter(ProducerState::hasOpenTransaction)
                    .collect(Collectors.toMap(
                            producer -> producer.producerId, producer -> producer.transactionFirstOffset));
        } catch (NoSuchFileException | ProducerSnapshot.CorruptSnapshotException e) {
            return null;
        }
    }
}
