package io.highwater.broker.security;

import io.highwater.scheduling.Stopwatch;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Logs why clients were refused or disconnected. Each reason has a line once in ten seconds for an address, and the
 * rest are counted, so that a client that tries again and again does not fill the log. Any thread.
 */
public final class RefusedClientLog {
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int MOST_ADDRESSES = 1_000;

    /** Some reasons have text of the client in them, so it could always have a new one. */
    private static final int MOST_REASONS = 5;

    private final Logger log;
    private final String beginning;

    private final Map<InetAddress, Failures> failures = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<InetAddress, Failures> eldest) {
            return size() > MOST_ADDRESSES;
        }
    };

    /** Those of one address in one period. */
    private static final class Failures {
        final Stopwatch age = new Stopwatch();
        final Set<String> reasons = new HashSet<>();
        int withoutLine;
    }

    /** For failed logins. */
    public RefusedClientLog(String beginning) {
        this(LoggerFactory.getLogger(RefusedClientLog.class), beginning);
    }

    /** @param beginning of each line: what has been done to the client */
    public RefusedClientLog(Logger log, String beginning) {
        this.log = log;
        this.beginning = beginning;
    }

    /**
     * A client was refused.
     *
     * @param client the connection
     */
    public void add(InetAddress address, Object client, String reason) {
        add(log.atWarn(), address, client, reason);
    }

    /** A client was refused because of an error in the node. */
    public void addError(InetAddress address, Object client, String what, Throwable cause) {
        add(log.atError().setCause(cause), address, client, what);
    }

    private void add(LoggingEventBuilder line, InetAddress address, Object client, String reason) {
        String text = LogText.of(reason);
        int others = 0;
        synchronized (this) {
            Failures current = failures.get(address);
            if (current == null || current.age.elapsedNanos() >= PERIOD_NANOS) {
                others = current == null ? 0 : current.withoutLine;
                current = new Failures();
                failures.put(address, current);
            }
            if (current.reasons.size() == MOST_REASONS || !current.reasons.add(text)) {
                current.withoutLine++;
                return;
            }
        }
        String more = others == 0 ? "" : "; " + others + " more from this address since the last line";
        line.log("{} {}: {}{}", beginning, client, text, more);
    }
}
