package io.highwater.broker.boot;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Whether the node can serve clients now, and if not, why. Any thread. */
final class Readiness {
    private volatile @Nullable Supplier<String> reason = () -> "it is starting";
    private volatile Supplier<@Nullable String> obstacle = () -> null;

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

    /** The node is also not ready while this gives a reason. */
    void setNotReadyWhile(Supplier<@Nullable String> because) {
        obstacle = because;
    }

    /** Why the node is not ready; null if it is. */
    @Nullable
    String reasonNotReady() {
        Supplier<String> current = reason;
        return current != null ? current.get() : obstacle.get();
    }
}
