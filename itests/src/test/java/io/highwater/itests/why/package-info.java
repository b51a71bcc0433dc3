/** Trouble in groups, staged with real clients, and what {@code highwater why} says about it. */
@NullMarked
package io.highwater.itests.why;

import org.jspecify.annotations.NullMarked;
