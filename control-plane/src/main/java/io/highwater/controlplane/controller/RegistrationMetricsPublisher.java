package io.highwater.controlplane.controller;

import org.apache.kafka.controller.metrics.ControllerMetadataMetrics;
import org.apache.kafka.controller.metrics.ControllerMetadataMetricsPublisher;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.image.loader.LoaderManifestType;
import org.apache.kafka.server.fault.FaultHandler;

/** Kafka's publisher gives a broker the gauge of its state only when it sees it register, so none from a snapshot. */
final class RegistrationMetricsPublisher extends ControllerMetadataMetricsPublisher {
    private final ControllerMetadataMetrics metrics;

    RegistrationMetricsPublisher(ControllerMetadataMetrics metrics, FaultHandler faults) {
        super(metrics, faults);
        this.metrics = metrics;
    }

    @Override
    public void onMetadataUpdate(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
        super.onMetadataUpdate(delta, image, manifest);
        if (manifest.type() == LoaderManifestType.SNAPSHOT) {
            delta.image().cluster().brokers().keySet().forEach(id -> metrics.setBrokerRegistrationState(id, null));
            image.cluster().brokers().forEach((id, broker) -> {
                metrics.setBrokerRegistrationState(id, broker);
                metrics.addBrokerRegistrationStateMetric(id);
            });
        }
    }
}
