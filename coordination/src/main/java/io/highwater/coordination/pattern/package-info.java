/**
 * Bounds a client's regular expression before a library compiles it. Matching in linear time says nothing of the memory
 * and the stack that a pattern needs. JDK only; any thread.
 */
@NullMarked
package io.highwater.coordination.pattern;

import org.jspecify.annotations.NullMarked;
