/**
 * Prepares a starting broker with the topics, ACLs and quotas of a file. {@code FilePreparation} has the steps, and
 * {@code BrokerWait} decides how long they wait. On the thread of the start.
 */
@NullMarked
package io.highwater.cli.prepare;

import org.jspecify.annotations.NullMarked;
