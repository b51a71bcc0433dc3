package io.highwater.broker.config;

import java.util.regex.Pattern;

/** Hides the login of each URL in a text, and the query of each HTTP URL, which may have a key. */
public final class UrlSecrets {
    private static final Pattern LOGIN = Pattern.compile("://[^/?\\s]*@");
    private static final Pattern QUERY = Pattern.compile("(?i)(https?://[^?\\s]*+\\?)\\S*[^\\s,.)]");

    private UrlSecrets() {}

    public static String hide(String text) {
        return text.contains("://")
                ? QUERY.matcher(LOGIN.matcher(text).replaceAll("://[hidden]@")).replaceAll("$1[hidden]")
                : text;
    }
}
