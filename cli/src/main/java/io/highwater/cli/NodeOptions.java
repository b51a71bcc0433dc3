package io.highwater.cli;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.InvalidSettingException;
import io.highwater.broker.config.SettingsFile;
import io.highwater.cli.image.LoneBroker;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** The options that give a command the settings of a node. */
final class NodeOptions {
    static final String FILE = "Kafka's server.properties; without it, a single node that listens on loopback";

    final Command command;
    final Option<Path> file;
    final Option<String> set;

    NodeOptions(Command command, String helpOfFile) {
        this.command = command;
        this.file = command.option("-c, --config FILE", helpOfFile, Values::path);
        this.set = command.option(
                "--set NAME=VALUE",
                helpOfFile.isEmpty() ? "" : "a setting, which overrides the file; can be repeated",
                Values::setting);
    }

    /** A command without options ignores a node's settings, so that a script can pass them to every command. */
    static void ignoreIn(Command command) {
        var unused = new NodeOptions(command, "");
    }

    boolean isGiven() {
        return file.isGiven() || set.isGiven();
    }

    /** Loads and checks the node's configuration. */
    BrokerConfig config() {
        return config(false);
    }

    /** The same for a command that needs only a store, so that its file need not describe a node. */
    BrokerConfig configOfStore() {
        return config(true);
    }

    private BrokerConfig config(boolean mayLackNode) {
        Path path = file.value();
        try {
            if (mayLackNode && path != null) {
                Map<String, String> given = SettingsFile.read(path, Values.settings(set));
                if (!given.containsKey("controller.listener.names")) {
                    return BrokerConfig.load(null, given);
                }
            }
            Map<String, String> given = BrokerConfig.read(path, Values.settings(set));
            return Container.IS_ENTRY
                    ? LoneBroker.configOf(given, path != null, command.shell::note)
                    : BrokerConfig.ofGiven(given, path != null);
        } catch (IOException e) {
            throw new StartRefusedException("cannot read the settings file " + path + ": " + Reason.of(e), e);
        } catch (InvalidSettingException e) {
            throw new StartRefusedException(Reason.of(e), e);
        }
    }

    /** Describes where the node's settings come from. */
    String origin() {
        Path path = file.value();
        int count = Values.settings(set).size();
        return (path == null
                        ? "no file: a single node on loopback"
                        : path.toAbsolutePath().normalize())
                + (count == 0 ? "" : ", and " + count + " from the command line");
    }
}
