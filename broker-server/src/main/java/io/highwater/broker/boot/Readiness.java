package io.highwater.broker.boot;

import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Whether the node can serve clients now, and if not, why. Any thread. */
final class Readiness {
    private volatile @Nullable Supplier<String> reason = () -> "it is starting";
    private volatile BooleanSupplier alsoNotReady = () -> false;
    private volatile String reasonOfCondition = "";

    /** The node is not ready, for this reason. */
    void setNotReady(String because) {
        setNotReady(() -> because);
    }

    /** The same for a reason that shows progress. */
    void setNotReady(Supplier<String> because) {
        reason = because;
    }

    /** The node is ready. */
    void setReady() {
        reason = null;
    }

    /** The node is also not ready while this condition is true. */
    void setNotReadyWhile(BooleanSupplier holds, String because) {
        reasonOfCondition = because;
        alsoNotReady = holds;
    }

    /** Why the node is not ready; null if it is. */
    @Nullable
    String reasonNotReady() {
        Supplier<String> current = reason;
        return current != null ? current.get() : alsoNotReady.getAsBoolean() ? reasonOfCondition : null;
    }
}
