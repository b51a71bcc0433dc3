/** A broker's part in a backup: the cut, and the upload of the logs that it leads. Threads of its own. */
@NullMarked
package io.highwater.broker.backup;

import org.jspecify.annotations.NullMarked;
