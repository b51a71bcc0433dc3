/**
 * {@code highwater produce} and {@code consume}: records as lines, through Kafka's clients. Runs on the main thread,
 * except that {@code produce} reads its input on a thread of its own.
 */
@NullMarked
package io.highwater.cli.records;

import org.jspecify.annotations.NullMarked;
