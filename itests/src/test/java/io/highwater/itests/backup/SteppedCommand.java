package io.highwater.itests.backup;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.ReferenceType;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.connect.IllegalConnectorArgumentsException;
import com.sun.jdi.connect.ListeningConnector;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.event.ClassPrepareEvent;
import com.sun.jdi.event.Event;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.event.VMDeathEvent;
import com.sun.jdi.event.VMDisconnectEvent;
import com.sun.jdi.request.ClassPrepareRequest;
import io.highwater.broker.boot.HighwaterMain;
import io.highwater.itests.rig.Ports;
import io.highwater.itests.rig.Program;
import io.highwater.itests.rig.ShortLivedJvm;
import io.highwater.tiering.store.SeaweedFs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A command in a process of its own, which a debugger stops before each call of some methods. */
final class SteppedCommand implements AutoCloseable {
    private static final int TIMEOUT_MS = 90_000;

    private final Map<String, Set<String>> methods;
    private final Process process;
    private final VirtualMachine machine;
    private @Nullable EventSet stop;

    /** @param methods their names, by the name of their class */
    SteppedCommand(List<String> words, Map<String, Set<String>> methods, Path output)
            throws IOException, IllegalConnectorArgumentsException {
        this.methods = methods;
        ListeningConnector connector = Bootstrap.virtualMachineManager().listeningConnectors().stream()
                .filter(each -> each.name().equals("com.sun.jdi.SocketListen"))
                .findFirst()
                .orElseThrow();
        int port = Ports.free(1).get(0);
        Map<String, Connector.Argument> arguments = connector.defaultArguments();
        Map.of("localAddress", "127.0.0.1", "port", port, "timeout", TIMEOUT_MS)
                .forEach((name, value) ->
                        Objects.requireNonNull(arguments.get(name)).setValue(value.toString()));
        connector.startListening(arguments);
        try {
            List<String> command = ShortLivedJvm.command(
                    Program.HIGHWATER.classPath(),
                    "-agentlib:jdwp=transport=dt_socket,address=127.0.0.1:" + port,
                    SeaweedFs.JVM_OPTION,
                    HighwaterMain.class.getName());
            command.addAll(words);
            process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            machine = connector.accept(arguments);
        } finally {
            connector.stopListening(arguments);
        }
        for (String name : methods.keySet()) {
            machine.classesByName(name).forEach(this::setBreakpoints);
            ClassPrepareRequest whenLoaded = machine.eventRequestManager().createClassPrepareRequest();
            whenLoaded.addClassFilter(name);
            whenLoaded.enable();
        }
    }

    /** Runs up to the next call, where all threads stop. Returns false if the command has ended instead. */
    boolean step() throws InterruptedException {
        while (true) {
            if (stop != null) {
                stop.resume();
            }
            stop = Objects.requireNonNull(machine.eventQueue().remove(TIMEOUT_MS), "the command hangs");
            for (Event event : stop) {
                if (event instanceof ClassPrepareEvent loaded) {
                    setBreakpoints(loaded.referenceType());
                } else if (event instanceof BreakpointEvent) {
                    return true;
                } else if (event instanceof VMDeathEvent || event instanceof VMDisconnectEvent) {
                    return false;
                }
            }
        }
    }

    /** Once {@link #step} has returned false. */
    int exitCode() throws InterruptedException {
        return process.waitFor();
    }

    /** SIGKILL. */
    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }

    private void setBreakpoints(ReferenceType type) {
        type.methods().stream()
                .filter(method -> methods.getOrDefault(type.name(), Set.of()).contains(method.name()))
                .forEach(method -> machine.eventRequestManager()
                        .createBreakpointRequest(method.location())
                        .enable());
    }
}
