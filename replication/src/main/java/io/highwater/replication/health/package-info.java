/**
 * Judges the health of brokers and of the links between them (ADR 36). Detectors report: {@code FollowerLinks}, {@code
 * FailureDetector}, and {@code DiskHealth} of the package above. {@code BrokerHealth} decides for a broker, and {@code
 * ClusterHealth} for the active controller.
 *
 * <p>No clock, no thread, no I/O. {@code broker.replicas.health} and {@code broker.cluster.fencing} act.
 */
@NullMarked
package io.highwater.replication.health;

import org.jspecify.annotations.NullMarked;
