/** Connections to other brokers, and the requests that brokers send each other. */
@NullMarked
package io.highwater.broker.peer;

import org.jspecify.annotations.NullMarked;
