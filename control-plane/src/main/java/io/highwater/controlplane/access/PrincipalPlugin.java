package io.highwater.controlplane.access;

import java.util.function.Supplier;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalSerde;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;
import org.jspecify.annotations.Nullable;

/**
 * The {@code principal.builder.class} of one login, which also serializes principals for forwarded requests. That of the
 * login is serialized at once, so that forwarding calls no plugin on an event loop.
 *
 * @param serde the plugin, whose methods may wait
 * @param serialized the principal of the login; throws if the plugin could not serialize it
 */
public record PrincipalPlugin(KafkaPrincipalSerde serde, Supplier<byte[]> serialized) {
    /** Calls the plugin. Null if the builder is Kafka's own, which is the same everywhere and never waits. */
    public static @Nullable PrincipalPlugin of(KafkaPrincipalSerde serde, KafkaPrincipal principal) {
        if (serde.getClass() == DefaultKafkaPrincipalBuilder.class) {
            return null;
        }
        try {
            byte[] bytes = serde.serialize(principal);
            return new PrincipalPlugin(serde, () -> bytes);
        } catch (Exception | Error e) {
            // As in Kafka, only requests that have to be forwarded fail.
            return new PrincipalPlugin(serde, () -> {
                throw new SerializationException(
                        serde.getClass().getName() + " cannot serialize " + principal + ": " + PluginFailure.reason(e),
                        e);
            });
        }
    }
}
