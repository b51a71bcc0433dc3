package io.highwater.broker.metrics;

import io.highwater.scheduling.Clock;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.binder.netty4.NettyEventExecutorMetrics;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * How busy the event loops are, from the CPU time of their threads or, if that is more, their {@link LoopDelay}. Corresponds to the idle ratios of Kafka's thread
 * pools.
 */
public final class LoopMetrics implements SeriesSource, MeterBinder {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final String SAID = ", from event loops";

    private final List<EventExecutor> loops;

    /** Asked for at the start, because a loop that waits for a hung disk would hold up the first scrape. */
    private final List<Future<Thread>> loopThreads;

    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();

    private final LongSupplier nanoClock;
    private final long startedAtNanos;

    /** Empty until the metrics are first read: no timer wakes a loop before that. Guarded by this. */
    private List<WatchedLoop> watched = List.of();

    private record WatchedLoop(Thread thread, ScrapeRate cpuRate, LoopDelay delay, ScrapeRate delayRate) {}

    /** @param loops all event loops of the broker */
    public LoopMetrics(List<EventExecutor> loops) {
        this(loops, Clock.SYSTEM::nanos);
    }

    LoopMetrics(List<EventExecutor> loops, LongSupplier nanoClock) {
        this.loops = loops;
        this.loopThreads =
                loops.stream().map(loop -> loop.submit(Thread::currentThread)).toList();
        this.nanoClock = nanoClock;
        this.startedAtNanos = nanoClock.getAsLong();
    }

    /** The first call waits until each loop has started; not for event loops. */
    private synchronized List<WatchedLoop> watched() {
        if (watched.isEmpty()) {
            watched = IntStream.range(0, loops.size()).mapToObj(this::watch).toList();
        }
        return watched;
    }

    private WatchedLoop watch(int index) {
        EventExecutor loop = loops.get(index);
        Thread thread = loopThreads.get(index).syncUninterruptibly().getNow();
        long nowNanos = nanoClock.getAsLong();
        LoopDelay delay = new LoopDelay(nowNanos);
        // Ends with the loop.
        var unused = loop.scheduleWithFixedDelay(
                () -> delay.onSample(nanoClock.getAsLong()), 0, LoopDelay.PERIOD_NANOS, TimeUnit.NANOSECONDS);
        return new WatchedLoop(thread, new ScrapeRate(startedAtNanos), delay, new ScrapeRate(nowNanos));
    }

    private long busyNanos(Thread loop) {
        return Math.max(0, threads.getThreadCpuTime(loop.threadId()));
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        new NettyEventExecutorMetrics(loops).bindTo(registry);
        List<Thread> busy = watched().stream().map(WatchedLoop::thread).toList();
        for (int i = 0; i < busy.size(); i++) {
            FunctionCounter.builder(
                            "highwater.event.loop.busy", busy.get(i), loop -> busyNanos(loop) / NANOS_PER_SECOND)
                    .description("Time that an event loop was on a processor")
                    .baseUnit("seconds")
                    .tag("loop", Integer.toString(i))
                    .register(registry);
        }
    }

    @Override
    public void writeTo(SeriesWriter out) {
        double[] idle = watched().stream().mapToDouble(this::idleShare).toArray();
        write(out, idle, Arrays.stream(idle).average().orElse(1));
    }

    private double idleShare(WatchedLoop loop) {
        long nowNanos = nanoClock.getAsLong();
        double onProcessor = loop.cpuRate().at(busyNanos(loop.thread()), nowNanos);
        double delayed = loop.delayRate().at(loop.delay().delayedNanos(nowNanos), nowNanos);
        return Math.max(0, 1 - Math.max(onProcessor, delayed) / NANOS_PER_SECOND);
    }

    private static void write(SeriesWriter out, double[] idle, double average) {
        out.percent(
                "kafka_server_kafkarequesthandlerpool_requesthandleravgidle",
                "Idle share of request handlers" + SAID,
                family -> family.sample(average));
        if (out.dialects().has(Dialects.Dialect.C)) {
            out.gauge(
                            "kafka_server_kafkarequesthandlerpool_requesthandleravgidlepercent_oneminuterate",
                            "Idle share of request handlers" + SAID)
                    .sample(average);
        }
        out.percent(
                "kafka_network_socketserver_networkprocessoravgidle",
                "Idle share of network threads" + SAID,
                family -> family.sample(average));
        out.percent("kafka_network_processor_idle", "Idle share of each network thread" + SAID, family -> {
            for (int i = 0; i < idle.length; i++) {
                family.sample(idle[i], "networkProcessor", Integer.toString(i));
            }
        });
    }
}
