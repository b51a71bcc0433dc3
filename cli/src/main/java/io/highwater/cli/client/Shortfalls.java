package io.highwater.cli.client;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * What a command was asked for and has not delivered. This alone decides between the exit codes 0 and 3 of the commands that
 * read records to their end. Any thread.
 */
public final class Shortfalls {
    /** All is done that can be, but some records need attention. */
    public static final int EXIT_CODE = 3;

    private final Set<String> sentences = new LinkedHashSet<>();

    public synchronized void add(String sentence) {
        sentences.add(sentence);
    }

    /**
     * Compares how far a partition was read with what it had. A reader of committed records stops at an open transaction,
     * although the records of others behind it may be committed.
     *
     * @param wantedEnd the high watermark when the command began, or the end of the range if that is lower
     */
    public void onEnd(TopicPartition partition, long reached, long wantedEnd) {
        if (reached < wantedEnd) {
            add(partition + " is read up to an open transaction at offset " + reached
                    + ". When that has ended, the same command reads the rest.");
        }
    }

    public synchronized List<String> sentences() {
        return List.copyOf(sentences);
    }

    public synchronized int exitCode() {
        return sentences.isEmpty() ? 0 : EXIT_CODE;
    }
}
