/** Reads the PEM keys that OpenSSL writes and Kafka's loader refuses. For listeners, and for the connections to controllers. Reads files, so never on an event loop. */
@NullMarked
package io.highwater.controlplane.pem;

import org.jspecify.annotations.NullMarked;
