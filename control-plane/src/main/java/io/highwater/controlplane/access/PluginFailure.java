package io.highwater.controlplane.access;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/** Says why a plugin has failed. The message of a missing class is only its name, which helps nobody. */
public final class PluginFailure {
    /** Causes may form a cycle. */
    private static final int MAX_CAUSES = 20;

    /** Kafka's settings report a missing class by this text, without a cause. */
    private static final Pattern NOT_FOUND = Pattern.compile("Class (\\S+) could not be found");

    private PluginFailure() {}

    /** The reason, as part of a sentence. */
    public static String reason(Throwable failure) {
        String missing = missingClass(failure);
        if (missing != null) {
            String folder = System.getProperty("highwater.plugins"); // set by the launcher
            return "the class " + missing + " is missing; add its jar to " + (folder == null ? "" : folder + " or to ")
                    + "the environment variable CLASSPATH";
        }
        Throwable shown = failure.getMessage() == null && failure.getCause() != null ? failure.getCause() : failure;
        String message = shown.getMessage();
        return message == null || shown instanceof Error ? shown.toString() : message;
    }

    /** The name of the class that could not be found; null if the failure has another cause. */
    public static @Nullable String missingClass(Throwable failure) {
        Throwable cause = failure;
        for (int i = 0; cause != null && i < MAX_CAUSES; i++, cause = cause.getCause()) {
            String message = String.valueOf(cause.getMessage());
            // With a sentence in place of a name, the class exists and could not be initialized.
            if ((cause instanceof ClassNotFoundException || cause instanceof NoClassDefFoundError)
                    && !message.contains(" ")) {
                return message.replace('/', '.');
            }
            Matcher notFound = NOT_FOUND.matcher(message);
            if (cause instanceof ConfigException && notFound.find()) {
                return notFound.group(1);
            }
        }
        return null;
    }
}
