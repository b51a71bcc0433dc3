package io.highwater.controlplane.monitoring;

import io.highwater.controlplane.access.ClientRequest;
import java.nio.ByteBuffer;
import org.apache.kafka.common.Uuid;

/**
 * The metrics that a client has pushed.
 *
 * @param terminating whether this is the last push of the client
 * @param intervalMs after which its next push is due
 * @param data OpenTelemetry's {@code MetricsData}, not compressed
 */
public record TelemetryPush(
        ClientRequest request, Uuid instanceId, boolean terminating, int intervalMs, ByteBuffer data) {}
