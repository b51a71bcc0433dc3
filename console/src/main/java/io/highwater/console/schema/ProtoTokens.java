package io.highwater.console.schema;

import io.highwater.text.Phrases;
import java.io.IOException;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The words, strings and signs of a {@code .proto} text, without its comments. */
final class ProtoTokens {
    private static final Pattern TOKEN = Pattern.compile(
            "(?s)//[^\\n]*+|/\\*.*?(?:\\*/|\\z)|(\"(?:[^\"\\\\]++|\\\\.)*+\"?|'(?:[^'\\\\]++|\\\\.)*+'?|[\\w.]++|[^\\s\\uFEFF])");

    private final Matcher matcher;

    /** Empty at the end. */
    private String next = "";

    ProtoTokens(String text) {
        matcher = TOKEN.matcher(text);
        advance();
    }

    String peek() {
        return next;
    }

    String take() throws IOException {
        String taken = next;
        if (taken.isEmpty()) {
            throw new IOException("its text ends too early");
        }
        advance();
        return taken;
    }

    boolean takeIf(String token) {
        boolean isNext = next.equals(token);
        if (isNext) {
            advance();
        }
        return isNext;
    }

    void expect(String token) throws IOException {
        if (!takeIf(token)) {
            throw new IOException("its text has " + Phrases.quoted(take()) + " in place of " + token);
        }
    }

    /** A name with dots, which may have space around them. */
    String name() throws IOException {
        StringBuilder name = new StringBuilder(take());
        while (name.charAt(name.length() - 1) == '.' || next.startsWith(".")) {
            name.append(take());
        }
        return name.toString();
    }

    String string() throws IOException {
        return take().replaceAll("^[\"']|[\"']$", "");
    }

    int number() throws IOException {
        return Integer.decode(takeIf("-") ? "-" + take() : take());
    }

    /** Skips a field's options, if it has any. */
    void skipOptions() throws IOException {
        if (next.equals("[")) {
            skip("]");
        }
    }

    /** Skips up to a semicolon or the end of a block. */
    void skipStatement() throws IOException {
        skip(";}");
    }

    private void skip(String ends) throws IOException {
        int depth = 0;
        String token;
        do {
            token = take();
            depth += token.equals("{") || token.equals("[") ? 1 : 0;
            depth -= token.equals("}") || token.equals("]") ? 1 : 0;
        } while (depth > 0 || !ends.contains(token));
    }

    private void advance() {
        next = "";
        while (next.isEmpty() && matcher.find()) {
            next = Objects.requireNonNullElse(matcher.group(1), "");
        }
    }
}
