/**
 * The section {@code costs}: one row for each API and background job. {@link io.highwater.benchmark.costs.Costs} lists
 * the rows, and each of them is a few lines in one of the tables that it names. Runs on the main thread.
 */
@NullMarked
package io.highwater.benchmark.costs;

import org.jspecify.annotations.NullMarked;
