/** Kafka's two registries of metrics, in which JMX and the plugins of {@code metric.reporters} look for them. The broker copies its series into them. Never on an event loop. */
@NullMarked
package io.highwater.controlplane.monitoring;

import org.jspecify.annotations.NullMarked;
