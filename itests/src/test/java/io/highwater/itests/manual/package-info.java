/** Holds the manual against the product. */
@NullMarked
package io.highwater.itests.manual;

import org.jspecify.annotations.NullMarked;
