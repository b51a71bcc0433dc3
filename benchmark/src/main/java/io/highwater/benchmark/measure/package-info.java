/** What a turn has cost, read from Linux's {@code /proc}, and the statistics over all turns. */
@NullMarked
package io.highwater.benchmark.measure;

import org.jspecify.annotations.NullMarked;
