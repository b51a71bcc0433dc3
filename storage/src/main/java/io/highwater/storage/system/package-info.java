/**
 * What operating systems allow with files. Any thread. The other packages and modules ask it.
 *
 * <p>{@code FileRules} has what differs on Windows, and {@code SystemError} recognizes errors in any language.
 */
@NullMarked
package io.highwater.storage.system;

import org.jspecify.annotations.NullMarked;
