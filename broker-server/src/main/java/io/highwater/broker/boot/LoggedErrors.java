package io.highwater.broker.boot;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.highwater.scheduling.FatalErrors;
import org.slf4j.LoggerFactory;

/**
 * Passes logged errors to {@link FatalErrors}. Netty, Vert.x and Kafka's coordinators catch every error of a task, log
 * it and go on, so the log is the only place where it can be seen. Needs Logback.
 */
final class LoggedErrors extends UnsynchronizedAppenderBase<ILoggingEvent> {
    private LoggedErrors() {}

    /** Watches the log until the result is run. */
    static Runnable watch() {
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        LoggedErrors appender = new LoggedErrors();
        appender.setContext(root.getLoggerContext());
        appender.setName("highwater-fatal-errors");
        appender.start();
        root.addAppender(appender);
        return () -> root.detachAppender(appender);
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (event.getThrowableProxy() instanceof ThrowableProxy logged) {
            FatalErrors.check(logged.getThrowable());
        }
    }
}
