package io.highwater.storage.damage;

import io.highwater.storage.dir.CheckpointFormat;
import io.highwater.storage.dir.DurableFiles;
import io.highwater.storage.system.FileRules;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * What a partition's directory stores about damage. Most logs have nothing to store, and no file. Kafka ignores it.
 *
 * @param found ascending by first offset
 * @param gapsBelow compaction may have removed offsets below it, whatever the topic's policy is now
 * @param txnIndexes of the segments with aborted transactions, ascending
 * @param sizesChecksum of {@link SegmentSizes}. It is a further word of a line, which older releases skip
 * @param removedBelow see {@link KnownDamage#removedBelow}; {@link #NO_MARK} if it was never noted. Another such word
 */
record DamageFile(
        List<Damage> found, long gapsBelow, List<TxnIndexChecksum> txnIndexes, long sizesChecksum, long removedBelow) {
    static final long NO_MARK = -1;
    static final DamageFile EMPTY = new DamageFile(List.of(), 0, List.of(), SegmentSizes.NONE, NO_MARK);

    static DamageFile read(Path file) throws IOException {
        List<Damage> found = new ArrayList<>();
        List<TxnIndexChecksum> txnIndexes = new ArrayList<>();
        long gapsBelow = 0;
        long sizesChecksum = SegmentSizes.NONE;
        long removedBelow = NO_MARK;
        for (String line : CheckpointFormat.readLines(file)) {
            String[] words = line.split(" ", 6);
            try {
                switch (words[0]) {
                    case "found" -> found.add(parse(words));
                    case "gaps-below" -> {
                        gapsBelow = Long.parseLong(words[1]);
                        sizesChecksum = words.length > 2 ? Long.parseLong(words[2]) : SegmentSizes.NONE;
                        removedBelow = words.length > 3 ? Long.parseLong(words[3]) : NO_MARK;
                    }
                    case "txnindex" -> txnIndexes.add(TxnIndexChecksum.parse(words));
                    default -> throw CheckpointFormat.badLine(file, line);
                }
            } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
                throw CheckpointFormat.badLine(file, line);
            }
        }
        return new DamageFile(List.copyOf(found), gapsBelow, List.copyOf(txnIndexes), sizesChecksum, removedBelow);
    }

    void write(Path file) throws IOException {
        List<String> lines = new ArrayList<>();
        found.forEach(damage -> lines.add("found " + format(damage)));
        if (removedBelow != NO_MARK) {
            lines.add("gaps-below " + gapsBelow + " " + sizesChecksum + " " + removedBelow);
        } else if (sizesChecksum != SegmentSizes.NONE) {
            lines.add("gaps-below " + gapsBelow + " " + sizesChecksum);
        } else if (gapsBelow > 0) {
            lines.add("gaps-below " + gapsBelow);
        }
        txnIndexes.forEach(index -> lines.add("txnindex " + index.format()));
        if (!lines.isEmpty()) {
            DurableFiles.replace(file, CheckpointFormat.format(lines, StringBuilder::append));
        } else if (FileRules.deleteIfExists(file)) {
            DurableFiles.syncDirectory(file.resolveSibling("."));
        }
    }

    private static Damage parse(String[] words) {
        return new Damage(
                Damage.Kind.valueOf(words[1]),
                Long.parseLong(words[2]),
                Long.parseLong(words[3]),
                Long.parseLong(words[4]),
                words[5]);
    }

    private static String format(Damage damage) {
        return damage.kind() + " " + damage.segmentBaseOffset() + " " + damage.firstOffset() + " " + damage.endOffset()
                + " " + damage.cause().replaceAll("\\R", " ");
    }
}
