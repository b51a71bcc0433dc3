package io.highwater.storage.dir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The file {@code partition.metadata}: the id of the topic that a partition directory belongs to. */
public final class PartitionMetadata {
    /** The file in the partition's directory. */
    public static final String FILE_NAME = "partition.metadata";

    private static final Logger LOG = LoggerFactory.getLogger(PartitionMetadata.class);
    private static final Pattern CONTENT = Pattern.compile("version: 0\\R+topic_id: (\\S+)\\s*");

    private static final String BEFORE_ID = "version: 0\ntopic_id: ";

    /** Of the 22 characters of two random ids, so many are equal with a chance of one in 10^14. */
    private static final int MIN_EQUAL_CHARS = 11;

    private PartitionMetadata() {}

    /** How the file fits a topic id. */
    public enum Match {
        /** It has this id. */
        SAME,
        /** It is damaged, but enough of this id is left. */
        SIMILAR,
        /** It is damaged beyond recognition. */
        UNREADABLE,
        /** There is no file. */
        MISSING,
        /** It has the id of another topic. */
        OTHER
    }

    /**
     * Compares the file with a topic id. The file has no checksum, so a damaged id may look valid.
     *
     * @throws IOException if the disk failed
     */
    public static Match match(Path partitionDirectory, Uuid topicId) throws IOException {
        Path file = partitionDirectory.resolve(FILE_NAME);
        String text = read(file);
        if (text == null) {
            return Match.MISSING;
        }
        Match ifNotSimilar = Match.OTHER;
        try {
            if (parse(file, text).equals(topicId)) {
                return Match.SAME;
            }
        } catch (IOException damaged) {
            ifNotSimilar = Match.UNREADABLE;
        }
        String wanted = BEFORE_ID + topicId;
        long equal = IntStream.range(BEFORE_ID.length(), Math.min(text.length(), wanted.length()))
                .filter(at -> text.charAt(at) == wanted.charAt(at))
                .count();
        return equal >= MIN_EQUAL_CHARS ? Match.SIMILAR : ifNotSimilar;
    }

    /**
     * The topic id of a partition directory.
     *
     * @return null if the file is missing, as after a crash while the directory was created
     * @throws IOException if it cannot be read, is damaged, or has the reserved topic id of zeros
     */
    public static @Nullable Uuid readTopicId(Path partitionDirectory) throws IOException {
        Path file = partitionDirectory.resolve(FILE_NAME);
        String text = read(file);
        return text == null ? null : parse(file, text);
    }

    private static @Nullable String read(Path file) throws IOException {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    private static Uuid parse(Path file, String text) throws IOException {
        Matcher content = CONTENT.matcher(text);
        if (!content.matches()) {
            throw new IOException(file + " is damaged");
        }
        try {
            Uuid topicId = Uuid.fromString(content.group(1));
            if (topicId.equals(Uuid.ZERO_UUID)) {
                throw new IOException(file + " has no topic id");
            }
            return topicId;
        } catch (IllegalArgumentException e) {
            throw new IOException(file + " has the topic id '" + content.group(1) + "'", e);
        }
    }

    /**
     * Writes the file, through a temporary file and fsync.
     *
     * @throws IOException if the disk failed
     */
    public static void write(Path partitionDirectory, Uuid topicId) throws IOException {
        DurableFiles.replace(partitionDirectory.resolve(FILE_NAME), format(topicId));
    }

    /** The same for a new log, whose first flush fsyncs the directory. */
    static void writeNew(Path partitionDirectory, Uuid topicId) throws IOException {
        DurableFiles.replaceWhole(partitionDirectory.resolve(FILE_NAME), format(topicId));
    }

    /**
     * Checks that a directory belongs to a topic, before its log is opened. Writes the file if it is missing or damaged.
     *
     * @throws IOException if the directory is missing, or the file names another topic
     */
    public static void confirm(Path partitionDirectory, Uuid topicId) throws IOException {
        Match match = match(partitionDirectory, topicId);
        if (match == Match.OTHER) {
            throw new FileSystemException(
                    partitionDirectory.resolve(FILE_NAME).toString(),
                    null,
                    "has the topic id " + readTopicId(partitionDirectory) + ", not " + topicId
                            + ". If no other replica can lead, correct the id; or accept the loss of records with unclean.leader.election.enable=true for this topic");
        }
        if (match != Match.SAME) {
            write(partitionDirectory, topicId);
            LOG.warn("{} was missing or damaged, and is written anew", partitionDirectory.resolve(FILE_NAME));
        }
    }

    static String format(Uuid topicId) {
        return BEFORE_ID + topicId;
    }
}
