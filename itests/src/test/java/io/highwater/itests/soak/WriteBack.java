package io.highwater.itests.soak;

/** Which files the system happens to write just before the power fails. Each has a bias that breaks some order. */
enum WriteBack {
    /** Partitions are ahead of their coordinators. */
    TOPICS,
    /** The transaction coordinator's replica is behind the other replicas. */
    OTHER_NODES,
    /** Coordinators are ahead of the partitions. */
    STATE_TOPICS,
    ANY_FILES;

    /** The probability with which a file of this directory is synced. */
    double share(String directory, boolean isOnCoordinator) {
        boolean isState = directory.startsWith("__");
        return switch (this) {
            case TOPICS -> isState ? 0 : 0.9;
            case OTHER_NODES -> isOnCoordinator ? 0 : 0.9;
            case STATE_TOPICS -> isState ? 0.9 : 0.1;
            case ANY_FILES -> 0.5;
        };
    }
}
