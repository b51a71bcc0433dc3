package io.highwater.cli.local;

import java.io.File;

/** Writes words of commands that the user may paste into this system's shell. */
public final class ShellWords {
    private ShellWords() {}

    public static String quotedIfNeeded(String word) {
        return word.replace(File.separatorChar, '/').matches("[\\w./:-]+") ? word : quoted(word);
    }

    static String quoted(String word) {
        return File.separatorChar == '\\' ? "\"" + word + "\"" : "'" + word.replace("'", "'\\''") + "'";
    }
}
