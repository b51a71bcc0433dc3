/** The broker's series as Kafka's MBeans, and for {@code metric.reporters}. One thread copies them, which exists only if JMX is on or there is a reporter. */
@NullMarked
package io.highwater.broker.metrics.mbeans;

import org.jspecify.annotations.NullMarked;
