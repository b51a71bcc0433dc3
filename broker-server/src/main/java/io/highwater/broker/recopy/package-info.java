/**
 * What {@code replicas} needs to copy a log anew: the rules, and the stored times by which a replica knows how long it
 * was away. Any thread.
 */
@NullMarked
package io.highwater.broker.recopy;

import org.jspecify.annotations.NullMarked;
