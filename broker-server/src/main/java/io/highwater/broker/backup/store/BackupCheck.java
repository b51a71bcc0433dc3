package io.highwater.broker.backup.store;

import io.highwater.tiering.store.UnreadableObjectException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Reads every byte that a restore would. Names each object that cannot be used, and the offsets that are lost with it. */
public final class BackupCheck {
    private final BackupStore store;
    private final Manifest manifest;
    private final BiConsumer<Long, Long> progress;
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(BackupStore.OBJECT_BYTES);
    private final Map<String, String> faultsByObject = new LinkedHashMap<>();
    private final List<LostRange> lost = new ArrayList<>();
    private long bytes;

    private BackupCheck(BackupStore store, Manifest manifest, BiConsumer<Long, Long> progress) {
        this.store = store;
        this.manifest = manifest;
        this.progress = progress;
    }

    /**
     * What was found.
     *
     * @param faults one sentence for each object
     * @param restorable false if the metadata or the catalog are lost, without which no cluster comes back
     */
    public record Result(
            String id,
            long bytes,
            List<String> faults,
            List<LostRange> lost,
            List<String> lostIndexes,
            boolean restorable) {
        /** For a backup that has not been read. */
        public static final Result NO_FAULTS = new Result("", 0, List.of(), List.of(), List.of(), true);

        /** The faults and losses, for an operator. */
        public List<String> sentences() {
            return Stream.concat(faults.stream(), lost.stream().map(LostRange::sentence))
                    .toList();
        }
    }

    private interface Read {
        void run() throws IOException;
    }

    /**
     * Fails if the manifest is not good, or the store does not work.
     *
     * @param topics the names of those whose logs are read
     * @param progress gets the bytes that are read, and all
     */
    public static Result run(BackupStore store, BackupId id, Predicate<String> topics, BiConsumer<Long, Long> progress)
            throws IOException {
        Result result = new BackupCheck(store, store.manifest(id), progress).check(topics);
        if (!result.faults().isEmpty() && !store.backups().contains(id)) {
            throw new IOException("the backup " + id + " has expired while it was read");
        }
        return result;
    }

    private Result check(Predicate<String> wanted) throws IOException {
        Map<String, BackupCatalog.Topic> topics = new LinkedHashMap<>();
        boolean hasMetadata = isWhole(manifest.metadata(), () -> store.read(manifest.metadata(), buffer));
        boolean hasCatalog = isWhole(
                manifest.catalog(),
                () -> store.readJson(manifest.catalog(), BackupCatalog.class)
                        .topics()
                        .forEach(topic -> topics.put(topic.id(), topic)));
        Set<TopicPartition> indexed = new HashSet<>();
        List<String> lostIndexes = new ArrayList<>();
        for (Extent index : manifest.indexes()) {
            boolean isWhole = isWhole(
                    index,
                    () -> store.readIndex(index, log -> {
                        BackupCatalog.Topic topic = topics.get(log.topicId());
                        String name = topic == null ? log.topicId() : topic.name();
                        indexed.add(new TopicPartition(name, log.partition()));
                        if (wanted.test(name)) {
                            checkLog(name, log);
                        }
                    }));
            if (!isWhole) {
                lostIndexes.add(index.object());
            }
        }
        if (!lostIndexes.isEmpty()) {
            topics.values().stream()
                    .filter(topic -> topic.isBackedUp() && wanted.test(topic.name()))
                    .forEach(topic -> loseUnindexed(topic, indexed));
        }
        return new Result(
                manifest.id(),
                bytes,
                List.copyOf(faultsByObject.values()),
                lost,
                lostIndexes,
                hasMetadata && hasCatalog);
    }

    private void loseUnindexed(BackupCatalog.Topic topic, Set<TopicPartition> indexed) {
        for (int partition = 0; partition < topic.partitions().size(); partition++) {
            if (!indexed.contains(new TopicPartition(topic.name(), partition))) {
                lost.add(new LostRange(topic.name(), partition, 0, LostRange.UNKNOWN, new TreeMap<>()));
            }
        }
    }

    private void checkLog(String topic, LogIndex.Log log) throws IOException {
        SortedMap<Long, Long> open = new TreeMap<>();
        boolean followsLoss = false;
        for (LogIndex.Piece piece : log.pieces()) {
            boolean isLost = !isWhole(piece.bytes(), () -> read(piece, open));
            if (isLost && followsLoss) {
                LostRange last = lost.remove(lost.size() - 1);
                lost.add(new LostRange(topic, log.partition(), last.from(), piece.to(), last.openTransactions()));
            } else if (isLost) {
                long from = piece.to() > log.startOffset() ? Math.max(piece.from(), log.startOffset()) : piece.from();
                lost.add(new LostRange(topic, log.partition(), from, piece.to(), new TreeMap<>(open)));
                open.clear();
            }
            followsLoss = isLost;
            progress.accept(bytes, manifest.bytes());
        }
    }

    private void read(LogIndex.Piece piece, Map<Long, Long> openTransactions) throws IOException {
        for (RecordBatch batch :
                MemoryRecords.readableRecords(store.read(piece.bytes(), buffer)).batches()) {
            if (batch.isControlBatch()) {
                openTransactions.remove(batch.producerId());
            } else if (batch.isTransactional()) {
                openTransactions.putIfAbsent(batch.producerId(), batch.baseOffset());
            }
        }
        bytes += piece.bytes().size();
    }

    private boolean isWhole(Extent extent, Read read) throws IOException {
        try {
            read.run();
            return true;
        } catch (UnreadableObjectException e) {
            faultsByObject.putIfAbsent(extent.object(), String.valueOf(e.getMessage()));
            return false;
        }
    }
}
