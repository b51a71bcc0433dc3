package io.highwater.broker.boot;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.controlplane.PeerAddresses;
import io.highwater.controlplane.format.OtherControllers;
import io.highwater.controlplane.quorum.QuorumInquiry;
import java.util.Optional;

/** Finds out over the network whether the quorum of a controller with an empty directory exists already. */
public final class AskedControllers implements OtherControllers {
    private final BrokerConfig config;
    private final QuorumInquiry inquiry;

    public AskedControllers(BrokerConfig config) {
        this.config = config;
        this.inquiry = new QuorumInquiry(Node.settings(config), PeerAddresses.NONE);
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
        return Broker.listenForCallers(config);
    }
}
