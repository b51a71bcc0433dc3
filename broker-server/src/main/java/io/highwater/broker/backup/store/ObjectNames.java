package io.highwater.broker.backup.store;

import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Names of a cluster's objects, with their readable bytes. The many with batches are numbered, so each of those takes a
 * few bytes. For one thread.
 */
public final class ObjectNames {
    private static final Pattern NUMBERED = Pattern.compile("(.+)\\.(0|[1-9]\\d{0,6})\\.log");

    private final Map<String, BitSet> numbersByPrefix = new HashMap<>();
    private final Map<String, int[]> sizesByPrefix = new HashMap<>();
    private final Set<String> others = new HashSet<>();

    /** The name of an object with batches. A bucket gives its storage class to names with this ending. */
    public static String ofBatches(String prefix, int number) {
        return prefix + "." + number + ".log";
    }

    /** Whether the store had these batches: their object is neither missing, nor too short, nor archived. */
    public boolean has(Extent batches) {
        Matcher parts = NUMBERED.matcher(batches.object());
        int[] sizes = parts.matches() ? sizesByPrefix.get(parts.group(1)) : null;
        if (sizes == null) {
            return false;
        }
        int number = Integer.parseInt(parts.group(2));
        return number < sizes.length && sizes[number] - batches.position() >= batches.size();
    }

    /** Adds an object of a listing. */
    void add(String name, long readableBytes) {
        set(name, true);
        Matcher parts = NUMBERED.matcher(name);
        if (parts.matches()) {
            int number = Integer.parseInt(parts.group(2));
            int[] sizes = sizesByPrefix.getOrDefault(parts.group(1), new int[0]);
            if (number >= sizes.length) {
                sizes = Arrays.copyOf(sizes, 2 * number + 1);
                sizesByPrefix.put(parts.group(1), sizes);
            }
            sizes[number] = (int) Math.min(Integer.MAX_VALUE, readableBytes);
        }
    }

    /** Those of all {@link LogIndex} objects. */
    public Stream<String> indexes() {
        return others.stream().filter(name -> name.endsWith(LogIndex.SUFFIX));
    }

    /** Adds or removes a name. */
    void set(String name, boolean isPresent) {
        Matcher parts = NUMBERED.matcher(name);
        if (parts.matches()) {
            numbersByPrefix
                    .computeIfAbsent(parts.group(1), prefix -> new BitSet())
                    .set(Integer.parseInt(parts.group(2)), isPresent);
        } else if (isPresent) {
            others.add(name);
        } else {
            others.remove(name);
        }
    }

    int size() {
        return others.size()
                + numbersByPrefix.values().stream()
                        .mapToInt(BitSet::cardinality)
                        .sum();
    }

    /** Makes the names of one prefix at a time. */
    Iterable<String> all() {
        return () -> Stream.concat(
                        others.stream(),
                        numbersByPrefix.entrySet().stream()
                                .flatMap(each ->
                                        each.getValue().stream().mapToObj(number -> ofBatches(each.getKey(), number))))
                .iterator();
    }
}
