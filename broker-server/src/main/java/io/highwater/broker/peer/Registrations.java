package io.highwater.broker.peer;

import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.replication.health.BrokerHistory.Presence;
import io.highwater.replication.health.BrokerHistory.Registration;
import java.util.HashMap;
import java.util.Map;

/** The brokers of an image, for the classes that judge their health. */
public final class Registrations {
    private Registrations() {}

    /** By broker id. */
    public static Map<Integer, Registration> of(ClusterImage image) {
        Map<Integer, Registration> all = new HashMap<>();
        for (BrokerView broker : image.brokers()) {
            Presence presence =
                    broker.inControlledShutdown() ? Presence.STOPS : broker.fenced() ? Presence.AWAY : Presence.SERVES;
            all.put(broker.id(), new Registration(broker.brokerEpoch(), presence));
        }
        return all;
    }
}
