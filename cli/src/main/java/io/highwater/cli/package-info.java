/**
 * The commands of {@code bin/highwater}. Runs on the main thread, above {@code boot}.
 *
 * <p>The subclasses of {@code Command} are the source of the parser, the help and the reference.
 */
@NullMarked
package io.highwater.cli;

import org.jspecify.annotations.NullMarked;
