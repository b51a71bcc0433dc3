/** Reads from the remote store: in ranges, ahead of the reader, and through a bounded cache. */
@NullMarked
package io.highwater.tiering.read;

import org.jspecify.annotations.NullMarked;
