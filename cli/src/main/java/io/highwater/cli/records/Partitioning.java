package io.highwater.cli.records;

import io.highwater.text.Phrases;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.ToIntFunction;
import java.util.zip.CRC32;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Chooses the partition for the record of each line, and says where that is not the one that the line names. */
final class Partitioning {
    /** Of further topics in the lines, the number of partitions counts as unknown. */
    private static final int MAX_SOURCES = 100;

    private final String target;
    private final int count;
    private final @Nullable Integer chosen;
    private final boolean repartitions;
    private final ToIntFunction<String> countOf;
    private final Map<String, Integer> sourceCounts = new HashMap<>();
    private boolean fitsJava = true;
    private boolean fitsLibrdkafka = true;

    /**
     * @param count of the target's partitions
     * @param chosen by {@code --partition}
     * @param countOf gives the number of partitions of another topic, or 0 if the cluster does not show such a topic
     */
    Partitioning(
            String target, int count, @Nullable Integer chosen, boolean repartitions, ToIntFunction<String> countOf) {
        this.target = target;
        this.count = count;
        this.chosen = chosen;
        this.repartitions = repartitions;
        this.countOf = countOf;
    }

    /**
     * Null if the producer is to choose. Fails if the record cannot be what its line means.
     *
     * @param key of the record, which the command line may have added
     * @param note takes the kind of a remark, and its text
     */
    @Nullable
    Integer of(LineRecord record, byte @Nullable [] key, BiConsumer<String, String> note) throws IOException {
        Origin origin = origin(record, note);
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
        int sourceCount = source == null || source.equals(target) || (count == 1 && partition == 0)
                ? count
                : partitionsOf(source);
        if (sourceCount != count) {
            String size = sourceCount == 0 ? " is not known here" : " has " + sourceCount;
            note.accept(
                    "count",
                    "partitions are not kept, because " + target + " has " + count + " and "
                            + Phrases.cut(String.valueOf(source)) + size
                            + "; each key goes where Java's producer puts it. Lines without the field topic keep theirs");
            return null;
        } else if (partition >= count) {
            throw new IOException("the topic " + target + " has no partition " + partition
                    + "; --repartition ignores the partitions of the lines");
        } else if (source != null && key != null && !isUsual(key, partition)) {
            note.accept(
                    "unusual",
                    "partitions are kept, but no usual producer puts the keys there in " + target
                            + "; if you have changed keys, or their topic does not have " + count
                            + " partitions, use --repartition");
        }
        return partition;
    }

    /** Whether the producer has a choice that the user has not asked for. */
    boolean hasChoice() {
        return count > 1 && !repartitions;
    }

    /** A dead letter that returns to its topic belongs where its record was. */
    private Origin origin(LineRecord record, BiConsumer<String, String> note) throws IOException {
        Origin original = Origin.ofDeadLetter(record.headers());
        if (original == null) {
            return record.origin();
        }
        boolean isEmpty = record.key() == null && record.value() == null;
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
        return original;
    }

    private int partitionsOf(String source) {
        return sourceCounts.size() < MAX_SOURCES
                ? sourceCounts.computeIfAbsent(source, countOf::applyAsInt)
                : sourceCounts.getOrDefault(source, 0);
    }

    /** Whether Java's producer, or else librdkafka's, would choose the partitions of this key and all earlier ones. */
    private boolean isUsual(byte[] key, int partition) {
        fitsJava = fitsJava && Utils.toPositive(Utils.murmur2(key)) % count == partition;
        if (fitsLibrdkafka) {
            CRC32 hash = new CRC32();
            hash.update(key);
            fitsLibrdkafka = hash.getValue() % count == partition;
        }
        return fitsJava || fitsLibrdkafka;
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
