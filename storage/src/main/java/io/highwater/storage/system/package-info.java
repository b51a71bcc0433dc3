/** What operating systems allow with files. Any thread. Uses only the JDK; the other packages ask it. */
@NullMarked
package io.highwater.storage.system;

import org.jspecify.annotations.NullMarked;
