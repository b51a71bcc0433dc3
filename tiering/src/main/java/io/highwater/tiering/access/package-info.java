/** The calls to the remote store, their counts and their quotas. */
@NullMarked
package io.highwater.tiering.access;

import org.jspecify.annotations.NullMarked;
