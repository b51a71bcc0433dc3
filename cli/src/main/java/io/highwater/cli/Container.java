package io.highwater.cli;

/** What differs for a command that the image's start script runs. */
final class Container {
    static final boolean IS_ENTRY = System.getenv("HIGHWATER_IN_IMAGE") != null;

    /** Begins the line with which a command fails. In a container's log, it follows notes of the same form. */
    static final String ERROR = IS_ENTRY ? "highwater: error: " : "highwater: ";

    private Container() {}
}
