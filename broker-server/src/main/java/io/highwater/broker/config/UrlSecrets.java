package io.highwater.broker.config;

import java.util.regex.Pattern;

/** Hides the login of each URL in a text, and the query of each HTTP URL, which may have a key. */
public final class UrlSecrets {
    /** The second form has a password with / or ?, as in a key that was pasted without escaping. */
    private static final Pattern LOGIN = Pattern.compile("://(?:[^/?\\s]*@|[^/:?\\[\\s]+:(?!\\d+[/?,&])[^@\\s]*@)");

    private static final Pattern QUERY = Pattern.compile("(?i)(https?://[^?\\s]*+\\?)\\S*[^\\s,.)]");

    private UrlSecrets() {}

    public static String hide(String text) {
        return text.contains("://")
                ? QUERY.matcher(LOGIN.matcher(text).replaceAll("://[hidden]@")).replaceAll("$1[hidden]")
                : text;
    }
}
