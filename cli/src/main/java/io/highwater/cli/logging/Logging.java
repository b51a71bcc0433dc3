package io.highwater.cli.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.spi.FilterReply;
import io.highwater.broker.config.KafkaLoggers;
import io.highwater.scheduling.Clock;
import java.util.List;
import org.slf4j.Logger;

/**
 * The default logging configuration: to the console, from INFO on for Highwater and from WARN on for libraries. It is
 * in code because reading an XML file would take a tenth of the start time. Logback loads it as a service. It does
 * nothing unless {@link #useOwn} was called, so that a broker inside another program uses the configuration of that
 * program.
 */
public final class Logging extends ContextAwareBase implements Configurator {
    private static final String OWN = "highwater.logging";
    private static final String FILE = "logback.configurationFile";
    private static final String LEVEL = "highwater.log.level";
    private static final String LOGGERS = "highwater.log.loggers";

    /** {@code System.err} for tools whose output goes to standard output. */
    private static final String TARGET = "highwater.log.target";

    /** Kafka's audit log: denied requests at INFO, allowed ones at DEBUG. */
    static final String AUDIT = "kafka.authorizer.logger";

    /** Logs each failed attempt to connect; our code logs that once. */
    private static final String REPETITIVE = "org.apache.kafka.clients.NetworkClient";

    /**
     * Kafka's controller logs this as a warning whenever it becomes active. A lost metadata log is found before the
     * start.
     */
    private static final String ACTIVATION = "Performing controller activation.";

    private static final String NEW_CLUSTER = ACTIVATION + " The metadata log appears to be empty";

    /** Logged as an error whenever a client cannot delete a group. The client gets the same error. */
    private static final String GROUP_NOT_DELETED = "Error deleting share group";

    /** Micrometer warns of lost data, but the meters of brokers start with the first registry. */
    private static final String LATE_REGISTRY = "A MeterRegistry is being added";

    private static final String PATTERN = "%d{yyyy-MM-dd HH:mm:ss.SSS} %-5level %logger{0} - %msg%n%ex";

    /** Call this before the first logger is created. A configured logback file takes precedence. */
    public static void useOwn() {
        System.setProperty(OWN, "true");
    }

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        if (!Boolean.getBoolean(OWN)) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        if (System.getProperty(FILE) != null) {
            LogEscaping.install(context);
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        String target = System.getProperty(TARGET, "System.out");
        toConsole(context, target, Level.INFO, Level.WARN);
        context.getLogger(AUDIT).setLevel(Level.INFO);
        context.getLogger(KafkaLoggers.REQUESTS).setLevel(Level.WARN); // as in Kafka, also if the root has DEBUG
        InitialLogLevels.apply(context, System.getProperty(LEVEL, "INFO"), System.getProperty(LOGGERS, ""))
                .forEach(problem -> System.err.println("highwater: " + problem));
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /** Lets only errors through of the loggers that warn about settings and dead brokers, which tests have on purpose. */
    public static void hideWarningsOfTests(LoggerContext context) {
        for (String name : List.of(
                "io.highwater.Summary",
                "io.highwater.broker.replicas.fetcher.LeaderConnector",
                "io.highwater.controlplane.quorum.UnreachableControllers",
                "io.highwater.controlplane.quorum.LogBeforeTruncation",
                "io.highwater.broker.observe.lint.LintWatch",
                "org.apache.kafka.raft")) {
            context.getLogger(name).setLevel(Level.ERROR);
        }
    }

    /**
     * Logs to the console: Highwater's loggers from one level on, those of libraries from another one.
     *
     * @param target {@code System.out} or {@code System.err}
     */
    public static void toConsole(LoggerContext context, String target, Level own, Level libraries) {
        LogEscaping.install(context);
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setContext(context);
        encoder.setPattern(PATTERN);
        encoder.start();
        ConsoleAppender<ILoggingEvent> console = new LimitedConsole(Clock.SYSTEM::nanos);
        console.setContext(context);
        console.setTarget(target);
        console.setEncoder(encoder);
        console.addFilter(new Filter<>() {
            @Override
            public FilterReply decide(ILoggingEvent event) {
                String message = String.valueOf(event.getMessage());
                boolean usual = message.contains(NEW_CLUSTER)
                        || message.strip().endsWith(ACTIVATION)
                        || message.contains(GROUP_NOT_DELETED)
                        || message.startsWith(LATE_REGISTRY);
                return usual ? FilterReply.DENY : FilterReply.NEUTRAL;
            }
        });
        console.start();
        context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(console);
        context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(libraries);
        context.getLogger(REPETITIVE).setLevel(Level.ERROR);
        context.getLogger("io.highwater").setLevel(own);
    }
}
