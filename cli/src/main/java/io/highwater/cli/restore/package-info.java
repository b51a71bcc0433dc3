/**
 * Restores topics from a backup into a running cluster of Highwater or Kafka, as a client. {@link
 * io.highwater.cli.restore.TopicRestore} has the order of the steps. The command's thread leads them, and a few
 * more read and write the partitions.
 */
@NullMarked
package io.highwater.cli.restore;

import org.jspecify.annotations.NullMarked;
