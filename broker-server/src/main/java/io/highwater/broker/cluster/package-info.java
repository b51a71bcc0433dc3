/** What a node does for the whole cluster: it moves replicas, and fences brokers that are dead. */
@NullMarked
package io.highwater.broker.cluster;

import org.jspecify.annotations.NullMarked;
