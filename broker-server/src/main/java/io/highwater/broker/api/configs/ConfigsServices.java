package io.highwater.broker.api.configs;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.LongWork;
import io.highwater.broker.api.cluster.Forwarding;
import io.highwater.broker.config.LiveConfig;
import io.highwater.controlplane.ControlPlane;
import io.highwater.coordination.group.GroupSettingRules;
import io.highwater.wire.api.ListenerRole;
import io.vertx.core.Future;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * The objects that the handlers of this package use.
 *
 * @param config the configuration of this node
 * @param controlPlane has the metadata, and changes them
 * @param longWork creates large responses
 * @param checker checks changes of a broker's settings, which waits for files and plugins
 * @param role of the listener
 * @param streamsAssignors the names that streams groups can choose from; the first is the default
 */
public record ConfigsServices(
        LiveConfig config,
        ControlPlane controlPlane,
        LongWork longWork,
        Executor checker,
        ListenerRole role,
        List<String> streamsAssignors) {
    /** Finds the names of the assignors, which may load their classes. */
    public ConfigsServices(
            LiveConfig config, ControlPlane controlPlane, LongWork longWork, Executor checker, ListenerRole role) {
        this(
                config,
                controlPlane,
                longWork,
                checker,
                role,
                config.current().getList("group.streams.assignors").stream()
                        .map(GroupSettingRules::streamsAssignorName)
                        .toList());
    }

    /** Passes changes on to the active controller; on a controller's listener, to the controller of this node. */
    Future<ApiMessage> store(ApiRequest request, ApiMessage changes) {
        if (role == ListenerRole.BROKER) {
            return new Forwarding(controlPlane).forward(request, changes);
        }
        RequestHeader header =
                new RequestHeader(request.header(), request.api().requestHeaderVersion(request.version()));
        return Future.fromCompletionStage(controlPlane.handleControllerRequest(header, changes, request.caller()));
    }

    /** Runs the checks of a request, on another thread if they may wait and this one must not. */
    <T> Future<T> check(ApiRequest request, boolean mayWait, Supplier<T> checks) {
        return mayWait && !request.authorizer().mayWait()
                ? Future.fromCompletionStage(CompletableFuture.supplyAsync(checks, checker))
                : Future.succeededFuture(checks.get());
    }
}
