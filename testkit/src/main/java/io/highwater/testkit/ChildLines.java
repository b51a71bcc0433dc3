package io.highwater.testkit;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** The requests and responses between {@link ChildJvm} and {@link ChildMain}: one line of words each. */
final class ChildLines {
    /** Tells a response from the child's log, which has no control characters. */
    static final char MARK = 1;

    private ChildLines() {}

    static byte[] of(String first, List<String> more) {
        StringBuilder line = new StringBuilder().append(MARK).append(first);
        for (String word : more) {
            line.append(' ').append(URLEncoder.encode(word, StandardCharsets.UTF_8));
        }
        return line.append('\n').toString().getBytes(StandardCharsets.UTF_8);
    }

    static List<String> words(String line) {
        List<String> words = new ArrayList<>();
        for (String word : line.substring(line.indexOf(MARK) + 1).split(" ", -1)) {
            words.add(URLDecoder.decode(word, StandardCharsets.UTF_8));
        }
        return words;
    }
}
