package io.highwater.broker.fuzz;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/** Drops all log lines: parsers warn of most bad inputs. */
final class SilentLog extends TurboFilter {
    private final LoggerContext loggers = (LoggerContext) LoggerFactory.getILoggerFactory();

    void begin() {
        loggers.addTurboFilter(this);
    }

    void end() {
        loggers.getTurboFilterList().remove(this);
    }

    @Override
    public FilterReply decide(Marker marker, Logger logger, Level level, String format, Object[] values, Throwable t) {
        return FilterReply.DENY;
    }
}
