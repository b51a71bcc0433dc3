package io.highwater.controlplane;

import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.access.Caller;
import io.highwater.controlplane.boot.KRaftControlPlane;
import io.highwater.controlplane.format.InitialVoters;
import io.highwater.controlplane.format.NodeFormat;
import io.highwater.controlplane.format.OtherControllers;
import io.highwater.controlplane.quorum.StaticConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/** One node in this JVM: a control plane and its controller listener. */
public final class TestNode implements AutoCloseable {
    static final long PATIENCE_S = 30;

    /** No pause of the machine ends a session, and a test that waits for the end of one fails. */
    private static final Duration SESSION_TIMEOUT = Duration.ofMinutes(2);

    final NodeSettings settings;
    final NodeIdentity identity;
    final ControlPlane controlPlane;
    final SocketListener listener;
    final AtomicReference<String> fault = new AtomicReference<>();

    private TestNode(NodeSettings settings, NodeIdentity identity, SocketListener listener) {
        this(settings, identity, listener, Authorizer.ALLOWS_EVERYTHING);
    }

    private TestNode(NodeSettings settings, NodeIdentity identity, SocketListener listener, Authorizer authorizer) {
        this.settings = settings;
        this.identity = identity;
        this.listener = listener;
        this.controlPlane = new KRaftControlPlane(
                settings, identity, (sentence, cause) -> fault.set(sentence), PeerAddresses.NONE, authorizer);
    }

    /** A combined node in {@code directory}, formatted if it is new, listening but not started. */
    static TestNode combined(int id, Path directory) {
        return combined(id, directory, new SocketListener(0), null, Map.of());
    }

    /** The same, with clients who may not do everything. */
    static TestNode combined(int id, Path directory, Authorizer authorizer) {
        SocketListener listener = new SocketListener(0);
        NodeSettings settings = combined(id, directory, listener, Map.of());
        return new TestNode(settings, formatted(settings, null), listener, authorizer);
    }

    static TestNode combined(
            int id,
            Path directory,
            SocketListener listener,
            @Nullable String clusterId,
            Map<String, String> properties) {
        NodeSettings settings = combined(id, directory, listener, properties);
        return new TestNode(settings, formatted(settings, clusterId), listener);
    }

    private static NodeSettings combined(
            int id, Path directory, SocketListener listener, Map<String, String> properties) {
        return NodeSettings.node(id, Role.BROKER, Role.CONTROLLER)
                .logDirectories(directory)
                .brokerEndpoint(endpoint("PLAINTEXT", 9092 + id))
                .controllerEndpoint(endpoint("CONTROLLER", listener.port()))
                .properties(quick(properties))
                .build();
    }

    /** A node that is only a broker, of the quorum whose controller listens on {@code controllerPort}. */
    static TestNode broker(
            int id, Path directory, String clusterId, int controllerPort, Map<String, String> properties) {
        Map<String, String> all = new HashMap<>(properties);
        all.put("controller.quorum.bootstrap.servers", "localhost:" + controllerPort);
        NodeSettings settings = NodeSettings.node(id, Role.BROKER)
                .logDirectories(directory)
                .brokerEndpoint(endpoint("PLAINTEXT", 9092 + id))
                .properties(quick(all))
                .build();
        return new TestNode(settings, formatted(settings, clusterId), new SocketListener(0));
    }

    /** A node that is only a controller. */
    static TestNode controller(int id, Path directory, String clusterId, Map<String, String> properties) {
        SocketListener listener = new SocketListener(0);
        NodeSettings settings = NodeSettings.node(id, Role.CONTROLLER)
                .logDirectories(directory)
                .controllerEndpoint(endpoint("CONTROLLER", listener.port()))
                .properties(quick(properties))
                .build();
        return new TestNode(settings, formatted(settings, clusterId), listener);
    }

    /**
     * As the first start of a new cluster does it: a controller among others has to be told that its directory is new.
     */
    private static NodeIdentity formatted(NodeSettings settings, @Nullable String clusterId) {
        if (NodeFormat.isFormatted(settings)) {
            return NodeFormat.readOrFormat(settings, clusterId);
        }
        boolean begins = new StaticConfig(settings.properties())
                .quorumBootstrapServers().stream().allMatch(settings::isOwnController);
        return NodeFormat.formatForStart(
                settings,
                clusterId,
                begins && settings.isController() ? InitialVoters.standalone() : InitialVoters.joining(),
                OtherControllers.NOT_ASKED);
    }

    public static Endpoint endpoint(String name, int port) {
        return new Endpoint(name, SecurityProtocol.PLAINTEXT, "localhost", port);
    }

    private static Map<String, String> quick(Map<String, String> properties) {
        Map<String, String> all = new HashMap<>();
        all.put("broker.heartbeat.interval.ms", "500");
        all.put("broker.session.timeout.ms", String.valueOf(SESSION_TIMEOUT.toMillis()));
        all.putAll(properties);
        return all;
    }

    TestNode start() {
        controlPlane.start();
        listener.serve(controlPlane);
        return this;
    }

    TestNode registered() {
        return registered(-1);
    }

    TestNode registered(long previousEpoch) {
        await(controlPlane.lifecycle().register(previousEpoch));
        await(controlPlane.lifecycle().caughtUp());
        return this;
    }

    TestNode unfenced() {
        registered();
        await(controlPlane.lifecycle().readyToUnfence());
        return this;
    }

    <T extends ApiMessage> T ask(ApiKeys api, ApiMessage request, Class<T> answer) {
        return answer.cast(await(
                controlPlane.forward(new RequestHeader(api, api.latestVersion(), "", 0), request, Caller.self())));
    }

    public static <T> T await(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().get(PATIENCE_S, TimeUnit.SECONDS);
        } catch (java.util.concurrent.ExecutionException failed) {
            throw failed.getCause() instanceof RuntimeException known ? known : new IllegalStateException(failed);
        } catch (InterruptedException | java.util.concurrent.TimeoutException late) {
            throw new AssertionError("not within " + PATIENCE_S + " s", late);
        }
    }

    /** Ends as the death of the process would: its listener refuses, and it has taken leave of nobody. */
    void kill() {
        listener.close();
        controlPlane.abandonQuorum();
        controlPlane.close();
    }

    /** Stops as boot does: leave the quorum, then the listener, then the rest. */
    @Override
    public void close() {
        controlPlane.leaveQuorum();
        listener.close();
        controlPlane.close();
    }
}
