package io.highwater.testkit;

import io.highwater.broker.partition.PartitionEvents;
import io.highwater.scheduling.Clock;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** The last events of a cluster: changes of its partitions, and actions of the test. Any thread. */
final class Events {
    /** Number of events that are kept. */
    static final int KEPT = 2_000;

    /** Number of events in an error message. */
    static final int SHOWN = 50;

    private final long startNanos = Clock.SYSTEM.nanos();
    private final Deque<Event> last = new ArrayDeque<>();

    /** @param partition the partition that it concerns; null if it concerns all */
    private record Event(@Nullable TopicPartition partition, String line) {}

    /** @param broker the broker that it concerns */
    void record(int broker, String what) {
        record(broker, null, what);
    }

    private synchronized void record(int broker, @Nullable TopicPartition partition, String what) {
        if (last.size() == KEPT) {
            last.poll();
        }
        long ms = Clock.SYSTEM.msSince(startNanos);
        last.add(new Event(partition, String.format(Locale.ROOT, "%,9d ms  broker %d  %s", ms, broker, what)));
    }

    /** All events, the oldest first. */
    synchronized List<String> last() {
        return last.stream().map(Event::line).toList();
    }

    /** The text of the last events that concern one partition, or all. */
    synchronized String about(TopicPartition partition) {
        List<String> lines = last.stream()
                .filter(event -> event.partition == null || event.partition.equals(partition))
                .map(Event::line)
                .toList();
        return paragraph(lines);
    }

    /** A listener that records every event and passes it on to {@code listener}. */
    PartitionEvents recording(int broker, PartitionEvents listener) {
        return (PartitionEvents) Proxy.newProxyInstance(
                PartitionEvents.class.getClassLoader(),
                new Class<?>[] {PartitionEvents.class},
                (proxy, method, arguments) -> {
                    if (arguments != null && method.getDeclaringClass() == PartitionEvents.class) {
                        record(
                                broker,
                                arguments[0] instanceof TopicPartition partition ? partition : null,
                                sentence(method, arguments));
                    }
                    return call(listener, method, arguments);
                });
    }

    private static Object call(PartitionEvents listener, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(listener, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause() == null ? e : e.getCause();
        }
    }

    /** As "orders-0 leading 3, 10, 10". */
    private static String sentence(Method method, Object[] arguments) {
        return arguments[0]
                + " "
                + method.getName().replaceFirst("^on", "").toLowerCase(Locale.ROOT)
                + Arrays.stream(arguments).skip(1).map(String::valueOf).collect(Collectors.joining(", ", " ", ""));
    }

    @Override
    public String toString() {
        return paragraph(last());
    }

    private static String paragraph(List<String> lines) {
        return lines.isEmpty()
                ? "nothing has happened"
                : "the last events:\n  "
                        + String.join("\n  ", lines.subList(Math.max(0, lines.size() - SHOWN), lines.size()));
    }
}
