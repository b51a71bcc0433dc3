/** The handlers of client telemetry. They run on the connection's event loop, and leave the work to {@code telemetry}. */
@NullMarked
package io.highwater.broker.api.telemetry;

import org.jspecify.annotations.NullMarked;
