package io.highwater.testkit;

import static org.awaitility.Awaitility.await;

import io.highwater.broker.time.SkippingClock;
import java.util.Objects;

/** Skips the time of one broker of the test kit. It is in the kit's package, because users have no such control. */
public final class BrokerTime {
    private final TestBroker broker;
    private final SkippingClock clock = new SkippingClock();

    private BrokerTime(TestBroker broker) {
        this.broker = broker;
    }

    /** Restarts the broker with a clock that can skip. It keeps that clock for all later starts. */
    public static BrokerTime of(TestBroker broker) {
        BrokerTime time = new BrokerTime(broker);
        broker.stop();
        broker.useClock(time.clock);
        broker.start();
        return time;
    }

    /** As a pause of the broker's process. Returns when the timers that became due have run, and their work has ended. */
    public void skip(long ms) {
        clock.skip(ms);
        awaitIdle();
    }

    /** Waits until the broker's repairs, syncs and other work on its disks have ended. */
    public void awaitIdle() {
        await("an idle broker " + broker.id())
                .until(() -> Objects.requireNonNull(broker.inside()).isIdle());
    }
}
