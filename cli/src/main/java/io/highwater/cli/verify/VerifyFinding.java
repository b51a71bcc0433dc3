package io.highwater.cli.verify;

import io.highwater.broker.boot.Reason;
import java.util.Objects;

/**
 * Something that is wrong, or could not be checked.
 *
 * @param where a partition, a directory or a cluster
 * @param firstOffset inclusive; -1 if it is not about offsets
 * @param endOffset exclusive; -1 if it is not known
 */
public record VerifyFinding(Kind kind, String where, long firstOffset, long endOffset, String text) {
    /** What was found. */
    public enum Kind {
        DAMAGED,
        DIFFERENT,
        UNCHECKED
    }

    static VerifyFinding unchecked(Object where, String text) {
        return new VerifyFinding(Kind.UNCHECKED, where.toString(), -1, -1, text);
    }

    static VerifyFinding unchecked(Object where, Exception failure) {
        return unchecked(where, Reason.of(Objects.requireNonNullElse(failure.getCause(), failure)));
    }
}
