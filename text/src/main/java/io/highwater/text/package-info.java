/** Text for and from people: phrases in messages, and points in time as people write them. */
@NullMarked
package io.highwater.text;

import org.jspecify.annotations.NullMarked;
