package io.highwater.storage.repair;

import java.io.IOException;

/** A repair has ended early and changed nothing, for a cause that may pass. */
public final class RepairAbortedException extends IOException {
    private static final long serialVersionUID = 1;

    public RepairAbortedException(String cause) {
        super(cause);
    }
}
