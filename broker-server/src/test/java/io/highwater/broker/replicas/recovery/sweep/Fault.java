package io.highwater.broker.replicas.recovery.sweep;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * One way to damage one kind of file.
 *
 * @param file the end of its name
 * @param field the header field that a {@link Harm#FLIPPED} batch has wrong; null for other faults
 */
record Fault(String file, Harm harm, Field field) {
    static final String LOG = ".log";

    /** All numbered files of the newest segments, or all snapshots. */
    static final String SEGMENTS = "segments";

    static final List<String> OF_SEGMENT = List.of(LOG, ".index", ".timeindex", ".txnindex", ".snapshot");
    static final List<String> OF_PARTITION =
            List.of("leader-epoch-checkpoint", "partition.metadata", ".highwater-damage");
    static final List<String> OF_DIRECTORY = List.of(
            "recovery-point-offset-checkpoint",
            "replication-offset-checkpoint",
            "log-start-offset-checkpoint",
            "cleaner-offset-checkpoint",
            ".kafka_cleanshutdown",
            ".highwater-caught-up");

    enum Harm {
        FLIPPED,
        CUT,
        CUT_INSIDE,
        ZEROED,
        MISSING,
        OLDER
    }

    /** The fields of a batch. An offset or epoch that is a little wrong differs from one that is far off. */
    enum Field {
        BASE_OFFSET(0, 7),
        BASE_OFFSET_LOW(7, 1),
        LENGTH(8, 3),
        LENGTH_LOW(11, 1),
        LEADER_EPOCH(12, 3),
        LEADER_EPOCH_LOW(15, 1),
        MAGIC(16, 1),
        CRC(17, 4),
        ATTRIBUTES(21, 2),
        LAST_OFFSET_DELTA(23, 4),
        BASE_TIMESTAMP(27, 8),
        MAX_TIMESTAMP(35, 8),
        PRODUCER_ID(43, 8),
        PRODUCER_EPOCH(51, 2),
        BASE_SEQUENCE(53, 4),
        RECORD_COUNT(57, 4),
        RECORDS(61, 10);

        final int position;
        final int sizeBytes;

        Field(int position, int sizeBytes) {
            this.position = position;
            this.sizeBytes = sizeBytes;
        }
    }

    static List<Fault> all() {
        List<Fault> all = new ArrayList<>();
        for (String file : Stream.of(OF_SEGMENT, OF_PARTITION, OF_DIRECTORY)
                .flatMap(List::stream)
                .toList()) {
            for (Harm harm : Harm.values()) {
                if (file.equals(LOG) && harm == Harm.FLIPPED) {
                    Stream.of(Field.values()).forEach(field -> all.add(new Fault(file, harm, field)));
                } else {
                    all.add(new Fault(file, harm, null));
                }
            }
        }
        all.add(new Fault(SEGMENTS, Harm.MISSING, null));
        return all;
    }

    boolean hitsBatches() {
        return file.equals(LOG) || file.equals(SEGMENTS);
    }

    /** Whether it changes one batch and leaves the others. */
    boolean hitsOneBatch() {
        return file.equals(LOG) && (harm == Harm.FLIPPED || harm == Harm.ZEROED);
    }

    @Override
    public String toString() {
        return file + " " + harm + (field == null ? "" : " " + field);
    }
}
