package io.highwater.tiering.read;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The store has answered, but with bad bytes. Other parts of the log may be readable. */
public final class RemoteDamageException extends IOException {
    private static final long serialVersionUID = 1L;

    RemoteDamageException(String message) {
        this(message, null);
    }

    RemoteDamageException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
