package io.highwater.broker.backup;

import java.io.IOException;

/** The state of the cluster keeps an attempt from succeeding, and may change. Other failures end a backup at once. */
final class TryAgainException extends IOException {
    private static final long serialVersionUID = 1L;

    TryAgainException(String reason) {
        super(reason);
    }
}
