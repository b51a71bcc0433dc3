/**
 * Limits for clients ({@link io.highwater.broker.limits.quota.ConnectionQuota}) and for replication.
 */
@NullMarked
package io.highwater.broker.limits.quota;

import org.jspecify.annotations.NullMarked;
