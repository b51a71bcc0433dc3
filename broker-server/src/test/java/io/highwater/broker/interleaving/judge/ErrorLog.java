package io.highwater.broker.interleaving.judge;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.highwater.scheduling.FatalErrors;
import org.slf4j.LoggerFactory;

/** No disk fails in a sweep, so an exception that the product logs as an error is a fault. */
public final class ErrorLog extends UnsynchronizedAppenderBase<ILoggingEvent> {
    private final boolean prints;

    private ErrorLog(boolean prints) {
        this.prints = prints;
    }

    public static void install(boolean prints) {
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        root.getLoggerContext().reset();
        root.setLevel(prints ? Level.INFO : Level.ERROR);
        ErrorLog log = new ErrorLog(prints);
        log.start();
        root.addAppender(log);
        var unused = FatalErrors.bindThread((sentence, cause) -> Faults.add("the node stops after " + cause));
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (prints) {
            System.out.println("[" + event.getThreadName() + "] " + event);
        }
        if (event.getThrowableProxy() instanceof ThrowableProxy thrown) {
            if (prints) {
                thrown.getThrowable().printStackTrace(System.out);
            }
            if (event.getLevel() == Level.ERROR && event.getLoggerName().startsWith("io.highwater")) {
                Faults.add(event.getFormattedMessage() + ": " + thrown.getThrowable());
            }
        }
    }
}
