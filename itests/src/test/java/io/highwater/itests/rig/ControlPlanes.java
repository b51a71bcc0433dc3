package io.highwater.itests.rig;

import io.highwater.controlplane.ControlPlane;
import io.highwater.testkit.TestBroker;
import org.junit.platform.commons.support.ReflectionSupport;

/** Reaches the control plane of a running broker, which the test kit does not offer. */
public final class ControlPlanes {
    private ControlPlanes() {}

    public static ControlPlane of(TestBroker broker) throws Exception {
        Object found = broker;
        for (String name : new String[] {"running", "inside", "node", "controlPlane"}) {
            found = ReflectionSupport.tryToReadFieldValue(found.getClass().getDeclaredField(name), found)
                    .get();
        }
        return (ControlPlane) found;
    }
}
