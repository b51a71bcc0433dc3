package io.highwater.replication.recovery;

/** What becomes of a replica that is assigned here and has no open log. No empty log may lead in place of a lost one. */
public final class OpeningRules {

    private OpeningRules() {}

    /** What the broker has of the replica. */
    public enum Found {
        NOTHING,
        A_LOG,
        A_LOG_THAT_LOST_FILES
    }

    /** What is done. */
    public enum Opening {
        /** Open the log. If it has lost files, that fails, and the replica hands over. */
        OPEN,
        /** Create an empty log; what is left of the old one is kept under another name. */
        CREATE,
        /** Stay offline: the records are in a log directory that is missing, and the controller may elect this replica. */
        AWAIT_DIRECTORY
    }

    /** Decides. */
    public static Opening opening(ReplicaMetadata metadata, Found found) {
        boolean isHere = found != Found.NOTHING && metadata.isHandedOver();
        if (!isHere && metadata.isInMissingDirectory() && metadata.isCountedOn() && !metadata.allowsLoss()) {
            return Opening.AWAIT_DIRECTORY;
        }
        return switch (found) {
            case NOTHING -> Opening.CREATE;
            case A_LOG -> Opening.OPEN;
            case A_LOG_THAT_LOST_FILES -> mayBeginEmpty(metadata) ? Opening.CREATE : Opening.OPEN;
        };
    }

    /**
     * Whether a replica of which a start has found nothing may have its log in a directory that the start could not use.
     * The controller's word is not enough for a replica that it may elect: it learns of a new place late.
     */
    public static boolean mayBeInUnusableDirectory(ReplicaMetadata metadata) {
        return metadata.isInMissingDirectory()
                || metadata.directory() == ReplicaMetadata.Directory.UNSUPPORTED
                || metadata.isEligible()
                || metadata.isCountedOn();
    }

    /** If another replica leads and this one cannot before it is in sync, or if there is no other and the topic accepts the loss. */
    private static boolean mayBeginEmpty(ReplicaMetadata metadata) {
        if (metadata.hasLeader() && !metadata.isInSync()) {
            return metadata.isHandedOver() || !metadata.isEligible();
        }
        return metadata.allowsLoss()
                && metadata.electableOthers(metadata.replicas()).isEmpty();
    }
}
