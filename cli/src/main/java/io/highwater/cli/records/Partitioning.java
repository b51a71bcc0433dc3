package io.highwater.cli.records;

import io.highwater.text.Phrases;
import java.io.IOException;
import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.zip.CRC32;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Chooses the partition for the record of each line, so that its key stays with the later records of that key. */
final class Partitioning {
    private final String target;
    private final int count;
    private final @Nullable Integer chosen;
    private final boolean repartitions;

    /**
     * @param count of the target's partitions
     * @param chosen by {@code --partition}
     */
    Partitioning(String target, int count, @Nullable Integer chosen, boolean repartitions) {
        this.target = target;
        this.count = count;
        this.chosen = chosen;
        this.repartitions = repartitions;
    }

    /**
     * Null if the producer is to choose. Fails if the record cannot be what its line means.
     *
     * @param read the same without what the command line and the encoder have changed
     * @param note takes the kind of a remark, and its text
     */
    @Nullable
    Integer of(LineRecord record, LineRecord read, BiConsumer<String, String> note) throws IOException {
        Origin origin = origin(record, read, note);
        String source = origin.topic();
        Integer partition = origin.partition();
        if (source != null && !source.equals(target) && origin.offset() == null) {
            note.accept("topic", "its field topic is ignored: all records go to " + target);
        }
        if (partition == null || repartitions) {
            return chosen;
        } else if (chosen != null) {
            if (!chosen.equals(partition)) {
                note.accept("chosen", "its partition is not kept, because --partition names another one");
            }
            return chosen;
        }
        Integer sourceCount = origin.partitions();
        byte[] key = record.key();
        if (count > 1 && origin.offset() != null && !Arrays.equals(key, read.key())) {
            note.accept("key", "its key has changed, and goes where Java's producer puts it");
            return null;
        } else if (sourceCount == null ? source == null || origin.offset() == null : sourceCount == count) {
            if (partition >= count) {
                throw new IOException("the topic " + target + " has no partition " + partition
                        + "; --repartition ignores the partitions of the lines");
            } else if (origin.offset() != null && key != null && !isUsual(key, partition)) {
                note.accept(
                        "unusual",
                        "its partition is kept, but no usual producer puts its key there; if you have changed keys, use --repartition");
            }
            return partition;
        } else if (key == null || count == 1) {
            if (partition >= count) {
                note.accept("count", "partitions are not kept, because " + target + " has only " + count);
            }
            return partition % count;
        } else if (sourceCount == null && Utils.toPositive(Utils.murmur2(key)) % count == partition) {
            return partition; // with or without --repartition
        }
        throw new IOException((sourceCount == null
                        ? "it does not say how many partitions its topic had"
                        : "its topic had " + sourceCount + " partitions")
                + ", and " + target + " has " + count + ", so later records of its key could go to another partition. "
                + (sourceCount == null ? "Add \"partitions\":NUMBER to the lines" : "Give both the same number")
                + ", or add --repartition to put each key where Java's producer puts it");
    }

    /** For Java's producer, or for librdkafka. */
    private boolean isUsual(byte[] key, int partition) {
        CRC32 crc = new CRC32();
        crc.update(key);
        return Utils.toPositive(Utils.murmur2(key)) % count == partition || crc.getValue() % count == partition;
    }

    /** Whether the producer has a choice that the user has not asked for. */
    boolean hasChoice() {
        return count > 1 && !repartitions;
    }

    /** A dead letter that returns to its topic belongs where its record was. */
    private Origin origin(LineRecord record, LineRecord read, BiConsumer<String, String> note) throws IOException {
        Origin original = Origin.ofDeadLetter(read.headers());
        if (original == null) {
            return record.origin();
        }
        boolean isEmpty = read.key() == null && record.value() == null;
        if (!target.equals(original.topic())) {
            if (isEmpty) {
                note.accept("empty", emptyLetter(original));
            }
            return record.origin();
        }
        if (isEmpty) {
            throw new IOException(emptyLetter(original));
        }
        note.accept("letter", "a dead letter has its record's key and value, but not its headers or its timestamp");
        return new Origin(target, original.partition(), count, original.offset());
    }

    private static String emptyLetter(Origin original) {
        return "it is a dead letter without its record's key and value, which the group copies only with"
                + " errors.deadletterqueue.copy.record.enable=true; highwater redrive DEAD_LETTER_TOPIC sends the originals"
                + (original.partition() == null || original.offset() == null
                        ? ""
                        : "; to read the record, use highwater consume " + Phrases.cut(String.valueOf(original.topic()))
                                + " --json --partition " + original.partition() + " --offset " + original.offset()
                                + " --count 1");
    }
}
