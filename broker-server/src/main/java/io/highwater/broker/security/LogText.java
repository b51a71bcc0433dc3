package io.highwater.broker.security;

/** Shortens text that a client has sent for the log. The logging of {@code cli} keeps it in one line. */
public final class LogText {
    private static final int MAX_LENGTH = 300;

    private LogText() {}

    /** The text as it goes into a line. */
    public static String of(String text) {
        return text.length() > MAX_LENGTH ? text.substring(0, MAX_LENGTH) + "..." : text;
    }
}
