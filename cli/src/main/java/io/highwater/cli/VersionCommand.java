package io.highwater.cli;

import io.highwater.broker.boot.Version;
import org.apache.kafka.common.utils.internals.AppInfoParser;

/** {@code highwater version}. */
final class VersionCommand extends Command {
    VersionCommand() {
        super(Jvm.PLAIN, "version", "", "print the versions of Highwater, of Kafka's protocol, and of Java");
        NodeOptions.ignoreIn(this);
    }

    @Override
    int run() {
        out.println("Highwater " + Version.own());
        out.println("Kafka protocol and file formats of " + AppInfoParser.getVersion());
        out.println("Java " + System.getProperty("java.version") + " (" + System.getProperty("java.vm.name") + ")");
        return 0;
    }
}
