/**
 * Lets the most complete log lead after all replicas have stopped uncleanly. {@code LogElection} of {@code replication}
 * decides, {@code Elections} acts on disk workers, and {@code LogInquiry} asks other brokers through {@code peer}.
 */
@NullMarked
package io.highwater.broker.election;

import org.jspecify.annotations.NullMarked;
