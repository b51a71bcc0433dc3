/**
 * The latest events of this broker's replicas, with causes and numbers. Log lines, metrics and the live view are made
 * from them. Any thread. {@code boot} adds what {@code partition} and {@code peer} report. Of our other packages, this
 * one uses only {@code replication}.
 */
@NullMarked
package io.highwater.broker.inspection.journal;

import org.jspecify.annotations.NullMarked;
