package io.highwater.broker.replicas.tier;

import io.highwater.controlplane.ControlPlane;
import io.highwater.controlplane.TieredIndex;
import io.highwater.scheduling.Clock;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.requests.ApiError;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives the index its {@link TieredIndex#SAFE_SETTINGS}, also if a client created it. One thread, which may wait. */
final class IndexSettings {
    private static final Logger LOG = LoggerFactory.getLogger(IndexSettings.class);
    private static final ConfigResource INDEX = new ConfigResource(ConfigResource.Type.TOPIC, TieredIndex.TOPIC);

    /** After a failure. The call can keep the rounds of tiering waiting. */
    private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final ControlPlane controlPlane;
    private final Clock clock;
    private String lastFailure = "";
    private long nextAttemptNanos;

    IndexSettings(ControlPlane controlPlane, Clock clock) {
        this.controlPlane = controlPlane;
        this.clock = clock;
        nextAttemptNanos = clock.nanos();
    }

    /** A failure is logged, and stops nothing: a broker that may not alter the topic has to go on as it is. */
    void mend() {
        Map<String, String> lacking = new TreeMap<>(TieredIndex.SAFE_SETTINGS);
        lacking.entrySet().removeAll(controlPlane.image().config(INDEX).entrySet());
        if (lacking.isEmpty() || clock.nanos() - nextAttemptNanos < 0) {
            return;
        }
        try {
            set(lacking);
            LOG.warn("{} gets {}, so that it loses no record", TieredIndex.TOPIC, lacking);
            lastFailure = "";
        } catch (IOException e) {
            if (!lastFailure.equals(e.toString())) {
                LOG.error(
                        "{} needs {}, or tiered records can get out of reach. Set that with kafka-configs.sh, because"
                                + " this broker cannot: {}",
                        TieredIndex.TOPIC,
                        lacking,
                        e.getMessage());
            }
            lastFailure = e.toString();
            nextAttemptNanos = clock.nanos() + PAUSE_NANOS;
        }
    }

    private void set(Map<String, String> settings) throws IOException {
        var resource =
                new AlterConfigsResource().setResourceType(INDEX.type().id()).setResourceName(INDEX.name());
        settings.forEach((name, value) -> resource.configs()
                .add(new AlterableConfig()
                        .setName(name)
                        .setValue(value)
                        .setConfigOperation(AlterConfigOp.OpType.SET.id())));
        var request = new IncrementalAlterConfigsRequestData();
        request.resources().add(resource);
        for (var result : ((IncrementalAlterConfigsResponseData) Calls.await(controlPlane.ask(request))).responses()) {
            ApiError error = new ApiError(result.errorCode(), result.errorMessage());
            if (error.isFailure()) {
                throw new IOException(error.messageWithFallback());
            }
        }
    }
}
