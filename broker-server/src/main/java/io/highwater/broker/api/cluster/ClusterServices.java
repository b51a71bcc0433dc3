package io.highwater.broker.api.cluster;

import io.highwater.broker.api.LongWork;
import io.highwater.broker.config.LiveConfig;
import io.highwater.controlplane.ControlPlane;
import io.highwater.scheduling.Clock;

/**
 * The objects that the handlers of this package use.
 *
 * @param clusterId the cluster this node belongs to
 * @param config the configuration of this node
 * @param controlPlane has the metadata, and changes them
 * @param leaders tells whether the leaders of new topics accept records
 * @param clock runs tasks later
 * @param longWork creates large responses
 */
public record ClusterServices(
        String clusterId,
        LiveConfig config,
        ControlPlane controlPlane,
        LeadersServing leaders,
        Clock clock,
        LongWork longWork) {}
