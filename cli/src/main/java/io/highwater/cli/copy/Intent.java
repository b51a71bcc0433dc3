package io.highwater.cli.copy;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How a step is about to be sent.
 *
 * @param sequences the first one for each partition, in the order of the step
 */
record Intent(long producerId, long fingerprint, List<Long> sequences) {
    private static final String FIELD = "intent";

    /** Null if the entry says that its step is written. */
    static @Nullable Intent in(Map<String, List<Long>> entry) {
        List<Long> numbers = entry.get(FIELD);
        return numbers == null ? null : new Intent(numbers.get(0), numbers.get(1), numbers.subList(2, numbers.size()));
    }

    Map<String, List<Long>> addedTo(Map<String, List<Long>> entry) {
        Map<String, List<Long>> whole = new TreeMap<>(entry);
        whole.put(
                FIELD,
                Stream.concat(Stream.of(producerId, fingerprint), sequences.stream())
                        .toList());
        return whole;
    }
}
