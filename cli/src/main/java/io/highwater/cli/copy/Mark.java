package io.highwater.cli.copy;

import io.highwater.cli.transfer.EpochMark;
import io.highwater.cli.transfer.Lane;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * What a copy keeps with a partition of its target, so that a later run can tell whether source and target still agree. The
 * log decides where that run goes on. Later releases must read the text.
 *
 * @param targetPartitions how many the target had
 * @param firstMs when the copy first read the source
 * @param sinceMs the target has all tombstones that the source had by then
 * @param epoch of the last batch that was read
 * @param points where to go on if the lane has reached one of these sequence numbers. They are stored before their batches
 */
record Mark(
        Uuid sourceId,
        Uuid targetId,
        Set<Flag> flags,
        int targetPartitions,
        TimeRange times,
        long firstMs,
        long sinceMs,
        EpochMark epoch,
        Lane.Place place,
        List<Point> points) {
    private static final String VERSION = "1";
    private static final int NUMBERS = 10;

    enum Flag {
        /** The records keep their offsets. */
        KEPT,
        /** A move has locked the target. If it has no lock now, it was cut over. */
        MOVED,
        /** The last run has reached the end of its range. */
        FINISHED,
        /** Retention has deleted records first, and no run has ended and said so. */
        MISSED,
        /** Compaction may have removed tombstones first. */
        DOUBTED
    }

    /** The lane's records from this offset of the source on have the sequence numbers from this one on. */
    record Point(long offset, long sequence) {}

    /** Throws an {@link IllegalArgumentException} if the text is none. */
    static Mark of(String text) {
        List<String> words = List.of(text.split(" ", -1));
        if (words.size() < 4 + NUMBERS + 2 || !words.getFirst().equals(VERSION)) {
            throw new IllegalArgumentException("it is not of version " + VERSION);
        }
        long[] numbers = words.stream().skip(4).mapToLong(Long::parseLong).toArray();
        return new Mark(
                Uuid.fromString(words.get(1)),
                Uuid.fromString(words.get(2)),
                Stream.of(words.get(3).split(",", -1))
                        .filter(name -> !name.isEmpty())
                        .map(Flag::valueOf)
                        .collect(Collectors.toSet()),
                (int) numbers[0],
                new TimeRange(numbers[1], numbers[2]),
                numbers[3],
                numbers[4],
                new EpochMark((int) numbers[5], numbers[6]),
                new Lane.Place(numbers[7], numbers[8], numbers[9]),
                IntStream.iterate(NUMBERS, index -> index + 1 < numbers.length, index -> index + 2)
                        .mapToObj(index -> new Point(numbers[index], numbers[index + 1]))
                        .toList());
    }

    String text() {
        StringJoiner text =
                new StringJoiner(" ").add(VERSION).add(sourceId.toString()).add(targetId.toString());
        text.add(flags.stream().sorted().map(Flag::name).collect(Collectors.joining(",")));
        LongStream.of(
                        targetPartitions,
                        times.fromMs(),
                        times.untilMs(),
                        firstMs,
                        sinceMs,
                        epoch.epoch(),
                        epoch.end(),
                        place.stored(),
                        place.lastOffset(),
                        place.end())
                .forEach(number -> text.add(Long.toString(number)));
        points.forEach(point -> text.add(point.offset + " " + point.sequence));
        return text.toString();
    }

    boolean is(Flag flag) {
        return flags.contains(flag);
    }

    /** The last point that a lane with so many sequence numbers has reached, or else the first. */
    Point pointAt(long stored) {
        return points.reversed().stream()
                .filter(point -> point.sequence <= stored)
                .findFirst()
                .orElse(points.getFirst());
    }
}
