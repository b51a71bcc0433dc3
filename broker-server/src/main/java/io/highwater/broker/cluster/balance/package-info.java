/**
 * Drains, fills and replaces brokers. {@link io.highwater.broker.cluster.balance.Balancer} does on its thread what {@code plan}
 * decides, and {@link io.highwater.broker.cluster.balance.BalanceApi} answers the commands on another one. Both may wait.
 */
@NullMarked
package io.highwater.broker.cluster.balance;

import org.jspecify.annotations.NullMarked;
