/** Connects tiered storage with the partitions, settings and connections of a broker. */
@NullMarked
package io.highwater.broker.replicas.tier;

import org.jspecify.annotations.NullMarked;
