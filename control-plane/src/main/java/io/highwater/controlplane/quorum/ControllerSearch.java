package io.highwater.controlplane.quorum;

import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.Node;

/**
 * Chooses the controller for requests that must arrive although this node's metadata log hangs. Such a node hears of no
 * election, and may take itself for the active controller. So it tries the others in turn. For one thread.
 */
final class ControllerSearch implements ControllerChannel.Target {
    private final int nodeId;
    private final ControllerChannel.Target known;
    private final BooleanSupplier isStuck;
    private final List<Node> others;
    private int misses;

    /**
     * @param known the active controller according to this node's quorum state
     * @param others those of the settings
     */
    ControllerSearch(int nodeId, ControllerChannel.Target known, BooleanSupplier isStuck, List<Node> others) {
        this.nodeId = nodeId;
        this.known = known;
        this.isStuck = isStuck;
        this.others = others;
    }

    @Override
    public Optional<Node> get() {
        Optional<Node> leader = known.get();
        if (others.isEmpty() || leader.isEmpty() || !isStuck.getAsBoolean()) {
            misses = 0;
            return leader;
        }
        boolean trustsItself = misses == 0 && leader.get().id() != nodeId;
        return trustsItself ? leader : Optional.of(others.get(Math.floorMod(misses, others.size())));
    }

    @Override
    public void onMiss() {
        misses++;
    }

    @Override
    public void onCalled(Node controller, boolean hasAnswered) {
        known.onCalled(controller, hasAnswered);
    }
}
