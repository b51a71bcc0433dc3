/** What people and tools can see of a broker: its status and events, diagnoses, JMX, client telemetry and HTTP. */
@NullMarked
package io.highwater.broker.observe;

import org.jspecify.annotations.NullMarked;
