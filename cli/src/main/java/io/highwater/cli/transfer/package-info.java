/**
 * Writes records into a running cluster of Highwater or Kafka, for {@code copy}, {@code restore} and {@code redrive}. What
 * one job writes to a partition is a {@link io.highwater.cli.transfer.Lane}: one idempotent producer for all its runs. A
 * {@link io.highwater.cli.transfer.Packer} makes and numbers its batches, and the {@link
 * io.highwater.cli.transfer.LaneWriter} sends those that the target's log lacks. {@link
 * io.highwater.cli.transfer.TargetLog} decides what that log says.
 */
@NullMarked
package io.highwater.cli.transfer;

import org.jspecify.annotations.NullMarked;
