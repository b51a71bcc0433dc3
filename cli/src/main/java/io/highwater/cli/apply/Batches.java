package io.highwater.cli.apply;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.ToLongFunction;

/** Splits items into requests. */
public final class Batches {
    /** The controller writes at most 10,000 records for one request, and brokers take seconds for as many partitions. */
    public static final int MAX_RECORDS = 5_000;

    private Batches() {}

    /** Keeps the order. An item above the limit gets a batch of its own. */
    public static <T> List<List<T>> of(Collection<T> items, long maxWeight, ToLongFunction<T> weight) {
        List<List<T>> batches = new ArrayList<>();
        long sum = 0;
        for (T item : items) {
            sum += weight.applyAsLong(item);
            if (batches.isEmpty() || sum > maxWeight) {
                batches.add(new ArrayList<>());
                sum = weight.applyAsLong(item);
            }
            batches.get(batches.size() - 1).add(item);
        }
        return batches;
    }
}
