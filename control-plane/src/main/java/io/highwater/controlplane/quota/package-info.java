/**
 * Client quotas: who may do how much, and the {@link io.highwater.scheduling.RateBucket} that decides how long a
 * client must wait. Brokers limit bytes, requests and connections with them, the controller limits changes of
 * partitions. Any thread; nothing waits.
 */
@NullMarked
package io.highwater.controlplane.quota;

import org.jspecify.annotations.NullMarked;
