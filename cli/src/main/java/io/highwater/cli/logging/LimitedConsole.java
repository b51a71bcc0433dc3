package io.highwater.cli.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import io.highwater.broker.coordinator.share.SharePartition;
import io.highwater.scheduling.RateBucket;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The console, with a limit for the lines that clients can cause at will: denials in the audit log, and the warnings and
 * errors of libraries and of share partitions. It says when it leaves lines out, and later how many. Highwater's other
 * classes limit theirs.
 */
final class LimitedConsole extends ConsoleAppender<ILoggingEvent> {
    /** For each logger. */
    static final int BYTES_PER_SECOND = 8 << 10;

    static final int BURST_SECONDS = 64;

    /** One fetch can have a line for each of thousands of partitions. */
    private static final String SHARE_PARTITIONS = SharePartition.class.getPackageName();

    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int HEAD_BYTES = 60;
    private static final int STACK_TRACE_BYTES = 3_000;

    private final Map<String, Flow> flows = new ConcurrentHashMap<>();
    private final LongSupplier nanos;

    LimitedConsole(LongSupplier nanos) {
        this.nanos = nanos;
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (isLimited(event)) {
            flows.computeIfAbsent(event.getLoggerName(), logger -> new Flow()).append(event);
        } else {
            super.append(event);
        }
    }

    private static boolean isLimited(ILoggingEvent event) {
        return event.getLoggerName().equals(Logging.AUDIT)
                ? event.getLevel().isGreaterOrEqual(Level.INFO)
                : event.getLevel().isGreaterOrEqual(Level.WARN)
                        && (!event.getLoggerName().startsWith("io.highwater")
                                || event.getLoggerName().startsWith(SHARE_PARTITIONS));
    }

    /** The lines of one logger. */
    private final class Flow {
        private final RateBucket bytes = new RateBucket(BYTES_PER_SECOND, BURST_SECONDS, nanos.getAsLong());
        private long leftOut;
        private long toldNanos;

        synchronized void append(ILoggingEvent event) {
            long nowNanos = nanos.getAsLong();
            int sizeBytes = HEAD_BYTES
                    + Math.min(
                            LogEscaping.MAX_LENGTH,
                            String.valueOf(event.getFormattedMessage()).length())
                    + (event.getThrowableProxy() == null ? 0 : STACK_TRACE_BYTES);
            if (leftOut > 0 && nowNanos - toldNanos < PAUSE_NANOS) {
                leftOut++;
            } else if (bytes.takeUnlessInDebt(sizeBytes, nowNanos) > 0) {
                tell(
                        event,
                        "this logger writes over " + (BYTES_PER_SECOND >> 10)
                                + " KiB/s, so its lines are left out for 10 s");
                toldNanos = nowNanos;
                leftOut++;
            } else {
                if (leftOut > 0) {
                    tell(event, leftOut + " lines of this logger were left out");
                    leftOut = 0;
                }
                LimitedConsole.super.append(event);
            }
        }

        private void tell(ILoggingEvent about, String text) {
            var logger = ((LoggerContext) getContext()).getLogger(about.getLoggerName());
            LimitedConsole.super.append(
                    new LoggingEvent(LimitedConsole.class.getName(), logger, Level.WARN, text, null, null));
        }
    }
}
