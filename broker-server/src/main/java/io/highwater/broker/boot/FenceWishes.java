package io.highwater.broker.boot;

import io.highwater.controlplane.ControlPlane;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/** The broker asks to be fenced while any of its parts wants that. Any thread. */
final class FenceWishes {
    private final ControlPlane controlPlane;
    private final Set<Object> wanting = new HashSet<>();

    FenceWishes(ControlPlane controlPlane) {
        this.controlPlane = controlPlane;
    }

    /** For one more part. */
    Consumer<Boolean> add() {
        Object part = new Object();
        return wanted -> set(part, wanted);
    }

    private synchronized void set(Object part, boolean wanted) {
        if (wanted) {
            wanting.add(part);
        } else {
            wanting.remove(part);
        }
        controlPlane.lifecycle().wantFence(!wanting.isEmpty());
    }
}
