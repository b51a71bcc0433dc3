package io.highwater.broker.boot;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.controlplane.ControlPlaneException;
import io.highwater.controlplane.NodeIdentity;
import io.highwater.controlplane.NodeSettings;
import io.highwater.controlplane.format.AskedControllers;
import io.highwater.controlplane.format.InitialVoters;
import io.highwater.controlplane.format.NodeFormat;
import io.highwater.controlplane.format.OtherControllers;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Formats the log directories of a new node, after it has looked for a quorum that exists already. */
public final class NodeFormatting {
    private static final Logger LOG = LoggerFactory.getLogger(NodeFormatting.class);

    private NodeFormatting() {}

    /**
     * Formatted directories stay as they are.
     *
     * @param voters the first voters of a dynamic quorum; null if the user has named none
     */
    public static void format(BrokerConfig config, @Nullable InitialVoters voters) {
        NodeSettings settings =
                OfflineDirectories.of(Node.settings(config), true).usable();
        try {
            if (!NodeFormat.isFormatted(settings)) {
                StatusAssembly.consolePlugin().ifPresent(console -> console.check(config, NodeHost.PLAIN.clock()));
                DirectoryRights.require(settings.allDirectories());
                var unused = NodeFormat.formatForStart(
                        settings, config.getString(Broker.CLUSTER_ID), voters, otherControllers(config));
            }
        } catch (ControlPlaneException e) {
            throw new StartRefusedException(Reason.of(e), e);
        }
    }

    /** What a node with these settings can find out about other controllers before it is formatted. */
    public static OtherControllers otherControllers(BrokerConfig config) {
        return new AskedControllers(Node.settings(config), () -> listenForCallers(config));
    }

    /** Opens only the controller's listeners for a moment, and writes nothing. See {@link QuorumCallers}. */
    private static Optional<String> listenForCallers(BrokerConfig config) {
        QuorumCallers callers = new QuorumCallers(NodeHost.PLAIN.clock());
        StopRequest stopRequest = new StopRequest();
        Waits waits = Broker.waits(config, stopRequest, NodeHost.PLAIN.clock());
        StartSteps steps = new StartSteps(stopRequest, waits);
        NodeAssembly parts =
                new NodeAssembly(config, NodeHost.passing(callers), stopRequest, waits, steps, new Readiness());
        try {
            NodeIdentity nobody = new NodeIdentity(
                    Objects.requireNonNullElse(config.getString(Broker.CLUSTER_ID), ""),
                    config.nodeId(),
                    List.of(),
                    List.of(),
                    true);
            NodeParts node = parts.build(Node.settings(config), nobody);
            try (ReservedPorts held = ReservedPorts.of(config.controllerListeners())) {
                parts.openControllerListeners(node, held, false);
            }
            return callers.await();
        } catch (IOException | RuntimeException e) {
            // A directory can be formatted where the node cannot run.
            LOG.warn("cannot listen for other controllers, which would show that the quorum exists: {}", Reason.of(e));
            return Optional.empty();
        } finally {
            steps.undoQuietly();
        }
    }
}
