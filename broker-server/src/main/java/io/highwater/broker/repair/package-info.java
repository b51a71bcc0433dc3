/** Repairs damaged replicas from the other ones, as {@code RepairRules} decide. Has one thread, which waits for disks and brokers. */
@NullMarked
package io.highwater.broker.repair;

import org.jspecify.annotations.NullMarked;
