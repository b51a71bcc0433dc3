package io.highwater.controlplane.quorum;

import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.Node;

/**
 * Chooses the controller for a request that must arrive although this node's metadata log hangs. Such a node hears of no
 * election, and may take itself for the active controller. So it tries the others in turn. Any thread.
 *
 * @param known the active controller according to this node's quorum state
 * @param others those of the settings
 */
record ControllerSearch(int nodeId, Supplier<Optional<Node>> known, BooleanSupplier isStuck, List<Node> others)
        implements ControllerChannel.Target {
    @Override
    public Optional<Node> after(int refusals) {
        Optional<Node> leader = known.get();
        if (others.isEmpty() || leader.isEmpty() || !isStuck.getAsBoolean()) {
            return leader;
        }
        boolean trustsItself = refusals == 0 && leader.get().id() != nodeId;
        return trustsItself ? leader : Optional.of(others.get(refusals % others.size()));
    }
}
