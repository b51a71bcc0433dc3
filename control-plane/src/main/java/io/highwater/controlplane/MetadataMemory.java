package io.highwater.controlplane;

import java.util.function.LongConsumer;

/**
 * The controller's heap for settings, ACLs, quotas, users and tokens.
 *
 * @param onUse gets the estimated bytes of all of them after each change, on one thread
 */
public record MetadataMemory(long maxBytes, LongConsumer onUse) {
    public static final MetadataMemory UNLIMITED = new MetadataMemory(Long.MAX_VALUE, bytes -> {});
}
