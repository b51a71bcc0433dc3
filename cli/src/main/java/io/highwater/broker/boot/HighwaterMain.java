package io.highwater.broker.boot;

import io.highwater.cli.Commands;
import io.highwater.cli.logging.Logging;

/** The main class. Scripts and service units have its name, so it is in the package of the node. */
public final class HighwaterMain {
    private HighwaterMain() {}

    /** Runs a command and exits. */
    public static void main(String[] words) {
        Logging.useOwn();
        Commands.main(words);
    }
}
