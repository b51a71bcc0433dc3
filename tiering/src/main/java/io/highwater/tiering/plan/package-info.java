/** Decides what to copy, read and delete, without clock or I/O. */
@NullMarked
package io.highwater.tiering.plan;

import org.jspecify.annotations.NullMarked;
