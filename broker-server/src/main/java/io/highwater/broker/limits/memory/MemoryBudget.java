package io.highwater.broker.limits.memory;

import io.highwater.broker.inspection.Cause;
import io.highwater.broker.inspection.Condition;
import io.highwater.broker.metrics.SeriesSource;
import io.highwater.broker.metrics.SeriesWriter;
import io.highwater.scheduling.Clock;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The memory of one node: a {@link MemoryPool} for each {@link Pool}, under one parent. The shares overlap, so that one
 * use can have what the others do not need. Direct memory counts like heap. Any thread.
 */
public final class MemoryBudget implements SeriesSource {
    /** The rest is for the node's own objects, for work in progress, and for the collector. */
    static final HeapShare PARENT = HeapShare.of(3, 4);

    /** Those who wait are looked at so often. It also limits how often one fetch is answered early. */
    public static final long TICK_MS = 100;

    private static final long MAX_HEAP_BYTES = Runtime.getRuntime().maxMemory();

    /** So long a shortage is reported. */
    private static final long REPORTED_MS = 30_000;

    private final Clock clock;
    private final long heapBytes;
    private final long parentBytes;
    private final List<MemoryPool> pools;

    /** @param nextTick runs a task after {@link #TICK_MS} */
    public MemoryBudget(long heapBytes, Clock clock, Executor nextTick) {
        this.heapBytes = heapBytes;
        this.clock = clock;
        parentBytes = PARENT.bytes(heapBytes);
        pools = Arrays.stream(Pool.values())
                .map(pool -> new MemoryPool(pool, pool.share.bytes(heapBytes), this::freeBytes, clock, nextTick))
                .toList();
    }

    /** A budget for the heap of this JVM. */
    public static MemoryBudget ofProcess(Clock clock) {
        return new MemoryBudget(MAX_HEAP_BYTES, clock, clock.delayed(TICK_MS));
    }

    /** That of its node. */
    public Clock clock() {
        return clock;
    }

    /** Of this JVM, to report or watch it. A share of it belongs in {@link Pool} or {@link HeapBound}. */
    public static long maxHeapBytes() {
        return MAX_HEAP_BYTES;
    }

    /** The pool of a row of the table. */
    @SuppressWarnings("EnumOrdinal") // only an index
    public MemoryPool pool(Pool pool) {
        return pools.get(pool.ordinal());
    }

    /** A bound on the heap of this budget. */
    public long bytes(HeapBound bound) {
        return bound.share.bytes(heapBytes);
    }

    /** Negative if pools have their guaranteed parts beyond the parent. */
    private long freeBytes() {
        long freeBytes = parentBytes;
        for (MemoryPool pool : pools) {
            freeBytes -= pool.usedBytes();
        }
        return freeBytes;
    }

    /** The pools that have made clients wait lately. */
    public List<Condition> shortages() {
        return Stream.of(Pool.values())
                .filter(row -> pool(row).wasShortWithin(REPORTED_MS))
                .map(row -> Condition.trouble(
                        Cause.MEMORY_SHORT,
                        "the memory pool " + row.label(),
                        "it has made clients wait in the last 30 s, because "
                                + pool(row).whyFull(),
                        "A larger heap gives it more."))
                .toList();
    }

    @Override
    public void writeTo(SeriesWriter out) {
        out.gauge("highwater_memory_budget_bytes", "Above this use of all memory pools, those for requests shrink")
                .sample(parentBytes);
        out.gauge("highwater_memory_pool_bytes", "Estimated memory that is in use");
        write(out, MemoryPool::usedBytes);
        out.gauge("highwater_memory_pool_max_bytes", "The size of a memory pool now, without its reserves");
        write(out, MemoryPool::limitBytes);
        out.gauge("highwater_memory_pool_waiting", "Requests that wait for memory");
        write(out, MemoryPool::waiting);
        out.counter("highwater_memory_pool_shortages_total", "Times a memory pool had no room for what was asked");
        write(out, MemoryPool::shortages);
    }

    private void write(SeriesWriter out, ToLongFunction<MemoryPool> value) {
        for (Pool pool : Pool.values()) {
            out.sample(value.applyAsLong(pool(pool)), "pool", pool.label());
        }
    }
}
