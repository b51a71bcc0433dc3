package io.highwater.broker.boot;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.security.Certificates;
import io.highwater.controlplane.ControlPlane;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** Keeps the certificates up to date that this node shows to controllers. */
final class ControllerCertificates {
    private ControllerCertificates() {}

    static void follow(BrokerConfig config, Certificates certificates, ControlPlane controlPlane) {
        String listener = config.controllerListenerNames().get(0);
        SecurityProtocol protocol = config.listenerProtocols().get(listener);
        if (protocol != SecurityProtocol.SSL && protocol != SecurityProtocol.SASL_SSL) {
            return;
        }
        if (!config.isController()) {
            // No listener of this node has these certificates, so nobody else looks for new ones.
            var unused = certificates.forCalls(listener);
        }
        certificates.onChange(listener, () -> controlPlane.renewCertificates(certificates.settings(listener)));
    }
}
