package io.highwater.testkit;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.core.spi.ContextAwareBase;
import io.highwater.cli.logging.Logging;

/**
 * The logging of the published jar, which contains a Logback of its own, apart from the one of the tests. It prints to
 * standard error, and only if something is wrong. {@code -Dhighwater.log.level=INFO} prints more.
 */
@ConfiguratorRank(ConfiguratorRank.CUSTOM_HIGH_PRIORITY)
public final class TestLogging extends ContextAwareBase implements Configurator {
    /** The libraries in this jar, whose names begin like ours. */
    private static final String LIBRARIES = "io.highwater.testkit.shaded";

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        Level level = Level.toLevel(System.getProperty("highwater.log.level"), Level.WARN);
        boolean quiet = level.isGreaterOrEqual(Level.WARN);
        Logging.toConsole(context, "System.err", level, Level.WARN);
        context.getLogger(LIBRARIES).setLevel(quiet ? Level.ERROR : Level.WARN);
        if (quiet) {
            Logging.hideWarningsOfTests(context);
        }
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }
}
