package io.highwater.cli.apply;

/** Where a file says something. Lines count from 1. */
public record FileLine(String file, int number) {
    /** For a message about another line: only the number, if both are in one file. */
    String from(FileLine other) {
        return file.equals(other.file) ? "line " + number : toString();
    }

    @Override
    public String toString() {
        return file + ":" + number;
    }
}
