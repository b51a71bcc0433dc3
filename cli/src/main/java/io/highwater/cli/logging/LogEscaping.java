package io.highwater.cli.logging;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.pattern.ClassicConverter;
import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.StackTraceElementProxy;
import ch.qos.logback.core.CoreConstants;
import ch.qos.logback.core.pattern.DynamicConverter;
import io.highwater.broker.config.UrlSecrets;
import io.highwater.broker.metrics.watch.StallLog;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes logback's patterns escape line breaks and other control characters in messages, also in those of exceptions. So
 * no text of a client can forge a log line or make it endless, whichever class or library logs it. The secrets
 * of URLs are hidden here for the same reason.
 */
public final class LogEscaping {
    /** Loggers with messages of several lines, and no text of clients: the summary of a start, the stack of a stall. */
    private static final Set<String> WITH_LINES = Set.of("io.highwater.Summary", StallLog.class.getName());

    /** Control characters but the tab, separators of lines, and invisible characters, which can reorder text. */
    private static final Pattern UNSAFE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}&&[^\\t]]");

    /** A longer message loses its middle. */
    public static final int MAX_LENGTH = 8_000;

    private LogEscaping() {}

    /** Holds for all patterns of this context that are started from now on. */
    public static void install(LoggerContext context) {
        Map<String, Supplier<DynamicConverter<?>>> converters = new HashMap<>();
        List.of("m", "msg", "message").forEach(word -> converters.put(word, MessageText::new));
        List.of("ex", "exception", "throwable").forEach(word -> converters.put(word, ExceptionText::new));
        context.putObject(CoreConstants.PATTERN_RULE_REGISTRY_FOR_SUPPLIERS, converters);
    }

    private static @Nullable String escape(@Nullable String text) {
        return text == null
                ? null
                : UNSAFE.matcher(UrlSecrets.hide(shortened(text)))
                        .replaceAll(found ->
                                Matcher.quoteReplacement(escape(found.group().codePointAt(0))));
    }

    private static String shortened(String text) {
        return text.length() <= MAX_LENGTH
                ? text
                : text.substring(0, MAX_LENGTH / 2) + " [" + (text.length() - MAX_LENGTH) + " characters left out] "
                        + text.substring(text.length() - MAX_LENGTH / 2);
    }

    private static String escape(int character) {
        return switch (character) {
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            default -> String.format("\\u%04x", character);
        };
    }

    private static final class MessageText extends ClassicConverter {
        @Override
        public @Nullable String convert(ILoggingEvent event) {
            return WITH_LINES.contains(event.getLoggerName())
                    ? event.getFormattedMessage()
                    : escape(event.getFormattedMessage());
        }
    }

    private static final class ExceptionText extends ThrowableProxyConverter {
        @Override
        protected String throwableProxyToString(IThrowableProxy thrown) {
            return super.throwableProxyToString(new Escaped(thrown));
        }
    }

    /** An exception whose messages are escaped. Its stack trace keeps its lines. */
    private record Escaped(IThrowableProxy thrown) implements IThrowableProxy {
        @Override
        public @Nullable String getMessage() {
            return escape(thrown.getMessage());
        }

        @Override
        public @Nullable String getOverridingMessage() {
            return escape(thrown.getOverridingMessage());
        }

        @Override
        public @Nullable IThrowableProxy getCause() {
            return thrown.getCause() == null ? null : new Escaped(thrown.getCause());
        }

        @Override
        public IThrowableProxy[] getSuppressed() {
            return Stream.ofNullable(thrown.getSuppressed())
                    .flatMap(Arrays::stream)
                    .map(Escaped::new)
                    .toArray(IThrowableProxy[]::new);
        }

        @Override
        public String getClassName() {
            return thrown.getClassName();
        }

        @Override
        public StackTraceElementProxy[] getStackTraceElementProxyArray() {
            return thrown.getStackTraceElementProxyArray();
        }

        @Override
        public int getCommonFrames() {
            return thrown.getCommonFrames();
        }

        @Override
        public boolean isCyclic() {
            return thrown.isCyclic();
        }
    }
}
