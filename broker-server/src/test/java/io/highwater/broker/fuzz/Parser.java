package io.highwater.broker.fuzz;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.Stream;

/**
 * One parser, and what it promises: whatever the input, it ends with a value or a declared error, and allocates at most
 * {@code baseBytes} and {@code bytesPerByte} times the input's size on the heap. Garbage counts too, and so does what
 * the test needs to call it.
 *
 * @param seeds good inputs, from which all others are made
 * @param rounds how many inputs the seeded round tries
 */
public record Parser(
        String name,
        List<Input> seeds,
        Reading reading,
        List<Class<? extends Exception>> declared,
        long baseBytes,
        int bytesPerByte,
        int rounds) {
    /** Now and then a call also loads or generates classes. A parser that is at fault is so each time. */
    private static final int MAX_CALLS = 5;

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** Calls the parser, and checks what it returns. */
    public interface Reading {
        /** False if the parser has refused the input by its result. */
        boolean accepts(Input input) throws Exception;
    }

    /** A parser that never throws, and allocates 256 KiB and 64 times its input. */
    public static Parser of(String name, List<Input> seeds, Reading reading) {
        return new Parser(name, seeds, reading, List.of(), 256 << 10, 64, 300);
    }

    public Parser declaring(Class<? extends Exception> error) {
        List<Class<? extends Exception>> all =
                Stream.concat(declared.stream(), Stream.of(error)).toList();
        return new Parser(name, seeds, reading, all, baseBytes, bytesPerByte, rounds);
    }

    public Parser allocating(long base, int perByte) {
        return new Parser(name, seeds, reading, declared, base, perByte, rounds);
    }

    /** For one that takes milliseconds, or flushes files. */
    public Parser slow() {
        return new Parser(name, seeds, reading, declared, baseBytes, bytesPerByte, 20);
    }

    /** Tries the seeds, and {@link #rounds} mutations of them. {@code -Dseed=N} gives other mutations. */
    public void checkSeededRound() throws Exception {
        for (int i = 0; i < seeds.size(); i++) {
            assertThat(check(seeds.get(i)))
                    .as("%s accepts its seed %d", name, i)
                    .isTrue();
        }
        long seed = Long.getLong("seed", 1);
        Mutator mutator = new Mutator(seed);
        for (int round = 0; round < rounds; round++) {
            Input input =
                    Input.decode(mutator.mutated(seeds.get(round % seeds.size()).encode(0)));
            assertThatCode(() -> check(input))
                    .as("%s with -Dseed=%d in round %d", name, seed, round)
                    .doesNotThrowAnyException();
        }
    }

    /** Returns whether the input is accepted, and throws if the parser breaks a promise. */
    boolean check(Input input) throws Exception {
        long maxBytes = baseBytes + (long) bytesPerByte * input.sizeBytes();
        long allocatedBytes = 0;
        for (int call = 0; call < MAX_CALLS; call++) {
            long before = THREADS.getCurrentThreadAllocatedBytes();
            boolean isAccepted = accepts(input);
            allocatedBytes = THREADS.getCurrentThreadAllocatedBytes() - before;
            if (allocatedBytes <= maxBytes) {
                return isAccepted;
            }
        }
        throw new AssertionError(name + " allocates " + allocatedBytes + " bytes for an input of " + input.sizeBytes()
                + "; allowed are " + maxBytes);
    }

    private boolean accepts(Input input) throws Exception {
        try {
            return reading.accepts(input);
        } catch (Exception e) {
            if (declared.stream().noneMatch(error -> error.isInstance(e))) {
                throw e;
            }
            return false;
        }
    }
}
