/**
 * {@code copy}, {@code cutover} and {@code redrive}, as clients of Highwater or Kafka. A {@link
 * io.highwater.cli.copy.CopySession} opens each topic from the target's log and its {@link io.highwater.cli.copy.Mark}s, and
 * stops where these and the source disagree. Its {@link io.highwater.cli.copy.Pump} then moves the records. After any
 * failure, a new session begins in the same way, so a run keeps nothing that a kill could lose.
 */
@NullMarked
package io.highwater.cli.copy;

import org.jspecify.annotations.NullMarked;
