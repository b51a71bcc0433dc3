/**
 * The stored state of share groups: Kafka's share coordinator over {@code __share_group_state}, and the requests with
 * which group coordinators and the leaders of partitions reach it. Runs on the coordinator's threads.
 */
@NullMarked
package io.highwater.coordination.share;

import org.jspecify.annotations.NullMarked;
