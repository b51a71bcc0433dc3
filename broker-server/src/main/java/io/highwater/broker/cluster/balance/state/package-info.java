/**
 * What the balancer stores in the cluster's metadata, and what throttles and metrics read from it. Any thread.
 */
@NullMarked
package io.highwater.broker.cluster.balance.state;

import org.jspecify.annotations.NullMarked;
