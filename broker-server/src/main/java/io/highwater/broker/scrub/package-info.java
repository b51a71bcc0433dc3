/**
 * Looks for damage in the logs of a running broker: regularly in all of them, and at once where a read has failed. Has
 * two threads of its own, and takes no partition's lock. The checks are those of {@code storage.damage}.
 */
@NullMarked
package io.highwater.broker.scrub;

import org.jspecify.annotations.NullMarked;
