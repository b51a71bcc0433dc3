package io.highwater.broker.boot;

import io.highwater.broker.config.PluginSettings;
import io.highwater.broker.limits.memory.HeapBound;
import io.highwater.broker.metrics.mbeans.KafkaMonitoring;
import io.highwater.controlplane.boot.KRaftControlPlane;
import io.highwater.controlplane.quota.QuotaCallback;
import org.apache.kafka.common.Reconfigurable;

/** Connects a node with the plugins that an installation of Kafka has for monitoring and quotas. */
final class PluginAssembly {
    private PluginAssembly() {}

    /** Starts them, and adds to {@code steps} how to stop them. */
    static KafkaMonitoring start(NodeParts node, KRaftControlPlane controlPlane, StartSteps steps) {
        QuotaCallback quotas = controlPlane.quotaCallback();
        if (quotas != null) {
            node.network().clientRates().decideBy(quotas);
            if (quotas.instance() instanceof Reconfigurable plugin) {
                PluginSettings.follow(node.live(), plugin);
            }
        }
        KafkaMonitoring monitoring = new KafkaMonitoring(
                node.live(),
                node.metrics(),
                controlPlane::registries,
                controlPlane::image,
                node.exporters(),
                HeapBound.MBEANS.bytes());
        steps.done("MBeans and metric reporters", monitoring::close);
        // The agents of a test's JVM are there for coverage or mocks.
        monitoring.start(!node.host().sharesJvm() && KafkaMonitoring.isJmxOn());
        return monitoring;
    }
}
