package io.highwater.controlplane.security;

import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.access.Caller;
import io.highwater.controlplane.access.ClientRequest;
import io.highwater.controlplane.access.PluginFailure;
import io.highwater.controlplane.access.PluginThreads;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.resource.ResourceType;

/** An authorizer that is not Kafka's own. It may call a policy server, so requests are handled on its threads. */
final class WaitingAuthorizer implements Authorizer {
    private final Authorizer plugin;
    private final PluginThreads threads = new PluginThreads("authorizer");

    WaitingAuthorizer(Authorizer plugin) {
        this.plugin = plugin;
    }

    @Override
    public boolean mayWait() {
        return true;
    }

    @Override
    public Executor threadsFor(ClientRequest request) {
        return threads.of(request);
    }

    @Override
    public boolean allowsEverything(Caller caller) {
        return false;
    }

    @Override
    public boolean allows(ClientRequest request, Access access, boolean isAudited) {
        return ask(() -> plugin.allows(request, access, isAudited));
    }

    @Override
    public boolean allowsSome(ClientRequest request, AclOperation operation, ResourceType type) {
        return ask(() -> plugin.allowsSome(request, operation, type));
    }

    private static boolean ask(BooleanSupplier question) {
        try {
            return question.getAsBoolean();
        } catch (ApiException forClient) {
            throw forClient;
        } catch (Exception | Error e) { // other languages throw checked exceptions without declaring them
            throw new IllegalStateException("the authorizer has failed: " + PluginFailure.reason(e), e);
        } finally {
            // This thread may append to a log next, and an interrupt would close its file.
            boolean unused = Thread.interrupted();
        }
    }
}
