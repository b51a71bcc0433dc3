package io.highwater.cli.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import io.highwater.broker.config.KafkaLoggers;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Applies the log levels that the user has given, in the form of {@code KAFKA_LOG4J_LOGGERS}. */
final class InitialLogLevels {
    private static final String OWN = "io.highwater";

    private InitialLogLevels() {}

    /**
     * Returns a sentence for each entry that has no effect.
     *
     * @param level for Highwater's loggers; above WARN also for those of libraries
     * @param loggers {@code NAME=LEVEL}, separated by commas
     */
    static List<String> apply(LoggerContext context, String level, String loggers) {
        List<String> problems = new ArrayList<>();
        Level own = parse(level);
        if (own == null) {
            problems.add(unknown(level));
        } else {
            context.getLogger(OWN).setLevel(own);
            if (own.isGreaterOrEqual(Level.ERROR)) {
                context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(own);
            }
        }
        for (String entry : loggers.split(",", -1)) {
            if (entry.isBlank()) {
                continue;
            }
            int equals = entry.indexOf('=');
            String name = entry.substring(0, Math.max(equals, 0)).strip();
            Level parsed = parse(entry.substring(equals + 1));
            if (name.isEmpty()) {
                problems.add(ignored(entry, "it is not NAME=LEVEL"));
            } else if (parsed == null) {
                problems.add(unknown(entry));
            } else if (isOnlyInKafka(name)) {
                problems.add(ignored(entry, "only Kafka has this logger; Highwater's begin with " + OWN));
            } else {
                context.getLogger(name.equals("kafka") ? OWN : name).setLevel(parsed);
            }
        }
        return problems;
    }

    private static boolean isOnlyInKafka(String name) {
        return name.startsWith("kafka.") && !Logging.AUDIT.startsWith(name) && !KafkaLoggers.REQUESTS.startsWith(name);
    }

    private static @Nullable Level parse(String level) {
        return level.strip().equalsIgnoreCase("FATAL") ? Level.ERROR : Level.toLevel(level, null);
    }

    private static String unknown(String entry) {
        return ignored(entry, "the levels are TRACE, DEBUG, INFO, WARN, ERROR and OFF");
    }

    private static String ignored(String entry, String reason) {
        return "the log level '" + entry + "' is ignored: " + reason;
    }
}
