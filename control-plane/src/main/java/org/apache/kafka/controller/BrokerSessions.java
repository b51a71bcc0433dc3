package org.apache.kafka.controller;

/**
 * Ends the session of a broker whose process is known to be gone. The library's controller knows time only: it refuses
 * a new registration until {@code broker.session.timeout.ms} has passed since the last heartbeat. It has no public way
 * to end a session, so this class lives in its package (ADR 12).
 */
public final class BrokerSessions {
    private BrokerSessions() {}

    /**
     * Ends one session, if there is such a one; a later heartbeat of the same registration begins it anew. Any thread;
     * returns at once.
     *
     * @param brokerEpoch of the registration that is meant; another one of the same broker keeps its session
     * @param timeoutNs {@code broker.session.timeout.ms}, as the controller has it
     */
    public static void end(QuorumController controller, int brokerId, long brokerEpoch, long timeoutNs) {
        BrokerHeartbeatManager brokers;
        try {
            brokers = controller.clusterControl().heartbeatManager();
        } catch (RuntimeException notActive) {
            return; // only the active controller knows sessions, and it can resign at any moment
        }
        BrokerHeartbeatTracker lastHeartbeats = brokers.tracker();
        BrokerIdAndEpoch registration = new BrokerIdAndEpoch(brokerId, brokerEpoch);
        if (lastHeartbeats.hasValidSession(registration)) {
            lastHeartbeats.updateContactTime(registration, lastHeartbeats.time().nanoseconds() - timeoutNs - 1);
        }
    }
}
