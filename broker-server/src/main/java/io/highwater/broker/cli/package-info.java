/** The commands of {@code bin/highwater}. Runs on the main thread, above {@code boot}. */
@NullMarked
package io.highwater.broker.cli;

import org.jspecify.annotations.NullMarked;
