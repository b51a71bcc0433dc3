/** Writes a damaged segment anew, from its good batches and those of a source. For threads that may wait for the disk. */
@NullMarked
package io.highwater.storage.repair;

import org.jspecify.annotations.NullMarked;
