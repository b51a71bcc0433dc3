package io.highwater.benchmark.network;

import java.util.BitSet;
import java.util.List;

/**
 * What happened to the records of one producer.
 *
 * @param lost acknowledged, but not in the topic
 * @param duplicated copies beyond the first
 * @param reordered whose first copy follows a record that was sent later to the same partition
 * @param failed answered with an error
 */
record Damage(int lost, int duplicated, int reordered, int failed) {
    /** The names of {@link #counts}. */
    static final List<String> WORDS = List.of("lost", "duplicated", "reordered", "failed");

    /** @param partitions the numbers of the records that each partition has, in the order of their offsets */
    static Damage of(BitSet acknowledged, int failed, List<List<Integer>> partitions) {
        BitSet stored = new BitSet();
        int duplicated = 0;
        int reordered = 0;
        for (List<Integer> numbers : partitions) {
            int highest = -1;
            for (int number : numbers) {
                if (stored.get(number)) {
                    duplicated++;
                } else if (number < highest) {
                    reordered++;
                }
                stored.set(number);
                highest = Math.max(highest, number);
            }
        }
        int lost = (int)
                acknowledged.stream().filter(number -> !stored.get(number)).count();
        return new Damage(lost, duplicated, reordered, failed);
    }

    List<Integer> counts() {
        return List.of(lost, duplicated, reordered, failed);
    }
}
