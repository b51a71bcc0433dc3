/**
 * {@code copy} and {@code redrive}, as clients of Highwater or Kafka. Both move records in a series of {@link
 * io.highwater.cli.copy.Step}s. Before a step is written, the {@link io.highwater.cli.copy.PositionTopic}
 * gets what it consists of, with its producer id and sequence numbers. The run after a killed one builds that step
 * again and sends it as the same producer, so the leaders drop the batches that they already have.
 */
@NullMarked
package io.highwater.cli.copy;

import org.jspecify.annotations.NullMarked;
