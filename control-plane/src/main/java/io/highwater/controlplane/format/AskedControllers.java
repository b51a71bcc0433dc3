package io.highwater.controlplane.format;

import io.highwater.controlplane.NodeSettings;
import io.highwater.controlplane.PeerAddresses;
import io.highwater.controlplane.quorum.QuorumInquiry;
import java.util.Optional;
import java.util.function.Supplier;

/** Finds out over the network whether the quorum of a controller with an empty directory exists already. */
public final class AskedControllers implements OtherControllers {
    private final QuorumInquiry inquiry;
    private final Supplier<Optional<String>> listener;

    /** @param listener does {@link #findCaller}, which needs the node's listeners */
    public AskedControllers(NodeSettings settings, Supplier<Optional<String>> listener) {
        this.inquiry = new QuorumInquiry(settings, PeerAddresses.NONE);
        this.listener = listener;
    }

    @Override
    public Optional<String> findMember() {
        return inquiry.findMember();
    }

    @Override
    public boolean haveLeader() {
        return inquiry.awaitLeader(null).isPresent();
    }

    @Override
    public Optional<String> findCaller() {
        return listener.get();
    }
}
