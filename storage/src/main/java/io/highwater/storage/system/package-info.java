/**
 * What operating systems allow with files. Any thread. The other packages and modules ask it.
 *
 * <p>{@code FileRules} has what differs on Windows, {@code SystemError} recognizes errors in any language,
 * {@code OperatingSystem} asks for what the JDK has no API for, and {@code FileBytes} reads and writes buffers on the heap.
 */
@NullMarked
package io.highwater.storage.system;

import org.jspecify.annotations.NullMarked;
