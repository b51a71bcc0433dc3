package io.highwater.itests.lifecycle;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Fails a history in which a broker finds damage that no step made, or logs an exception of a log, a log directory or the cleaner.
 * Clients would not notice such a failure while other replicas work, or if a restart ends
 * it.
 */
final class LoggedFailures extends AppenderBase<ILoggingEvent> implements AutoCloseable {
    private static final String SCRUB = "io.highwater.broker.scrub";
    private static final List<String> PACKAGES = List.of(
            "io.highwater.storage",
            "io.highwater.broker.replicas",
            "io.highwater.broker.partition",
            "io.highwater.broker.replicas.cleaner",
            "io.highwater.tiering",
            SCRUB);

    private final AtomicReference<@Nullable AssertionError> first = new AtomicReference<>();

    /** Each explains one finding. */
    private final List<DiskSteps.DamageReplica> damages = new CopyOnWriteArrayList<>();

    LoggedFailures() {
        start();
        loggers().forEach(logger -> logger.addAppender(this));
    }

    /** Runs a step. If it fails too, the logged failure is reported, as the likely cause. */
    void watch(Step step, TestedCluster tested) throws Exception {
        if (step instanceof DiskSteps.DamageReplica damage) {
            damages.add(damage);
        }
        try {
            step.run(tested);
        } catch (Exception | AssertionError e) {
            AssertionError logged = first.get();
            if (logged == null) {
                throw e;
            }
            logged.addSuppressed(e);
        }
        AssertionError logged = first.get();
        if (logged != null) {
            throw logged;
        }
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (event.getLevel().isGreaterOrEqual(Level.WARN)
                && event.getThrowableProxy() instanceof ThrowableProxy cause) {
            first.compareAndSet(
                    null,
                    new AssertionError(
                            "a broker has logged: %s (%s)".formatted(event.getFormattedMessage(), cause.getThrowable()),
                            cause.getThrowable()));
        } else if (event.getLevel().isGreaterOrEqual(Level.ERROR)
                && event.getLoggerName().startsWith(SCRUB)
                && !takeExplanation(event.getFormattedMessage())) {
            first.compareAndSet(null, new AssertionError("a broker has logged: " + event.getFormattedMessage()));
        }
    }

    @Override
    public void close() {
        loggers().forEach(logger -> logger.detachAppender(this));
    }

    private boolean takeExplanation(String message) {
        return damages.stream()
                .filter(damage -> damage.explains(message))
                .findFirst()
                .map(damages::remove)
                .orElse(false);
    }

    private static Stream<Logger> loggers() {
        return PACKAGES.stream().map(name -> (Logger) LoggerFactory.getLogger(name));
    }
}
