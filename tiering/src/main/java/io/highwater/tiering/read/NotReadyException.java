package io.highwater.tiering.read;

import java.io.IOException;

/** It is not known yet which remote segment has an offset. The reader asks again. */
public final class NotReadyException extends IOException {
    private static final long serialVersionUID = 1L;

    /** @param offset that was looked for */
    public NotReadyException(long offset) {
        super("no remote segment with offset " + offset + " is known");
    }
}
