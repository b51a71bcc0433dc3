package io.highwater.controlplane.format;

import java.util.Optional;

/** What a controller without a metadata log can find out about the others. Each question blocks for a few seconds. */
public interface OtherControllers {
    /** Asks nobody, and so finds nobody. */
    OtherControllers NOT_ASKED = new OtherControllers() {
        @Override
        public Optional<String> findMember() {
            return Optional.empty();
        }

        @Override
        public boolean haveLeader() {
            return false;
        }

        @Override
        public Optional<String> findCaller() {
            return Optional.empty();
        }
    };

    /** The address of a controller in the settings whose quorum exists already. */
    Optional<String> findMember();

    /** Whether one of them leads, or does so soon. */
    boolean haveLeader();

    /** The address of a node that calls this controller's port as that of a quorum that exists already. */
    Optional<String> findCaller();
}
